# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of remedies that the action plugins replace by what fits the way in which the run was started.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .wording import NODE, SENTINEL

NAME_A_SENTINEL = "Name a Sentinel with sentinels=HOST:26379, or export REDIS_SENTINELS."
GIVE_PASSWORD = "Export {exported}, or set {option}."
CORRECT_PASSWORD = "Correct {exported} or {option}. For an ACL user, also check {user}."
DROP_PASSWORD = (
    "No password is set there: omit {exported} and {option}. If the others have one, set requirepass instead."
)
CHECK_ADDRESS = "Check the address and port: Sentinels usually use 26379."
DELEGATE = "(delegate_to)"
FOR_A_DRAIN = "(for a drain, master_names)"
ACCEPT_LOSS = "Only if these data do not matter, set accept_loss to true."
TO_WAIVERS = " to waivers."
WAIVE = "To move anyway, add {check}" + TO_WAIVERS
GO_UNCHECKED = "To switch over without comparing the nodes, which can lose data, set strategy to coordinated."

LOGIN_NAMES = {
    NODE: {"user": "redis_username", "option": "redis_password", "exported": "REDIS_PASSWORD"},
    SENTINEL: {"user": "sentinel_username", "option": "sentinel_password", "exported": "REDIS_SENTINEL_PASSWORD"},
}
