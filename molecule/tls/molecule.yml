# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Nodes and Sentinels speak only TLS, with a CA of their own and client certificates. A failover loses nothing. If a certificate is not valid,
# the run is refused with the reason, and changes nothing.
---
ansible:
  playbooks:
    prepare: ${MOLECULE_SCENARIO_DIRECTORY}/prepare.yml
