# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the plan of a rolling maintenance is made from.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ..._common.results import Result
from ..._records.health import Health, MasterView
from ..._records.parser import Names
from ..file_answers import Answer
from .look import Look


@dataclass(frozen=True)
class PlanInput:
    """The options of the role rolling, and the topology and checks gathered before the first host is maintained.

    Attributes:
        wanted: The option ``hosts``.
        selected: The hosts of ``--limit``; none without a limit.
        hosts: Inventory host -> its addresses.
        shared: Inventory host -> its ``ansible_host``, if that is the address of another host.
        missing: A sentence for each task file that was not found.
        sentinels: The Sentinels as the operator has named them.
        looks: What each host to maintain has shown.
        state: The text of the state file.
        job_folders: The folders that AWX deletes with the job; none outside AWX.
        failure: Why the Sentinels could not be queried; empty if they could.
        health: The pre-check of each master.
        answers: What each host has shown about its servers' files.
        running: What the nodes run, by address. Secrets are salted hashes.
        start_faults: Address of a node -> why it would not start from its files.
    """

    maintenance: str
    wanted: Names
    selected: Names
    serial: int
    min_replicas: int
    is_dry_run: bool
    give_back: bool
    cordon: bool
    rewrite_config: bool
    resume: bool
    resume_with_new_hosts: bool
    waivers: Names
    not_after: str
    now: str
    hosts: Mapping[str, tuple[str, ...]]
    shared: Mapping[str, tuple[str, ...]]
    groups: Result
    missing: tuple[str, ...]
    sentinels: object
    address_map: object
    state: object
    state_path: str
    has_state_file: bool
    lacks_state_folder: bool
    job_folders: tuple[str, ...]
    looks: Mapping[str, Look]
    masters: Mapping[str, MasterView]
    failure: str
    health: tuple[Health, ...]
    answers: tuple[Answer, ...]
    running: Result
    start_faults: Mapping[str, str]
