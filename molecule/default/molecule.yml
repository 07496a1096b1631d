# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The core use case: a checked switchover of one master with two replicas and three Sentinels. Run it with
# `molecule test`. It needs Docker, but no other collection.
---
ansible:
  env:
    # create.yml links the checkout there, so `molecule converge` always runs the code that you have just edited.
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/.cache/collections
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory
  # These replace the lab's playbooks, which .config/molecule/config.yml names. There is nothing to clean up.
  playbooks:
    create: create.yml
    prepare: prepare.yml
    cleanup: cleanup.yml
scenario:
  create_sequence: [create, prepare]
  converge_sequence: [create, prepare, converge]
  destroy_sequence: [destroy]
  test_sequence: [destroy, create, prepare, converge, idempotence, verify, destroy]
