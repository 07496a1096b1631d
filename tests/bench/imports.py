# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`python -m bench.imports`: measures the processor time that the import of each module takes, beside an empty module (with PYTHONPATH=tests).

An empty module imports only what every Ansible module does. Python finds compiled files, except with `--archive`: Ansible sends a module as an
archive of texts, and Python compiles them in each run.
"""

from __future__ import annotations

import argparse
import statistics
import sys
import tempfile
import zipfile
from collections.abc import Sequence
from pathlib import Path

import ansible

from bench.scale import measure
from lab.modules import COLLECTIONS, MODULES, modules_that_run

EMPTY = "ansible.module_utils.basic"
SOURCES = (
    (Path(ansible.__path__[0]).parent, "ansible/module_utils"),
    (COLLECTIONS, "ansible_collections/redis_ha/sentinel/plugins/module_utils"),
    (COLLECTIONS, "ansible_collections/redis_ha/sentinel/plugins/modules"),
)


def write_archive(archive: Path) -> None:
    """Write an archive with everything that a module may import, as Ansible does with what it does import."""
    packages = {Path(folder) for _root, folder in SOURCES}
    packages |= {parent for folder in packages for parent in folder.parents if parent != Path()}
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as content:
        for root, folder in SOURCES:
            for path in sorted((root / folder).rglob("*.py")):
                content.write(path, path.relative_to(root))
        for package in packages - {Path(name).parent for name in content.namelist() if name.endswith("__init__.py")}:
            content.writestr(f"{package}/__init__.py", "")


def main(words: Sequence[str]) -> int:
    """Import each module some times in a process of its own, and print a line for it."""
    parser = argparse.ArgumentParser(prog="bench.imports", description="Measures the import of modules.")
    parser.add_argument("modules", nargs="*", default=modules_that_run(), help="names of modules (default: all)")
    parser.add_argument("--runs", type=int, default=15, help="(%(default)s)")
    parser.add_argument("--archive", action="store_true", help="from an archive of texts, as Ansible runs a module")
    options = parser.parse_args(words)
    with tempfile.TemporaryDirectory() as folder:
        archive = Path(folder) / "modules.zip"
        write_archive(archive)
        environment = {
            "PYTHONPATH": str(archive if options.archive else COLLECTIONS),
            "PYTHONPYCACHEPREFIX": folder,
            "PYTHONDONTWRITEBYTECODE": "",
        }

        def least_and_median_ms(module: str) -> tuple[float, float]:
            """The processor time of all of Python; the first run, which may compile, does not count."""
            command = [sys.executable, "-c", f"import {module}"]
            taken_ms = [1000 * measure(command, environment).cpu_s for _run in range(options.runs + 1)][1:]
            return min(taken_ms), statistics.median(taken_ms)

        empty = least_and_median_ms(EMPTY)
        for name, module in {"redis-py alone": "redis", **{it: f"{MODULES}.{it}" for it in options.modules}}.items():
            least, median = (
                taken - bare for taken, bare in zip(least_and_median_ms(f"{EMPTY}, {module}"), empty, strict=True)
            )
            print(f"{name}: {median:.0f} ms more than an empty module, at least {least:.0f} ms", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
