# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# tests/tools/scenarios.py creates the images and the network of the lab scenarios.
---
- name: Check that the lab is set up
  hosts: localhost
  tasks:
    - name: Stop outside the lab
      ansible.builtin.fail:
        msg: >-
          Only the default scenario runs with plain `molecule`. This one needs the lab's images and network. Run:
          make molecule ARGS="test -s {{ molecule_scenario_directory | basename }}"
      when: run | length == 0
