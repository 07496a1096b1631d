# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Sentinel would promote the only replica by itself, at a moment that depends on how busy this machine is.
down_after_ms: 900000
