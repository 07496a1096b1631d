# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Copies, restores and compares the file of a node on loopback as a run does, but with a shell in place of Ansible."""

from __future__ import annotations

import subprocess
from contextlib import closing

from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access, ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.running import _of_node
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.views import ask_node_and_settings
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.host_files import HostFiles
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.file_answers import NodeFile


class NodeFiles(HostFiles):
    """`printed` has all that the commands have printed."""

    def __init__(self, node, password=None):
        super().__init__(None, {})
        self.node, self.password, self.printed = node, password, ""

    @property
    def file(self):
        return NodeFile("here", str(self.node.config_path), self.node.pid, address=self.node.address)

    @property
    def running(self):
        with closing(ConnectionPool(ConnectionOptions((), node_access=Access(password=self.password)))) as pool:
            view = ask_node_and_settings(pool.node(Address(self.node.host, self.node.port)))
            return {self.node.address: _of_node(pool, view, self.salt)}

    def comparison(self, writes_note=False):
        (answer,) = self.look([self.file], self.running, writes_note)
        assert not answer.comparison(self.file).fault, self.printed
        return answer.comparison(self.file)

    def kinds(self, writes_note=False):
        return {it.name: it.kind for it in self.comparison(writes_note).differences}

    def keep(self):
        (answer,) = self.copy([self.file], self.running, "keep")
        assert (answer.failure, answer.comparison(self.file).fault) == ("", ""), self.printed
        return answer

    def put_back(self, action="put_back"):
        """Return why that has failed; empty if it has not."""
        return self.run_script({self.file: action})[0].failure

    def _run(self, commands, is_secret=False):
        results = {}
        for host, (command, data) in commands.items():
            done = subprocess.run(["/bin/sh", "-c", command], input=data, capture_output=True, check=False)
            results[host] = {"rc": done.returncode, "stdout": done.stdout.decode(), "stderr": done.stderr.decode()}
            self.printed += results[host]["stdout"] + results[host]["stderr"]
        return results
