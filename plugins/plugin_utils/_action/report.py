# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of the action plugins that make a report and write its files on the controller.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from .._common.display import quiet
from .._report.files import ENDINGS, LONGEST_NAME, distinct, file_name, write

Options = dict[str, dict[str, Any]]

OF_A_HOST: Options = {"host": {"type": "str", "default": ""}, "name_ends_with_host": {"type": "bool", "default": False}}
"""The options of a report that each host of a play may write for itself."""


def _wanted_name(given: dict[str, Any]) -> str:
    """The name that was asked for, with the host if the reports of several hosts share that name; empty if none was asked for."""
    if not given.get("name_ends_with_host"):
        return str(given["name"])
    ending = f"-{distinct(given['host'])}"
    return str(given["name"])[: LONGEST_NAME - len(ending)] + ending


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

    def make(self, given: dict[str, Any], made_at: str) -> dict[str, Any]:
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
        made = self.make(given, now.strftime("%Y-%m-%d %H:%M:%S UTC"))
        wanted = {name: made[name] for name in given["formats"]}
        folder = Path(given["directory"]).resolve()
        try:
            files = write(folder, file_name(_wanted_name(given), self.about(given, made), now), wanted)
        except OSError as error:
            raise AnsibleActionFail(
                f"The report cannot be written to {error.filename or folder}: {error.strerror}. Correct report_directory, or its rights."
            ) from error
        # "changed" stands for a change of the deployment, and a report changes none.
        result_keys = {name: made[name] for name in self.result_keys}
        return quiet({**result, **result_keys, "changed": False, "files": files}, self._display.verbosity)
