# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names of a report's files. Nobody ever reads half a file."""

from __future__ import annotations

from datetime import UTC, datetime
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.files import LONGEST_NAME, file_name, write

MADE_AT = datetime(2026, 11, 27, 3, 15, 9, tzinfo=UTC)


@pytest.mark.parametrize(
    ("wanted", "master_name", "name"),
    [
        ("CHG0004711", "orders", "CHG0004711"),
        ("", "orders", "orders-20261127T031509Z"),
        ("", "", "master-20261127T031509Z"),
        ("../../etc/passwd", "orders", "etc_passwd"),
        ("..", "orders", "report"),
        ("日本", "orders", "report"),
        ("a b\nc", "orders", "a_b_c"),
        ("x" * 500, "orders", "x" * LONGEST_NAME),
    ],
)
def test_report_file_name_is_sanitized_and_cannot_escape_directory(wanted: str, master_name: str, name: str) -> None:
    assert file_name(wanted, master_name, MADE_AT) == name


def test_each_report_format_is_written_to_world_readable_file(tmp_path: Path) -> None:
    files = write(tmp_path / "made" / "here", "run", {"html": "<p>ä</p>", "markdown": "ä"})
    assert files == {"html": str(tmp_path / "made/here/run.html"), "markdown": str(tmp_path / "made/here/run.md")}
    assert Path(files["html"]).read_text(encoding="utf-8") == "<p>ä</p>"
    assert {oct(path.stat().st_mode & 0o777) for path in (tmp_path / "made" / "here").iterdir()} == {"0o644"}


def test_report_write_tolerates_concurrent_directory_creation(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    is_dir = Path.is_dir

    def made_just_after(path: Path) -> bool:
        monkeypatch.setattr(Path, "is_dir", is_dir)
        path.mkdir()
        return False

    monkeypatch.setattr(Path, "is_dir", made_just_after)
    assert Path(write(tmp_path / "made", "run", {"html": "text"})["html"]).read_text() == "text"


def test_existing_report_file_is_replaced_atomically(tmp_path: Path) -> None:
    write(tmp_path, "run", {"html": "first"})
    with (tmp_path / "run.html").open() as begun:
        write(tmp_path, "run", {"html": "second"})
        assert begun.read() == "first"
    assert [path.read_text() for path in tmp_path.iterdir()] == ["second"]


def test_failed_report_write_leaves_no_temporary_file(tmp_path: Path) -> None:
    (tmp_path / "run.html").mkdir()
    with pytest.raises(OSError, match="directory"):
        write(tmp_path, "run", {"html": "text"})
    assert [path.name for path in tmp_path.iterdir()] == ["run.html"]
