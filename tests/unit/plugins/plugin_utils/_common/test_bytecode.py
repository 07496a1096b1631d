# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cache of bytecode saves compiling, and never runs anything but today's source."""

from __future__ import annotations

import compileall
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from py_compile import PycInvalidationMode

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common import bytecode

PROGRAM = f"""
import runpy, sys
runpy.run_path({bytecode.__file__!r})["keep_bytecode"]("some.plugins")
compiled = []
sys.addaudithook(lambda event, arguments: event == "compile" and compiled.append(arguments[1]))
from some.plugins.module_utils._model import answer
print(answer.VALUE, "compiled" if answer.__file__ in compiled else "kept")
"""


@pytest.fixture
def source(tmp_path):
    path = tmp_path / "some/plugins/module_utils/_model/answer.py"
    path.parent.mkdir(parents=True)
    path.write_text("VALUE = 'first'\n")
    return path


@pytest.fixture
def cache(tmp_path):
    (tmp_path / "home").mkdir()
    return tmp_path / "home" / bytecode.FOLDER


@pytest.fixture
def load(tmp_path, source, cache):
    def in_new_process(**variables):
        environment = {**os.environ, "ANSIBLE_HOME": str(cache.parent), "PYTHONDONTWRITEBYTECODE": "", **variables}
        done = subprocess.run(
            [sys.executable, "-S", "-c", PROGRAM], cwd=tmp_path, env=environment, capture_output=True, check=True
        )
        assert done.stderr == b""
        return done.stdout.decode().strip()

    return in_new_process


def edit_unnoticeably(source):
    """Change the file, but neither its size nor its time."""
    before = source.stat()
    source.write_text("VALUE = 'other'\n")
    os.utime(source, ns=(before.st_atime_ns, before.st_mtime_ns))


def test_second_process_compiles_nothing_and_collection_gets_no_file(load, source):
    assert [load(), load()] == ["first compiled", "first kept"]
    assert list(source.parent.iterdir()) == [source]


def test_changed_source_replaces_its_entry(load, source, cache):
    load()
    edit_unnoticeably(source)
    assert [load(), load()] == ["other compiled", "other kept"]
    assert len(list(cache.iterdir())) == 1


@pytest.mark.parametrize(
    "damage", [lambda data: b"", lambda data: data[:-9], lambda data: data.replace(b"first", b"wrong")]
)
def test_damaged_entry_is_replaced(load, cache, damage):
    load()
    (entry,) = cache.iterdir()
    entry.write_bytes(damage(entry.read_bytes()))
    assert [load(), load()] == ["first compiled", "first kept"]


@pytest.mark.parametrize("mode", [0o720, 0o702])
def test_folder_that_others_can_write_is_not_used(load, cache, mode):
    load()
    cache.chmod(mode)
    assert load() == "first compiled"


def test_folder_of_another_user_is_neither_read_nor_written(load, cache, monkeypatch):
    load()
    (entry,) = cache.iterdir()
    if os.geteuid() == 0:
        # Everybody trusts a folder of root.
        os.chown(cache, 4242, -1)
    monkeypatch.setattr(os, "geteuid", lambda: 4343)
    with pytest.raises(PermissionError):
        bytecode._read(str(cache), entry.name)
    bytecode._write(str(cache.with_name("new")), "entry", b"")
    assert list(cache.parent.iterdir()) == [cache]


@pytest.mark.parametrize("variables", [{"ANSIBLE_HOME": "missing"}, {"PYTHONDONTWRITEBYTECODE": "1"}])
def test_nothing_is_written_without_home_or_consent(load, cache, tmp_path, variables):
    assert [load(**variables), load(**variables)] == ["first compiled"] * 2
    assert not cache.exists()
    assert not (tmp_path / "missing").exists()


def test_processes_that_start_together_all_load_the_source(load):
    with ThreadPoolExecutor() as pool:
        assert {it.split()[0] for it in pool.map(lambda _: load(), range(6))} == {"first"}
    assert load() == "first kept"


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        (lambda source, compiled: None, "first kept"),
        (lambda source, compiled: edit_unnoticeably(source), "other compiled"),
        (lambda source, compiled: compiled.write_bytes(compiled.read_bytes()[:30]), "first compiled"),
        (lambda source, compiled: compiled.parent.chmod(0o777), "first compiled"),
    ],
    ids=["as installed", "stale", "damaged", "open to others"],
)
def test_collection_compiled_at_installation_needs_no_cache(load, source, change, expected):
    compileall.compile_file(source, quiet=1, invalidation_mode=PycInvalidationMode.CHECKED_HASH)
    (compiled,) = source.parent.glob("__pycache__/*")
    compiled.parent.chmod(0o755)
    change(source, compiled)
    assert load(ANSIBLE_HOME="missing") == expected
