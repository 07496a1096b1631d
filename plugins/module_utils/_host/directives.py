# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Brings the directives of a configuration file, and the values that a server reports, into one spelling.

Pure. This module is private to the collection redis_ha.sentinel.
"""

import hashlib
import itertools
import re
from typing import Dict, Iterable, Iterator, List, Sequence, Tuple

from .._model.settings_table import canonical_name, has_secret_name

Line = Tuple[str, List[str]]
"""A directive under its canonical name, and its arguments."""
Values = Dict[str, str]
"""The value of each setting. A user has two entries, whose names begin with ``USER`` and ``RULES``."""

USER, RULES, HASH = "user ", "rules of user ", "#"
DISABLED = "# ??? "
"""A rewrite puts this before a line that the server ignores. The name of such a directive keeps it."""
END_OF_INCLUDE: Line = ("include", ["\n"])
"""Stands after the lines of an included file."""
_PART = re.compile(rb""" "((?:\\.|[^"\\])*)" | '((?:\\'|[^'])*)' | ([^\s"']+|\S) """, re.X)
_WORD = re.compile(b"((?:%s)+)" % _PART.pattern, re.X)
"""A quote may begin in the middle of a word, as in ``>"pass word"``."""
_ESCAPES = {b"n": b"\n", b"r": b"\r", b"t": b"\t", b"b": b"\b", b"a": b"\a"}
_UNITS = {"b": 1, "k": 10**3, "kb": 2**10, "m": 10**6, "mb": 2**20, "g": 10**9, "gb": 2**30}
_CHOICES = re.compile(
    r".*(policy|level|fsync|facility|behavior|format)|oom-score-adj|repl-diskless-load|acl-pubsub-default|enable-.*"
    r"|tls-auth-clients.*|sanitize-dump-payload|shutdown-on-.*|rdb-version-check|supervised"
)
"""The settings whose value is one of a few words, in any letter case."""
_MARKED = ("replica-priority", "min-replicas-to-write", "min-replicas-max-lag", "cluster-migration-barrier")
"""A cordon, a fence and an override of the priority add a multiple of 10**9 to these. See _state/markers.py."""
_LEAST_HZ, _MOST_HZ = 1, 500
"""A node brings any other ``hz`` into this range."""
_SHORT_RULES = {"allkeys": "~*", "allchannels": "&*", "allcommands": "+@all", "nocommands": "-@all"}
_RESETS = {"reset": "~%&+-#", "resetkeys": "~%", "resetchannels": "&", "resetpass": "#", "nopass": "#", "+@all": "+-", "-@all": "+-"}  # fmt: skip
"""An ACL rule -> the signs of the earlier rules that it takes back."""
_IMPLIED_RULES = ("-@all", "sanitize-payload", "alldbs", "on", "off", "reset", "resetkeys", "resetchannels", "resetpass")  # fmt: skip


def parse(text: str) -> List[Line]:
    """Split a configuration file into its directives, with quotes and escapes read as the server reads them."""
    return [line for _number, _typed, line in numbered_lines(text)]


def numbered_lines(text: str) -> Iterator[Tuple[int, str, Line]]:
    """Yield each directive of a file, after the number of its line and that line as it is typed."""
    for number, typed in enumerate(map(str.strip, text.split("\n")), 1):
        mark = DISABLED if typed.startswith(DISABLED) else ""
        if typed.startswith("#") and not mark:
            continue
        words = [_unquoted(word) for word, *_parts in _WORD.findall(typed[len(mark) :].encode())]
        if words:
            yield number, typed, (mark + canonical_name(words[0].lower()), words[1:])


def _unquoted(word: bytes) -> str:
    parts = []
    for in_double_quotes, in_single_quotes, plain in _PART.findall(word):
        parts.append(re.sub(rb"\\x([0-9a-fA-F]{2})|\\(.)", _unescaped, in_double_quotes))
        parts += [in_single_quotes.replace(b"\\'", b"'"), plain]
    return b"".join(parts).decode("utf-8", "replace")


def _unescaped(escape: "re.Match[bytes]") -> bytes:
    return bytes.fromhex(escape[1].decode()) if escape[1] else _ESCAPES.get(escape[2], escape[2])


def fingerprint(salt: str, text: str) -> str:
    return HASH + hashlib.sha256((salt + text).encode(errors="replace")).hexdigest()[:32]


def values_of(lines: Iterable[Line], salt: str, has_all_channels: bool = False) -> Values:
    """Return what a server runs after it has read these lines. Whatever may be a secret is a salted hash.

    With ``has_all_channels``, a user may use every channel unless its line says otherwise.
    """
    found: Dict[str, List[str]] = {}
    users: Values = {}
    first_rules = ["&*"] if has_all_channels else []
    for name, words in lines:
        parts = " ".join(words).split()
        if name == "user" and words:
            login, rules = _user([*first_rules, *words[1:]], salt)
            users.update({USER + words[0]: login, RULES + words[0]: rules})
        elif name == "client-output-buffer-limit":
            for start in range(0, len(parts), 4):
                found[f"{name} {canonical_name(parts[start].lower())}"] = parts[start + 1 : start + 4]
        elif name == "save":
            found[name] = [*found.get(name, ()), *parts] if parts else []
        elif name in ("loadmodule", "rename-command"):
            found[name] = sorted([*found.get(name, ()), repr(words)])
        else:
            found[name] = words if has_secret_name(name) else parts
    return {**{name: _value(name, words, salt) for name, words in found.items()}, **users}


def _value(name: str, words: Sequence[str], salt: str) -> str:
    """Return a setting's value. It stays readable only in a form that no password has, even on a mistyped line."""
    if has_secret_name(name):
        return fingerprint(salt, " ".join(words)) if any(words) else ""
    value = " ".join(map(_number, words))
    if name in _MARKED and value.isdecimal():
        return str(int(value) % 10**9)
    if name == "hz" and value.isdecimal():
        return str(min(max(int(value), _LEAST_HZ), _MOST_HZ))
    if name == "oom-score-adj" and value.lower() == "relative":
        return "yes"
    if name == "notify-keyspace-events" and re.fullmatch(r"[AKEg$lshzxetdmnaoc]*", value):
        return _keyspace_events(value)
    if _is_choice(name, value):
        return value.lower()
    has_only_numbers = re.fullmatch(r"[\d .:%*-]*", value)
    return value if has_only_numbers else fingerprint(salt, value)


def _keyspace_events(value: str) -> str:
    """Sort the letters of ``notify-keyspace-events``, and write A in place of the classes for which it stands."""
    letters, classes_of_a = set(value), set("g$lshzxetd")
    if "A" in letters or classes_of_a <= letters:
        letters = (letters | {"A"}) - classes_of_a
    return "".join(sorted(letters))


def _is_choice(name: str, value: str) -> bool:
    """Return whether a value is yes, no, or the word of a setting that has only a few words."""
    if re.fullmatch(r"(?i)yes|no", value):
        return True
    return bool(_CHOICES.fullmatch(name) and re.fullmatch(r"[A-Za-z-]+\d?", value))


def _number(word: str) -> str:
    """Return a number without its unit and its needless zeros, and any other word as it is."""
    size = re.fullmatch(r"(\d{1,20})([kmg]?b?)", word.lower())
    if size:
        return str(int(size[1]) * _UNITS.get(size[2], 1))
    return word.rstrip("0").rstrip(".") if re.fullmatch(r"\d+\.\d+", word) else word


def login_with(requirepass: str, salt: str) -> str:
    """Return how the user default logs in if only this ``requirepass`` decides that."""
    return _user(["on", f">{requirepass}" if requirepass else "nopass"], salt)[0]


def _user(words: Sequence[str], salt: str) -> Tuple[str, str]:
    """Return how a user logs in, and its other rules."""
    rules: List[str] = []
    state = "off"
    for rule in map(_rule, words):
        state = {"on": "on", "off": "off", "reset": "off"}.get(rule, state)
        if rule.startswith("!"):
            rules = [earlier for earlier in rules if earlier != HASH + rule[1:]]
        else:
            rules = [earlier for earlier in rules if earlier[:1] not in _RESETS.get(rule, "")] + [rule]
    passwords = sorted({fingerprint(salt, rule) for rule in rules if rule.startswith(HASH)})
    if "nopass" in rules and not passwords:
        passwords = ["nopass"]
    rules = [rule for rule in rules if rule not in (*_IMPLIED_RULES, "nopass") and not rule.startswith(HASH)]
    # The order of the commands counts only between one that is allowed and one that is denied.
    by_sign = itertools.groupby((rule for rule in rules if rule.startswith(("+", "-"))), lambda rule: rule[0])
    commands = [rule for _sign, alike in by_sign for rule in sorted(alike)]
    others = sorted({rule for rule in rules if not rule.startswith(("+", "-"))})
    return " ".join([state, *passwords]), " ".join([*others, *commands])


def _rule(word: str) -> str:
    """Spell an ACL rule in one way. A password that is added or removed becomes its hash, as in ``ACL LIST``."""
    if word.startswith((">", "<")):
        sign = HASH if word.startswith(">") else "!"
        return sign + hashlib.sha256(word[1:].encode()).hexdigest()
    if word.startswith(("~", "%", "&")):
        return word
    return _SHORT_RULES.get(word.lower(), word.lower())
