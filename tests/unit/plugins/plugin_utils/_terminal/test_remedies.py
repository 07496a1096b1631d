# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A remedy is printed once, and its command can be pasted."""

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.command_line import module_command
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.move import read_move
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.checks import WIDTH, check_lines
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.moves import master_lines

COMMAND = module_command("recover", {"sentinels": "192.0.2.11:26379,192.0.2.12:26379", "master_name": "it's mine"})
REMEDY = f"Run: {COMMAND} Then wait."


def shown(*remedies):
    checks = [
        {"name": "quorum", "status": "critical", "detail": f"lost {number}", "remedy": it, "remedy_commands": [COMMAND]}
        for number, it in enumerate(remedies)
    ]
    return [line.strip() for line in check_lines(checks) if not line.startswith("FAILED")]


def test_remedy_command_is_printed_unwrapped_on_separate_line():
    assert len(COMMAND) > WIDTH
    assert shown(REMEDY) == ["What to do: Run:", COMMAND, "Then wait."]


def test_drain_output_prints_remedy_command_on_separate_line():
    master = {
        "name": "a",
        "outcome": "refused",
        "msg": "It is down.",
        "remedy": REMEDY,
        "remedy_commands": [COMMAND],
        "repaired": [],
        "notes": [],
    }
    master |= {"old_master": None, "new_master": None, "planned_master": None}
    assert COMMAND in [line.strip() for line in master_lines(read_move(master))]


def test_consecutive_identical_remedies_are_shortened_to_as_above():
    assert shown("A.", "A.", "B.", "A.") == [f"What to do: {it}" for it in ("A.", "as above.", "B.", "A.")]
