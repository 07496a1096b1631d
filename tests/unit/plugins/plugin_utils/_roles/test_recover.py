# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which masters the role recover looks at, and how its window ends."""

from __future__ import annotations

from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.recover import course

STATUS = {"masters": {"cart": {"status": "critical"}, "jobs": {"status": "ok"}, "shop": {"status": "warning"}}}


def of(master_name="", target="", **seen):
    return course({"options": {"master_name": master_name, "target": target}, **seen})


def loop(**results):
    return {"results": [{"item": name, **result} for name, result in results.items()]}


def test_without_a_name_every_master_with_a_finding_is_looked_at():
    assert of(status=STATUS)["names"] == ["cart", "shop"]
    assert of("jobs", status={"skipped": True})["names"] == ["jobs"]


def test_a_target_is_for_one_master():
    assert "needs master_name" in of(target="a:1", status=STATUS)["refusal"]
    alone = of(target="a:1", status={"masters": {"jobs": {"status": "ok"}}})
    assert (alone["refusal"], alone["names"]) == ("", ["jobs"])


def test_a_refused_master_fails_the_window_and_the_others_are_recovered():
    plans = loop(cart={"outcome": "refused", "error": "target_needed", "msg": "Choose."}, shop={"outcome": "planned"})
    assert [row["name"] for row in of(plans=plans)["planned"]] == ["shop"]
    silent = [{"address": "a:1", "advice": "Edit its file."}]
    window = of(plans=plans, runs=loop(shop={"outcome": "switched", "silent": silent}))["window"]
    assert window["failure"] == "cart: Choose."
    assert [(row["outcome"], row["notes"]) for row in window["results"]] == [
        ("refused", []),
        ("switched", ["a:1 does not answer. Edit its file."]),
    ]


def test_a_module_without_a_result_and_a_missing_confirmation_fail_the_window():
    assert of(plans=loop(cart={"msg": "MODULE FAILURE"}))["window"]["failure"] == "cart: MODULE FAILURE"
    unconfirmed = of(plans=loop(cart={"outcome": "planned"}), failure={"msg": "Not confirmed."})
    assert unconfirmed["window"]["failure"] == "Not confirmed."
