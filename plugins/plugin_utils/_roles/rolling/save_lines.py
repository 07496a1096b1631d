# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The step that keeps a node's ``save`` points across its restart. module_utils/_host/save_lines.py edits the file.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .reachable_files import files_of
from .turn import Turn


def join_save_lines(turn: Turn) -> None:
    """Make one line of the ``save`` lines that a rewrite has split, of which the restart would keep only the last."""
    if not turn.progress.save_lines:
        return
    topology = turn.topology(_running=list(turn.batch.servers))
    nodes = [
        node for group in turn.groups(topology) for node in group.nodes if node.address in turn.progress.save_lines
    ]
    answers = turn.files.join_save_lines(files_of(nodes, turn.batch.hosts), topology.running)
    for node in nodes:
        line, fault = turn.progress.save_lines[node.address], answers[node.address].fault
        cause = f"the node would keep only the last of the save lines in {node.config_file}, which follow an include"
        turn.stop_if("edits", fault and f"{cause}, and the run could not replace them with '{line}': {fault}")
        turn.show([f"{node.host}: {cause}, so the run has made them one: {line}"])
