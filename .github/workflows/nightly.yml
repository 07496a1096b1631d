# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Runs every test, the version matrix and the seeded campaigns, each night and before a tag is published.
# The container is privileged because the tests start a Docker engine in namespaces of its own.
---
name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        target:
          - test-all
          - mutants
          - slow
          - chaos
          - chaos CHAOS_ARGS=--kills
          - outages
          - matrix ARGS="-t servers"
          - matrix ARGS="-t 2.14 2.17 2.18 2.19"
          - matrix ARGS="-t 2.20 2.21"
          - matrix ARGS="-t 2.16"
          - matrix ARGS="-t 2.22"
    runs-on: ubuntu-latest
    timeout-minutes: 360
    container:
      image: python:3.15-slim-bookworm
      options: --privileged
    steps:
      - name: Install what it takes to check out and to begin
        run: apt-get -qq update && apt-get -qq install -y --no-install-recommends ca-certificates git make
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
        env:
          CI: "true"
