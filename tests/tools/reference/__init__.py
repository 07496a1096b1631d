# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the pages of docs/reference from the documentation in the source. generate_reference_pages.py writes them."""
