# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judge what is published: the archive that `ansible-galaxy collection build` makes.

The archive must hold only what belongs in it. It must install into an empty environment, and work there with only meta, plugins, roles and
playbooks. `ansible-builder` must make an execution environment of it that adds redis-py, from the oldest supported version on, and nothing else. It
must also make one from the definition for AWX. Galaxy's importer must take the archive, by the rules of the community and by those of
certification.
"""

from __future__ import annotations

import io
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
PARTS = ("meta", "playbooks", "plugins", "roles")
"""The folders that the collection needs to work."""
PAGES = (
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "COPYING",
    "LICENSES",
    "README.md",
    "REUSE.toml",
    "awx",
    "changelogs",
    "docs",
    "examples",
)
FOR_ANSIBLE_TEST = ("tests", "tests/config.yml")
"""ansible-test reads from this file which versions of Python the modules run on, for everybody who judges the archive with it."""
FOR_ANSIBLE_LINT = ".ansible-lint"
"""Without the mocks in this file, awx/setup.yml fails the lint of everybody who lacks the collection awx.awx."""
PARTS_OF_GALAXY = ("FILES.json", "MANIFEST.json")
PLACEHOLDER = "https://example.org/redis_ha.sentinel"
"""Galaxy takes no archive without the address of its repository. A release writes the real address into galaxy.yml (release.py)."""


@dataclass(frozen=True)
class Rules:
    """The rules by which Galaxy's importer judges.

    Attributes:
        name: Whose rules they are.
        settings: The settings of the importer that differ from its defaults.
        version: The version that the archive pretends to have for these rules. If it is empty, the archive keeps its own.
    """

    name: str
    settings: tuple[str, ...]
    version: str = ""


# The importer would run ansible-lint as any user does. The linter `lint` runs the same profile already, with all rules.
WITHOUT_LINT = "run_ansible_lint = false"
COMMUNITY = Rules("community", (WITHOUT_LINT,))
CERTIFICATION = Rules(
    "certification",
    (WITHOUT_LINT, "check_required_tags = true", "require_v1_or_greater = true"),
    "1.0.0",
)
REDIS_PY = "redis>=3.5.3  # from collection redis_ha.sentinel"


class ArtifactError(Exception):
    """The archive is not as it must be. The text says where."""


def run(words: Sequence[str | Path], environment: Mapping[str, str], folder: Path, codes: Sequence[int] = (0,)) -> str:
    """Run a command, and return what it prints.

    Raises:
        ArtifactError: The command ended with an exit code that is not in `codes`.
    """
    done = subprocess.run(
        [str(word) for word in words],
        env=dict(environment),
        cwd=folder,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode not in codes:
        raise ArtifactError(f"`{' '.join(map(str, words))}` ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout + done.stderr


def judge_content(archive: Path) -> None:
    """Compare the names in the archive with what belongs there.

    Raises:
        ArtifactError: Something is missing, or does not belong there.
    """
    with tarfile.open(archive) as content:
        names = content.getnames()
    top = {name.partition("/")[0] for name in names}
    found = {name for name in names if name.partition("/")[0] == "tests" or "/" not in name} | top
    wanted = {*PARTS, *PAGES, *PARTS_OF_GALAXY, *FOR_ANSIBLE_TEST, FOR_ANSIBLE_LINT}
    if found != wanted:
        raise ArtifactError(
            f"the archive holds files that do not belong there: {sorted(found - wanted)}; it lacks: {sorted(wanted - found)}"
        )
    hidden = [name for name in names if any(part.startswith(".") for part in Path(name).parts)]
    made = [name for name in names if "__pycache__" in name or (name in hidden and name != FOR_ANSIBLE_LINT)]
    if made:
        raise ArtifactError(f"the archive holds files that tools made: {made[:5]}")


def judge_use(installed: Path, environment: Mapping[str, str], folder: Path) -> None:
    """Use the collection with only the folders that it needs to work.

    Raises:
        ArtifactError: A part of the collection does not work.
    """
    for path in installed.iterdir():
        if path.name not in (*PARTS, *PARTS_OF_GALAXY):
            shutil.rmtree(path) if path.is_dir() else path.unlink()
    modules = [f"redis_ha.sentinel.{path.stem}" for path in sorted((installed / "plugins/modules").glob("*.py"))]
    playbooks = [f"redis_ha.sentinel.{path.stem}" for path in sorted((installed / "playbooks").glob("*.yml"))]
    nobody = "sentinels=127.0.0.1:1 master_name=mymaster"
    commands: list[tuple[list[str], int]] = [
        (["ansible-doc", "--type", "module", "--json", *modules], 0),
        (["ansible-playbook", "--inventory", "localhost,", "--syntax-check", *playbooks], 0),
        # There is no Sentinel, so the module can only refuse.
        (["ansible", "localhost", "--module-name", "redis_ha.sentinel.failover", "--args", nobody], 2),
    ]
    with ThreadPoolExecutor(max_workers=len(commands)) as pool:
        said = list(pool.map(lambda command: run(command[0], environment, folder, (command[1],)), commands))
    if "127.0.0.1:1" not in said[-1] or "refused" not in said[-1].lower():
        raise ArtifactError(f"the module should say that the Sentinel does not answer, but said:\n{said[-1]}")


def image_of(definition: Path, context: Path, environment: Mapping[str, str]) -> str:
    """The recipe of an image that `ansible-builder` makes from the definition of an execution environment.

    Raises:
        ArtifactError: `ansible-builder` makes none, or one that installs no collection.
    """
    words: list[str | Path] = ["--file", definition, "--context", context, "--output-filename", "Containerfile"]
    run(["ansible-builder", "create", *words], environment, definition.parent)
    made = (context / "Containerfile").read_text()
    if "ansible-galaxy collection install" not in made:
        raise ArtifactError(f"the image of {definition.name} installs no collection:\n{made}")
    return made


def judge_execution_environment(archive: Path, environment: Mapping[str, str], folder: Path) -> None:
    """Check that an execution environment with the collection gets redis-py from its floor on, and no other Python package.

    Raises:
        ArtifactError: `ansible-builder` would install something else.
    """
    definition = folder / "execution-environment.yml"
    definition.write_text(
        "version: 3\nimages: {base_image: {name: base:latest}}\n"
        f"dependencies: {{galaxy: {{collections: [{{name: {archive.name}, type: file}}]}}}}\n"
    )
    image_of(definition, folder / "context", environment)
    found = run(["ansible-builder", "introspect", folder / "installed"], environment, folder)
    python = [line.strip(" -'\"") for line in found.splitlines() if "from collection" in line]
    if python != [REDIS_PY]:
        raise ArtifactError(f"an execution environment would hold {python}, not {REDIS_PY}")


def source_for_awx() -> str:
    """The repository that AWX must be told to install: that of the release, and before one an example."""
    released = yaml.safe_load((ROOT / "galaxy.yml").read_text()).get("repository")
    return str(released or "https://git.example/redis_ha.sentinel.git")


def judge_awx_environment(awx: Path, floor: str, environment: Mapping[str, str], context: Path) -> None:
    """Check that the image for AWX gets what the collection demands.

    Args:
        awx: The folder of the archive that AWX reads.
        floor: The ansible-core that the collection demands, as meta/runtime.yml writes it.
        environment: The environment of the commands.
        context: The folder for what `ansible-builder` makes.

    Raises:
        ArtifactError: `ansible-builder` makes nothing, or the image would hold something else.
    """
    made = image_of(awx / "execution-environment.yml", context, environment)
    cores = set(re.findall(r"ansible-core([^\s\"']+)", made))
    if cores != {floor.removesuffix(".0")}:
        raise ArtifactError(f"the image for AWX would hold ansible-core {sorted(cores)}, not {floor}:\n{made}")
    asked = yaml.safe_load((context / "_build/requirements.yml").read_text())
    # The collection is not on Galaxy, so a bare name would find nothing, or somebody else's.
    if [(entry.get("type"), entry["name"]) for entry in asked["collections"]] != [("git", source_for_awx())]:
        raise ArtifactError(f"the image for AWX would hold these collections: {asked}")


def renamed(archive: Path, version: str, folder: Path) -> Path:
    """A copy of the archive, with another version if one is given. If the archive names no repository, the copy names a placeholder."""
    with tarfile.open(archive) as content:
        manifest = json.loads(_text_of(content, "MANIFEST.json"))
        told = manifest["collection_info"]
        told["repository"] = told["repository"] or PLACEHOLDER
        told["version"] = version or told["version"]
        text = json.dumps(manifest).encode()
        named = folder / f"{told['namespace']}-{told['name']}-{told['version']}.tar.gz"
        with tarfile.open(named, "w:gz", compresslevel=1) as copied:
            for member in content.getmembers():
                file = content.extractfile(member)
                if member.name == "MANIFEST.json":
                    member.size, file = len(text), io.BytesIO(text)
                copied.addfile(member, file)
    return named


def _text_of(content: tarfile.TarFile, name: str) -> str:
    file = content.extractfile(name)
    if file is None:
        raise ArtifactError(f"{name} is no file")
    return file.read().decode()


def judge_import(archive: Path, rules: Rules, environment: Mapping[str, str], folder: Path) -> None:
    """Run Galaxy's importer on the archive, by these rules.

    Raises:
        ArtifactError: The importer does not take the archive, or has a warning.
    """
    place = folder / rules.name
    place.mkdir()
    settings = place / "importer.cfg"
    settings.write_text("\n".join(["[galaxy-importer]", *rules.settings, ""]))
    its_own = {name: value for name, value in environment.items() if name != "ANSIBLE_COLLECTIONS_PATH"}
    its_own["GALAXY_IMPORTER_CONFIG"] = str(settings)
    imported = renamed(archive, rules.version, place)
    said = run([sys.executable, "-m", "galaxy_importer.main", imported], its_own, place)
    found = re.findall(r"^(?:WARNING|ERROR|CRITICAL): .*", said, re.MULTILINE)
    if found or "completed successfully" not in said:
        raise ArtifactError(f"Galaxy's importer objects, by the rules of {rules.name}:\n" + "\n".join(found or [said]))


def judge(environment: Mapping[str, str], folder: Path) -> list[str]:
    """Build and install the archive, and run all checks in parallel. Return what is wrong with the archive, in words."""
    galaxy = ["ansible-galaxy", "collection"]
    try:
        run([*galaxy, "build", ROOT, "--output-path", folder], environment, folder)
        (archive,) = folder.glob("*.tar.gz")
        judge_content(archive)
        run([*galaxy, "install", archive, "--offline", "-p", folder / "installed"], environment, folder)
    except ArtifactError as wrong:
        return [str(wrong)]
    installed = folder / "installed/ansible_collections/redis_ha/sentinel"
    # `judge_use` deletes this folder from the installed collection.
    awx = shutil.copytree(installed / "awx", folder / "awx")
    floor = yaml.safe_load((installed / "meta/runtime.yml").read_text())["requires_ansible"]
    found: list[str] = []
    with ThreadPoolExecutor() as pool:
        judged = [
            pool.submit(judge_import, archive, COMMUNITY, environment, folder),
            pool.submit(judge_import, archive, CERTIFICATION, environment, folder),
            pool.submit(judge_use, installed, environment, folder),
            pool.submit(judge_execution_environment, archive, environment, folder),
            pool.submit(judge_awx_environment, awx, floor, environment, folder / "awx-context"),
        ]
        for judgement in judged:
            try:
                judgement.result()
            except ArtifactError as wrong:
                found.append(str(wrong))
    return found


def main() -> int:
    """Build the archive and judge it. Return 0 if nothing is wrong with it."""
    with tempfile.TemporaryDirectory(prefix="artifact-") as temporary:
        folder = Path(temporary)
        environment = {
            "PATH": os.pathsep.join([str(Path(sys.prefix) / "bin"), os.environ.get("PATH", os.defpath)]),
            "LC_ALL": os.environ.get("LC_ALL", "C.UTF-8"),
            "HOME": str(folder / "home"),
            "ANSIBLE_COLLECTIONS_PATH": str(folder / "installed"),
        }
        wrong = judge(environment, folder)
    print("\n".join(wrong), end="\n" if wrong else "")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
