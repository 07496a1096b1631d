# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - The terminal and the reports show the inventory's name beside an address. Results and printed commands keep their addresses.
  - rolling role - a rolling maintenance prints less than half as many lines. The modules before and after the maintenance of a host run in two tasks.
  - history playbook - the table is printed as text instead of a JSON list.
