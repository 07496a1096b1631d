# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The campaign: seeded faults in the critical section of real switchovers, judged by what writers and servers saw."""
