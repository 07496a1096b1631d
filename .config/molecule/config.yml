# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Settings for all scenarios. A lab scenario has its own converge.yml, verify.yml and inventory/, and the playbooks in
# molecule/shared start and remove its servers. The default scenario replaces the inventories and playbooks named here.
---
prerun: false
dependency:
  name: galaxy
  enabled: false
ansible:
  cfg:
    defaults:
      callback_result_format: yaml
      fact_caching: memory
      forks: 12
      gathering: explicit
      inject_facts_as_vars: false
      # By default, Ansible looks a thousand times a second whether a task has ended and uses a part of the processor for it.
      internal_poll_interval: 0.025
      interpreter_python: auto_silent
      localhost_warning: false
      nocows: true
      retry_files_enabled: false
      # A Docker engine can deadlock. The scenario then fails instead of hanging.
      task_timeout: 600
    inventory:
      unparsed_warning: false
    connection:
      pipelining: true
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/inventory
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory
        # Nearly every task needs these values many times. A lookup would read the environment again for each use.
        - --extra-vars=run=${LAB_RUN}
        - --extra-vars=network_prefix=198.${LAB_SECOND_OCTET}
        - --extra-vars=third_octet=${LAB_THIRD_OCTET}
  playbooks:
    create: ${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/create.yml
    prepare: ${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/prepare.yml
    cleanup: ${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/cleanup.yml
scenario:
  test_sequence:
    - create
    - prepare
    - converge
    - verify
    - cleanup
verifier:
  name: ansible
