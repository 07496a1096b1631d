# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Hooks may need redis-py on the controller, and a localhost of the inventory would use the Python that is meant for other hosts.
ansible_python_interpreter: "{{ ansible_playbook_python }}"
