# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A resumed run repeats a finished host for a variable that the user has changed, and not for one that varies by itself."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.task_variables import steady_values


def given(run, **raw):
    """What the tasks get from `wanted`, if each template evaluates to something else in each `run`."""
    variables = SimpleNamespace(raw=raw.get, value=lambda name: run if "{{" in str(raw[name]) else raw[name])
    return steady_values(variables, ["wanted"], raw.keys())


@pytest.mark.parametrize(
    "template",
    [
        "{{ base | union(['curl']) }}",
        "{{ base|ansible.builtin.symmetric_difference([]) }}",
        "dump-{{ now() }}-{{ base }}",
        "{{ lookup('pipe', 'date +%s') }}{{ base }}",
    ],
)
def test_variable_that_varies_by_itself_counts_by_its_inputs(template):
    raw = {"wanted": {"key": "{{ inner }}"}, "inner": template, "base": ["redis"], "other": 1}
    assert given(1, **raw) == given(2, **raw | {"other": 2})
    assert given(1, **raw) != given(1, **raw | {"base": ["valkey"]})


@pytest.mark.parametrize("wanted", ["{{ lookup('env', 'IMAGE') }}", ["allkeys-random", "{{ wanted }}"]])
def test_other_template_counts_by_its_value(wanted):
    assert given(1, wanted=wanted) != given(2, wanted=wanted)
