# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the collection as users do: modules, ad-hoc commands, playbooks, and the commands that we print."""
