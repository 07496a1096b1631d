# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the checkout is, what git tracks in it, and copies of it."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
COLLECTIONS = CHECKOUT / ".cache" / "collections"


def git(folder: Path, *words: str) -> str:
    """Run git in a folder, and return what it prints.

    Raises:
        subprocess.CalledProcessError: git failed.
    """
    return subprocess.run(["git", *words], cwd=folder, check=True, capture_output=True, text=True).stdout.strip()


def tracked_files(folder: Path, *patterns: str) -> list[Path]:
    """Return the existing files that git tracks in a repository, or would track.

    Caches are not among them, because programs that run beside a test write and remove files there.

    Args:
        folder: The repository.
        patterns: Only files whose names match one of these, as git reads them: `*.md` matches in every folder. Without patterns, all files.
    """
    listed = git(folder, "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *patterns)
    return sorted(folder / name for name in listed.split("\0") if name and (folder / name).exists())


def copy_tracked(target: Path) -> None:
    """Copy the tracked files of the checkout to a folder, and make that a git repository of its own."""
    for path in tracked_files(CHECKOUT):
        copy = target / path.relative_to(CHECKOUT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(path, copy, follow_symlinks=False)
    git(target, "init", "--quiet")
    git(target, "add", "--all")
