# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


# Under write load, three hosts with four masters on Redis 7.0 are replaced, one by one, by three hosts with Valkey 8.1.
---
{}
