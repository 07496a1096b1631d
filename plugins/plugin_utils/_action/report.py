# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files and the artifact of a report.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail

from .._common.text import inert
from .._report.files import LONGEST_NAME, distinct, write
from .._report.markdown import bounded

MAX_ARTIFACT_BYTES = 32_768
"""AWX stores an artifact with the job, and passes it to every later job of a workflow."""


def name_with_host(name: str, host: str) -> str:
    """Append ``host`` to a report's file name, shortening ``name`` if needed, so that hosts get separate files."""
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
            f"Cannot write to {error.filename or folder}: {error.strerror}. Correct report_directory, "
            "or its permissions."
        ) from None


def artifact_of(pages: Mapping[str, Any]) -> dict[str, Any]:
    """Return a report's headline and Markdown as an AWX artifact, because AWX deletes a job's files when it ends."""
    markdown = bounded(inert(pages["markdown"]), MAX_ARTIFACT_BYTES)
    return {"redis_ha_report": {"headline": inert(pages["headline"]), "markdown": markdown}}
