# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - AWX - a dry run binds the next job of its workflow to the planned masters, replicas and deadline.
  - AWX - ``awx/setup.yml`` updates workflows in place, and takes credentials for a private repository and registry.
breaking_changes:
  - AWX - rerun ``awx/setup.yml`` after an upgrade, so that the first node of ``Sentinel maintenance window`` plans the move.
  - AWX - a launch updates the project only with ``awx_setup_update_on_launch``. ``awx/setup.yml`` leaves credentials of other types attached.
  - fleet - in a workflow of AWX, the names of the reports have the job id.
add object.playbook:
  - name: cordon
    description: Keep the nodes on some hosts from being promoted
  - name: forget
    description: Let the Sentinels forget replicas and Sentinels that are gone
