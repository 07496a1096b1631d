# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The module was killed, lost its connection, or could not tell how it ended. The move may be half done, perhaps with no master
# at all, and nobody else finishes it soon.
- name: Save the result of the first attempt
  redis_ha.sentinel.keep:
    value: "{{ __failover_move }}"
  register: __failover_first
  changed_when: false

- name: Announce the second attempt
  ansible.builtin.debug:
    msg: "The module did not finish: {{ __failover_first.msg | default('no message was returned.', true) }} It is run once more, to finish the move."

- name: Find the current master
  redis_ha.sentinel.health_check:
    master_name: "{{ __failover_options.master_name }}"
    phase: before
    patience: 0
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: __failover_snapshot_now
  failed_when: false # The second run looks again, and says what is wrong.
  ignore_errors: true
  ignore_unreachable: true

- name: Finish the move
  ansible.builtin.import_tasks: move.yml
  vars:
    __failover_ask: "{{ __failover_flow.second_request }}"

# The second run was asked for the current master, so that it moves nothing. Only the module knows all names of a server and of a host.
- name: Verify the location of the master
  redis_ha.sentinel.failover:
    master_name: "{{ __failover_options.master_name }}"
    target: "{{ __failover_options.target | default(omit, true) }}"
    avoid: "{{ __failover_options.avoid | default(omit, true) }}"
  check_mode: true
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  vars:
    __redis_ha_move_options: "{{ __failover_follow_up }}"
  register: __failover_location_check
  when: __failover_flow.place_in_doubt
  changed_when: false
  failed_when: false # The result of the role says what is wrong.
  ignore_errors: true
  ignore_unreachable: true
