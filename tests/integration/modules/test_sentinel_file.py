# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The comparison of a real Sentinel with its file."""

from __future__ import annotations

import re
from contextlib import closing

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.running import _of_sentinel
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.file_answers import NodeFile

from lab import Deployment
from lab.runners.node_files import NodeFiles
from lab.servers.binaries import known_specs


def look(sentinel):
    with closing(ConnectionPool(ConnectionOptions(()))) as pool:
        running = {sentinel.address: _of_sentinel(pool, Address(sentinel.host, sentinel.port))}
    path = str(sentinel.config_path)
    file = NodeFile("here", path, sentinel.pid, address=sentinel.address, is_sentinel=True, began_at="today")
    seen = NodeFiles(sentinel).compare([file], running, False)[sentinel.address]
    assert not seen.fault
    return seen.is_overwritten, seen.erased


@pytest.mark.parametrize("spec", known_specs())
def test_save_by_sentinel_erases_only_an_edit_and_mends_an_overwritten_file(spec):
    with Deployment(spec, replicas=1, sentinels=1) as deployment:
        (sentinel,) = deployment.sentinels
        path = sentinel.config_path
        assert look(sentinel) == (False, ())
        sentinel.command("SENTINEL", "FLUSHCONFIG")
        assert look(sentinel) == (False, ())

        path.write_text(f"{path.read_text()}loglevel warning\nsentinel notification-script mymaster /bin/true\n")
        look(sentinel)
        sentinel.command("SENTINEL", "FLUSHCONFIG")
        assert look(sentinel) == (False, ("loglevel", "sentinel notification-script"))

        path.write_text(f"sentinel monitor mymaster {deployment.master().host} {deployment.master().port} 1\n")
        assert look(sentinel) == (True, ())
        sentinel.command("SENTINEL", "FLUSHCONFIG")
        assert look(sentinel) == (False, ())


@pytest.mark.parametrize("spec", known_specs())
def test_lines_that_only_spell_out_what_the_sentinel_runs_are_no_edit(spec):
    with Deployment(spec, replicas=1, sentinels=1) as deployment:
        (sentinel,) = deployment.sentinels
        sentinel.command("SENTINEL", "FLUSHCONFIG")
        path = sentinel.config_path
        saved = path.read_text()
        folder = re.search(r'(?m)^dir "(.*)"', saved)[1]
        lines = [
            *("acllog-max-len 128", "loglevel NOTICE", 'unixsocket ""', 'requirepass ""', f"dir {folder}/"),
            *("sentinel deny-scripts-reconfig yes", "sentinel announce-port 0"),
        ]
        path.write_text("\n".join([saved, *lines]))
        look(sentinel)
        sentinel.command("SENTINEL", "FLUSHCONFIG")
        assert look(sentinel) == (False, ())
