# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The images that the scenarios use, by the server in them, and where that server comes from. If no Debian suite has a package of it, `programs` names
# a server of tests/lab/servers/binaries.py, whose program is copied into the image.
---
redis-6.0: {suite: bullseye, packages: redis-server}
redis-7.0: {suite: bookworm, packages: redis-server}
redis-8.0: {suite: trixie, packages: redis-server}
# The image to which hosts are upgraded. Some of their masters then run Redis, others Valkey.
redis-8.2-valkey-8.1: {suite: trixie, packages: valkey-server, programs: redis-8.2}
# A host that Ansible reaches as at a real site.
redis-7.0-ssh: {suite: bookworm, packages: redis-server openssh-server sudo}
