# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The documentation of the modules agrees with their options and their results."""

from __future__ import annotations

import importlib
import re
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest
import yaml
from ansible_collections.redis_ha.sentinel.plugins.action import write_report
from ansible_collections.redis_ha.sentinel.plugins.doc_fragments import brief, connection, move
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible import module as _module
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.answers import BRIEF
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.argspec import MOVE
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.ranges import RANGES
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.redis_py import redis_py_to_install
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.command_line import COMMANDS

from lab import Deployment
from lab.runners.modules import public_module_names, run_module

ROOT = Path(__file__).resolve().parents[2]
MODULES = public_module_names()
PLUGINS = "ansible_collections.redis_ha.sentinel.plugins.modules"
SECRET = {"sentinel_password", "redis_password", "renamed_commands"}
# Fields of a result that Ansible itself adds or documents for every module.
COMMON = {"changed", "failed", "msg", "exception", "diff", "invocation", "warnings", "deprecations"}
# Where one of these fields is a dictionary, its keys are names, and the documentation describes its values.
BY_NAME = {"masters"}
NAME = "mymaster"


def module(name: str) -> ModuleType:
    return importlib.import_module(f"{PLUGINS}.{name}")


def documentation(name: str) -> dict[str, Any]:
    read: dict[str, Any] = yaml.safe_load(module(name).DOCUMENTATION)
    return read


def returned(name: str) -> dict[str, Any]:
    read: dict[str, Any] = yaml.safe_load(module(name).RETURN)
    return read


FRAGMENTS: dict[str, dict[str, Any]] = {
    "connection": yaml.safe_load(connection.ModuleDocFragment.DOCUMENTATION),
    "move": yaml.safe_load(move.ModuleDocFragment.DOCUMENTATION),
    "brief": yaml.safe_load(brief.ModuleDocFragment.DOCUMENTATION),
}
GROUPS = {"brief": BRIEF, "connection": CONNECTION, "move": MOVE}
MOVING = {"drain", "failover"}


def shared(name: str, part: str) -> dict[str, Any]:
    """The options or the attributes that a module takes from documentation fragments."""
    found: dict[str, Any] = {}
    for extended in documentation(name)["extends_documentation_fragment"]:
        file, _separator, variable = extended.removeprefix("redis_ha.sentinel.").partition(".")
        fragment = importlib.import_module(f"{PLUGINS.removesuffix('modules')}doc_fragments.{file}").ModuleDocFragment
        found |= yaml.safe_load(getattr(fragment, variable.upper() or "DOCUMENTATION")).get(part, {})
    return found


def shared_options(name: str) -> dict[str, Any]:
    return shared(name, "options")


def own_arguments(name: str) -> dict[str, Any]:
    """The options that a module requires besides `sentinels`."""
    return {
        "replica": {"address": "127.0.0.77", "state": "absent"},
        "replace_host_info": {"old_host": "127.0.0.77", "new_host": "127.0.0.2"},
        "cordon": {"hosts": ["127.0.0.1"], "state": "absent"},
        "drain": {"hosts": ["127.0.0.1"]},
        "wait_for_servers": {},
    }.get(name, {"master_name": NAME})


class _CapturedError(Exception):
    pass


@pytest.fixture
def argument_spec(monkeypatch: pytest.MonkeyPatch) -> Any:
    """A function that returns the arguments with which a module calls AnsibleModule."""

    def capture(name: str) -> dict[str, Any]:
        found: dict[str, Any] = {}

        def stand_in(**arguments: Any) -> None:
            found.update(arguments)
            raise _CapturedError

        monkeypatch.setattr(_module, "_Module", stand_in)
        with pytest.raises(_CapturedError):
            module(name).main()
        return found

    return capture


# ---- options -------------------------------------------------------------------------------------------------------


def _comparable(options: dict[str, Any]) -> dict[str, Any]:
    return {
        name: {
            "type": option.get("type", "str"),
            "elements": option.get("elements"),
            "required": option.get("required", False),
            "default": option.get("default"),
            "choices": option.get("choices"),
        }
        for name, option in options.items()
    }


@pytest.mark.parametrize("name", MODULES)
def test_documented_options_match_argument_spec(name: str, argument_spec: Any) -> None:
    documented = {**shared_options(name), **documentation(name)["options"]}
    assert _comparable(documented) == _comparable(argument_spec(name)["argument_spec"])


@pytest.mark.parametrize("name", MODULES)
def test_only_secret_options_have_no_log(name: str, argument_spec: Any) -> None:
    spec = argument_spec(name)["argument_spec"]
    assert {option for option, rules in spec.items() if rules.get("no_log")} == SECRET | spec.keys() & {"_salt"}


@pytest.mark.parametrize("name", MODULES)
def test_every_module_supports_and_documents_check_mode(name: str, argument_spec: Any) -> None:
    assert argument_spec(name)["supports_check_mode"] is True
    own = documentation(name).get("attributes", {}).get("check_mode", {})
    attribute = {**shared(name, "attributes").get("check_mode", {}), **own}
    assert attribute["support"] == "full"
    assert attribute["description"]


@pytest.mark.parametrize("name", MODULES)
def test_every_module_extends_doc_fragments_without_repeating_options(name: str) -> None:
    read = documentation(name)
    assert read["module"] == name
    assert "redis_ha.sentinel.connection" in read["extends_documentation_fragment"]
    assert ("redis_ha.sentinel.move" in read["extends_documentation_fragment"]) is (name in MOVING)
    assert not set(read["options"]) & set(shared_options(name))


@pytest.mark.parametrize("fragment", FRAGMENTS)
def test_doc_fragment_matches_shared_argument_spec(fragment: str) -> None:
    assert _comparable(FRAGMENTS[fragment]["options"]) == _comparable(GROUPS[fragment])


def test_doc_fragment_states_minimum_python_and_redis_py_versions() -> None:
    oldest, oldest_since_3_12 = redis_py_to_install((3, 11)), redis_py_to_install((3, 12))
    python, named = FRAGMENTS["connection"]["requirements"]
    assert python == "Python 3.9 or later"
    assert named == f"redis-py {oldest} or later; on Python 3.12 and later, redis-py {oldest_since_3_12} or later"


@pytest.mark.parametrize("option", CONNECTION)
def test_connection_option_documents_its_environment_variable(option: str) -> None:
    text = " ".join(FRAGMENTS["connection"]["options"][option]["description"])
    fallback = CONNECTION[option].get("fallback")
    assert re.findall(r"E\((\w+)\)", text)[:1] == (fallback[1] if fallback else [])


@pytest.mark.parametrize("name", MODULES)
def test_numeric_option_ranges_are_documented(name: str) -> None:
    options = {**shared_options(name), **documentation(name)["options"]}
    for option in set(options) & set(RANGES):
        least, most = RANGES[option]
        text = " ".join(options[option]["description"])
        upper = f"to {most:g}" if most < 2**53 else ""
        assert re.search(rf"[Ff]rom {least:g} {upper}|[Aa]t least {least:g}", text), (option, text)


@pytest.mark.parametrize("name", MODULES)
def test_every_module_is_in_module_defaults_action_group(name: str) -> None:
    groups = yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["action_groups"]
    assert name in groups["all"]


def test_action_group_lists_only_public_modules() -> None:
    assert sorted(yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["action_groups"]["all"]) == MODULES


# ---- results -------------------------------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def deployment() -> Iterator[Deployment]:
    hosts = ("127.0.0.1", "127.0.0.2")
    with Deployment("redis-7.0", replicas=2, sentinels=3, down_after_ms=2000, host=hosts) as running:
        yield running


def ask(deployment: Deployment, name: str, **arguments: Any) -> dict[str, Any]:
    return run_module(name, sentinels=deployment.sentinel_addresses, **{**own_arguments(name), **arguments})


def settings(deployment: Deployment) -> dict[str, Any]:
    """The settings of every server, and how often each command that changes something has run there.

    A command that MULTI queued and DISCARD dropped has not run.
    """
    found: dict[str, Any] = {}
    for process in deployment.processes:
        counted = process.command("INFO", "commandstats")
        found[process.address] = {
            name: values["calls"]
            for name, values in counted.items()
            if re.search(
                r"config\|(set|rewrite)|client\|(pause|kill|unpause)|replicaof|slaveof|sentinel\|set|cmdstat_set\b|failover",
                name,
            )
            and name != "cmdstat_sentinel|failover"
        }
        if process.role == "node":
            found[process.address]["config"] = process.command("CONFIG", "GET", "*")
    for sentinel in deployment.sentinels:
        row = sentinel.command("SENTINEL", "MASTER", NAME)
        fields = row if isinstance(row, dict) else dict(zip(row[::2], row[1::2], strict=True))
        found[sentinel.address]["master"] = {
            key: fields[key]
            for key in ("ip", "port", "flags", "config-epoch", "failover-timeout", "down-after-milliseconds")
        }
    return found


@pytest.mark.parametrize("name", MODULES)
def test_check_mode_changes_nothing(name: str, deployment: Deployment) -> None:
    before = settings(deployment)
    keys = deployment.master().command("DBSIZE")
    result = ask(deployment, name, check_mode=True)
    assert not result.get("failed"), result
    assert re.fullmatch(r"\S.*[^.]\.", result["msg"]), "one sentence, also on success"
    assert settings(deployment) == before
    assert deployment.master().command("DBSIZE") == keys


@pytest.mark.parametrize(("check_mode", "told"), [(True, None), (False, "over\n")], ids=["check mode", "real run"])
def test_a_watch_writes_no_file_in_check_mode(
    check_mode: bool, told: str | None, deployment: Deployment, tmp_path: Path
) -> None:
    """The watch is refused, because another master is expected. A real run says even then that it is over."""
    file = tmp_path / "told"
    other = deployment.replicas()[0].address
    result = ask(deployment, "watch_failover", check_mode=check_mode, expected_master=other, ready_file=str(file))
    assert result["error"] == "expected_master_mismatch"
    assert (file.read_text() if file.exists() else None) == told


def assert_as_documented(documented: dict[str, Any], result: dict[str, Any], where: str = "") -> None:
    """Check that every returned field is documented, and that every field documented as always returned is there."""
    # The action plugin takes the commands out of the result.
    extra = set(result) - set(documented) - (COMMON | {COMMANDS} if not where else set())
    assert not extra, f"{where}: not documented: {sorted(extra)}"
    for key, rules in documented.items():
        if rules.get("returned") == "always" and not where:
            assert key in result, f"{key} is documented as always returned"
        value, inner = result.get(key), rules.get("contains")
        if where and inner is None and "returned" not in rules:
            assert key in result, f"{where}: {key} is documented and not there"
        if value is None:
            continue
        assert_type(rules.get("type", "str"), value, f"{where}.{key}")
        if inner:
            items = (
                value.values()
                if key in BY_NAME and isinstance(value, dict)
                else value
                if isinstance(value, list)
                else [value]
            )
            for item in items:
                assert_as_documented(inner, item, f"{where}.{key}")


TYPES: dict[str, tuple[type, ...]] = {
    "str": (str,),
    "bool": (bool,),
    "int": (int,),
    "float": (int, float),
    "dict": (dict,),
    "list": (list,),
}


def assert_type(name: str, value: object, where: str) -> None:
    assert isinstance(value, TYPES[name]), f"{where} is documented as {name} and is {value!r}"
    assert isinstance(value, bool) is (name == "bool"), f"{where} is documented as {name} and is {value!r}"


@pytest.mark.parametrize("name", [name for name in MODULES if name not in (*MOVING, "watch_failover")])
def test_results_are_as_documented(name: str, deployment: Deployment) -> None:
    result = ask(deployment, name)
    assert not result.get("failed"), result
    assert_as_documented(returned(name), result)


@pytest.mark.parametrize("name", MODULES)
def test_every_module_returns_short_result_with_message_when_brief_is_set(name: str, deployment: Deployment) -> None:
    result = ask(deployment, name, check_mode=True, brief=True)
    assert not result.get("failed"), result
    assert result["msg"]
    assert not {"timeline", "progress", "snapshot"} & set(result)
    assert len(str({**result, "invocation": None})) < 4000, "it fits on a screen"


def _old_and_other(deployment: Deployment) -> tuple[str, str]:
    return deployment.master().address, deployment.replicas()[0].address


def test_results_of_every_outcome_are_as_documented(deployment: Deployment) -> None:
    old, other = _old_and_other(deployment)
    results = {
        "planned": ask(deployment, "failover", check_mode=True),
        "unchanged": ask(deployment, "failover", target=old),
        "refused": ask(deployment, "failover", expected_master=other),
        "switched": ask(deployment, "failover", target=other),
    }
    seen: set[str] = set()
    for outcome, result in results.items():
        assert result["outcome"] == outcome
        assert result["changed"] is (outcome in ("planned", "switched"))
        assert bool(result.get("failed")) is (outcome == "refused")
        assert_as_documented(returned("failover"), result)
        seen |= set(result)
    assert set(returned("failover")) <= seen, "documented and never returned"
    assert set(results["refused"]) >= {"seen", "remedy", "error", "msg"}
    deployment.wait_ready()


def test_results_of_a_drain_are_as_documented(deployment: Deployment) -> None:
    host = [deployment.master().host]
    results = {
        "planned": ask(deployment, "drain", hosts=host, check_mode=True),
        "switched": ask(deployment, "drain", hosts=host),
        "unchanged": ask(deployment, "drain", hosts=host),
        "refused": ask(deployment, "drain", hosts=["127.0.0.1", "127.0.0.2"]),
    }
    for outcome, result in results.items():
        assert result["counts"] == {outcome: 1}, result
        assert result["changed"] is (outcome in ("planned", "switched"))
        assert bool(result.get("failed")) is (outcome == "refused")
        assert_as_documented(returned("drain"), result)
        assert result["masters"][0]["outcome"] == outcome
        assert set(result["masters"][0]) == set(returned("drain")["masters"]["contains"])
    deployment.wait_ready()


@pytest.mark.parametrize("name", MODULES)
def test_every_module_refuses_invalid_sentinel_address(name: str) -> None:
    result = run_module(name, sentinels=["127.0.0.1:0"], **own_arguments(name))
    assert result["failed"]
    assert (result["error"], result["changed"]) == ("option_invalid", False)
    assert result["remedy"]


@pytest.mark.parametrize("name", MODULES)
def test_invalid_option_result_has_all_fields_documented_as_always_returned(name: str) -> None:
    result = run_module(name, sentinels=["127.0.0.1:0"], **own_arguments(name))
    always = {key for key, rules in returned(name).items() if rules["returned"] == "always"}
    assert always <= set(result)


@pytest.mark.parametrize("plugin", [write_report], ids=lambda it: it.__name__.rpartition(".")[2])
def test_a_report_is_written_with_the_options_that_are_documented(plugin: ModuleType) -> None:
    name = plugin.__name__.rpartition(".")[2]
    documented = {**shared_options(name), **documentation(name)["options"]}
    assert {
        name: {key: value for key, value in rules.items() if key != "description"} for name, rules in documented.items()
    } == plugin.OPTIONS
