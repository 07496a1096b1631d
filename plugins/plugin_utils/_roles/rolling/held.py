# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes that the watcher has held for their writes, and what a stopping run says about them.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from ....module_utils._model.hold import PRICE_OF_A_HOLD
from .look import Look


@dataclass(frozen=True)
class Held:
    """A held node, on its way from its save to the end of its hold.

    Attributes:
        cause: Why it is held, as a sentence without its full stop.
        file: Its dump file, as its process ``pid`` sees it. ``saved_s`` is the time of the save.
        copy: The copy of that file, as ``HOST:FILE``.
        fault: Why it stays held.
        unsaved: Why its release could not be written into its configuration file.
    """

    node: str
    cause: str
    run_id: str
    pid: str
    file: str
    saved_s: int
    copy: str
    fault: str
    unsaved: str = ""


def question(look: Look, held: Held) -> dict[str, Any]:
    """Return the option ``keep`` of the module ask_host; nothing if the node has not saved, or is on another host."""
    server = next((server for server in look.servers if server.address == held.node), None)
    if server is None or held.fault:
        return {}
    container = look.containers[server].container if server in look.containers else ""
    name = f"second-master-{server.port}-{held.run_id[:8]}.rdb"
    return {"container": container, "pid": held.pid, "file": held.file, "saved_s": held.saved_s, "name": name}


def with_copies(held: Sequence[Held], answered: Sequence[Held]) -> list[Held]:
    """Return each node as its host has ``answered``. A node without a copy always has a fault."""
    by_node = {node.node: node for node in answered}
    return [by_node.get(node.node) or replace(node, fault=node.fault or "its host could not be asked") for node in held]


def message(held: Sequence[Held]) -> str:
    """Say where the writes of each node are now."""
    return " ".join(f"{node.cause}. {_outcome(node)}" for node in held)


def _outcome(held: Held) -> str:
    if held.unsaved:
        return (
            f"Its data are kept in {held.copy}, and it is released. But CONFIG REWRITE has failed ({held.unsaved}), so"
            " a restart can hold it again. Correct that, and send it CONFIG REWRITE."
        )
    if not held.fault:
        return f"Its data are kept in {held.copy}, and it may resync now."
    failed = f"are kept in {held.copy}, but it could not be released" if held.copy else "could not be kept in a file"
    return (
        f"Its data {failed}: {held.fault}. So it stays held. {PRICE_OF_A_HOLD}. The playbook status says how to end it."
    )
