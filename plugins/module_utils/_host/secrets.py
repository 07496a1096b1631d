# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes the secrets out of a line of a log. That happens on the host, because Ansible shows a module's result with -vvv.

Pure. This module is private to the collection redis_ha.sentinel.
"""

import re

# The first word of a bad line may be a password. So it is shown only if it is a directive, or of a family of them.
_DIRECTIVE = (
    r"(aclfile|appenddirname|appendfilename|appendfsync|appendonly|bind|daemonize|databases|dbfilename|dir|hz|include"
    r"|loadmodule|logfile|loglevel|masterauth|masteruser|maxclients|maxmemory|pidfile|port|primaryauth|replicaof"
    r"|requirepass|save|sentinel|slaveof|supervised|timeout|unixsocket|user|protected-mode|rename-command"
    r"|notify-keyspace-events)(?=[ '])"
    r"|(active|aof|auto-aof|client|cluster|hash|io|latency|lazyfree|list|maxmemory|min|rdb|repl|replica|set|slave"
    r"|slowlog|tcp|tls|zset)-[a-z-]+(?= )"
)
# systemd repeats a word of a unit that it cannot use, without quotes. So only these beginnings of its complaints are shown.
_COMPLAINT = (
    r"Failed to (resolve (unit )?specifiers|parse)|Unknown (key|section|lvalue)|Unbalanced quoting|Missing '='"
    r"|Invalid (syntax|environment assignment)|Ignoring unknown escape sequences|Assignment outside of section"
    r"|Neither a valid executable name nor an absolute path"
)
_HIDDEN = (
    (r"://.*@", "://(hidden)@"),
    # A unit or a shell splits a password at a $, a ; or a space, and complains about the rest.
    (r"(evaluates to an empty string):.*", r"\1"),
    (
        r"^(\S+: (?:line )?\d+: )(?!(?:exec: )?(?:/[a-z]+/|redis|valkey))(?:.*(: (?:command )?not found)$|.*)",
        r"\1(hidden)\2",
    ),
    (r"The \S+ variable is not set", "The (hidden) variable is not set"),
    (r"(unknown (?:shorthand )?flag).*", r"\1 (hidden)"),
    # After forgotten quotes, an engine takes the password for the name of the image.
    (
        r"(library/|access denied for |repository name |No such image: |Trying to pull |docker://)"
        r"(?!(?:[\w.:-]+/)*(?:redis|valkey)|must ).*",
        r"\1(hidden)",
    ),
    (r"(Error: )(?!(?:[\w.:-]+/)*(?:redis|valkey)).*(: image not known)$", r"\1(hidden)\2"),
    (r"""(^|[^A-Za-z])['"`].*['"`]""", r"\1(hidden)"),
    (r"""(^|[^A-Za-z])['"`].*""", r"\1(hidden)"),
    # A wrapper may echo its command.
    (r"(requirepass|masterauth|primaryauth|-pass|--user| -a)[ =].*", r"\1 (hidden)"),
    (r"(?i)((PASS|AUTH|KEY|SECRET|TOKEN)[A-Z_]*)=.*", r"\1 (hidden)"),
    (r"[0-9a-fA-F]{64}", "(hidden)"),
)


def safe_directive(typed: str) -> str:
    """Return the first word of a line of redis.conf, which a space or a quote must follow; empty if that may be a password."""
    directive = re.match(_DIRECTIVE, typed)
    return directive.group() if directive else ""


def without_secrets(line: str) -> str:
    """Return what may be shown of a line of a server, of systemd or of an engine; empty if nothing may."""
    if line.startswith(">>> "):
        # Redis repeats a bad line of its configuration.
        directive = safe_directive(line[len(">>> '") :])
        return directive and f"that line sets {directive}"
    of_unit = re.match(rf"\[?/[^ :]*\.(service|conf):\d+[]:]( ({_COMPLAINT}))?", line)
    if of_unit:
        return f"{of_unit.group()} (hidden)"
    # Paths explain much, but in a bad ACL rule anything may be a password.
    if not re.search("[Uu]ser|ACL", line):
        line = re.sub(r"(?<= )'(/[a-z]+(/[\w./@-]*)?|yes|no)'(?=[ :.,]|$)", r"\1", line)
    for pattern, replacement in _HIDDEN:
        line = re.sub(pattern, replacement, line)
    return line
