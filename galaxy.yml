# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
namespace: redis_ha
name: sentinel
version: 4.1.0
readme: README.md
authors:
  - The redis_ha.sentinel authors
description: Moves the master of Redis or Valkey under Sentinel without losing a write, and proves it
license:
  - GPL-3.0-or-later
tags:
  - database
  - failover
  - ha
  - redis
  - sentinel
  - switchover
  - valkey
dependencies: {}
# What serves development stays in the repository. Tools keep their caches in hidden folders.
build_ignore:
  # These three match them, but not .ansible-lint. Galaxy lints the archive, and needs its mocks of awx.awx.
  - ".[!a]*"
  - ".a[!n]*"
  - .ansible
  - "*/.*"
  - "*/__pycache__"
  - Makefile
  # ansible-builder makes this folder where it is run.
  - context
  - molecule
  - pyproject.toml
  - requirements
  # Of the tests only what tells ansible-test which Pythons the modules run on, tests/config.yml.
  - tests/bench
  - tests/conftest.py
  - tests/contract
  - tests/images
  - tests/integration
  - tests/lab
  - tests/output
  - tests/over_ssh
  - tests/releases
  - tests/slow
  - tests/tools
  - tests/unit
  - venv
  - "*.tar.gz"
