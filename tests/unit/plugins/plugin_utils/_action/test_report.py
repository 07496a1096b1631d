# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tasks that write reports: which files they write, what they return, and what they say if they cannot write."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible.errors import AnsibleActionFail
from ansible_collections.redis_ha.sentinel.plugins.action.write_report import ActionModule as WriteReport
from unit.actions import Started
from unit.report_runs import SWITCHED


def report(folder: Path, **args: Any) -> Started:
    return Started(
        WriteReport,
        {
            "result": SWITCHED,
            "master_name": "orders",
            "directory": str(folder),
            "formats": ["html", "markdown"],
            **args,
        },
    )


def test_write_report_creates_one_file_per_format_and_reports_unchanged(tmp_path: Path) -> None:
    result = report(tmp_path / "reports", name="CHG0004711").run()
    assert result["files"] == {
        "html": str(tmp_path / "reports/CHG0004711.html"),
        "markdown": str(tmp_path / "reports/CHG0004711.md"),
    }
    assert result["changed"] is False
    assert result["headline"] in Path(result["files"]["markdown"]).read_text()
    assert Path(result["files"]["html"]).read_text().startswith("<!DOCTYPE html>")


def test_default_report_file_name_has_master_name_and_timestamp(tmp_path: Path) -> None:
    (path,) = report(tmp_path, formats=["markdown"]).run()["files"].values()
    assert Path(path).name.startswith("orders-20")
    assert [file.name for file in tmp_path.iterdir()] == [Path(path).name]
    (path,) = report(tmp_path, formats=["markdown"], host="shop").run()["files"].values()
    assert Path(path).name.startswith("orders-shop-20")


def test_report_includes_title_operator_and_job(tmp_path: Path) -> None:
    result = report(tmp_path, formats=["markdown"], title="Monthly move", operator="ada", job="AWX job 7").run()
    text = Path(result["files"]["markdown"]).read_text()
    assert all(words in text for words in ("Monthly move", "ada", "AWX job 7", "orders"))


def test_unwritable_directory_error_names_path_and_report_directory_option(tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    with pytest.raises(AnsibleActionFail, match=r"Cannot write to .*file.*: Not a directory.*report_directory"):
        report(tmp_path / "file" / "reports").run()


@pytest.mark.parametrize(
    ("args", "said"),
    [({"formats": ["pdf"]}, "pdf"), ({"resutl": {}}, "resutl"), ({"result": None}, "result")],
    ids=["format", "name", "result"],
)
def test_invalid_report_option_fails_without_writing_files(tmp_path: Path, args: dict[str, Any], said: str) -> None:
    with pytest.raises(AnsibleActionFail, match=said):
        report(tmp_path, **args).run()
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize(("verbosity", "whole"), [(2, False), (3, True)])
def test_full_result_is_printed_only_at_verbosity_3(tmp_path: Path, verbosity: int, whole: bool) -> None:
    started = Started(
        WriteReport, {"result": SWITCHED, "directory": str(tmp_path), "formats": ["html"]}, verbosity=verbosity
    )
    assert started.run().get("_ansible_verbose_override", False) is not whole


def test_fleet_report_lists_deployments_that_never_started(tmp_path: Path) -> None:
    started = Started(
        WriteReport,
        {"entries": [], "expected": ["shop", "cart"], "directory": str(tmp_path), "formats": ["markdown"]},
    )
    result = started.run()
    (path,) = result["files"].values()
    assert Path(path).name.startswith("fleet-20")
    assert result["done"] is False
    assert all(any(name in line for line in result["lines"]) for name in ("shop", "cart"))
    assert result["headline"] in Path(path).read_text()
