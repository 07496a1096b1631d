# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The version matrix fails on Ansible's deprecation warnings."""

from __future__ import annotations

from pathlib import Path

import pytest
from tools.matrix import variables

from lab.errors import LabError
from lab.runners.playbooks import fail_on_deprecations


def test_ansible_deprecation_warning_fails_playbook_in_version_matrix(monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in variables(Path("tests"), Path("modules")).items():
        monkeypatch.setenv(name, value)
    fail_on_deprecations(
        "[DEPRECATION WARNING]: Use of strategy plugins not included in ansible.builtin are deprecated"
    )
    with pytest.raises(LabError, match="PluginLoader"):
        fail_on_deprecations("ok: [localhost]\n[DEPRECATION WARNING]: Instantiating filter PluginLoader with aliases")
