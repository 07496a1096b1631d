# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Looks for mistakes in a node's new configuration before any host is changed.
# Sets `wanted_settings`, the new settings by name, and `is_down`.
---
- name: Stop during a password change
  ansible.builtin.fail:
    msg: The new file would remove the old password. Do the second run of password.yml first.
  when: old_redis_password | string | length > 0

- name: Render the template
  ansible.builtin.set_fact:
    wanted_text: "{{ text }}"
    # If a setting appears twice, the last line counts, as in Redis.
    wanted_settings: "{{ dict(text | regex_findall(name_and_value, multiline=true)) }}"
  vars:
    text: "{{ lookup('ansible.builtin.template', 'wanted.conf.j2') }}"
    name_and_value: '^\s*([\w-]+)\s+"?(.*?)"?\s*$'
  no_log: true

- name: Show what would change
  ansible.builtin.include_tasks: difference.yml
  when: ansible_diff_mode

- name: Check the syntax
  ansible.builtin.import_tasks: syntax.yml
  vars:
    config_text: "{{ wanted_text }}"

- name: Refuse a configuration that the server rejects
  ansible.builtin.fail:
    msg: >-
      {{ redis_server }} rejects {{ syntax_error }}.
      Correct templates/redis.conf.j2 or redis_settings. Nothing was changed.
  when: syntax_error | length > 0

- name: Read the node's users and data directory
  ansible.builtin.import_tasks: ask.yml
  vars:
    server: node
    may_be_down: true
    commands:
      - ACL USERS
      - CONFIG GET dir

- name: Refuse a template that would drop a user
  ansible.builtin.fail:
    msg: >-
      The template lacks the users {{ missing_users | join(', ') }}. Add their lines from ACL LIST to it,
      or remove them with ACL DELUSER on every node. Nothing was changed.
  when:
    - not is_down
    - wanted_text is not search('(?im)^ *(aclfile|include) ') # The users may be in those files.
    - missing_users | length > 0
  vars:
    running_users: "{{ answers[0] | regex_findall(quoted_field) }}"
    wanted_users: "{{ wanted_text | regex_findall('(?im)^ *user +([^ ]+)') }}"
    missing_users: "{{ running_users | difference(['default'] + wanted_users) }}"

- name: Warn about a new data directory
  ansible.builtin.debug:
    msg: >-
      WARNING: dir changes from {{ running_dir }} to {{ wanted_dir }}. The play does not move the data files,
      so the node starts without its data, and may answer reads with nil until its full resync is done.
  changed_when: true # Makes the line stand out.
  when: not is_down and wanted_dir | normpath != running_dir
  vars:
    running_dir: "{{ answers[1] | regex_findall(quoted_field) | last }}"
    wanted_dir: "{{ wanted_settings.dir | default('the working directory of the service') }}"
