# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Runs what is not part of `.ci/run`. The container is privileged because the tests start a Docker engine in namespaces of its own.
---
name: Weekly
on:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  weekly:
    strategy:
      fail-fast: false
      matrix:
        target:
          - test-all
          - servers
          - slow
          - matrix ARGS='-t 3.12'
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: debian:12
      options: --privileged
    steps:
      - name: Install what it takes to check out and to begin
        run: apt-get -qq update && apt-get -qq install -y --no-install-recommends ca-certificates git make python3
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # Some tests run the last release.
      - name: Let root work in what the runner checked out
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Test
        run: make ${{ matrix.target }}
