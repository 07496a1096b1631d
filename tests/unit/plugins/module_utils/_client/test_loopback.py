# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whose loopback address a Sentinel or a node has named."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.loopback import (
    locate_linked,
    locate_listed,
    real_addresses_first,
    unlocated_peers,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from unit.builders import L0, L1, OM, R, master_entry, peer_entry, replica_entry, sentinel_view
from unit.scripted import ScriptedFleet

LOCAL, HERE, MAPPED = Address("127.0.0.1", 6379), Address("127.0.0.1", 26379), Address("10.9.9.9", 7000)
OUTER = Address("10.0.1.1", 26379)


def monitoring(sentinel, **entry):
    return sentinel_view(sentinel, master=master_entry(address=LOCAL, **entry), current=LOCAL, replicas=(), peers=())


ALSO_LISTS = sentinel_view(L1, replicas=(replica_entry(R), replica_entry(LOCAL, run_id=replica_entry(R).run_id)))
REACHED = {
    "the same run id": ([monitoring(OUTER), sentinel_view(L1)], {}, OM),
    "no run id": ([monitoring(OUTER, run_id=""), sentinel_view(L1)], {}, Address(OUTER.host, 6379)),
    "the Sentinel is here": ([monitoring(HERE), sentinel_view(L1)], {}, LOCAL),
    "address_map": ([monitoring(L0), sentinel_view(L1)], {"address_map": {str(LOCAL): str(MAPPED)}}, MAPPED),
    "a replica's row": ([ALSO_LISTS], {}, R),
    "the master's row wins": ([monitoring(L0), ALSO_LISTS], {}, OM),
    "it wins on this host, too": ([monitoring(HERE), ALSO_LISTS], {}, LOCAL),
}


@pytest.mark.parametrize(("views", "options", "reached"), REACHED.values(), ids=REACHED)
def test_loopback_address_leads_to_the_host_of_the_sentinel_that_lists_it(views, options, reached):
    pool = ScriptedFleet([L1], {}, **options)
    locate_listed(pool, views)
    locate_linked(pool, Address("10.0.0.7", 6379), [LOCAL])
    assert (pool.reachable(LOCAL), pool.another().reachable(LOCAL)) == (reached, reached)


@pytest.mark.parametrize(("node", "reached"), [(R, R), (Address("127.0.0.1", 6380), LOCAL)], ids=str)
def test_loopback_address_that_only_a_node_names_leads_to_its_host(node, reached):
    pool = ScriptedFleet([L1], {})
    locate_linked(pool, node, [LOCAL])
    assert pool.reachable(LOCAL) == reached


def test_nodes_are_known_by_real_addresses_unless_all_are_on_loopback():
    pool = ScriptedFleet([L1], {})
    locate_listed(pool, [monitoring(L0)])
    assert (real_addresses_first(pool, [LOCAL, R]), real_addresses_first(pool, [LOCAL])) == ([R, OM], [LOCAL])


@pytest.mark.parametrize("is_named", [False, True])
def test_sentinel_that_announces_loopback_counts_as_unreachable_unless_it_is_named(is_named):
    named = sentinel_view(L0, peers=())
    views = [sentinel_view(L1, peers=(peer_entry(HERE, run_id=named.run_id),)), *[named] * is_named]
    pool = ScriptedFleet([L1], {})
    locate_listed(pool, views)
    assert [view.address for view in unlocated_peers(pool, views)] == [HERE] * (not is_named)
    assert pool.reachable(HERE) == (L0 if is_named else L1)
