# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
image: "{{ 'valkey-8.1-services' if deployment == 'plain' else 'redis-7.0-services' }}"
# Without it, start-stop-daemon cannot see which program a process of another user runs.
container_options: [--cap-add=SYS_PTRACE]
