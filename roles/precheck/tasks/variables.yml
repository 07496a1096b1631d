# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Deliberately empty. Importing this file exposes vars/main.yml to the play, even if the import is skipped.
[]
