# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The Docker engine and the images of the scenarios, and the clean-up after them."""
