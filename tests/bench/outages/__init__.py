# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A campaign of ordinary outages, each with `recover` and without it. `plans` says what happens, `stage` does it, and `oracle` judges."""
