# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares a sentinel.conf with what its Sentinel runs, and with what it had earlier in a rolling maintenance.

The file is only read, because it has the Sentinel's vote, and Sentinel may save it at any moment.

This module is private to the collection redis_ha.sentinel.
"""

import ipaddress
import json
import os
from typing import Any, Dict, List, Mapping, Optional, Sequence

from .._model.defaults import COMMON, SINCE
from .config import last_value, read_files, with_real_dir
from .directives import DISABLED, RULES, USER, Line, Values, fingerprint, login_with, parse, values_of
from .launch import Launch
from .machine import Machine
from .pending_or_unsaved import PENDING, Agreement, DifferenceRow, agreement

_DEFAULTS = {"down-after-milliseconds": "30000", "failover-timeout": "180000", "parallel-syncs": "1"}
SETTABLE = (*_DEFAULTS, "quorum")
"""The options that a Sentinel reports for each master, so that a run can compare and restore their values."""
MY_ID, ADDRESS, EPOCH = "myid", "address", "config-epoch"
"""The further keys of what a Sentinel runs. The last two follow the name of a master."""
_STATE = (MY_ID, EPOCH, "current-epoch", "leader-epoch", "known-replica", "known-slave", "known-sentinel")
_OF_A_MASTER = (
    *("monitor", "auth-pass", "auth-user", "notification-script", "client-reconfig-script", "rename-command"),
    "master-reboot-down-after-period",
)
_OF_THE_SENTINEL = (
    *("announce-ip", "announce-port", "announce-hostnames", "resolve-hostnames", "deny-scripts-reconfig"),
    *("sentinel-user", "sentinel-pass"),
)
_SAME_AS_NO_LINE = {
    "announce-port": "0",
    "announce-hostnames": "no",
    "resolve-hostnames": "no",
    "deny-scripts-reconfig": "yes",
    "master-reboot-down-after-period": "0",
}
_ADDED_OR_DROPPED = parse("port 26379\nprotected-mode no\nbind * -::*")
"""A Sentinel's defaults whose lines a rewrite adds or drops. It also drops those with an empty value."""
_DIRECTIVES = {"user", "requirepass", "include", "loadmodule", "rename-command", "dir", "port", "logfile", "pidfile"}
_DIRECTIVES.update(COMMON, *SINCE.values())
_ADDED_BY_A_REWRITE = ("dir", "latency-tracking-info-percentiles", f"{USER}default", f"{RULES}default")
_UNNAMED = "another directive"
"""Stands for a first word that is not known to be a directive, and so may be a password."""
_NOTE_FORMAT = 1


def compare_sentinel(machine: Machine, launch: Launch, asked: Mapping[str, Any]) -> Dict[str, Any]:
    """Return the fields of the controller's ``FileComparison``. With ``began_at``, also note the file's lines."""
    folder = machine.link(f"/proc/{launch.pid}/cwd") or "/"
    files = read_files(machine, asked["file"], lambda path: launch.root + path, folder)
    started_s = machine.started_s(launch.pid)
    is_touched = any(machine.changed_s(path) > started_s for path in files.paths if machine.may(path))
    note = _Note(machine, asked["file"], asked.get("began_at", ""))
    if is_overwritten(files.lines, asked["running"], is_touched):
        # The run tells that the edits of such a file are dropped.
        note.write(None)
        return {"is_overwritten": True}
    # The edit of a line that the command line overrides has no effect, and so cannot be lost.
    effective = [(name, words) for name, words in files.lines if name == "sentinel" or name not in launch.options]
    digests = digests_of(with_real_dir(machine, effective, folder, bool(launch.root)), note.salt)
    # A file from which the Sentinel has started has no edit to lose, and a rewrite may only reword its lines.
    note.write(digests if is_touched else None)
    return {
        "differences": [edit._asdict() for edit in sentinel_edits(files.lines, asked["running"])],
        "ignores_requirepass": overrides_requirepass(files.lines),
        "erased": [] if note.digests is None else changed_directives(note.digests, digests, note.salt),
    }


def is_overwritten(lines: Sequence[Line], running: Values, is_touched: bool) -> bool:
    """Return whether a start from these lines would give the Sentinel another id, another master or an older epoch.

    ``is_touched`` says that the file has changed since the Sentinel started.
    """
    options = [(words[0].lower(), words[1:]) for name, words in lines if name == "sentinel" and len(words) > 1]
    saved_id = next((words[0] for option, words in reversed(options) if option == MY_ID), "")
    if not saved_id or running.get(MY_ID, saved_id) != saved_id:
        return True
    epochs = {words[0]: words[-1] for option, words in options if option == EPOCH}
    monitored = (words[:3] for option, words in options if option == "monitor" and len(words) > 2)
    for master, host, port in monitored:
        address, saved_epoch = running.get(f"{master} {ADDRESS}"), epochs.get(master, "0")
        if not (address and saved_epoch.isdecimal()):
            continue
        # A later epoch is that of a failover since the Sentinel was asked.
        lead = int(saved_epoch) - int(running[f"{master} {EPOCH}"])
        if lead < 0 or (lead == 0 and _is_elsewhere(host, port, address, is_touched)):
            return True
    return False


def _is_elsewhere(host: str, port: str, address: str, is_touched: bool) -> bool:
    running_host, running_port = address.split()
    if port != running_port:
        return True
    saved_ip, running_ip = _as_ip(host), _as_ip(running_host)
    if saved_ip and running_ip:
        return saved_ip != running_ip
    if running_ip:
        # A Sentinel resolves a name at its start, and writes the address with its next save.
        return is_touched
    return host.lower() != running_host.lower()


def _as_ip(host: str) -> str:
    try:
        return str(ipaddress.ip_address(host))
    except ValueError:
        return ""


def sentinel_edits(lines: Sequence[Line], running: Values) -> List[DifferenceRow]:
    """Return the pending edits of a sentinel.conf. A Sentinel saves each ``SENTINEL SET``, so nothing is unsaved.

    The names, also those of ``running``, are ``MASTER OPTION``, as that command takes them.
    """
    saved: Values = {}
    for words in (words for name, words in lines if name == "sentinel" and len(words) > 2):
        option, master = words[0].lower(), words[1]
        if option == "monitor":
            saved.update({f"{master} {name}": value for name, value in _DEFAULTS.items()})
            saved[f"{master} quorum"] = words[-1]
        else:
            saved[f"{master} {option}"] = words[2]
    settable = (name for name in running if name.rpartition(" ")[2] in SETTABLE)
    edited = (name for name in settable if agreement(name, saved, running) is Agreement.DIFFERENT)
    return [DifferenceRow(name, PENDING, running[name], saved[name]) for name in edited]


def overrides_requirepass(lines: Sequence[Line]) -> bool:
    """Return whether a line ``user default`` lets that user log in, but does not ask for the file's ``requirepass``."""
    password = last_value(lines, "requirepass")
    login = set(values_of(lines, "").get(f"{USER}default", "").split())
    return bool(password) and "on" in login and not login.issuperset(login_with(password, "").split())


def digests_of(lines: Sequence[Line], salt: str) -> Dict[str, List[str]]:
    """Return the name that may be shown and a hash of the value, for each setting that a Sentinel does not report.

    The keys are hashes too, because a mistyped line may begin with a password.
    """
    digests = {}
    general = [(name, words) for name, words in lines if name != "sentinel" and not name.startswith(DISABLED)]
    defaults = values_of(_ADDED_OR_DROPPED, salt)
    for key, value in values_of(general, salt).items():
        if key in _DIRECTIVES and value == defaults.get(key, ""):
            continue
        name = "user" if key.startswith(RULES) else key.partition(" ")[0]
        digests[fingerprint(salt, key)] = [name if name in _DIRECTIVES else _UNNAMED, fingerprint(salt, value)]
    for words in (words for name, words in lines if name == "sentinel" and words):
        option = words[0].lower().replace("primary-", "master-")
        if option in (*_STATE, *SETTABLE) or words[-1].lower() == _SAME_AS_NO_LINE.get(option):
            continue
        if option == "monitor":
            # Its address is state, and its quorum is reported.
            subject, value = words[1:2], ""
        else:
            subject, value = words[1:-1], words[-1]
        if option in _SAME_AS_NO_LINE:
            value = value.lower()
        name = f"sentinel {option}" if option in (*_OF_A_MASTER, *_OF_THE_SENTINEL) else _UNNAMED
        digests[fingerprint(salt, repr([option, *subject]))] = [name, fingerprint(salt, value)]
    return digests


def changed_directives(before: Mapping[str, List[str]], now: Mapping[str, List[str]], salt: str) -> List[str]:
    """Return the names of the lines that have changed, gone or come back, from two results of ``digests_of``."""
    added_anyway = {fingerprint(salt, key) for key in _ADDED_BY_A_REWRITE}
    names = {digest[0] for key, digest in before.items() if now.get(key) != digest}
    names.update(digest[0] for key, digest in now.items() if key not in before and key not in added_anyway)
    return sorted(names)


class _Note:
    """The note beside a sentinel.conf. It counts only for the maintenance that ``began_at`` names.

    Attributes:
        digests: What that maintenance has last seen in the file; ``None`` if it has seen no edit to lose.
    """

    def __init__(self, machine: Machine, file: str, began_at: str) -> None:
        self._machine, self._file, self._began_at = machine, file, began_at
        try:
            stored = json.loads(machine.read(f"{file}.redis_ha_note"))
        except ValueError:
            stored = {}
        is_understood = isinstance(stored, dict) and stored.get("format") == _NOTE_FORMAT
        if not (is_understood and stored.get("began_at") == began_at):
            stored = {}
        self.salt: str = stored.get("salt") or os.urandom(16).hex()
        self.digests: Optional[Dict[str, List[str]]] = stored.get("lines")

    def write(self, digests: Optional[Mapping[str, List[str]]]) -> None:
        if not self._began_at:
            return
        note = {"format": _NOTE_FORMAT, "began_at": self._began_at, "salt": self.salt, "lines": digests}
        self._machine.try_to_write(f"{self._file}.redis_ha_note", json.dumps(note), f"{self._file}.redis_ha_new")
