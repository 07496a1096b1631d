# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What `make release` leaves in a checkout, and what it refuses without changing anything."""

from __future__ import annotations

import json
import os
import re
import tarfile
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml
from antsibull_docs.collection_links import lint_collection_links
from tools.release import (
    ARCHIVE,
    AWX_REQUIREMENTS,
    LINKS,
    Addresses,
    NotReleasedError,
    links_of_the_reference,
    main,
    release,
    with_absolute_links,
)

from lab.checkout import CHECKOUT, copy_tracked, git, tracked_files

pytestmark = pytest.mark.tooling

VERSION = "99.0.0"
REPOSITORY = "https://example.org/team/redis_ha.sentinel"
THERE = Addresses(REPOSITORY)


@pytest.fixture
def checkout(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A repository with a copy of all files that git tracks here or would track, a fragment for the release notes, and links in two READMEs, all committed."""
    made = tmp_path / "checkout"
    copy_tracked(made)
    # From here on git ignores the settings of the user who runs the tests.
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    git(made, "config", "user.name", "Somebody")
    git(made, "config", "user.email", "somebody@example.org")
    (made / "changelogs/fragments").mkdir(exist_ok=True)
    (made / "changelogs/fragments/news.yml").write_text("---\nbugfixes:\n  - failover - something is mended.\n")
    # On the tag of a release, all other links of the READMEs are absolute already.
    for page, link in (("README.md", "docs/news.md"), ("roles/drain/README.md", "../../docs/news.md")):
        with (made / page).open("a") as readme:
            readme.write(f"[News]({link})\n")
    git(made, "add", "--all")
    git(made, "commit", "--quiet", "--message", "News")
    return made


def take_it(_clone: Path) -> None:
    """Accept a clone without judging its archive. These tests are about the other parts of a release."""


def add_lookup(checkout: Path, name: str, like: str) -> None:
    """Commit a copy of a lookup, as one that is new in this version."""
    text = (checkout / f"plugins/lookup/{like}.py").read_text().replace(f"\nname: {like}\n", f"\nname: {name}\n")
    (checkout / f"plugins/lookup/{name}.py").write_text(
        re.sub("\nversion_added: .*", f"\nversion_added: {VERSION}", text)
    )
    git(checkout, "add", "--all")
    git(checkout, "commit", "--quiet", "--message", name)


def asked_by_awx(checkout: Path) -> dict[str, str]:
    asked: dict[str, str]
    (asked,) = yaml.safe_load((checkout / AWX_REQUIREMENTS).read_text())["collections"]
    return asked


def test_awx_requirements_pin_current_collection_version() -> None:
    """Until the first release names the repository and makes a tag, only the branch has this version."""
    asked, version = asked_by_awx(CHECKOUT), yaml.safe_load((CHECKOUT / "galaxy.yml").read_text())["version"]
    assert asked["version"] == ("main" if "git.example" in asked["name"] else version)


def test_the_release_notes_announce_no_internal_plugin() -> None:
    assert "INTERNAL" not in (CHECKOUT / "CHANGELOG.md").read_text()


def test_notes_only_updates_changelog_without_repository_url_commit_or_tag(checkout: Path) -> None:
    head = git(checkout, "rev-parse", "HEAD")
    assert main([VERSION, "--notes-only", "--checkout", str(checkout)]) == 0
    assert "something is mended" in (checkout / "CHANGELOG.md").read_text()
    assert yaml.safe_load((checkout / "galaxy.yml").read_text())["version"] == VERSION
    assert asked_by_awx(checkout) == asked_by_awx(CHECKOUT), "there is no tag yet"
    assert (git(checkout, "rev-parse", "HEAD"), git(checkout, "tag", "--list", VERSION)) == (head, "")


def test_release_commits_tags_builds_archive_and_updates_changelog(checkout: Path) -> None:
    add_lookup(checkout, "public", like="master")
    add_lookup(checkout, "internal", like="delegate")
    readme = (checkout / "README.md").read_text()
    archive = release(checkout, VERSION, THERE, take_it)
    assert git(checkout, "tag", "--points-at", "HEAD~1") == VERSION
    assert git(checkout, "status", "--porcelain") == ""
    with tarfile.open(archive) as content:
        manifest = content.extractfile("MANIFEST.json")
        assert manifest is not None
        told = json.load(manifest)["collection_info"]
        names = content.getnames()
        published = content.extractfile("README.md")
        assert published is not None
        assert f"({REPOSITORY}/blob/{VERSION}/docs/news.md)" in published.read().decode()
        of_a_role = content.extractfile("roles/drain/README.md")
        assert of_a_role
        assert f"({REPOSITORY}/blob/{VERSION}/docs/news.md)" in of_a_role.read().decode()
    assert (told["version"], told["repository"]) == (VERSION, REPOSITORY)
    assert told["issues"] == f"{REPOSITORY}/issues"
    assert told["documentation"] == f"{REPOSITORY}/blob/{VERSION}/README.md"
    assert not [name for name in names if name.startswith("changelogs/fragments/")]
    assert "something is mended" in (checkout / "CHANGELOG.md").read_text()
    notes = yaml.safe_load((checkout / "changelogs/changelog.yaml").read_text())["releases"][VERSION]
    assert [plugin["name"] for plugin in notes["plugins"]["lookup"]] == ["public"]
    assert "INTERNAL" not in (checkout / "CHANGELOG.md").read_text()
    pages = [path for path in tracked_files(checkout, "*.md") if path.name != "CHANGELOG.md"]
    named = {str(path.relative_to(checkout)): set(ARCHIVE.findall(path.read_text())) for path in pages}
    assert named["README.md"]
    assert set().union(*named.values()) == {archive.name}
    assert asked_by_awx(checkout) == {"name": REPOSITORY, "type": "git", "version": VERSION}
    # In the checkout, only the name of the archive has changed.
    assert (checkout / "README.md").read_text() == ARCHIVE.sub(archive.name, readme)
    with pytest.raises(NotReleasedError, match=f"there is a tag {re.escape(VERSION)}"):
        release(checkout, VERSION, THERE, take_it)


def test_relative_readme_links_become_absolute_urls() -> None:
    """Galaxy shows README.md under an address of its own."""
    text = "[A](docs/a.md#x), [`b`](B) ![c](docs/c.png). [Here](#here), [there](https://example.org/d)"
    assert with_absolute_links(text, "1.0.0", Addresses("https://example.org/it.git")) == (
        "[A](https://example.org/it/blob/1.0.0/docs/a.md#x), [`b`](https://example.org/it/blob/1.0.0/B)"
        " ![c](https://example.org/it/raw/1.0.0/docs/c.png). [Here](#here), [there](https://example.org/d)"
    )


@pytest.mark.parametrize("repository", [REPOSITORY, "https://github.com/team/redis_ha.sentinel"])
def test_ansible_docsite_links_file_is_valid_and_points_to_existing_pages(repository: str, tmp_path: Path) -> None:
    (tmp_path / LINKS).parent.mkdir(parents=True)
    (tmp_path / LINKS).write_text(links_of_the_reference(VERSION, Addresses(repository)))
    assert lint_collection_links(str(tmp_path)) == []
    written = yaml.safe_load((tmp_path / LINKS).read_text())
    pages = [link["url"].removeprefix(f"{repository}/blob/{VERSION}/") for link in written["extra_links"]]
    assert pages
    assert all((CHECKOUT / page).is_file() for page in pages)
    on_github = written.get("edit_on_github", {}).get("repository")
    assert on_github == ("team/redis_ha.sentinel" if "github.com" in repository else None)


def test_every_playbook_is_listed_in_changelog() -> None:
    """The release notes list new modules, plugins and roles by themselves, but not playbooks."""
    told = [yaml.safe_load(file.read_text()) for file in (CHECKOUT / "changelogs/fragments").glob("*.yml")]
    names = {entry["name"] for fragment in told for entry in fragment.get("add object.playbook", ())}
    released = CHECKOUT / "changelogs/changelog.yaml"
    for content in (yaml.safe_load(released.read_text())["releases"] if released.exists() else {}).values():
        names |= {entry["name"] for entry in content.get("objects", {}).get("playbook", ())}
    assert names >= {path.stem for path in (CHECKOUT / "playbooks").glob("*.yml")}


def test_issue_and_documentation_urls_can_override_github_style_defaults() -> None:
    elsewhere = Addresses("https://example.org/it.git", "https://faults.example.org/it", "https://docs.example.org/it")
    assert elsewhere.fields(VERSION) == {
        "repository": "https://example.org/it.git",
        "issues": "https://faults.example.org/it",
        "documentation": "https://docs.example.org/it",
    }
    assert Addresses("https://example.org/it.git").fields(VERSION)["issues"] == "https://example.org/it/issues"


def _change_something(checkout: Path) -> None:
    (checkout / "README.md").write_text("Unfinished.\n")


def _tell_nothing(checkout: Path) -> None:
    git(checkout, "rm", "--quiet", "-r", "changelogs/fragments")
    git(checkout, "commit", "--quiet", "--message", "Nothing to tell")


def test_release_needs_no_changelog_fragment_if_notes_already_exist(checkout: Path) -> None:
    _tell_nothing(checkout)
    version = yaml.safe_load((checkout / "galaxy.yml").read_text())["version"]
    notes = (checkout / "CHANGELOG.md").read_text()
    release(checkout, version, THERE, take_it)
    assert git(checkout, "tag", "--points-at", "HEAD~1") == version
    assert (checkout / "CHANGELOG.md").read_text() == notes


def _spoil_a_fragment(checkout: Path) -> None:
    (checkout / "changelogs/fragments/spoilt.yml").write_text("---\nno_such_section:\n  - It is new.\n")
    git(checkout, "add", "--all")
    git(checkout, "commit", "--quiet", "--message", "Spoilt")


@pytest.mark.parametrize(
    ("version", "addresses", "before", "why"),
    [
        pytest.param("0.1", THERE, None, "VERSION is '0.1'", id="no version"),
        pytest.param("", THERE, None, "VERSION is ''", id="version not given"),
        pytest.param(VERSION, Addresses(""), None, "REPOSITORY is ''", id="repository not given"),
        pytest.param(
            VERSION, Addresses("git@example.org:team/it"), None, "https address", id="repository that nobody can read"
        ),
        pytest.param(VERSION, Addresses(REPOSITORY, issues="mail"), None, "ISSUES is 'mail'", id="issues nowhere"),
        pytest.param(VERSION, THERE, _change_something, "README.md", id="not committed"),
        pytest.param(VERSION, THERE, _tell_nothing, "nothing has changed", id="nothing to tell"),
        pytest.param(VERSION, THERE, _spoil_a_fragment, "no_such_section", id="fragment that cannot be read"),
    ],
)
def test_refused_release_leaves_checkout_unchanged(
    checkout: Path, version: str, addresses: Addresses, before: Callable[[Path], None] | None, why: str
) -> None:
    if before:
        before(checkout)
    then = git(checkout, "rev-parse", "HEAD"), git(checkout, "status", "--porcelain"), git(checkout, "tag")
    with pytest.raises(NotReleasedError, match=re.escape(why)):
        release(checkout, version, addresses, take_it)
    assert (git(checkout, "rev-parse", "HEAD"), git(checkout, "status", "--porcelain"), git(checkout, "tag")) == then
    assert not (checkout / ".cache").exists()
