# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The hooks run the tools of your virtual environment, so their versions are pinned only in requirements/.
---
default_install_hook_types: [pre-commit, pre-push]
default_stages: [pre-commit]
repos:
  - repo: local
    hooks:
      - id: ruff-check
        name: ruff check
        entry: ruff check --fix
        language: system
        types: [python]
      - id: ruff-format
        name: ruff format
        entry: ruff format
        language: system
        types: [python]
      - id: mypy
        name: mypy
        entry: mypy
        language: system
        files: ^plugins/.*\.py$
        pass_filenames: false
      - id: shellcheck
        name: shellcheck
        entry: shellcheck
        language: system
        types: [shell]
        exclude: /templates/
      - id: changelog
        name: antsibull-changelog lint
        entry: antsibull-changelog lint
        language: system
        files: ^changelogs/
        pass_filenames: false
      # It takes minutes, which is too long for each commit.
      - id: ansible-lint
        name: ansible-lint
        entry: ansible-lint
        language: system
        types: [yaml]
        pass_filenames: false
        stages: [pre-push]
