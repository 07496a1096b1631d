# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares the whole screen of a run with a text file, so that a review shows a message as its user will see it.

To update the files, run `pytest tests/integration/transcripts --snapshot-update`. Add `-k NAME` for only some.
"""

from __future__ import annotations

import re
from contextlib import ExitStack

import pytest

from lab.runners.playbooks import Workspace
from lab.transcripts.screen import TextFile, last_error, transcript
from lab.transcripts.situations import CAUSES, SITUATIONS

# One process runs the whole file. With the longest limit it starts first, and does not end long after the others.
pytestmark = pytest.mark.timeout(3600)


class Sites(ExitStack):
    """Keeps the last site running for the next situation, as long as no run has changed it."""

    kept = None

    def of(self, situation):
        if self.kept is not situation.site:
            self.kept = None
            self.close()
            self.site = self.enter_context(situation.site(self.enter_context(Workspace())))
        self.kept = None if situation.changes else situation.site
        return self.site


@pytest.fixture(scope="module")
def sites():
    with Sites() as made:
        yield made


@pytest.mark.parametrize("name", SITUATIONS)
def test_screen(name, sites, snapshot):
    situation = SITUATIONS[name]
    status, output = sites.of(situation).type(situation.command)
    assert transcript(situation.command, status, output) == snapshot(extension_class=TextFile)
    # An update of the file must not be enough to break these rules.
    assert not re.search(r'defer_remedy|failed_when|"_\w+":', output), output
    for cause in (cause for beginning, cause in CAUSES.items() if name.startswith(beginning)):
        assert 1 <= len(re.findall(cause, " ".join(output.split()))) <= 3, output
    # The advice on a dead master has commands and warnings about data loss.
    if status and not name.startswith("master-dead"):
        assert len(last_error(output).split()) <= 60, output
