# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A maintenance that has stopped and was resumed leaves no unit stopped, and no line of its own in a file."""

from __future__ import annotations

import pytest
from integration.hosts.test_second_master import FILE, ROOTS_FOLDER
from integration.hosts.test_units import ONLY_B, roll

from lab.hosts.site import Site

pytestmark = pytest.mark.timeout(900)
BOUND = "[Unit]\nBindsTo=redis-server.service\nAfter=redis-server.service\n[Service]\n"
UNITS = {
    "app": "ExecStart=sleep 900\n",
    "paused": "ExecStart=sleep 900\n",
    "job": "Type=oneshot\nRemainAfterExit=yes\nExecStart=true\n",
}


def test_run_that_resumes_after_a_typo_starts_the_bound_unit_and_restores_the_read_only_file(workspace):
    with Site(workspace, ROOTS_FOLDER) as site:
        for name, text in UNITS.items():
            site.b.write(f"/etc/systemd/system/{name}.service", BOUND + text)
        site.b.run(f"systemctl start {' '.join(UNITS)}; sed -i /^replicaof/d {FILE}")
        clean = site.b.read(FILE)
        site.b.run(f"echo 'maxmemory 2gigs' >>{FILE}")
        (site.project / "pause.yml").write_text("- {ansible.builtin.command: systemctl stop paused, become: true}")
        stopped = roll(
            site, "restart", waivers="broken_config", rolling_before_tasks=str(site.project / "pause.yml"), **ONLY_B
        )
        assert ("two lines" in stopped.message, "# redis_ha" in site.b.read(FILE)) == (True, True), stopped.stdout
        site.b.run(f"sed -i /2gigs/d {FILE}; systemctl reset-failed")
        resumed = roll(site, "restart", **ONLY_B)
        assert resumed.succeeded, resumed.stdout
        states = site.b.run(f"systemctl is-active {' '.join(UNITS)}", check=False).split()
        assert (states, site.b.read(FILE) == clean) == (["active", "inactive", "inactive"], True)
        assert "may have stopped app on redis-b too" in stopped.message
