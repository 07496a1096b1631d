# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs Docker's client with a time limit, because an engine can deadlock and then never answers."""

from __future__ import annotations

import os
import subprocess

COMMAND_TIMEOUT_S = 120
BUILD_TIMEOUT_S = 900
"""For commands that download or install packages."""


class DockerCommandError(Exception):
    """The Docker engine refused a command, or did not answer."""


def docker(docker_host: str, *words: str, timeout_s: float = COMMAND_TIMEOUT_S) -> str:
    """Run a command of Docker's client, and return what it prints."""
    command, environment = ["docker", *words], {**os.environ, "DOCKER_HOST": docker_host}
    try:
        done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False, timeout=timeout_s)
    except subprocess.TimeoutExpired as error:
        raise DockerCommandError(f"`{' '.join(command)}` did not end within {timeout_s} s") from error
    if done.returncode != 0:
        raise DockerCommandError(f"`{' '.join(command)}` failed: {done.stderr.strip()}")
    return done.stdout
