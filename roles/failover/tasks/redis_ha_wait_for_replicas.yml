# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Wait for the replicas
  ansible.builtin.import_role:
    name: redis_ha.sentinel.postcheck
    tasks_from: wait
  vars:
    __postcheck_options: "{{ __failover_guard.postcheck }}"
    __postcheck_were_down: "{{ __failover_next.excused }}"

# The module could not restore the settings of a replica that was unreachable, so run it again. The target is the
# current master, so nothing moves. If Sentinel has failed over since, nothing is done. The post-check reports any
# settings that remain.
- name: Restore the settings of late replicas
  redis_ha.sentinel.failover:
    master_name: "{{ __failover_options.master_name }}"
    target: "{{ __failover_next.new_master }}"
    avoid: [] # In place of module_defaults, which failover_avoid may have overruled.
    expected_master: "{{ __failover_next.new_master }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  vars:
    __redis_ha_move_options: "{{ __failover_guard.move | combine({'prefer': [], 'not_after': ''}) }}"
  register: __failover_restore
  failed_when: __failover_restore.error | default('') == 'expected_master_mismatch'
  when: __failover_next.restores and postcheck_wait.settled | default(false)
