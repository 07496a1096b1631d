# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lookup plugin: the file of variables that a playbook reads for a host."""

from __future__ import annotations

DOCUMENTATION = r"""
name: play_vars
short_description: '[INTERNAL] The file of variables that a playbook reads for a host'
version_added: 1.1.0
description:
  - Under C(--limit), the file leads to the variables of C(localhost) that the host lacks. For C(localhost) it names
    Ansible's own Python.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
"""

EXAMPLES = r"""
- name: Fall back on the variables of localhost
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  vars_files: "{{ lookup('redis_ha.sentinel.play_vars') }}"
"""

RETURN = r"""
_raw:
  description: The path of one file.
  type: list
  elements: path
"""

from typing import Any

from ansible.plugins.lookup import LookupBase

from ..plugin_utils._guard.play_vars import file_of


class LookupModule(LookupBase):
    """Names the file for a play's ``vars_files``."""

    def run(self, terms: list[Any], variables: Any = None, **options: Any) -> list[Any]:
        """Return the path of the variables file that the play loads for the current host."""
        del terms, options
        return [str(file_of(variables))]
