# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# A site whose controller reaches only port 22: real sshd, sudo, a vault, two networks, production and staging.
---
ansible:
  playbooks:
    prepare: ${MOLECULE_SCENARIO_DIRECTORY}/prepare.yml
    cleanup: ${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/cleanup_networks.yml
