# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Notes of a result that Ansible also shows as warnings.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from .address import Address
from .command_line import Remedy

_WARNING = "warning: "

DIFFERS = "differs from the master in"
"""Marks a note that compares a replica with the old master. The maintenance of that master's host may outdate it."""

KEPT = "Held with their own data:"
"""The start of the last part of ``recover``'s message, if it left nodes on hold to preserve their diverged data.

That part has the commands that bring those nodes back into the deployment.
"""

ROLE_SAVED = "its role was saved with CONFIG REWRITE"
"""Ends an entry of ``repaired`` for a rewrite that was a precaution. The file may have been right already."""

LOADMODULE_PAGE = "docs/guides/containers.md#modules-on-the-command-line"
IF_LOADMODULE = (
    f"If a node is started with --loadmodule, as in the official Redis 8 image, first follow {LOADMODULE_PAGE}"
)
"""Goes with the advice to make a file writable, where the node's modules are not known."""

PAUSED_TWICE = "the run made a second move, so writes were paused twice"
"""Begins the note that gives both pauses. ``write_gap_ms`` is only the longer one."""

_READ_ONLY = ("permission denied", "operation not permitted", "read-only file system", "resource busy")
"""How the C library words these causes. A single mounted file is busy. A full disk is a fault, and is not among them."""
_HIDDEN_BY_LOGGING = ("illegal seek", "invalid seek")
"""The server logs the cause before it replies. If ``logfile`` is a pipe, such as /dev/stdout, that overwrites ``errno``.

The real cause is then unknown, but such a log is typical of containers, whose files are often mounted read-only.
"""

UNWRITABLE_REMEDY = (
    "Let the server's user write to the configuration file and to its folder (in a container, mount the folder instead"
    f" of the single file), then send CONFIG REWRITE to each affected node. {IF_LOADMODULE}. If the files are"
    " read-only on purpose, put the new roles into them yourself, and use rewrite_config=false from now on."
)
FULL_DISK_REMEDY = (
    "Free some space on the disk that has the configuration file, then send CONFIG REWRITE to each affected node."
    f" {IF_LOADMODULE}."
)


def unwritable_remedy(said: str) -> str:
    """Return the remedy for a refused ``CONFIG REWRITE``, from a text that quotes the nodes' replies."""
    is_full = any(phrase in said.lower() for phrase in ("no space left on device", "quota exceeded"))
    return FULL_DISK_REMEDY if is_full else UNWRITABLE_REMEDY


def has_only_saved_roles(repaired: Collection[str]) -> bool:
    """Return whether a run has saved roles as a precaution, and found nothing else to repair."""
    return bool(repaired) and all(entry.endswith(ROLE_SAVED) for entry in repaired)


def has_paused_twice(notes: Collection[str]) -> bool:
    """Return whether the run with these notes paused writes for a second switchover."""
    return any(note.startswith(PAUSED_TWICE) for note in notes)


def paused_for(gap: str, notes: Collection[str]) -> str:
    """Return how long writes were paused, in words. ``gap`` is the result's ``write_gap_ms`` with its unit."""
    return f"paused twice, for up to {gap} each" if has_paused_twice(notes) else f"paused for {gap}"


def roles_not_saved(errors: Mapping[Address, str]) -> str:
    """Return a message that names the nodes on which CONFIG REWRITE failed. An error that they share is quoted once."""
    nodes_by_error: dict[str, list[str]] = {}
    for address, error in sorted(errors.items()):
        is_hidden = error.lower().endswith(_HIDDEN_BY_LOGGING)
        hint = "; the log has the real cause, such as a read-only file or a full disk" if is_hidden else ""
        nodes_by_error.setdefault(error + hint, []).append(str(address))
    where = " and on ".join(f"{', '.join(nodes)} ({error})" for error, nodes in nodes_by_error.items())
    roles = "its old role" if len(errors) == 1 else "their old roles"
    return f"CONFIG REWRITE failed on {where}, so a restart may bring back {roles} and settings"


def are_read_only(errors: Collection[str]) -> bool:
    """Return whether there are replies to ``CONFIG REWRITE``, and all of them fit a file that may not be replaced."""
    return bool(errors) and all(error.lower().endswith(_READ_ONLY + _HIDDEN_BY_LOGGING) for error in errors)


def not_saved_warning(errors: Mapping[Address, str]) -> str:
    """Return the warning for nodes that have refused ``CONFIG REWRITE`` in a run that succeeds all the same."""
    return warning(
        f"{roles_not_saved(errors)}. A replica whose file has no replicaof then starts as a second master, and writes"
        " that reach it are lost. If the master's file has one, writes fail after its restart until Sentinel fails over.",
        "If the files are read-only on purpose, rewrite_config=false turns this warning off.",
    )


def rewrite_left_out(node: Address) -> str:
    """Return the warning for a node that is sent no ``CONFIG REWRITE``, because it could not start afterwards."""
    return warning(
        f"CONFIG REWRITE is left out on {node}, which could not start from the rewritten file. So a restart brings back"
        " its old role and settings.",
        "Mend that node before its next restart, as the pre-check's module_arguments or included_users says.",
    )


def no_config_file(nodes: Collection[Address]) -> str:
    """Return a message that these nodes cannot save their roles, because they have no configuration file."""
    verb, roles = ("has", "its role") if len(nodes) == 1 else ("have", "their roles")
    return f"{', '.join(map(str, sorted(nodes)))} {verb} no configuration file, so {roles} cannot be saved"


def warning(text: str, remedy: str = "") -> str:
    """Return an entry for the result's ``notes``, prefixed so that the module also shows it as an Ansible warning."""
    return Remedy(_WARNING + text, remedy)


def warnings_of(result: Mapping[str, Any]) -> list[str]:
    """Return the warnings in a result's ``notes``, including the per-master notes of the module ``drain``."""
    masters = result.get("masters")
    notes = [note for outcome in (result, *(masters if isinstance(masters, list) else ())) for note in _notes(outcome)]
    return list(dict.fromkeys(note.removeprefix(_WARNING) for note in notes if note.startswith(_WARNING)))


def _notes(result: object) -> list[str]:
    return list(result.get("notes") or ()) if isinstance(result, Mapping) else []
