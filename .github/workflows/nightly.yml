# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Runs every part of tests/tools/parts.py, each night and before a tag is published.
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
  part:
    strategy:
      fail-fast: false
      matrix:
        part:
          - linters
          - unit
          - mutants
          - timed
          - switchover
          - recover-outages
          - recover
          - checks
          - modules
          - rolling-edits
          - rolling
          - own-plays
          - variables
          - playbooks
          - roles
          - awx-setup
          - commands
          - pages
          - releases
          - lab
          - scenario-default
          - scenario-site
          - scenario-examples
          - scenarios-faults
          - scenarios-hosts
          - scenarios-set-ups
          - servers
          - slow
          - chaos-1
          - chaos-2
          - killed
          - outages-1
          - outages-2
          - outages-3
          - versions-3.11-2.14
          - versions-3.11-2.16
          - versions-3.11-2.17
          - versions-3.11-2.18
          - versions-3.11-2.19
          - versions-3.12-2.20
          - versions-3.12-2.21
          - versions-3.13-2.20
          - versions-3.13-2.21
          - versions-3.13-2.22
          - versions-3.14-2.20
          - versions-3.14-2.21
          - versions-3.14-2.22
          - versions-3.11-2.16-rolling-edits
          - versions-3.11-2.16-rolling
          - versions-3.11-2.16-own-plays
          - versions-3.11-2.16-variables
          - versions-3.11-2.16-playbooks
          - versions-3.11-2.16-roles
          - versions-3.11-2.16-commands
          - versions-3.11-2.16-releases
          - versions-3.14-2.22-rolling-edits
          - versions-3.14-2.22-rolling
          - versions-3.14-2.22-own-plays
          - versions-3.14-2.22-variables
          - versions-3.14-2.22-playbooks
          - versions-3.14-2.22-roles
          - versions-3.14-2.22-commands
          - versions-3.14-2.22-releases
    runs-on: ubuntu-latest
    timeout-minutes: 90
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
        run: make part PART=${{ matrix.part }}
        env:
          CI: "true"
