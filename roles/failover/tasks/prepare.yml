# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan first
  ansible.builtin.include_tasks: plan.yml
  when: __failover_plans_first

# A file that Ansible cannot read ends the whole run at once. After the move, nobody would learn what came of it.
- name: Read the later hooks, and run none of them
  ansible.builtin.include_tasks:
    file: "{{ item }}"
    apply:
      # Ansible then drops the tasks before it looks at anything in them, unless they have the tag "always".
      tags: [never]
      when: false
  loop: "{{ __failover_later_hooks }}"
