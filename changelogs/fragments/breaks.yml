# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - roles - pending edits of redis.conf are kept over connections that cannot pipe, such as ``paramiko``, and under Mitogen.
