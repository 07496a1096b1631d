# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The plan has been shown. Ansible asks once for all hosts that have come here, so each deployment of a fleet shows its
# own plan first.
- name: Fail if the run is not interactive
  redis_ha.sentinel.say:
    error: not_confirmed
    failure: >-
      confirm needs an interactive terminal, and there is none where AWX or ansible-runner runs the playbook. {{ __window_so_far }}
      Leave confirm out. In AWX, put an approval node before the job.
  # AWX and ansible-runner have a pseudo-terminal, too. So a terminal does not show that somebody can answer.
  when: awx_job_id is defined or lookup('ansible.builtin.env', 'AWX_ISOLATED_DATA_DIR') | length > 0

- name: Ask for confirmation
  ansible.builtin.pause:
    prompt: Type yes to go on; anything else stops the run
  register: __window_answer
  run_once: true # Without it only the first host gets the answer.

- name: Fail if not confirmed
  redis_ha.sentinel.say:
    error: not_confirmed
    failure: Not confirmed. {{ __window_so_far }}
  when: __window_answer.user_input | default('') | trim | lower != 'yes'
