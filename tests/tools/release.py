# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Make a release of what is committed: `make release VERSION=1.0.0 REPOSITORY=https://...`.

It writes the version and the addresses of repository, issues and documentation into galaxy.yml, the name of the archive into the pages, the
fragments into the release notes, and the links for docs.ansible.com into docs/docsite/links.yml. Then it lets the archive be judged, commits, sets a
tag, and builds the archive. ISSUES and DOCUMENTATION are addresses, too. They are needed only if they differ from GitHub's.

Galaxy shows the READMEs of the collection and its roles under addresses of its own, where relative links lead nowhere. So what is tagged has
absolute links in them. A second commit makes them relative again.

`release.py 1.0.0 --notes-only` writes only the version and the release notes, which need no address. It commits nothing.

Nothing leaves the machine: the program prints the commands that are left to run. It works in a clone, so that nothing has changed if it fails.
"""

from __future__ import annotations

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from lab.checkout import tracked_files

ROOT = Path(__file__).resolve().parents[2]
RELEASES = ".cache/release"
VERSION = re.compile(r"(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-[0-9A-Za-z.-]+)?")
ADDRESS = re.compile(r"https://[\w.-]+(/[\w.~-]+)+/?")
ARCHIVE = re.compile(r"redis_ha-sentinel-\d[\w.-]*\.tar\.gz")
"""The name of the archive, as the pages write it."""
RELATIVE_LINK = re.compile(r"(!?)(\[[^]]*\])\((?![a-z]+:|#)([^)\s]+)\)")
"""A link in Markdown that leads to another file of the checkout. A picture begins with an exclamation mark."""
AWX_REQUIREMENTS = "awx/collections/requirements.yml"
INTERNAL = "[INTERNAL]"
LINKS = "docs/docsite/links.yml"
LINKED = {
    "Errors, and what to do": "docs/reference/errors.md",
    "Checks before and after a move": "docs/reference/checks.md",
    "Permissions": "docs/reference/permissions.md",
    "The protocol, step by step": "docs/internals/protocol.md",
}
"""The pages to which the reference on docs.ansible.com links. It shows only the plugins and roles."""
FORUM = {"topic": "Ansible Forum: Get Help", "url": "https://forum.ansible.com/c/help/6"}
LICENCE = (
    "# SPDX-FileCopyrightText: The redis_ha.sentinel authors\n# SPDX-License-Identifier: GPL-3.0-or-later\n\n---\n"
)


class NotReleasedError(Exception):
    """Nothing was released, and nothing has changed. The text says why."""


def run(words: Sequence[str | Path], folder: Path) -> str:
    """Run a command in a folder, and return what it prints.

    Raises:
        NotReleasedError: The command failed.
    """
    command = [str(word) for word in words]
    # Tools must find the collection by the folders above the clone. This variable would lead them to the checkout.
    environment = {name: value for name, value in os.environ.items() if name != "ANSIBLE_COLLECTIONS_PATH"}
    done = subprocess.run(
        command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise NotReleasedError(f"`{' '.join(command)}` ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout.strip()


@dataclass(frozen=True)
class Addresses:
    """Where others find the collection.

    Attributes:
        repository: The address of the code.
        issues: The address for bug reports. If it is empty, GitHub's issues of the repository.
        documentation: The address of the pages of this version. If it is empty, the pages on GitHub.
    """

    repository: str
    issues: str = ""
    documentation: str = ""

    @property
    def code(self) -> str:
        """The address of the repository for a browser."""
        return self.repository.removesuffix("/").removesuffix(".git")

    def file(self, version: str, path: str, kind: str = "blob") -> str:
        """The address of a file in a version, whose tag has the same name. The kind `raw` is the file itself, not a page that shows it."""
        return f"{self.code}/{kind}/{version}/{path}"

    def fields(self, version: str) -> dict[str, str]:
        """The fields of galaxy.yml for a version."""
        return {
            "repository": self.repository,
            "documentation": self.documentation or self.file(version, "README.md"),
            "issues": self.issues or f"{self.code}/issues",
        }


def has_notes(checkout: Path, version: str) -> bool:
    """Whether the release notes of this version are written already. They need no address, so they may come before the tag."""
    notes = checkout / "changelogs/changelog.yaml"
    return notes.exists() and version in yaml.safe_load(notes.read_text())["releases"]


def require_version(version: str) -> None:
    """Raise `NotReleasedError` unless this is a version."""
    if not VERSION.fullmatch(version):
        raise NotReleasedError(f"VERSION is {version!r}, but must be three numbers, for example 1.0.0")


def require_ready(checkout: Path, version: str, addresses: Addresses) -> None:
    """Check that version and addresses are valid, all is committed, there are release notes, and the version is new.

    Raises:
        NotReleasedError: One of these is not so.
    """
    require_version(version)
    for name, address in addresses.fields(version).items():
        if not ADDRESS.fullmatch(address):
            raise NotReleasedError(f"{name.upper()} is {address!r}, but must be an https address")
    if run(["git", "tag", "--list", version], checkout):
        raise NotReleasedError(f"there is a tag {version}: take the next version")
    if changed := run(["git", "status", "--porcelain"], checkout):
        raise NotReleasedError(f"commit this first, or undo it:\n{changed}")
    if not list((checkout / "changelogs/fragments").glob("*.yml")) and not has_notes(checkout, version):
        raise NotReleasedError("nothing is in changelogs/fragments: nothing has changed since the last release")


def with_fields(galaxy: str, fields: dict[str, str]) -> str:
    """The text of galaxy.yml with these fields changed. Fields that it lacks are added after the version."""
    for name, value in fields.items():
        line = f"{name}: {value}"
        galaxy, count = re.subn(rf"^{name}: .*$", line, galaxy, flags=re.MULTILINE)
        if not count:
            galaxy = re.sub(r"^version: .*$", rf"\g<0>\n{line}", galaxy, flags=re.MULTILINE)
    return galaxy


def name_archive(checkout: Path, version: str) -> None:
    """Write the name of this version's archive into the pages. The release notes stay as they are."""
    for page in tracked_files(checkout, "*.md"):
        text = page.read_text()
        named = ARCHIVE.sub(f"redis_ha-sentinel-{version}.tar.gz", text)
        if named != text and page.name != "CHANGELOG.md":
            page.write_text(named)


def ask_for(checkout: Path, field: str, value: str) -> None:
    """Set the `name` or the `version` by which the project for AWX asks for the collection."""
    file = checkout / AWX_REQUIREMENTS
    file.write_text(re.sub(rf"^([ -]+{field}): .*$", rf"\1: {value}", file.read_text(), flags=re.MULTILINE))


def without_internal(notes: Any) -> Any:
    """Release notes without the plugins that only the roles use, and without the lists that this leaves empty."""
    if isinstance(notes, list):
        return [it for it in notes if not (isinstance(it, dict) and it["description"].startswith(INTERNAL))]
    if isinstance(notes, dict):
        return {key: kept for key, value in notes.items() if (kept := without_internal(value)) not in ([], {})}
    return notes


def write_version(checkout: Path, version: str) -> None:
    """Write the version into every file that names it, and the fragments into the release notes.

    Raises:
        NotReleasedError: That is no version, or a fragment is wrong.
    """
    require_version(version)
    run(["antsibull-changelog", "lint"], checkout)
    galaxy, notes = checkout / "galaxy.yml", checkout / "changelogs/changelog.yaml"
    galaxy.write_text(with_fields(galaxy.read_text(), {"version": version}))
    name_archive(checkout, version)
    run(["antsibull-changelog", "release", "--version", version, "--reload-plugins"], checkout)
    # antsibull-changelog announces every new plugin, and has no setting to leave one out.
    notes.write_text(yaml.safe_dump(without_internal(yaml.safe_load(notes.read_text()))))
    run(["antsibull-changelog", "reformat"], checkout)
    run(["antsibull-changelog", "generate"], checkout)


def with_absolute_links(readme: str, version: str, addresses: Addresses, folder: Path = Path()) -> str:
    """The text of a README in this folder of the checkout, with links that work wherever it is shown."""

    def absolute(link: re.Match[str]) -> str:
        picture, words, relative = link.groups()
        path = os.path.normpath(folder / relative)
        return f"{picture}{words}({addresses.file(version, path, 'raw' if picture else 'blob')})"

    return RELATIVE_LINK.sub(absolute, readme)


def links_of_the_reference(version: str, addresses: Addresses) -> str:
    """The text of docs/docsite/links.yml, from which docs.ansible.com takes links for the reference."""
    links: dict[str, object] = {
        "extra_links": [{"description": words, "url": addresses.file(version, path)} for words, path in LINKED.items()],
        "communication": {"forums": [FORUM]},
    }
    on_github = addresses.code.removeprefix("https://github.com/")
    if on_github != addresses.code:
        links["edit_on_github"] = {"repository": on_github, "branch": "main"}
    return LICENCE + yaml.safe_dump(links, width=160)


def judge(clone: Path) -> None:
    """Build the archive, install it, use it, and import it as Galaxy does.

    Raises:
        NotReleasedError: Something is wrong with it.
    """
    run([sys.executable, "tests/tools/artifact.py"], clone)


def release(checkout: Path, version: str, addresses: Addresses, judged: Callable[[Path], None] = judge) -> Path:
    """Release what is committed in a checkout, and return the path of the archive.

    Raises:
        NotReleasedError: The checkout is not ready, or something fails. Nothing has changed then.
    """
    require_ready(checkout, version, addresses)
    with tempfile.TemporaryDirectory(prefix="release-") as temporary:
        clone = Path(temporary) / "ansible_collections/redis_ha/sentinel"
        run(["git", "clone", "--quiet", checkout, clone], checkout)
        write_version(clone, version)
        galaxy = clone / "galaxy.yml"
        galaxy.write_text(with_fields(galaxy.read_text(), addresses.fields(version)))
        ask_for(clone, "name", addresses.repository)
        # Only a release makes this tag.
        ask_for(clone, "version", version)
        readmes = {page: page.read_text() for page in (clone / "README.md", *clone.glob("roles/*/README.md"))}
        for page, text in readmes.items():
            page.write_text(with_absolute_links(text, version, addresses, page.parent.relative_to(clone)))
        (clone / LINKS).parent.mkdir(exist_ok=True)
        (clone / LINKS).write_text(links_of_the_reference(version, addresses))
        judged(clone)
        run(["git", "add", "--all"], clone)
        who = ["-c", f"user.name={_git_setting(checkout, 'user.name')}"]
        who += ["-c", f"user.email={_git_setting(checkout, 'user.email')}"]
        run(["git", *who, "commit", "--quiet", "--message", f"Release {version}"], clone)
        run(["git", *who, "tag", "--annotate", version, "--message", f"Release {version}"], clone)
        run(["ansible-galaxy", "collection", "build", "--output-path", temporary], clone)
        for page, text in readmes.items():
            page.write_text(text)
        run(["git", *who, "commit", "--quiet", "--all", "--message", "Make the READMEs' links relative again"], clone)
        (built,) = Path(temporary).glob("*.tar.gz")
        run(["git", "pull", "--quiet", "--ff-only", "--tags", clone, "HEAD"], checkout)
        archive = checkout / RELEASES / built.name
        archive.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(built, archive)
    return archive


def _git_setting(checkout: Path, name: str) -> str:
    try:
        return run(["git", "config", name], checkout)
    except NotReleasedError:
        raise NotReleasedError(f"git has no {name} for the release commit. Set it: git config {name} ...") from None


def main(words: Sequence[str]) -> int:
    """Make a release, and print what is left to do."""
    parser = argparse.ArgumentParser(prog="release.py", description="Makes a release of what is committed.")
    parser.add_argument("version", help="three numbers")
    parser.add_argument("repository", nargs="?", default="", help="the https address where the code is")
    parser.add_argument("--notes-only", action="store_true", help="write the version and the notes, and commit nothing")
    parser.add_argument("--check", action="store_true", help="only check that a release can begin")
    parser.add_argument("--issues", default="", help="the https address for bug reports (default: GitHub's issues)")
    parser.add_argument("--documentation", default="", help="the https address of the pages (default: those on GitHub)")
    parser.add_argument("--checkout", type=Path, default=ROOT, help="(default: this one)")
    options = parser.parse_args(words)
    try:
        if options.notes_only:
            write_version(options.checkout, options.version)
            print(f"Wrote the version and the release notes of {options.version}. Read them, and commit.")
            return 0
        addresses = Addresses(options.repository, options.issues, options.documentation)
        if options.check:
            require_ready(options.checkout, options.version, addresses)
            return 0
        archive = release(options.checkout, options.version, addresses)
    except NotReleasedError as why:
        print(f"Not released: {why}", file=sys.stderr)
        return 1
    named = archive.relative_to(options.checkout)
    print(f"Committed and tagged {options.version}. What is left:\n  git push origin HEAD {options.version}")
    print(f"  ansible-galaxy collection publish {named}")
    print("If the code is on GitHub, the workflow publishes the tag.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
