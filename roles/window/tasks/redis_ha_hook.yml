# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs the user's file __window_hook. Any role of the collection that the file includes overwrites the results of the
# calling role, so they are put back. If that role has hooks too, it saves and restores __window_saved with the rest.
- name: Keep the role's results across a hook
  vars:
    __window_patterns:
      - __{{ role_name }}_|__window_(end|answer|saved)$
      - ({{ role_name }}|precheck|postcheck)_(plan|result|wait|marker_result)$|report_(files|headline)$
    __window_kept: "{{ hostvars[inventory_hostname] | select('match', __window_patterns | join('|')) | list }}"
    __window_now: "{{ __window_kept | zip(__window_kept | map('extract', hostvars[inventory_hostname])) | map('list') | list }}"
  block:
    - name: Save the results so far
      ansible.builtin.set_fact:
        __window_saved: "{{ __window_now }}"
      no_log: true

    # Ansible evaluates the name again for each include within the hook, and up to 2.18 without facts for an import.
    # The item of a loop stays as it is.
    - name: Run the task file
      ansible.builtin.include_tasks: "{{ __window_file }}"
      loop: ["{{ __window_hook }}"]
      loop_control:
        loop_var: __window_file
      vars:
        __report_name: "" # In a fleet, the report of a role in the hook would replace that of the deployment.
  always:
    - name: Put back the results that the hook has overwritten
      ansible.builtin.set_fact:
        "{{ __window_fact[0] }}": "{{ __window_fact[1] }}"
      loop: "{{ __window_saved | reject('in', __window_now) | list }}"
      loop_control:
        loop_var: __window_fact
      no_log: true
