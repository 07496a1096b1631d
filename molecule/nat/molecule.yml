# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Nodes and Sentinels announce addresses that the controller cannot reach. It reaches each of them at another address and another port (address_map).
---
ansible:
  playbooks:
    prepare: ${MOLECULE_SCENARIO_DIRECTORY}/prepare.yml
    cleanup: ${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/cleanup_networks.yml
