# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Tests each tag that `make release` has set, and publishes it if the tests pass. They include the checks of the archive.
---
name: Publish
on:
  push:
    tags: ["[0-9]+.[0-9]+.[0-9]+*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yml
  nightly:
    uses: ./.github/workflows/nightly.yml
  publish:
    needs: [test, nightly]
    runs-on: ubuntu-latest
    environment: galaxy
    container:
      image: python:3.15-slim-bookworm
    steps:
      - name: Install what it takes to check out and to begin
        run: apt-get -qq update && apt-get -qq install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7
      - name: Let root work in what the runner checked out
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install Ansible
        run: make setup-run
      - name: Build the archive
        run: .cache/venv/bin/ansible-galaxy collection build
        env:
          LC_ALL: C.UTF-8 # Ansible demands a UTF-8 locale.
      - name: Publish it
        run: .cache/venv/bin/ansible-galaxy collection publish redis_ha-sentinel-*.tar.gz
        env:
          LC_ALL: C.UTF-8
          ANSIBLE_GALAXY_SERVER_LIST: galaxy
          ANSIBLE_GALAXY_SERVER_GALAXY_URL: https://galaxy.ansible.com/
          ANSIBLE_GALAXY_SERVER_GALAXY_TOKEN: ${{ secrets.GALAXY_TOKEN }}
