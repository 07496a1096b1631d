# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files that would undo the deployment at the next restart, and what a run does and says about them.

Those are a redis.conf with the wrong role, and an overwritten sentinel.conf.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ....module_utils._model.abridged import abridged
from ..._common.results import Result
from ..._records.health import Topology
from ..._records.parser import parse
from ..file_answers import NO_MASTER, Hosts, NodeFile, failures
from .overwritten import left_overwritten, not_saved, save_again, saved_again, to_save
from .saved_roles import WrongRole, corrected, left_wrong, to_correct


@dataclass(frozen=True)
class WrongFiles:
    """The nodes' files with wrong ``roles``, and the ``overwritten`` files of Sentinels."""

    roles: Sequence[WrongRole]
    overwritten: Sequence[NodeFile]

    @property
    def correctable(self) -> list[WrongRole]:
        return [role for role in self.roles if role.can_be_corrected]

    @property
    def to_mend(self) -> list[NodeFile]:
        return [*(role.file for role in self.correctable), *self.overwritten]

    def in_refusal(self, failed_hosts: Sequence[str]) -> list[str]:
        """Return what a refused run says. It mends nothing, so the operator must."""
        lines = [*left_wrong(self.roles), *left_overwritten(self.overwritten)]
        # The same role has usually written the files of all hosts.
        if lines and failed_hosts:
            lines.append(f"The run could not look at {abridged(failed_hosts)}. Check the same files there.")
        return lines

    @property
    def until_mended(self) -> list[str]:
        """What the summary of a real run says if it ends before ``mend``, as when its plan is not approved."""
        return [*left_wrong(self.correctable), *left_overwritten(self.overwritten)]

    def warnings(self, is_dry_run: bool) -> list[str]:
        """Return what the plan says. A real run tells of a file that it mends only once it has done that."""
        warnings = left_wrong(role for role in self.roles if not role.can_be_corrected)
        if is_dry_run:
            warnings += [*to_correct(self.correctable), *to_save(self.overwritten)]
        return warnings


def mend(plan: Result, run_module: Callable[[str, Mapping[str, Any]], Result], hosts: Hosts) -> dict[str, Any]:
    """Mend the files in ``to_mend``. Return the plan with notes on what was done, and any failure as its refusal."""
    files = [parse(NodeFile, file) for file in plan["to_mend"]]
    asked = {"sentinels": plan["sentinels"], "_running": [file.address for file in files]}
    topology = parse(Topology, run_module("topology_info", asked))
    if failure := topology.failure(final_key="masters"):
        return {**plan, "refusal": f"{failure.rstrip('.')}. Nothing was done."}
    of_sentinels = [file for file in files if file.is_sentinel]
    causes = save_again(of_sentinels, run_module, hosts, topology.running)
    saved = [file for file in of_sentinels if file not in causes]
    written, failure = _correct_roles([file for file in files if not file.is_sentinel], topology, hosts)
    notes = [note for note in plan["notes"] if note not in plan["until_mended"]]
    notes += [*corrected(written), *saved_again(saved)]
    notes += not_saved({file: cause for file, cause in causes.items() if file.host not in plan["order"]})
    obstacles = not_saved({file: cause for file, cause in causes.items() if file.host in plan["order"]})
    if failure:
        obstacles.append(f"Pending edits of configuration files may not have been kept on {failure}")
    return {**plan, "notes": notes, "refusal": "\n".join(obstacles), "changed": bool(written or saved)}


def _correct_roles(files: Sequence[NodeFile], topology: Topology, hosts: Hosts) -> tuple[list[NodeFile], str]:
    """Return the files that were corrected, and why that has failed for others."""
    # The roles may have changed while the plan was waiting for its approval.
    rows = (row for view in topology.masters.values() for row in view.nodes if row.run_id)
    roles = {row.address: row.replication.master or NO_MASTER for row in rows}
    files = [file for file in files if roles.get(file.address) == file.master]
    if not files:
        return [], ""
    answers = [*hosts.copy(files, topology.running), *hosts.run_script(dict.fromkeys(files, "put_back"))]
    written = {(answer.item.host, path) for answer in answers for path in answer.files.written}
    return [file for file in files if (file.host, file.path) in written], failures(answers)
