# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads from a master's replies what its clients use.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from ..._model.profile import Clients, Profile
from ..._model.snapshot import NodeView, is_loopback
from ..._model.usage import Usage
from ..._state.eligibility import own_memory_bytes
from ..replica_difference import counter
from .users import is_agent


def usage_of(master: NodeView, profile: Profile) -> Usage:
    """Return what the master carries. Without ``CLIENT LIST``, it seems to have no clients."""
    clients = profile.clients or Clients({}, frozenset(), highest_database=-1)
    # A client on the master's own host, such as an exporter, does not follow the master to another one.
    following = [row for row in clients.rows if is_loopback(master.address.host) or not is_loopback(row.host)]
    channels = {name if name.startswith("__keyevent@") else "__keyspace@" for name in profile.keyspace_channels}
    return Usage(
        used_memory_bytes=own_memory_bytes(master),
        connections=counter(master, "connected_clients") + counter(master, "connected_slaves"),
        largest_request_bytes=counter(master, "client_recent_max_input_buffer"),
        databases=clients.highest_database + 1,
        ports=tuple(sorted({row.local_port for row in following})),
        keyspace_channels=tuple(sorted(channels)),
        has_pattern_subscriber=counter(master, "pubsub_patterns") > 0,
        has_failed_save=master.info.get("rdb_last_bgsave_status") == "err",
        connected_users=tuple(sorted({*clients.by_user, *clients.of_sentinels})),
        agents=tuple(name for name in profile.users or () if is_agent(name, master, profile)),
    )
