# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Tests every supported ansible-core, with each change. nightly.yml runs the whole matrix.
---
name: Versions
on:
  push:
    branches: [main, "stable-*"]
  pull_request:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  versions:
    strategy:
      fail-fast: false
      matrix:
        # Python and ansible-core. Debian, which has the interpreters, has no Python 3.12. nightly.yml tests with that.
        versions:
          - 3.11-2.16
          - 3.11-2.17
          - 3.11-2.18
          - 3.11-2.19
          - 3.13-2.20
          - 3.14-2.21
          - 3.15-2.22
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: python:3.15-slim-bookworm
    steps:
      - name: Install what it takes to check out and to begin
        run: apt-get -qq update && apt-get -qq install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7
      - name: Let root work in what the runner checked out
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Test with each redis-py that belongs to them
        run: make matrix ARGS='-t ${{ matrix.versions }}'
      - name: Keep the logs of the installation
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs of ${{ matrix.versions }}
          path: .cache/matrix/logs
          include-hidden-files: true
