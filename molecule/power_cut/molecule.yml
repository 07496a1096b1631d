# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# All hosts lose power. That of the master stays off. One replica returns as a master with an old snapshot, the other as a replica with a newer one.
# The playbook recover promotes the newer one, and the master's host returns as the result advises.
---
{}
