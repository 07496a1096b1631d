# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - roles - if a hook gives each host its own value with ``delegate_facts``, each host keeps it. In 1.2.0 all hosts
    got the value of the first one.
