# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The settings of `rq worker`, for Sentinel as its manual shows."""

from __future__ import annotations

import jobs

SENTINEL = {"INSTANCES": jobs.SENTINELS, "MASTER_NAME": jobs.MASTER_NAME}
