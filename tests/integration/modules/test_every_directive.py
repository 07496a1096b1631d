# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""For each directive of each version: neither a rewrite nor the same template is an edit, and every other change is."""

from contextlib import contextmanager

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.machine import Machine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.node_files import compare_files
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.saved_values import typed_defaults
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.settings_table import (
    RESTARTS_ONLY_IF,
    canonical_name,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.usage import Usage
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.health import Topology
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._records.parser import parse
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.config_set import (
    NodeEdits,
    _commands,
    needs_restart,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.harms import NodeRestart, harms_of
from integration.modules.test_node_files import EVERY_SERVER, restart, rewrite
from tools.defaults import defaults_of

from lab import Deployment
from lab.hosts.recorder import run_command
from lab.runners.node_files import NodeFiles
from lab.servers.binaries import find_server
from lab.servers.defaults import settings_without_file

TYPICAL = {
    "acl-pubsub-default": "allchannels",
    "appendfsync": "no",
    "bind-source-addr": "127.0.0.1",
    "client-output-buffer-limit": "pubsub 64mb 16mb 90",
    "cluster-announce-client-ipv4": "192.0.2.1",
    "cluster-announce-client-ipv6": "2001:db8::1",
    "cluster-announce-ip": "192.0.2.1",
    "cluster-config-save-behavior": "best-effort",
    "cluster-preferred-endpoint-type": "hostname",
    "array-slice-size": "8192",
    "hash-seed": "seed",
    "ignore-warnings": "ARM64-COW-BUG",
    "latency-tracking-info-percentiles": "50 99.5",
    "locale-collate": "C",
    "log-format": "logfmt",
    "log-timestamp-format": "iso8601",
    "loglevel": "verbose",
    "maxclients": "500",
    "maxmemory": "2gb",
    "maxmemory-clients": "5%",
    "maxmemory-policy": "allkeys-lru",
    "notify-keyspace-events": "KEA",
    "oom-score-adj": "relative",
    "oom-score-adj-values": "100 300 900",
    "proc-title-template": '"{title} {listen-addr}"',
    "propagation-error-behavior": "panic-on-replicas",
    "rdb-version-check": "relaxed",
    "rdma-bind": "192.0.2.1",
    "repl-diskless-load": "swapdb",
    "replica-announce-ip": "192.0.2.1",
    "sanitize-dump-payload": "clients",
    "save": "900 1",
    "shutdown-on-sigint": "nosave now",
    "shutdown-on-sigterm": "nosave",
    "supervised": "auto",
    "syslog-facility": "local3",
    "tls-auth-clients-user": "CN",
    "tls-protocols": '"TLSv1.2 TLSv1.3"',
    "active-defrag-threshold-upper": "90",
    "list-max-listpack-size": "-1",
}
OF_THE_LAB = ("port", "bind", "dir", "logfile", "pidfile", "replicaof")
ONLY_ADDED = (
    *("aclfile", "activedefrag", "cluster-enabled", "daemonize", "mptcp", "repl-mptcp", "rdma-port", "requirepass"),
    *(
        "socket-mark-id",
        "syslog-enabled",
        "tls-cluster",
        "tls-port",
        "tls-replication",
        "unixsocket",
        "unixsocketgroup",
    ),
)
"""With a typical value of these, the node would need more than this test gives it. They start with their defaults."""


def typical(name, default):
    value = TYPICAL.get(canonical_name(name))
    if value and value != default:
        return value
    if value or name.endswith("cpulist"):
        return {"allchannels": "resetchannels", "ARM64-COW-BUG": '""'}.get(default, "0")
    if default.lstrip("-").isdecimal():
        return str(int(default) + 1)
    return {"yes": "no", "no": "yes"}.get(default, "other")


def as_typed(name, default):
    return (
        default
        if name in ("save", "bind", "client-output-buffer-limit", *TYPICAL) and default and "{" not in default
        else f'"{default}"'
    )


@contextmanager
def node_with_its_directives(spec, tmp_path):
    """Yield a node, the lines that the lab needs, and the default of each further directive under each of its names."""
    defaults = settings_without_file(find_server(spec), tmp_path)
    # Redis 6 reports this one, but does not read it.
    defaults.pop("watchdog-period", None)
    with Deployment(spec, replicas=0, sentinels=0) as deployment:
        (node,) = deployment.nodes()
        base = [line for line in node.config_path.read_text().splitlines() if line.partition(" ")[0] in OF_THE_LAB]
        yield node, base, {name: value for name, value in defaults.items() if canonical_name(name) not in OF_THE_LAB}


def write(node, base, values):
    node.config_path.write_text("\n".join([*base, *(f"{name} {value}" for name, value in values.items()), ""]))


def one_name_each(defaults):
    return {name: defaults[name] for name in {canonical_name(name): name for name in sorted(defaults)}.values()}


def typical_values(defaults):
    return {name: typical(name, default) for name, default in defaults.items() if name not in ONLY_ADDED}


def default_values(defaults):
    values = {name: as_typed(name, default) for name, default in defaults.items()}
    return {**values, "client-output-buffer-limit": "normal 0 0 0"}


def is_due(node, running):
    """Compare in this process, because a test does it many hundred times."""
    asked = {"address": "", "file": str(node.config_path), "pid": str(node.pid), "container": "", "action": "compare"}
    asked |= dict.fromkeys(("is_sentinel", "has_left_copy", "of_copy", "writes_note"), False)
    (answer,) = compare_files(Machine(run_command), [{**asked, "running": running}]).values()
    assert answer["knows_every_edit"]
    return any(difference["kind"] in ("pending", "unknown") for difference in answer["differences"])


@pytest.mark.ci
@EVERY_SERVER
def test_table_has_every_default_of_the_server(spec):
    server = find_server(spec)
    table, real = typed_defaults((server.family, *server.version[:2])), defaults_of(server)
    assert {name: table.get(name) for name in real} == real, "run tests/tools/defaults.py"


@pytest.mark.ci
@EVERY_SERVER
@pytest.mark.parametrize(
    "values_of", [default_values, typical_values, lambda _defaults: {}], ids=["default", "typical", "none"]
)
def test_neither_a_rewrite_nor_the_same_template_is_an_edit(spec, values_of, tmp_path):
    with node_with_its_directives(spec, tmp_path) as (node, base, defaults):
        base = [line for line in base if not line.startswith("bind")] + ["user app on >pw ~* +@all -@dangerous +info"]
        write(node, [*base, "bind 127.0.0.1"], values_of(defaults))
        template, files = node.config_path.read_text(), NodeFiles(node)
        restart(node)
        assert files.kinds(writes_note=True) == {}
        node.command("CONFIG", "SET", "timeout", node.command("CONFIG", "GET", "timeout")[1])
        for _round in range(2):
            rewrite(node)
            assert files.kinds(writes_note=True) == {}
            node.config_path.write_text(template)
            assert (files.kinds(writes_note=True), files.comparison().knows_every_edit) == ({}, True)


@EVERY_SERVER
@pytest.mark.timeout(600)
def test_every_added_changed_or_deleted_line_is_an_edit(spec, tmp_path):
    with node_with_its_directives(spec, tmp_path) as (node, base, defaults):
        defaults, files, missed = one_name_each(defaults), NodeFiles(node), []

        def start(values):
            write(node, base, values)
            restart(node)
            files.kinds(writes_note=True)
            node.command("CONFIG", "SET", "timeout", node.command("CONFIG", "GET", "timeout")[1])
            return {**files.running[node.address], "salt": files.salt}

        def expect_edit(what, values):
            write(node, base, values)
            if not is_due(node, running):
                missed.append(what)

        running = start({})
        (tmp_path / "users.acl").touch()
        for name, default in defaults.items():
            expect_edit(
                f"added {name}", {name: tmp_path / "users.acl" if name == "aclfile" else typical(name, default)}
            )
        started = typical_values(defaults)
        running = start(started)
        for name in started:
            expect_edit(f"changed {name}", {**started, name: as_typed(name, defaults[name])})
            expect_edit(f"deleted {name}", {other: value for other, value in started.items() if other != name})
        assert missed == []


@pytest.mark.ci
@EVERY_SERVER
def test_every_unsaved_value_is_named_although_the_file_lacks_its_line(spec, tmp_path):
    with node_with_its_directives(spec, tmp_path) as (node, base, defaults):
        write(node, base, {})
        restart(node)
        accepted = set()
        with node.client() as client:
            for name, value in typical_values(one_name_each(defaults)).items():
                reply = client.pipeline(transaction=False).config_set(name, value.strip('"')).execute(False)
                accepted.update([canonical_name(name)] if reply == [True] else [])
        found = NodeFiles(node).kinds()
        assert len(accepted) > 80
        assert ({name.partition(" ")[0] for name in found}, set(found.values())) == (accepted, {"unsaved"})


@pytest.mark.ci
@EVERY_SERVER
def test_save_lines_that_a_rewrite_splits_after_an_include_are_no_edit_and_survive_a_restart(spec, tmp_path):
    (tmp_path / "more.conf").write_text("hz 20\n")
    with node_with_its_directives(spec, tmp_path) as (node, base, _defaults):
        write(node, base, {"include": tmp_path / "more.conf"})
        restart(node)
        node.config_path.chmod(0o640)
        files, points = NodeFiles(node), node.command("CONFIG", "GET", "save")
        files.kinds(writes_note=True)
        rewrite(node)
        mode = node.config_path.stat().st_mode
        assert files.kinds() == {}
        answers = files.join_save_lines([files.file], files.running)
        restart(node)
        assert (answers[node.address].fault, node.config_path.stat().st_mode) == ("", mode)
        assert node.command("CONFIG", "GET", "save") == points


@pytest.mark.ci
@EVERY_SERVER
def test_save_line_with_several_points_is_read_as_the_server_reads_it(spec, tmp_path):
    with node_with_its_directives(spec, tmp_path) as (node, base, _defaults):
        files = NodeFiles(node)
        for lines in (["save 900 1 30 5"], ["save 60 2", "save 900 1 30 5"], ['save ""', "save 60 2"]):
            write(node, [*base, *lines], {})
            predicted = files.comparison().new_values.get("save", files.running[node.address]["values"]["save"])
            restart(node)
            assert (node.command("CONFIG", "GET", "save")[1], files.kinds()) == (predicted, {})


@pytest.mark.ci
@EVERY_SERVER
def test_lines_of_the_refusal_keep_several_unsaved_save_points(spec, tmp_path):
    with node_with_its_directives(spec, tmp_path) as (node, base, _defaults):
        write(node, base, {"save": '""'})
        restart(node)
        node.command("CONFIG", "SET", "save", "900 1 30 5")
        files = NodeFiles(node)
        seen, values = files.comparison(), files.running[node.address]["values"]
        after = values | dict(seen.new_values)
        (harm,) = harms_of(NodeRestart("here", node.address, seen.differences, values, after, values, Usage()))
        write(node, [*base, 'save ""', *harm.lines], {})
        restart(node)
        assert node.command("CONFIG", "GET", "save")[1] == "900 1 30 5"


@pytest.mark.ci
@pytest.mark.parametrize("change", ["add", "delete"])
def test_rewrite_of_a_file_without_a_note_does_not_hide_an_edited_rename_command(change, tmp_path):
    with node_with_its_directives("redis-7.0", tmp_path) as (node, base, _defaults):
        renamed = {"rename-command": 'FLUSHALL ""'}
        write(node, base, renamed if change == "delete" else {})
        restart(node)
        write(node, base, renamed if change == "add" else {})
        files = NodeFiles(node)
        files.keep()
        rewrite(node)
        (seen,) = files.compare([files.file], files.running, True, of_copy=True).values()
        files.put_back("put_back_mode")
        assert (seen.is_unedited, files.comparison(writes_note=True).knows_every_edit) == (True, False)


@pytest.mark.ci
@EVERY_SERVER
def test_config_set_gives_each_listed_setting_the_value_of_a_start_and_closes_no_connection(spec, tmp_path):
    with node_with_its_directives(spec, tmp_path) as (node, base, defaults):
        listed = {
            name: value for name, value in one_name_each(defaults).items() if canonical_name(name) in RESTARTS_ONLY_IF
        }
        first = {"maxmemory": "1gb", "save": "60 5"}
        edited = (
            {**typical_values(listed), "maxmemory-clients": "0"}
            if "maxmemory-clients" in listed
            else typical_values(listed)
        )
        write(node, base, first)
        restart(node)
        files = NodeFiles(node)
        files.kinds(writes_note=True)
        write(node, base, {**edited, "timeout": "100"})
        edits = files.comparison().differences
        assert (len(edits) > 30, [edit.name for edit in edits if needs_restart(edit)]) == (True, [])
        row = {"address": node.address, "version": ".".join(map(str, find_server(spec).version))}
        topology = parse(Topology, {"masters": {"shop": {"nodes": [row]}}})
        with node.client() as client:
            client_id = client.client_id()
            for command in _commands([NodeEdits(files.file, edits)], topology):
                client.config_set(command["name"], command["value"])
            assert (client.client_id(), files.kinds()) == (client_id, {})
        without_restart = files.running[node.address]["values"]
        restart(node)
        assert files.running[node.address]["values"] == without_restart
