# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Runs `.ci/run` on a bare Debian 12 with Python 3.15, with each change and every week, because new versions appear without a commit here.
# The container is privileged because the tests start a Docker engine in namespaces of its own.
---
name: Test
on:
  push:
    branches: [main, "stable-*"]
  pull_request:
  schedule:
    - cron: "17 1 * * 1"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  # The linters that need nothing but pip, and answer within minutes.
  lint:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    container:
      image: python:3.15-bookworm
    steps:
      - uses: actions/checkout@v7
      - name: Let root work in what the runner checked out
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install the linters
        run: |
          python3 -m venv .venv
          .venv/bin/pip install -r requirements/lint.txt -c requirements/constraints.txt
          echo "$PWD/.venv/bin" >>"$GITHUB_PATH"
      - name: Lint Python, shell scripts, changelog and licences
        run: PYTHONPATH=tests nox --noxfile tests/tools/noxfile.py -s style types floor changelog licences
      - name: Lint roles and playbooks
        run: ansible-lint
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: python:3.15-slim-bookworm
      options: --privileged
    steps:
      - name: Install what it takes to check out
        run: apt-get -qq update && apt-get -qq install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # Some tests run the last release.
      - name: Let root work in what the runner checked out
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Lint and test
        run: .ci/run
