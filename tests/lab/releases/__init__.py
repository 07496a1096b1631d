# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an upgrade must keep: the last release's names and examples, users' plays, and stored files."""
