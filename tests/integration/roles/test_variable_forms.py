# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""No guard and no option of the connection is dropped, whatever the form of its value, its name and its source. No server is asked.

The play has the variables of the playbook `failover`. Its tasks are the first one of the role, and one that shows what modules and hooks get.
"""

from __future__ import annotations

import functools
import itertools
import json
import string

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION

from lab.checkout import CHECKOUT

pytestmark = pytest.mark.timeout(600)
GUARDS = {
    "target": ("192.0.2.22:6379", "192.0.2.22:6379"),
    "expected_master": ("192.0.2.21:6379", "192.0.2.21:6379"),
    "avoid": ("192.0.2.21,192.0.2.23", ["192.0.2.21", "192.0.2.23"]),
    "prefer": ("192.0.2.22", ["192.0.2.22"]),
    "not_after": ("2031-01-01T00:00:00Z", "2031-01-01T00:00:00Z"),
    "confirm": ("yes", True),
    "master_name": ("shop", "shop"),
    "min_sentinels": ("2", 2),
    "max_lag_bytes": ("77", 77),
}
"""Option -> what is written, and what the role reads."""
WRITTEN = {
    **{name: f"text-of-{name}" for name in CONNECTION},
    "sentinels": "192.0.2.11:26379",
    "tls": "yes",
    "sentinel_tls": "no",
    "validate_certs": "no",
    "tls_check_hostname": "no",
    "connect_timeout": "7.5",
    "address_map": "a=b",
    "renamed_commands": "CONFIG=hidden",
    **{name: written for name, (written, _read) in GUARDS.items()},
}
SHARED = (*CONNECTION, "master_name", "min_sentinels", "max_lag_bytes")
LONG = {name: f"{'redis_ha' if name in SHARED else 'failover'}_{name}" for name in WRITTEN}
PASSWORD = "of-the-vault"
PLAIN = string.ascii_letters + string.digits
SHIFTED = "".join(chr(0x400 + ord(it)) for it in PLAIN)
"""From ansible-core 2.22 on, the output hides every value of a vault, even a single digit. So the probe prints other characters."""


@functools.cache
def vaulted(name):
    lines = VaultLib().encrypt(WRITTEN[name], VaultSecret(PASSWORD.encode())).decode()
    return f"!vault {json.dumps(lines)}"


FORMS = {
    "literal": lambda name: json.dumps(WRITTEN[name]),
    "variable": lambda name: f'"{{{{ everywhere.{name} }}}}"',
    "hostvars": lambda name: f'"{{{{ hostvars.keeper.kept.{name} }}}}"',
    "groups": lambda name: f'"{{{{ hostvars[groups.keepers[0]].kept.{name} }}}}"',
    "lookup": lambda name: f"\"{{{{ lookup('ansible.builtin.env', 'GIVEN_{name}') }}}}\"",
    "vault": vaulted,
}
CASES = list(itertools.product(range(len(FORMS)), ("short", "long")))
"""In each case the options have different forms. Over all cases, each option has each form by each of its names."""


def variables(shift, naming):
    """The options of a case, as a mapping in one line of YAML."""
    forms = itertools.islice(itertools.cycle(FORMS.values()), shift, None)
    pairs = (
        f"{LONG[name] if naming == 'long' else name}: {form(name)}" for name, form in zip(WRITTEN, forms, strict=False)
    )
    return f"{{{', '.join(pairs)}}}"


def run(workspace, folder, playbook, hosts, options=""):
    """Run a playbook that imports probe.yml. `hosts` has the variables of each host. Return the run, and what each probe has seen."""
    _limit, real = yaml.safe_load((CHECKOUT / "playbooks/failover.yml").read_text())
    seen = {
        "options": "{{ guard.options }}",
        "connection": "{{ lookup('redis_ha.sentinel.connection_options') }}",
        "hook": {name: f"{{{{ {variable} }}}}" for name, variable in LONG.items()},
    }
    shown = f"seen {{{{ (seen | to_json).translate(''.maketrans('{PLAIN}', '{SHIFTED}')) }}}}"
    tasks = [
        {"redis_ha.sentinel.guard": {"role": "failover", "playbook": "failover"}, "register": "guard"},
        {"name": "Seen", "ansible.builtin.debug": {"msg": shown}, "vars": {"seen": seen}},
    ]
    kept = {**real["vars"], "__redis_ha_on_the_controller": False}
    probe = {"hosts": "{{ probed }}", "gather_facts": False, "vars": kept, "tasks": tasks}
    (folder / "probe.yml").write_text(json.dumps([probe]))
    (folder / "play.yml").write_text(playbook)
    (folder / "password").write_text(PASSWORD)
    (folder / "host_vars").mkdir()
    everywhere = json.dumps(WRITTEN)
    for name, text in {**hosts, "keeper": f"{{kept: {everywhere}}}"}.items():
        (folder / f"host_vars/{name}.yml").write_text(text)
    (folder / "group_vars").mkdir()
    (folder / "group_vars/all.yml").write_text(f"everywhere: {everywhere}")
    done = workspace.run(
        "play.yml",
        {},
        project=folder,
        inventory="\n".join(["plain", "[keepers]", "keeper", "[cases]", *hosts, ""]),
        environment={f"GIVEN_{name}": value for name, value in WRITTEN.items()},
        options=f"--vault-password-file {folder}/password {options}",
    )
    back = str.maketrans(SHIFTED, PLAIN)
    return done, [json.loads(result["msg"].removeprefix("seen ").translate(back)) for result in done.results("Seen")]


def imported(probed, more="{}"):
    return f"- {{import_playbook: probe.yml, vars: {{<<: {more}, probed: {probed}}}}}\n"


def assert_nothing_is_dropped(seen):
    assert {name: seen["options"][name] for name in GUARDS} == {name: read for name, (_given, read) in GUARDS.items()}
    assert seen["connection"] == {name: WRITTEN[name] for name in CONNECTION}
    assert seen["hook"] == WRITTEN


def test_literal_templated_and_vaulted_options_are_read_from_inventory_and_play_vars(workspace, tmp_path):
    hosts = {f"case{number}": variables(*case) for number, case in enumerate(CASES)}
    playbook = imported("cases") + "".join(imported("plain", variables(*case)) for case in CASES)
    done, probes = run(workspace, tmp_path, playbook, hosts)
    assert len(probes) == 2 * len(CASES), done.stdout
    for seen in probes:
        assert_nothing_is_dropped(seen)


@pytest.mark.parametrize("case", [(0, "short"), (3, "long")], ids=str)
def test_literal_templated_and_vaulted_extra_vars_override_inventory(workspace, tmp_path, case):
    (tmp_path / "extra.yml").write_text(variables(*case))
    hosts = {"other": json.dumps(dict.fromkeys(LONG.values(), "other"))}
    done, probes = run(workspace, tmp_path, imported("cases"), hosts, f"-e @{tmp_path}/extra.yml")
    assert len(probes) == 1, done.stdout
    assert_nothing_is_dropped(probes[0])


@pytest.mark.ci
def test_null_option_counts_as_unset_and_undefined_or_circular_template_is_refused(workspace, tmp_path):
    (tmp_path / "extra.yml").write_text(json.dumps(dict.fromkeys(WRITTEN)))
    hosts = {
        "behind_null": variables(0, "short"),
        "yields_null": json.dumps({"failover_expected_master": "{{ none }}"}),
        "undefined": json.dumps({"redis_ha_sentinels": ["{{ hostvars.gone.ansible_host }}"]}),
        "circular": json.dumps({"master_name": "{{ redis_ha_master_name }}"}),
    }
    done, probes = run(workspace, tmp_path, imported("cases"), hosts, f"-e @{tmp_path}/extra.yml")
    assert len(probes) == 2, done.stdout
    assert_nothing_is_dropped(next(seen for seen in probes if seen["options"]["target"]))
    assert "[WARNING]: The template of failover_expected_master yields null" in " ".join(done.stdout.split())
    circular, undefined = sorted(done.failures)
    assert circular.startswith("No server was contacted: master_name is set, but cannot be evaluated")
    assert len(circular) < 500
    assert undefined.startswith("No server was contacted: redis_ha_sentinels is set, but ")
