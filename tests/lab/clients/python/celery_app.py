# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Celery, set up for Sentinel as its manual shows."""

from __future__ import annotations

import json
import os

import jobs
from celery import Celery

app = Celery("lab", broker=";".join(f"sentinel://{host}:{port}" for host, port in jobs.SENTINELS))
app.conf.broker_transport_options = {"master_name": jobs.MASTER_NAME}
app.conf.update(json.loads(os.environ["LAB_SETTINGS"]))
run = app.task(name="run")(jobs.run)
