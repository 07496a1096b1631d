# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the container images of the scenarios: `python -m lab.containers.images [NAME ...]` (with PYTHONPATH=tests and DOCKER_HOST).

An image is built again only if what it is made from has changed. Its base is debian:SUITE-slim from a registry. If no registry answers, the base is
made here, from the mirror that this machine's own apt uses, and with the machine's apt settings.
"""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import yaml

from lab.checkout import CHECKOUT
from lab.containers.docker_cli import BUILD_TIMEOUT_S, COMMAND_TIMEOUT_S
from lab.errors import LabError
from lab.servers.binaries import ARCHIVE, debian_mirrors, find_mirror_for_suite, find_server

REPOSITORY = "redis-ha-sentinel-test"
MADE_FROM = "redis-ha-sentinel.made-from"
_SOURCES = CHECKOUT / "tests" / "images"
_PULL_TIMEOUT_S = 120
_APT_SETTINGS = Path("/etc/apt/apt.conf.d")
_AS_SLIM = ("force-unsafe-io", *(f"path-exclude=/usr/share/{name}/*" for name in ("doc", "info", "locale", "man")))
"""The options with which dpkg runs in Debian's own slim images."""
CERTIFICATES = Path("/etc/ssl/certs/ca-certificates.crt")


@dataclass(frozen=True)
class Image:
    """An image and what it is made from: the Debian suite, and its packages or a server of `lab.servers.binaries`."""

    name: str
    suite: str
    packages: str = ""
    programs: str = ""

    @property
    def tag(self) -> str:
        """The name by which Docker knows it."""
        return f"{REPOSITORY}:{self.name}"

    @property
    def base(self) -> str:
        """The image on which this one is based."""
        return f"debian:{self.suite}-slim"


def known_images() -> dict[str, Image]:
    """All images, by name."""
    described = yaml.safe_load((_SOURCES / "images.yml").read_text())
    return {name: Image(name, **words) for name, words in described.items()}


def build(images: Sequence[Image]) -> list[str]:
    """Build the images that are missing or stale, and return their names."""
    stale = [image for image in images if _label(image.tag) != _made_from(image)]
    with ThreadPoolExecutor(max_workers=2) as pool:
        suites = list(dict.fromkeys(image.suite for image in stale))
        list(pool.map(ensure_base_image, suites))
        # The first image of a suite makes the layers that the others share.
        firsts = [next(image for image in stale if image.suite == suite) for suite in suites]
        list(pool.map(_build, firsts))
        list(pool.map(_build, [image for image in stale if image not in firsts]))
    return [image.name for image in stale]


def _made_from(image: Image) -> str:
    return hashlib.sha256(((_SOURCES / "Dockerfile").read_text() + repr(image)).encode()).hexdigest()


def _label(tag: str) -> str | None:
    found = _docker("image", "inspect", tag, check=False)
    if found.returncode != 0:
        return None
    return str((json.loads(found.stdout)[0]["Config"]["Labels"] or {}).get(MADE_FROM))


def _build(image: Image) -> None:
    with tempfile.TemporaryDirectory(prefix="redis-ha-image-") as folder:
        context = Path(folder)
        shutil.copy2(_SOURCES / "Dockerfile", context)
        (context / "programs").mkdir()
        if image.programs:
            server = find_server(image.programs)
            shutil.copy2(server.argv[-1], context / "programs" / "redis-server")
            # Not every server comes with redis-cli. Where it is missing, that of Redis 6.2 is used.
            client = (server if server.cli_argv else find_server("redis-6.2")).cli_argv
            assert client is not None
            shutil.copy2(client[-1], context / "programs" / "redis-cli")
        arguments = {"SUITE": image.suite, "PACKAGES": image.packages}
        _docker(
            *("build", "--quiet", "--force-rm"),
            # The builder reaches the package mirror as this machine does.
            *("--network", "host"),
            *("--tag", image.tag),
            *("--label", f"{MADE_FROM}={_made_from(image)}"),
            *(word for name, value in arguments.items() for word in ("--build-arg", f"{name}={value}")),
            str(context),
            timeout_s=BUILD_TIMEOUT_S,
        )


def pull_if_missing(tag: str) -> bool:
    """Whether the engine has an image, or can get it from a registry."""
    return (
        _docker("image", "inspect", tag, check=False).returncode == 0
        or _docker("pull", "--quiet", tag, check=False, timeout_s=_PULL_TIMEOUT_S).returncode == 0
    )


def ensure_base_image(suite: str) -> None:
    """Let the engine have debian:SUITE-slim."""
    tag = f"debian:{suite}-slim"
    if _docker("image", "inspect", tag, check=False).returncode == 0:
        return
    mirror = find_mirror_for_suite(suite)
    # The registry's image of an archived suite asks a mirror that no longer has its packages.
    if not mirror.endswith(ARCHIVE) and pull_if_missing(tag):
        return
    with tempfile.TemporaryDirectory(prefix="redis-ha-base-") as folder:
        archive = Path(folder) / "root.tar"
        _bootstrap(suite, archive, mirror)
        _docker("import", "--message", "made by mmdebstrap", str(archive), tag)


def _bootstrap(suite: str, archive: Path, mirror: str) -> None:
    """Make a minimal root file system of a suite, with apt and this machine's way to the mirror."""
    if not shutil.which("mmdebstrap"):
        raise LabError(f"no registry has debian:{suite}-slim, and mmdebstrap is missing: apt-get install mmdebstrap")
    mirror = mirror or debian_mirrors()[0]
    hooks = []
    for path in (*sorted(_APT_SETTINGS.glob("*")), CERTIFICATES):
        if path.is_file():
            hooks.append(f'--customize-hook=mkdir -p "$1{path.parent}" && cp -n "{path}" "$1{path}"')
    settings = ('--aptopt=Acquire::Check-Valid-Until "false"', '--aptopt=Acquire::Retries "3"')
    slim = [f"--dpkgopt={option}" for option in _AS_SLIM]
    _run(["mmdebstrap", "--quiet", "--variant=minbase", *settings, *slim, *hooks, suite, str(archive), mirror])


def _docker(*words: str, check: bool = True, timeout_s: float = COMMAND_TIMEOUT_S) -> subprocess.CompletedProcess[str]:
    return _run(["docker", *words], check=check, timeout_s=timeout_s)


def _run(
    command: Sequence[str], check: bool = True, timeout_s: float = BUILD_TIMEOUT_S
) -> subprocess.CompletedProcess[str]:
    try:
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=timeout_s)
    except FileNotFoundError as error:
        raise LabError(f"{command[0]} is missing: {error}") from error
    except subprocess.TimeoutExpired:
        done = subprocess.CompletedProcess(command, returncode=124, stdout="", stderr=f"no end after {timeout_s} s")
    if check and done.returncode != 0:
        raise LabError(f"`{' '.join(command)}` failed:\n{(done.stdout + done.stderr).strip()[-3000:]}")
    return done


def main(names: Sequence[str]) -> int:
    """Build the images with these names, or all images."""
    known = known_images()
    unknown = [name for name in names if name not in known]
    if unknown:
        print(
            f"lab.containers.images: {', '.join(unknown)} is not known; known are {', '.join(known)}", file=sys.stderr
        )
        return 2
    try:
        built = build([known[name] for name in names or known])
    except LabError as error:
        print(f"lab.containers.images: {error}", file=sys.stderr)
        return 1
    print(f"built {', '.join(built) or 'nothing: all are up to date'}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
