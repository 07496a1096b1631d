# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Each state has a fault of a host or of the network. The role precheck refuses, says exactly what is wrong and what to do, and changes nothing. It
# passes once the fault is fixed.
---
ansible:
  playbooks:
    prepare: ${MOLECULE_SCENARIO_DIRECTORY}/prepare.yml
