# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins that make a report and write its files on the controller.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from .._common.display import quiet
from .._common.text import inert
from .._report.files import ENDINGS, LONGEST_NAME, distinct, file_name, write
from .._report.markdown import bounded
from .._terminal.host_names import HostNames
from .terminal import host_names

Options = dict[str, dict[str, Any]]

LONGEST_ARTIFACT_BYTES = 32_768
"""AWX stores an artifact with the job, and passes it to every later job of a workflow."""


def wanted_name(name: str, host: str) -> str:
    """The name of the report of one host, where the reports of several hosts share a name."""
    ending = f"-{distinct(host)}"
    return name[: LONGEST_NAME - len(ending)] + ending


def save(folder: Path, name: str, texts: Mapping[str, str]) -> dict[str, str]:
    """Write the files of a report, and return their paths by format.

    Raises:
        AnsibleActionFail: They cannot be written.
    """
    try:
        return write(folder, name, texts)
    except OSError as error:
        raise AnsibleActionFail(
            f"Cannot write to {error.filename or folder}: {error.strerror}. Correct report_directory, or its permissions."
        ) from None


def artifact_of(pages: Mapping[str, Any]) -> dict[str, Any]:
    """The report as an artifact. AWX deletes the files of a job when it ends."""
    markdown = bounded(inert(pages["markdown"]), LONGEST_ARTIFACT_BYTES)
    return {"redis_ha_report": {"headline": inert(pages["headline"]), "markdown": markdown}}


def options(own: Options, texts: Iterable[str] = ()) -> Options:
    """The options of an action plugin that writes a report.

    Args:
        own: The options that only this plugin has.
        texts: The names of further options of this plugin. They are strings, and empty by default.
    """
    return {
        **own,
        **{name: {"type": "str", "default": ""} for name in (*texts, "title", "operator", "job", "name")},
        "directory": {"type": "path", "required": True},
        "formats": {"type": "list", "elements": "str", "choices": sorted(ENDINGS), "required": True},
    }


class ReportAction(ActionBase):
    """Writes a report. It asks no server, because its options hold everything.

    The module ``copy`` is not used for the files: it would start Python four times for two files, and render the pages anew each time.

    Attributes:
        argument_spec: The options of the plugin.
        result_keys: The keys of the report that the result has besides the paths of the files.
    """

    TRANSFERS_FILES = False
    _requires_connection = False
    argument_spec: Options
    result_keys: tuple[str, ...] = ("headline",)

    def make(self, given: dict[str, Any], made_at: str, names: HostNames) -> dict[str, Any]:
        """The report: a text for each format, and the values that ``result_keys`` names."""
        raise NotImplementedError

    def about(self, given: dict[str, Any], made: dict[str, Any]) -> str:
        """The first part of the file names. It is used if the option ``name`` is empty."""
        raise NotImplementedError

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Make the report and write its files."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        del tmp
        _checked, given = self.validate_argument_spec(self.argument_spec)
        now = datetime.now(timezone.utc)
        made = self.make(given, now.strftime("%Y-%m-%d %H:%M:%S UTC"), host_names(self._templar, task_vars or {}))
        wanted = {name: made[name] for name in given["formats"]}
        files = save(Path(given["directory"]).resolve(), file_name(given["name"], self.about(given, made), now), wanted)
        # "changed" stands for a change of the deployment, and a report changes none.
        result_keys = {name: made[name] for name in self.result_keys}
        if given.get("set_stats"):
            result["ansible_stats"] = {"data": artifact_of(made), "per_host": False, "aggregate": False}
        return quiet({**result, **result_keys, "changed": False, "files": files}, self._display.verbosity)
