# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which container runs a server, what is restarted for it, and where the host has its file."""

from __future__ import annotations

import shlex

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.look import Look, services_to_restart
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.plan import plan
from unit.plugins.plugin_utils._roles.test_rolling import Visit, asked, at, master
from unit.plugins.plugin_utils._roles.test_rolling_readiness import (
    BOTH,
    NODE,
    OWN_PACKAGES,
    REBOOT,
    has,
    look_at,
    planned,
)

PID_1 = {"server": {"pid": 1}}
ON_HOST = "network host\nserver 500 1 6379"
BRIDGED = "network bridge\nserver 600 1 6379\n"
OWN_ADDRESS = "address 192.0.2.1\n"


def host(*containers, facts=OWN_ADDRESS, manager="systemd yes\n"):
    """Its containers are called a, b and so on."""
    parts = (
        f"container docker/{name}\nid id-{name}\n{lines}\n" for name, lines in zip("abc", containers, strict=False)
    )
    return has(more=facts + "".join(parts), manager=manager)


MATCHES = {
    "the host's network": (host("network host\nserver 400 1 7000", ON_HOST), "docker/b"),
    "a published port": (host(BRIDGED + "published 6379/tcp 7000 ", BRIDGED + "published 6379/tcp 6379 "), "docker/b"),
    "both families": (host(BRIDGED + "published 6379/tcp 6379 0.0.0.0\npublished 6379/tcp 6379 ::"), "docker/a"),
    "a port on its address": (
        host(BRIDGED + "published 6379/tcp 6379 192.0.2.99", BRIDGED + "published 6379/tcp 6379 192.0.2.1"),
        "docker/b",
    ),
    "a port only on loopback": (host(BRIDGED + "published 6379/tcp 6379 127.0.0.1"), ""),
    "another program's port": (host(BRIDGED + "published 80/tcp 6379 "), ""),
    "its own address": (host(BRIDGED + "published 6379/tcp 6379 ", BRIDGED + "alias 192.0.2.1", facts=""), "docker/b"),
    "a shared network": (host("published 6379/tcp 6379 ", "network container:id-a\nserver 600 1 6379"), "docker/b"),
    "another PID": (host("network host\nserver 500 7 6379"), ""),
    "two that fit": (host(ON_HOST, ON_HOST), ""),
    "NAT": (host(ON_HOST, facts=""), "docker/a"),
    "NAT, beside an unlisted server": (host(ON_HOST, facts="elsewhere Kubernetes\n"), ""),
    "a Quadlet": (host(f"{ON_HOST}\nowner store\nremoves yes"), "store"),
    "a wrapper": (host(f"{ON_HOST}\nother tini\nother start.sh"), "docker/a"),
    "no systemd": (host(ON_HOST, manager=""), "docker/a"),
}


@pytest.mark.parametrize("case", MATCHES)
def test_only_a_certain_match_is_restarted(case):
    seen, service = MATCHES[case]
    assert services_to_restart(parse(Look, look_at(NODE, PID_1, seen))) == [service] * bool(service)


@pytest.mark.parametrize(
    ("own", "seen", "refusal"),
    [
        ({}, host(ON_HOST), ""),
        ({}, host(f"{ON_HOST}\nmanager Swarm"), "runs in the container a, which Swarm manages. Set"),
        ({}, host(f"{ON_HOST}\nother nginx"), "which also runs nginx."),
        ({}, host(f"{ON_HOST}\nserver 501 8 26379"), "which also runs another server."),
        ({}, host(ON_HOST, "network container:id-a"), ""),
        (
            {},
            host(BRIDGED + "alias 192.0.2.1", "network container:id-a"),
            "would cut off the container b from the network.",
        ),
        ({}, host(f"{ON_HOST}\nremoves yes"), "which is removed when it stops"),
        ({}, host(facts="elsewhere rootless Podman\n"), "a server there runs in rootless Podman."),
        (OWN_PACKAGES, host(ON_HOST), "runs in the container a, which no package upgrades."),
        ({"maintenance": "upgrade", "packages": "openssl"}, host(ON_HOST), ""),
    ],
)
def test_refusal_says_what_runs_the_server(own, seen, refusal):
    found = planned(NODE, PID_1 | own, seen)["refusal"]
    assert (refusal in found, bool(found)) == (True, bool(refusal))


@pytest.mark.parametrize(("lines", "warns"), [("", True), ("starts_at_boot yes", False), ("owner store", False)])
def test_reboot_warns_of_a_container_that_nothing_starts(lines, warns):
    assert len(planned(NODE, PID_1 | REBOOT, host(f"{ON_HOST}\n{lines}"))["notes"]) == warns


def test_sentinel_that_shares_its_nodes_network_restarts_after_it():
    seen = host(BRIDGED + "alias 192.0.2.3", "network container:id-a\nserver 601 1 26379")
    assert services_to_restart(parse(Look, look_at(BOTH, PID_1, seen))) == ["docker/a", "docker/b"]


def test_plan_names_the_units_that_depend_on_a_quadlet():
    lines = planned(NODE, PID_1, host(f"{ON_HOST}\nowner store", facts="service store\ndependent store app\n"))["lines"]
    assert "restarts store; may restart the dependent units app" in str(lines)


def test_resumed_run_starts_the_container_of_a_stopped_server():
    state = planned(NODE, PID_1, host(ON_HOST))["state"]
    found = planned(
        NODE, {"server": {"pid": 0, "unit": state["units"]["192.0.2.1:6379"]}}, has("docker/a"), state=state
    )
    assert (found["refusal"], "restarts the container a" in str(found["lines"])) == ("", True)


@pytest.mark.parametrize(
    ("mounts", "words"),
    [
        ("mount /etc /srv/etc", "/srv/etc/a.conf 'docker/a /etc/a.conf'"),
        ("mount /etc /srv/etc\nmount /etc/a.conf /srv/one.conf", "/srv/one.conf 'docker/a /etc/a.conf'"),
        ("mount /et /srv/et", "/etc/a.conf 1"),
    ],
)
def test_edits_are_kept_in_the_source_of_the_mount(mounts, words):
    view = master(6379, (1, 2, 3))
    view["nodes"][0] |= {"config_file": "/etc/a.conf", "process_id": 1}
    look = look_at(NODE, {"server": {"pid": 1, "config_file": "/etc/a.conf"}}, host(f"{ON_HOST}\n{mounts}"))
    found = plan(asked({"shop": view}, looks={NODE: look}))
    assert [[it["path"], it["in_container"] or "1"] for it in found["files"]] == [shlex.split(words)]
    seen = at([NODE], topology={"masters": {"shop": view}}, edits=found["edits"])
    assert Visit(seen, ("check",)).run("copy_to_drain") == [("copy", NODE, *shlex.split(words), "")]


def test_refusal_for_a_host_with_only_a_sentinel_offers_to_leave_it_out():
    masters = {"shop": master(6379, (1, 2, 3), (4, 5))}
    assert "leave this host out of rolling_hosts" in plan(asked(masters))["refusal"]
    assert plan(asked(masters, wanted="redis-1,redis-2,redis-3"))["refusal"] == ""
