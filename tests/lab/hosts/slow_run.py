# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A rolling maintenance that stays on one host, with its lock, for as long as a test needs."""

from __future__ import annotations

import contextlib
from concurrent.futures import ThreadPoolExecutor

from lab.checkout import COLLECTIONS
from lab.hosts.commands import wait_until

SLOW_RUN = (
    "ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e rolling_maintenance_tasks=slow.yml "
    "-e rolling_hosts=redis-b"
)
FAILOVER = "ansible-playbook redis_ha.sentinel.failover -i inventory -e master_name=mymaster"
SLOW = """
- name: Wait for the test, unless this run is the second
  ansible.builtin.shell: test -e /tmp/waiting || { touch /tmp/waiting; until [ -e /tmp/go ]; do sleep 0.1; done; }
- name: Restart the node
  ansible.builtin.command: systemctl restart redis-server
  become: true
"""


@contextlib.contextmanager
def waiting_on_b(site, more="", collections=COLLECTIONS):
    """Yield the future of a run that waits in a slow task, which ends with the `with` block."""
    (site.project / "slow.yml").write_text(SLOW)
    with ThreadPoolExecutor(1) as threads:
        first = threads.submit(site.type, f"echo $$ >pid && exec {SLOW_RUN} {more}", collections=collections)
        try:
            wait_until(lambda: first.done() or site.b.run("ls /tmp/waiting", check=False), "the slow task")
            assert not first.done(), first.result()[1]
            yield first
        finally:
            site.b.run("touch /tmp/go")
