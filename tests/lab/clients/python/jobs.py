# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The job that the workers of Celery, RQ and arq run, and where they find the deployment."""

from __future__ import annotations

import os
import time

SENTINELS = [(host, int(port)) for host, port in (it.split(":") for it in os.environ["LAB_SENTINELS"].split(","))]
MASTER_NAME = os.environ["LAB_MASTER_NAME"]


def run(queue: str, element: str, takes_ms: int) -> None:
    """Record that the job has run. The record is in a file, so that it does not depend on the master."""
    now_ms = 1000 * time.time()
    with open(os.environ["LAB_RECORDS"], "a") as records:
        records.write(f"{queue}\t0\t{now_ms}\t{now_ms}\tgot\t{element}\n")
    time.sleep(takes_ms / 1000)
