# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The folder in which the tests run Ansible adds nothing to its output."""

import tempfile

from lab.runners.inventories import list_inventory
from lab.runners.playbooks import Workspace


def test_random_name_that_reads_as_a_number_and_a_keyword_causes_no_warning(monkeypatch, tmp_path):
    source = tmp_path / "hosts.ini"
    source.write_text("one port=1\n")
    with monkeypatch.context() as patch:
        patch.setattr(tempfile, "tempdir", str(tmp_path))
        patch.setattr(tempfile, "_get_candidate_names", lambda: iter(["3inabcde"]))
        workspace = Workspace()
    with workspace:
        assert workspace.folder.name.endswith("3inabcde")
        found = list_inventory(workspace, source)
    assert (found.variables, found.warnings) == ({"one": {"port": 1}}, "")
