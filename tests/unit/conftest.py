# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the unit tests need under `ansible-test units`, which does not read pyproject.toml."""


def pytest_configure(config):
    config.addinivalue_line("markers", "nightly: see pyproject.toml")
