# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compiles small modules for the servers, which stand in for those of Redis Stack."""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Mapping
from pathlib import Path

from lab.errors import NotAvailableError

_SOURCE = """
static int (*replicate)(void *), (*reply)(void *, long long);
static long long calls;

static int count(void *context, void **arguments, int length) {
    if (length > 1) {
        calls++;
        replicate(context);
    }
    return reply(context, calls);
}

static void *(*call)(void *, const char *, const char *, ...);

static int forward(void *context, void **arguments, int length) {
    call(context, "INTERNAL", "!v", arguments + 1, (unsigned long)length - 1);
    return reply(context, calls);
}

int RedisModule_OnLoad(void **context) {
    int (*find)(const char *, void *) = context[0];
    int (*is_busy)(const char *);
    void (*declare)(void *, const char *, int, int);
    int (*create)(void *, const char *, void *, const char *, int, int, int);
    find("RedisModule_IsModuleNameBusy", &is_busy);
    find("RedisModule_SetModuleAttribs", &declare);
    find("RedisModule_CreateCommand", &create);
    find("RedisModule_ReplicateVerbatim", &replicate);
    find("RedisModule_ReplyWithLongLong", &reply);
    find("RedisModule_Call", &call);
    if (is_busy("NAME")) return 1;
    declare(context, "NAME", VERSION, 1);
    COMMANDS
    return 0;
}
"""


def build_module(folder: Path, name: str = "idle", commands: Mapping[str, str] | None = None, version: int = 1) -> Path:
    """Compile a module to idle.so in the folder, and return that file.

    Args:
        folder: Where the file goes.
        name: What the module calls itself.
        commands: The flags of each command. With arguments, a command is counted and replicated. It returns the count.
            One command may have a twin with a leading underscore, which it calls, as in the search module of Redis 8.
        version: What `MODULE LIST` shows.
    """
    if not shutil.which("cc"):
        raise NotAvailableError("a module needs a C compiler: sudo apt-get install gcc libc6-dev")
    folder.mkdir(exist_ok=True)
    twin = next((it for it in commands or {} if it.startswith("_")), "")
    created = "".join(
        f'create(context, "{it}", {"forward" if it == twin[1:] else "count"}, "{flags}", 0, 0, 0);'
        for it, flags in (commands or {}).items()
    )
    source = (
        _SOURCE.replace("NAME", name)
        .replace("VERSION", str(version))
        .replace("INTERNAL", twin)
        .replace("COMMANDS", created)
    )
    subprocess.run(
        ["cc", "-shared", "-fPIC", "-o", folder / "idle.so", "-xc", "-"], input=source, text=True, check=True
    )
    return folder / "idle.so"
