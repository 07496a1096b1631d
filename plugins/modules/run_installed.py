#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Runs another module of this collection from its installed files."""

from __future__ import annotations

DOCUMENTATION = r"""
module: run_installed
short_description: '[INTERNAL] Run a module of this collection from its installed files'
version_added: 1.0.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.attributes
description:
  - The action plugins use it for modules that run on the controller. Ansible then need not pack and unpack all files of
    the module, which takes longer than a switchover. The module still runs in a process of its own, with the Python
    that Ansible chooses.
  - The environment variable E(REDIS_HA_MODULE_FILE) names the file of the module, which gets all options of the task.
"""

EXAMPLES = r"""
- name: Run topology_info
  redis_ha.sentinel.run_installed:
  environment:
    REDIS_HA_MODULE_FILE:
      /usr/share/ansible/collections/ansible_collections/redis_ha/sentinel/plugins/modules/topology_info.py
"""

RETURN = r"""
not_installed:
  description: The module cannot be loaded here, as by another user or in a container, and nothing was run.
  returned: if the module was not run
  type: bool
"""

import gc
import importlib
import os
import sys
from types import ModuleType

from ansible.module_utils.basic import AnsibleModule


class _WithoutOptions(AnsibleModule):
    """An ``AnsibleModule`` that drops the task's options.

    The options belong to the module that this wrapper launches, and only that module knows which are secret.
    """

    def _load_params(self) -> None:
        # Ansible's own code needs what this sets up.
        super()._load_params()
        self.params: dict[str, object] = {}


def _load(path: str) -> ModuleType:
    """Import a module of this collection from its file, with the ``module_utils`` beside it."""
    folder, file = os.path.split(path)
    modules = str(__package__)
    plugins = modules.rpartition(".")[0]
    # A fork of Ansible's worker has the installed packages already, and a new Python has those of the archive.
    if not os.path.isdir(sys.modules[plugins].__path__[0]):
        sys.modules[modules].__path__.append(folder)
        sys.modules[plugins].__path__.append(os.path.dirname(folder))
    # ansible-galaxy would take a new folder in the collection for a modification.
    sys.dont_write_bytecode = True
    importlib.import_module(f"{plugins}.plugin_utils._common.bytecode").keep_bytecode(plugins)
    # What is loaded stays until the end, so the garbage collector need not search it, now or at the exit.
    gc.disable()
    module = importlib.import_module(f"{modules}.{os.path.splitext(file)[0]}")
    gc.freeze()
    gc.enable()
    return module


def main() -> None:
    """Run the module whose path is in ``REDIS_HA_MODULE_FILE``; report ``not_installed`` if it cannot be imported."""
    try:
        module = _load(os.environ["REDIS_HA_MODULE_FILE"])
    except (AttributeError, ImportError, LookupError, OSError, RuntimeError, SyntaxError, TypeError, ValueError):
        # The module has not begun, and Ansible's own way may still work.
        _WithoutOptions({}, supports_check_mode=True).exit_json(not_installed=True)
    else:
        module.main()


if __name__ == "__main__":
    main()
