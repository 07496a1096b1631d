# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds the root file system of the hosts, once for each version of its recipe."""

from __future__ import annotations

import hashlib
import shutil
import tempfile
from dataclasses import dataclass
from pathlib import Path

from lab.errors import NotAvailableError
from lab.hosts.commands import run
from lab.servers.binaries import cache_folder, debian_mirrors, download_packages, find_mirror_for_suite, install_lock

USER = "deploy"
"""The login user of each host. Its sudo wants no password."""
UPGRADE_SUFFIX = "+lab1"
"""How the versions of the packages end after the upgrade."""
_RECIPE = Path(__file__).with_name("image.sh")
_ADDITIONS = _RECIPE.with_name("additions.sh")
_BUILD_TIMEOUT_S = 900


@dataclass(frozen=True)
class Image:
    """A Debian suite, and the server whose packages are installed: `redis` or `valkey`.

    Attributes:
        addition: The kind of host that `additions.sh` makes of it, with the further `packages`.
        upgraded: Further packages of which apt offers a new version.
    """

    suite: str
    flavor: str
    addition: str = ""
    packages: str = ""
    upgraded: tuple[str, ...] = ()


REDIS_ON_DEBIAN_12 = Image("bookworm", "redis")
VALKEY_ON_DEBIAN_13 = Image("trixie", "valkey")
WITH_NEEDRESTART = Image("bookworm", "redis", "needrestart", "needrestart", upgraded=("libssl3",))
WITH_DNF = Image("bookworm", "redis", "dnf", "dnf rpm createrepo-c")
WITH_DOCKER = Image("bookworm", "redis", "docker", "docker.io docker-compose iptables")
WITH_PODMAN = Image("trixie", "valkey", "podman", "podman crun catatonit")
IMAGES = {
    "debian": REDIS_ON_DEBIAN_12,
    "valkey": VALKEY_ON_DEBIAN_13,
    **{image.addition: image for image in (WITH_NEEDRESTART, WITH_DNF, WITH_DOCKER, WITH_PODMAN)},
}


def ensure_image(image: Image) -> Path:
    """Return the folder of the root file system, and build it if it is missing."""
    name = f"host-{image.suite}-{image.addition or image.flavor}"
    recipe = _RECIPE.read_text() + repr(image) + (_ADDITIONS.read_text() if image.addition else "")
    folder = cache_folder() / f"{name}-{hashlib.sha256(recipe.encode()).hexdigest()[:12]}"
    if not folder.is_dir():
        with install_lock(name):
            # Another process may have built it while this one waited for the lock.
            if not folder.is_dir():
                _build(image, folder)
    return folder / "root"


def _build(image: Image, folder: Path) -> None:
    if not shutil.which("mmdebstrap"):
        raise NotAvailableError("the image of the real hosts needs mmdebstrap: sudo apt-get install mmdebstrap")
    with tempfile.TemporaryDirectory(dir=folder.parent, prefix=".host-image-") as name:
        work = Path(name)
        archives = download_packages(image.suite, f"{image.flavor}-server {image.flavor}-sentinel", work / "download")
        beginnings = (f"{image.flavor}-", *(f"{package}_" for package in image.upgraded))
        upgrade = [archive for archive in archives if archive.name.startswith(beginnings)]
        # The image has setuid programs, which other users of this machine must not reach.
        (work / "image").mkdir(0o700)
        mirror = find_mirror_for_suite(image.suite) or debian_mirrors()[0]
        words = (work / "image" / "root", mirror, image.suite, image.flavor, image.packages, image.addition, *upgrade)
        # In a mount namespace of its own, even a killed build leaves nothing mounted.
        run("unshare", "--mount", _RECIPE, *words, timeout_s=_BUILD_TIMEOUT_S)
        (work / "image").rename(folder)
