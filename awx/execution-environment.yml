# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# ansible-builder build --file awx/execution-environment.yml --tag redis-ha-ee
# The collection itself asks for redis-py.
version: 3
images:
  base_image:
    name: quay.io/centos/centos:stream9
dependencies:
  # The image's own Python 3.9 is too old for ansible-core.
  python_interpreter:
    package_system: python3.12
    python_path: /usr/bin/python3.12
  ansible_core:
    package_pip: ansible-core>=2.16
  ansible_runner:
    # 2.4.0 fills each job with deprecation warnings.
    package_pip: ansible-runner>=2.4.3
  galaxy: collections/requirements.yml
  # A rolling maintenance and a drill log in to the hosts.
  system:
    - openssh-clients [platform:rpm]
additional_build_steps:
  # collections/requirements.yml names a Git repository.
  prepend_galaxy:
    - RUN $PKGMGR install -y git-core
  append_final:
    # Each job starts in a new container, and would compile the modules again.
    - RUN $PYCMD -m compileall -q --invalidation-mode checked-hash /usr/share/ansible/collections/ansible_collections/redis_ha
    # ansible-core imports what cryptography 51 deprecates. Each job would begin with a warning about it.
    - ENV PYTHONWARNINGS="ignore:DSA is deprecated"
