# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stands in for AWX: its API, its validation of surveys, and what it gives to a job."""
