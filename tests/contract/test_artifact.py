# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The linter of the archive finds mistakes. Each case has one mistake in a small collection, or in an execution environment for AWX."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from tools import artifact
from tools.artifact import (
    CERTIFICATION,
    COMMUNITY,
    ArtifactError,
    Rules,
    judge_awx_environment,
    judge_import,
)

from lab.checkout import CHECKOUT

pytestmark = pytest.mark.tooling

GALAXY = {
    "namespace": "some",
    "name": "thing",
    "version": "0.1.0",
    "readme": "README.md",
    "authors": ["Somebody"],
    "license": ["GPL-3.0-or-later"],
    "tags": ["database"],
}
# The small collections of these tests have no plugins for ansible-doc. The real archive is judged with ansible-doc, by both sets of rules.
WITHOUT_DOC = "run_ansible_doc = false"
QUICK_COMMUNITY = replace(COMMUNITY, settings=(*COMMUNITY.settings, WITHOUT_DOC))
"""The rules of the community, without ansible-doc."""
QUICK_CERTIFICATION = replace(CERTIFICATION, settings=(*CERTIFICATION.settings, WITHOUT_DOC))


@pytest.fixture
def environment(tmp_path: Path) -> Mapping[str, str]:
    path = os.pathsep.join([str(Path(sys.prefix) / "bin"), os.environ.get("PATH", os.defpath)])
    return {"PATH": path, "LC_ALL": "C.UTF-8", "HOME": str(tmp_path)}


def built(folder: Path, environment: Mapping[str, str], without: str, **galaxy: object) -> Path:
    """Build a collection of only the files that every collection has, and return its archive."""
    checkout = folder / "checkout"
    (checkout / "meta").mkdir(parents=True)
    (checkout / "galaxy.yml").write_text(yaml.safe_dump({**GALAXY, **galaxy}))
    (checkout / "meta/runtime.yml").write_text('---\nrequires_ansible: ">=2.16.0"\n')
    for page in {"README.md", "CHANGELOG.md"} - {without}:
        (checkout / page).write_text("# A page\n")
    command = ["ansible-galaxy", "collection", "build", str(checkout), "--output-path", str(folder)]
    subprocess.run(command, check=True, env=environment, stdout=subprocess.DEVNULL)
    (archive,) = folder.glob("*.tar.gz")
    return archive


@pytest.mark.parametrize(
    ("without", "tags", "rules", "said"),
    [
        pytest.param("CHANGELOG.md", ["database"], QUICK_COMMUNITY, "No changelog found", id="community, no changelog"),
        pytest.param("", ["thing"], CERTIFICATION, "At least one tag", id="certification, no tag that it knows"),
        pytest.param(
            "", ["database"], replace(CERTIFICATION, version=""), "to be 1.0.0 or", id="certification, version 0"
        ),
        pytest.param("", ["database"], QUICK_CERTIFICATION, "", id="certification, nothing wrong"),
    ],
)
def test_archive_check_applies_galaxy_community_and_certification_rules(
    tmp_path: Path, environment: Mapping[str, str], without: str, tags: list[str], rules: Rules, said: str
) -> None:
    archive = built(tmp_path, environment, without, tags=tags)
    if said:
        with pytest.raises(ArtifactError, match=said):
            judge_import(archive, rules, environment, tmp_path)
    else:
        judge_import(archive, rules, environment, tmp_path)


@pytest.mark.parametrize(
    ("line", "instead", "floor", "said"),
    [
        pytest.param("", "", ">=2.16.0", "", id="nothing wrong"),
        pytest.param("", "", ">=2.99.0", "would hold ansible-core", id="another floor"),
        pytest.param("  galaxy: collections/requirements.yml\n", "", ">=2.16.0", "no collection", id="no collection"),
        pytest.param("galaxy: ", "Galaxy: ", ">=2.16.0", "ended with 1", id="a word that it does not know"),
    ],
)
def test_awx_execution_environment_check_rejects_faulty_definitions(
    tmp_path: Path, environment: Mapping[str, str], line: str, instead: str, floor: str, said: str
) -> None:
    awx = shutil.copytree(CHECKOUT / "awx", tmp_path / "awx")
    definition = awx / "execution-environment.yml"
    text = definition.read_text()
    assert line in text
    definition.write_text(text.replace(line, instead) if line else text)
    if said:
        with pytest.raises(ArtifactError, match=said):
            judge_awx_environment(awx, floor, environment, tmp_path / "context")
    else:
        judge_awx_environment(awx, floor, environment, tmp_path / "context")


def test_archive_check_reports_all_failures_not_only_first(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def wrong(*_words: object) -> None:
        raise ArtifactError("use")

    def wrong_rules(_archive: Path, rules: Rules, *_words: object) -> None:
        raise ArtifactError(rules.name)

    def made(words: list[str], *_more: object) -> str:
        """Make the files that building and installing would leave."""
        (tmp_path / "it.tar.gz").touch()
        awx, meta = (tmp_path / "installed/ansible_collections/redis_ha/sentinel" / name for name in ("awx", "meta"))
        if "install" in words:
            awx.mkdir(parents=True)
            meta.mkdir()
            (meta / "runtime.yml").write_text('requires_ansible: ">=2.16.0"\n')
        return ""

    monkeypatch.setattr(artifact, "run", made)
    monkeypatch.setattr(artifact, "judge_import", wrong_rules)
    monkeypatch.setattr(artifact, "judge_use", wrong)
    for fine in ("judge_content", "judge_execution_environment", "judge_awx_environment"):
        monkeypatch.setattr(artifact, fine, lambda *_words: None)
    assert artifact.judge({}, tmp_path) == ["community", "certification", "use"]
