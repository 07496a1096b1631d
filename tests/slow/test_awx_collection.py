# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The command of docs/guides/awx.md installs every module that awx/setup.yml uses. The collection is real; a stand-in plays Galaxy."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import subprocess
from http import HTTPStatus
from pathlib import Path
from urllib.parse import urlsplit

from lab.awx.fake_api import require_awx_modules
from lab.checkout import CHECKOUT, COLLECTIONS
from lab.runners.manual_pages import documented_command
from lab.servers.web_server import Answer, HttpRequest, WebServer


class Galaxy(WebServer):
    """Answers as a Galaxy server that has one archive."""

    def __init__(self, archive: Path) -> None:
        super().__init__(self._answer)
        namespace, name, version = archive.name.removesuffix(".tar.gz").split("-")
        collection = f"/api/v3/collections/{namespace}/{name}/"
        release = {
            "href": f"{collection}versions/{version}/",
            "namespace": {"name": namespace},
            "collection": {"name": name},
            "version": version,
            "download_url": f"{self.url}/{archive.name}",
            "artifact": {"sha256": hashlib.sha256(archive.read_bytes()).hexdigest()},
            "metadata": {"dependencies": {}},
        }
        pages = {
            "/api/": {"available_versions": {"v3": "v3/"}},
            collection: {},
            f"{collection}versions/": {"data": [release], "links": {}},
            f"{collection}versions/{version}/": release,
        }
        self._files = {path: json.dumps(page).encode() for path, page in pages.items()}
        self._files[f"/{archive.name}"] = archive.read_bytes()

    def _answer(self, asked: HttpRequest) -> Answer:
        found = self._files.get(urlsplit(asked.path).path)
        return (HTTPStatus.OK, found) if found else (HTTPStatus.NOT_FOUND, b"{}")


def archive_of(installed: Path, folder: Path) -> Path:
    """Build an archive of an installed collection. Its own list of files will not do: the package `ansible` leaves some of them out."""
    source = shutil.copytree(installed, folder / "source", ignore=shutil.ignore_patterns("MANIFEST.json", "FILES.json"))
    told = json.loads((installed / "MANIFEST.json").read_text())["collection_info"]
    needed = {key: told[key] for key in ("namespace", "name", "version", "readme", "authors")}
    (source / "galaxy.yml").write_text(json.dumps(needed))
    subprocess.run(["ansible-galaxy", "collection", "build", source], cwd=folder, check=True)
    (archive,) = folder.glob("*.tar.gz")
    return archive


def test_awx_setup_passes_syntax_check_only_after_documented_galaxy_install(tmp_path: Path) -> None:
    require_awx_modules()
    archive = archive_of(COLLECTIONS / "ansible_collections/awx/awx", tmp_path)
    understood = "ansible-playbook --syntax-check awx/setup.yml"
    with Galaxy(archive) as galaxy:
        environment = {
            "PATH": os.environ["PATH"],
            "LC_ALL": "C.UTF-8",
            "HOME": str(tmp_path),
            "ANSIBLE_GALAXY_SERVER": f"{galaxy.url}/api/",
        }
        codes = [
            subprocess.run(["bash", "-c", command], cwd=CHECKOUT, env=environment, check=False).returncode
            for command in (understood, documented_command("ansible-galaxy collection install awx.awx"), understood)
        ]
    assert codes == [4, 0, 0]
