# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 8
    node_password: ""
    sentinel_password: ""
on_all:
  vars:
    node_password: node-JqT6wZ
    sentinel_password: sentinel-b8LxUe
  hosts:
    on_all-1:
    on_all-2:
    on_all-3:
on_nodes:
  vars:
    node_password: node-Vr3mAc
  hosts:
    on_nodes-1:
    on_nodes-2:
on_sentinels:
  vars:
    sentinel_password: sentinel-Yk9pHd
  hosts:
    on_sentinels-1:
    on_sentinels-2:
old:
  vars:
    node_password: node-Wn5sGf
    sentinel_password: sentinel-Xe2tQb
  hosts:
    old-1:
    old-2:
    old-3:
