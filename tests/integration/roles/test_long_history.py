# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The playbook history fits on a few screens, however long its file is."""

from __future__ import annotations

import json
from pathlib import Path

from lab.runners.playbooks import Workspace


def test_long_history_shows_newest_80_rows_unless_verbose(workspace: Workspace, tmp_path: Path) -> None:
    moves = 1000
    records = (json.dumps({"master_name": f"m{number}", "outcome": "switched"}) for number in range(moves))
    (tmp_path / "moves.jsonl").write_text("\n".join([*["torn"] * 20, *records]))
    command = f"ansible-playbook redis_ha.sentinel.history -e history_file={tmp_path}/moves.jsonl"
    short = workspace.run_typed(command, inventory="").stdout
    assert len(short.splitlines()) <= 120, short
    assert (f" m{moves - 1} " in short, " m0 " in short) == (True, False)
    assert f"the newest 80 of {moves:,} rows. Add -v to see all" in short
    assert workspace.run_typed(f"{command} -v", inventory="").stdout.count(" switched ") == moves
