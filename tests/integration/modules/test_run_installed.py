# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""On the controller a module runs from the installed files. Where those cannot be read, it runs as any module does."""

from __future__ import annotations

import re

from lab.modules import CHECKOUT

PYTHON = """#!/bin/sh
echo "${{REDIS_HA_MODULE_FILE##*/}}" >>{log}
[ -n "$REDIS_HA_MODULE_FILE" ] && export REDIS_HA_MODULE_FILE=/elsewhere$REDIS_HA_MODULE_FILE
exec {python} "$@"
"""


def test_a_python_that_cannot_read_the_collection_gets_the_whole_module(workspace, tmp_path):
    python, log = tmp_path / "python", tmp_path / "log"
    python.write_text(PYTHON.format(python=workspace.python, log=log))
    python.chmod(0o755)
    options = "sentinels=127.0.0.1:1 master_name=shop patience=0 redis_password=hunter2"
    _status, output = workspace.type(
        f"ansible localhost -m redis_ha.sentinel.health_check -a '{options}' -e ansible_python_interpreter={python}"
    )
    assert log.read_text().splitlines() == ["health_check.py", ""]
    assert "127.0.0.1:1" in output
    assert "hunter2" not in output


def test_the_modules_import_nothing_of_ansible_that_the_launcher_does_not_bring():
    paths = (path for folder in ("modules", "module_utils") for path in (CHECKOUT / "plugins" / folder).rglob("*.py"))
    imported = {
        name for path in paths for name in re.findall(r"^ *(?:from|import) (ansible\S*)", path.read_text(), re.M)
    }
    assert imported == {"ansible.module_utils.basic"}
