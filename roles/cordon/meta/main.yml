# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
galaxy_info:
  author: The redis_ha.sentinel authors
  description: Keep the nodes on some hosts from being promoted
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  platforms:
    - name: GenericLinux
      versions:
        - all
  galaxy_tags:
    - redis
    - valkey
    - sentinel
    - replication
dependencies: []
