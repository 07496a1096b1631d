# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Fail, because a dry run must run no hook
  ansible.builtin.fail:
    msg: The hook has run.
