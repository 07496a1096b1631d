# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Recognises what Ansible has masked in a result because it looks like a password.

Pure, and kept small, because each process that a role starts reads it. The hosts load it too, with Python 3.6.
This module is private to the collection redis_ha.sentinel.
"""

MASKS = ("********", "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER")
"""The strings with which Ansible replaces a password, even in the middle of a host name (``remove_values``)."""


def is_masked(value: object) -> bool:
    """Return whether Ansible has masked a value, or a part of it."""
    return isinstance(value, str) and any(mask in value for mask in MASKS)
