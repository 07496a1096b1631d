# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Restart the node
  ansible.builtin.service:
    name: "{{ service_names.node }}"
    state: restarted

# An init script reports success even if the server has refused its file.
- name: Wait until the node listens
  ansible.builtin.wait_for:
    host: "{{ redis_address }}"
    port: "{{ ports.node }}"
    timeout: 30
    msg: The node does not start. Look for a typo in {{ redis_conf }}, or read its log. Correct the cause, and run the play again.
