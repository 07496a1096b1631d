# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The collection is not on Ansible Galaxy. Name a Git repository of it that AWX can read, and a tag or commit there.
collections:
  - name: https://git.example/redis_ha.sentinel.git
    type: git
    version: main
