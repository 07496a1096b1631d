# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Make sure that somebody can answer
  ansible.builtin.fail:
    msg: >-
      failover_confirm asks a person, and nobody can answer where AWX or ansible-runner runs the playbook. Nothing was changed.
      Leave failover_confirm out. In AWX, put an approval node before the job.
  # AWX and ansible-runner have a pseudo-terminal, too. So a terminal does not show that somebody can answer.
  when: awx_job_id is defined or tower_job_id is defined or lookup('ansible.builtin.env', 'AWX_ISOLATED_DATA_DIR') | length > 0

- name: Ask
  ansible.builtin.pause:
    prompt: |-
      {{ failover_plan | redis_ha.sentinel.failover_lines(__failover_options.master_name) | join('\n') }}

      Type yes to go on; anything else leaves everything as it is
  register: __failover_answer

- name: Leave everything as it is
  ansible.builtin.fail:
    msg: Nobody typed yes. Nothing was changed.
  when: not __failover_course.confirmed
