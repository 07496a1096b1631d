# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The note beside a redis.conf, which has its last known state. docs/internals/stored-formats.md has the keys.

This module is private to the collection redis_ha.sentinel.
"""

import json
import os
from typing import Any, Dict, Mapping, Optional, Sequence

from .._model.settings_table import canonical_name
from .directives import Values, fingerprint
from .machine import Machine
from .pending_or_unsaved import State, state_of
from .saved_values import Node

NOTE_FORMAT = 1


class Note:
    """What an earlier run has noted. Apart from the ``salt`` and the ``copy``, a note counts only until the node restarts.

    Attributes:
        salt: The salt of its hashes; a new one if there is no note.
        copy: What was noted for the run after a killed one.
        included: The settings that the included files had.
        changed_s: The ctime of the files, if nobody can have edited an unsaved value out of them.
    """

    def __init__(self, machine: Machine, file: str, node: Node) -> None:
        self._machine, self._file, self._node = machine, file, node
        try:
            stored = json.loads(machine.read(f"{file}.redis_ha_note"))
        except ValueError:
            stored = None
        is_understood = isinstance(stored, dict) and stored.get("format") == NOTE_FORMAT
        self._stored: Dict[str, Any] = stored if is_understood else {}
        self._of_process = self._stored if self._stored.get("run_id") == node.run_id else {}
        self.salt: str = self._stored.get("salt") or os.urandom(16).hex()
        # Release 4.0.0 has compared a copy without most defaults, so what it has noted of that would hide a deleted line.
        is_of_4_0_0 = "wordings" not in self._stored
        self.copy: Mapping[str, Any] = {} if is_of_4_0_0 else self._stored.get("copy", {})
        self.included: Sequence[str] = self._of_process.get("included", ())
        self.changed_s: Optional[float] = self._of_process.get("changed_s")
        self._defaults = state_of([], (), node, self.salt).settings or {}

    def state(self, now: State) -> State:
        """Return the noted state. ``now`` is the present state of the files."""
        noted = self._of_process
        settings, is_partial = noted.get("settings"), bool(noted.get("is_partial"))
        if settings is not None and "wordings" not in noted:
            settings = self._migrated(settings, is_partial, now)
        elif settings is not None:
            at_default = self._defaults.keys() & noted.get("at_default", ())
            settings = {**{name: self._defaults[name] for name in at_default}, **settings}
        knows_renames = noted.get("knows_renames", True)
        return State(self.salt, settings, noted.get("users"), is_partial, knows_renames, noted.get("wordings", ()))

    def _migrated(self, settings: Values, is_partial: bool, now: State) -> Values:
        """Release 4.0.0 has noted only a few defaults, and also that of ``protected-mode`` in a container."""
        defaults = {} if is_partial else self._defaults
        migrated = {**defaults, **{canonical_name(name): digest for name, digest in settings.items()}}
        may_be_default = migrated.get("protected-mode") == fingerprint(self.salt, "yes")
        if may_be_default and "protected-mode" not in (now.settings or ()):
            del migrated["protected-mode"]
        return migrated

    def write(self, state: State, copy: Mapping[str, Any], included: Sequence[str], changed_s: Optional[float]) -> None:
        note = {"format": NOTE_FORMAT, "run_id": self._node.run_id, **state._asdict()}
        if state.settings is not None:
            # After a downgrade, a release that knows fewer defaults would take each of them for a deleted line.
            others = {name: digest for name, digest in state.settings.items() if digest != self._defaults.get(name)}
            note.update(settings=others, at_default=sorted(state.settings.keys() - others.keys()))
        note.update(copy=copy, included=included, changed_s=changed_s)
        if note != self._stored:
            self._machine.try_to_write(f"{self._file}.redis_ha_note", json.dumps(note), f"{self._file}.redis_ha_new")
