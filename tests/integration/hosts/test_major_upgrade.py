# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rolling upgrade from Debian 12's Redis 7.0 to Debian 13's Redis 8.0 loses no write. An old server cannot replicate from a new one."""

from __future__ import annotations

from pathlib import Path

import pytest

from lab.hosts.host import Host
from lab.hosts.site import Site
from lab.servers.binaries import download_packages

# The libraries that the new Redis needs do not go with the old versions of the others.
PACKAGES = "redis-server redis-sentinel base-files libc-bin openssh-server"
OFFER = """
cd /srv/debian-13
for archive in *.deb; do
  dpkg-deb --field "$archive"
  printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' "$archive" "$(stat -c %s "$archive")" "$(sha256sum <"$archive" | cut -c-64)"
done >Packages
echo 'deb [trusted=yes] file:/srv/debian-13 ./' >/etc/apt/sources.list
"""


def offer(host: Host, archives: list[Path]) -> None:
    """Let apt find these packages, once its lists are updated."""
    for number, archive in enumerate(archives):
        host.upload(archive, f"/srv/debian-13/{number}.deb")
    host.run(OFFER)


def versions(site: Site) -> set[str]:
    replies = (site.command(host, service.port, "INFO") for host in site.hosts for service in site.layout.services)
    lines = (line for reply in replies for line in reply.splitlines() if line.startswith("redis_version:"))
    return {line.removeprefix("redis_version:").rpartition(".")[0] for line in lines}


@pytest.mark.timeout(1500)
def test_rolling_package_upgrade_from_redis_7_to_8_loses_no_writes(workspace, tmp_path):
    archives = download_packages("trixie", PACKAGES, tmp_path)
    with Site(workspace) as site:
        for host in site.hosts:
            offer(host, archives)
        assert versions(site) == {"7.0"}

        with site.write_load() as load:
            run = site.run("redis_ha.sentinel.rolling_maintenance", {"rolling_maintenance_tasks": "upgrade"})
            assert run.succeeded, run.stdout

        assert versions(site) == {"8.0"}
    assert run.artifacts["redis_ha_rolling"]["done"][-1] == site.a.name, "the host of the master is last"
    recording = load.recordings["mymaster"]
    assert (recording.writes_lost, recording.unknown) == (0, 0)
