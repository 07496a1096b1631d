# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ``takeover_settings`` check, which compares the settings of a replica and its master.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..._model.hold import is_held
from ..._model.settings_table import (
    DEFAULTS_THAT_DIFFER,
    HIDDEN,
    MATTERS,
    MAY_DIFFER,
    NEEDS_RESTART,
    ON_OR_OFF,
    consequence_within_a_version,
    name_in_version,
)
from ..._model.usage import has_no_effect, proof_of_harm
from ..._state.eligibility import NEARLY_FULL, NO_EVICTION
from ..._state.markers import FENCE_MAX_LAG, FENCE_MIN_REPLICAS
from ..._state.saving import how_to_save, lacks_config_file
from ..persistence import PERSISTENCE
from ..replica_difference import Pair, ReplicaDifference, Weight, counter, shown
from .usage import usage_of

SETTINGS = "takeover_settings"

SAVING = ("appendonly", "save")

FENCED_BY = {"min-replicas-to-write": FENCE_MIN_REPLICAS, "min-replicas-max-lag": FENCE_MAX_LAG}

NEEDED_TO_FOLLOW = ("masterauth", "masteruser", "tls-replication")
"""Settings that only a replica needs. Clearing them to match the master would break replication."""

GUARD_THE_HOST = ("maxmemory", "maxmemory-clients")
"""Limits that keep a host from running out of memory. A remedy never removes those of the master."""


def compare_settings(pair: Pair) -> Iterator[ReplicaDifference]:
    """Yield a difference for each relevant setting that both nodes have, but with different values."""
    ours, theirs = pair.of_master.settings or {}, pair.of_replica.settings or {}
    if is_held(pair.master):
        ours = {name: value for name, value in ours.items() if name not in NEEDED_TO_FOLLOW}
    for name in sorted(name for name, value in ours.items() if theirs.get(name, value) != value):
        master, replica = (_normalize(name, value) for value in (ours[name], theirs[name]))
        weight, consequence = _assess_setting(pair, name, master, replica) if master != replica else (None, "")
        if weight is not None:
            found = ReplicaDifference(
                SETTINGS, weight, shown(name), *_shown_values(name, pair), consequence, _remedy(pair, name)
            )
            yield found._replace(waived_by=PERSISTENCE) if name in SAVING else found


def _unfenced(name: str, value: str) -> str:
    """Return a setting's value without the amount that an interrupted run added to block writes."""
    added = FENCED_BY.get(name)
    return str(int(value) - added) if added and value.isdecimal() and int(value) >= added else value


def _normalize(name: str, value: str) -> str:
    """Normalize a setting's value, so that irrelevant differences compare as equal."""
    if name in ON_OR_OFF:
        return "no" if value in ("", "0") else "yes"
    if name == "notify-keyspace-events":
        return "".join(sorted(value))
    return _unfenced(name, value)


def _shown_values(name: str, pair: Pair) -> tuple[str, str]:
    master, replica = (_unfenced(name, value) for value in pair.values(name))
    if master.startswith(HIDDEN):
        return "a hidden value", "another" if replica.startswith(HIDDEN) else shown(replica)
    return shown(master), "a hidden value" if replica.startswith(HIDDEN) else shown(replica)


def _assess_setting(pair: Pair, name: str, master: str, replica: str) -> tuple[Weight | None, str]:
    """Return the severity and consequence of a differing setting. The severity is ``None`` if it does not matter."""
    setting = MATTERS.get(name)
    if setting is None:
        if MAY_DIFFER.fullmatch(name) or not pair.same_series:
            return None, ""
        return Weight.SLIGHT, consequence_within_a_version(name) or "the collection does not know this setting's effect"
    defaults = DEFAULTS_THAT_DIFFER.get(name, {})
    if (master, replica) == (defaults.get(pair.master.product), defaults.get(pair.replica.product)):
        return None, ""
    if not setting.harms(master, replica):
        back = setting.harms(replica, master)
        return (
            Weight.SLIGHT,
            f"with the master's value, {setting.consequence}" if back else setting.consequence,
        )
    if evidence := _evidence(pair, name):
        return Weight.CRITICAL, f"{setting.consequence}, and {evidence}"
    is_harmless = has_no_effect(name, pair.of_master.settings or {}, pair.of_replica.settings or {})
    return Weight.SLIGHT if is_harmless else Weight.HARMFUL, setting.consequence


def _evidence(pair: Pair, name: str) -> str:
    """Say why this setting of the replica is certain to do harm, or return an empty string."""
    if name in SAVING:
        saves_nothing = (pair.values("appendonly")[1], pair.values("save")[1]) == ("no", "")
        only_snapshots = "the replica has no append-only file" if name == "appendonly" else ""
        return "the replica saves nothing to disk" if saves_nothing else only_snapshots
    if name == "maxmemory-policy":
        limit = pair.replica.number("maxmemory")
        is_full = limit and counter(pair.master, "used_memory") > NEARLY_FULL * limit
        if is_full and pair.values(name)[0] == NO_EVICTION:
            return "the master never evicts, and its used_memory is near or above the replica's maxmemory"
    return proof_of_harm(name, *pair.values(name), usage_of(pair.master, pair.of_master))


def _as_argument(value: str, whose: str) -> str:
    """Return a value as an operator would type it in a command, or a placeholder if the value would need escapes."""
    if not re.fullmatch(r"[\w $%.:,+@!-]{0,120}", value, re.ASCII):
        return f"<the {whose}'s value>"
    if re.fullmatch(r"[\w.-]+", value):
        return value
    return f"'{value}'"


def _remedy(pair: Pair, name: str) -> str:
    """Explain how to make a setting equal on both nodes, by changing the node that has the worse value."""
    if name in ("port", "tls-port"):
        return f"Enable {name} on both nodes, or set it to 0 on both."
    master, replica = (_unfenced(name, raw_value) for raw_value in pair.values(name))
    if _may_be_wrong_on_either(pair, name):
        return (
            f"Either value may be wrong. CONFIG SET {name} on both nodes to what a replica needs to connect, which may"
            f" be the default, and {how_to_save(pair.master, pair.replica)}."
        )
    node, value, whose = (
        (pair.master, replica, "replica")
        if _should_master_change(name, master, replica)
        else (pair.replica, master, "master")
    )
    word = _as_argument(value, whose)
    if name in NEEDS_RESTART:
        when = ", and restart it" if node is pair.replica else "; restart it only once it is a replica"
        place = "start-up arguments" if lacks_config_file(node) else "configuration file"
        return f"Put {name} {word} into the {place} of {node.address}{when}."
    known_as = name_in_version(name, is_before_7_0=node.compatible_version < (7, 0, 0))
    return f"On {node.address}: CONFIG SET {shown(known_as)} {word}, and {how_to_save(node)}."


def _may_be_wrong_on_either(pair: Pair, name: str) -> bool:
    """Return whether copying one node's setting for replication could spread a value that does not work."""
    master_has, replica_has = (value not in ("", "no") for value in pair.values(name))
    is_linked = pair.replica.replication is not None and pair.replica.replication.link_up
    return name in NEEDED_TO_FOLLOW and replica_has and (master_has or not is_linked)


def _should_master_change(name: str, master: str, replica: str) -> bool:
    """Return whether the master has the worse value of a setting, and should adopt the replica's."""
    if name in NEEDED_TO_FOLLOW:
        return master in ("", "no")
    if name in GUARD_THE_HOST and replica == "0":
        return False
    setting = MATTERS.get(name)
    ours, theirs = _normalize(name, master), _normalize(name, replica)
    return setting is not None and setting.harms(theirs, ours) and not setting.harms(ours, theirs)
