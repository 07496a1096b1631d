# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lets many runs of Ansible share compiled code. Python loads this file at its start if this folder is in PYTHONPATH (see lab.compiled).

Ansible starts one process for each task, and another one for each module. Each of them compiles the same texts again: the files of the collection,
the templates, the regular expressions, the methods of dataclasses, and the files of the module, which come as text in an archive. This takes most of
the time of a short run.
Here the compiled code is kept in the folder LAB_COMPILED, in files whose names depend on all that the code depends on. What is run, and by which
process, stays the same; only some plugins are loaded before the first task and not in each. These processes are short, so they also do
without garbage collections.
"""

from __future__ import annotations

import _thread
import atexit
import builtins
import copy
import functools
import gc
import marshal
import os
import re
import sys
import zipimport
from collections.abc import Callable
from importlib.machinery import ModuleSpec, PathFinder
from types import ModuleType, SimpleNamespace
from typing import Any

FOLDER = os.environ.get("LAB_COMPILED", "")
JINJA_SETTINGS = (
    *("block_start_string", "block_end_string", "variable_start_string", "variable_end_string"),
    *("comment_start_string", "comment_end_string", "line_statement_prefix", "line_comment_prefix"),
    *("trim_blocks", "lstrip_blocks", "newline_sequence", "keep_trailing_newline"),
    *("optimized", "autoescape", "finalize", "sandboxed", "is_async"),
)
"""The properties of a Jinja environment on which compiled code depends."""


def path_of(*parts: object) -> str:
    """Return the path of the file for something that depends on these parts."""
    # Python itself uses this hash to tell whether a file has changed.
    import _imp

    text = repr((sys.hexversion, sys.flags.optimize, parts)).encode(errors="surrogatepass")
    return f"{FOLDER}/{_imp.source_hash(0, text).hex()}-{len(text)}"


def kept(path: str) -> Any:
    """Return what is stored in a file, or `None` if there is no such file."""
    try:
        with open(path, "rb") as file:
            # marshal.load would call the file once for each number and text in it.
            return marshal.loads(file.read())
    except FileNotFoundError:
        return None


def keep(path: str, what: Any) -> None:
    """Store something in a file. Other processes and threads may read or write the same file at the same time."""
    private = f"{path}.{os.getpid()}.{_thread.get_ident()}"
    with open(private, "wb") as file:
        marshal.dump(what, file)
    os.replace(private, path)


def compile_file(source: Any, filename: Any, mode: str, flags: int = 0, dont_inherit: bool = False) -> Any:
    """Replace `compile` in modules that compile whole files. The code is compiled only if it is not stored yet."""
    path = path_of(source, mode, flags)
    code = kept(path)
    if code is None:
        code = builtins.compile(source, filename, mode, flags, dont_inherit)
        keep(path, code)
        return code
    # The archive of a module has another path in each run, so the file name in the code must be corrected.
    _imp: Any = sys.modules["_imp"]
    _imp._fix_co_filename(code, str(filename))
    return code


def for_files(module: ModuleType) -> None:
    """Make a Python module compile each file only once."""
    vars(module)["compile"] = compile_file


def for_dataclasses(module: ModuleType) -> None:
    """Compile the methods of dataclasses only once. Python writes them as texts, and Ansible and the collection have hundreds."""

    def run(text: str, *namespaces: Any) -> None:
        exec(compile_file(text, "<string>", "exec", dont_inherit=True), *namespaces)

    vars(module)["exec"] = run


def for_patterns(compiler: Any) -> None:
    """Compile regular expressions only once. Each start of Ansible has hundreds."""
    compile_pattern = compiler.compile

    def compile_once(pattern: Any, flags: int = 0) -> Any:
        if type(pattern) not in (str, bytes):
            return compile_pattern(pattern, flags)
        path = path_of("pattern", pattern, int(flags))
        parts = kept(path)
        if parts is None:
            parsed = compiler._parser.parse(pattern, flags)
            code = [int(word) for word in compiler._code(parsed, flags)]
            numbers = dict(parsed.state.groupdict)
            names = {number: name for name, number in numbers.items()}
            groups = range(parsed.state.groups)
            parts = int(flags | parsed.state.flags), code, len(groups) - 1, numbers, tuple(map(names.get, groups))
            keep(path, parts)
        return compiler._sre.compile(pattern, *parts)

    compiler.compile = compile_once


def for_collections(module: ModuleType) -> None:
    """Compile the files of collections only once, and read only once which parts of Ansible have moved to which collection."""
    for_files(module)
    vars(module)["_meta_yml_to_dict"] = reading_once("meta", module._meta_yml_to_dict)


def for_settings(module: ModuleType) -> None:
    """Read only once which settings Ansible has. Their values are still found in each run."""
    read = reading_once("settings", module.yaml_load)
    vars(module)["yaml_load"] = lambda file: read(file.read())


def reading_once(kind: str, read: Callable[..., Any]) -> Callable[..., Any]:
    """Return a function that reads a text of YAML as `read` does, unless the result is stored already."""

    def read_once(text: Any, *more: Any) -> Any:
        path = path_of(kind, text)
        found = kept(path)
        if found is None:
            found = read(text, *more)
            keep(path, found)
        return found

    return read_once


def for_plugins(module: ModuleType) -> None:
    """Look for the files of filters and tests only once. Ansible would look for all of them again, for each name that a task uses."""
    list_files, find = module.pkgutil.iter_modules, module.Jinja2Loader.find_plugin_with_context
    listed = functools.cache(lambda path, prefix: list(list_files(path, prefix)))
    vars(module)["pkgutil"] = SimpleNamespace(iter_modules=lambda path, prefix: listed(tuple(path), prefix))
    found: dict[str, Any] = {}

    def find_once(self: Any, *more: Any, **named: Any) -> Any:
        question = repr((self.type, more, named))
        if question not in found or not found[question].resolved:
            found[question] = find(self, *more, **named)
        # The caller writes the name of a filter into what it gets.
        return copy.copy(found[question])

    module.Jinja2Loader.find_plugin_with_context = find_once


def for_tasks(module: ModuleType) -> None:
    """Load Ansible's filters and tests, and the connection of the scenarios, before the first task. What a task loads is lost when its process ends."""
    manager: Any = module.TaskQueueManager
    run = manager.run

    def load_and_run(self: Any, play: Any) -> Any:
        loaders = sys.modules["ansible.plugins.loader"]
        loaders.filter_loader.get("bool")
        loaders.test_loader.get("match")
        if "MOLECULE_FILE" in os.environ:
            loaders.connection_loader.get("community.docker.docker", class_only=True)
        return run(self, play)

    manager.run = load_and_run


def for_templates(module: ModuleType) -> None:
    """Compile templates and conditions only once."""
    environment: Any = module.Environment
    compile_template, compile_expression = environment.compile, environment.compile_expression
    expressions: list[str] = []

    def path_in(self: Any, *parts: object) -> str:
        settings = [getattr(self, name) for name in JINJA_SETTINGS]
        named = [getattr(value, "__qualname__", value) for value in settings]
        bits = sys.modules.get("ansible._internal._templating._jinja_bits")
        # Some versions of Ansible have the module without the class.
        compiling = getattr(bits, "_TemplateCompileContext", None)
        context = compiling and compiling.current(optional=True)
        return path_of(
            type(self).__qualname__,
            named,
            sorted(self.extensions),
            bool(context and context.escape_backslashes),
            *parts,
        )

    def compile_once(
        self: Any, source: Any, name: Any = None, filename: Any = None, raw: bool = False, defer_init: bool = False
    ) -> Any:
        if isinstance(source, str) and not raw and not defer_init:
            path = path_in(self, str(source), name, filename)
        else:
            path = expressions.pop() if expressions else ""
        code = kept(path) if path else None
        if code is None:
            code = compile_template(self, source, name, filename, raw, defer_init)
            if path:
                keep(path, code)
        return code

    def compile_expression_once(self: Any, source: str, undefined_to_none: bool = True) -> Any:
        path = path_in(self, "expression", str(source))
        code = kept(path)
        if code is None:
            expressions[:] = [path]
            try:
                return compile_expression(self, source, undefined_to_none)
            finally:
                expressions.clear()
        template = self.template_class.from_code(self, code, self.make_globals(None), None)
        return module.TemplateExpression(template, undefined_to_none)

    environment.compile, environment.compile_expression = compile_once, compile_expression_once


def for_modules(module: ModuleType) -> None:
    """Make the archive of a module only once, and run modules with the Python that was asked for."""
    sys.executable = os.environ.get("LAB_PYTHON", sys.executable)
    local: str = module.DEFAULT_LOCAL_TMP
    # Several processes may share the archives only if this version of Ansible locks them with a file.
    if os.path.exists(f"{os.path.dirname(str(module.__file__))}/_internal/_locking.py"):
        os.makedirs(f"{FOLDER}/archives", exist_ok=True)
        os.symlink(f"{FOLDER}/archives", f"{local}/ansiballz_cache")


CHANGES: dict[str, Callable[[ModuleType], None]] = {
    "ansible.config.manager": for_settings,
    "ansible.constants": for_modules,
    "ansible.executor.task_queue_manager": for_tasks,
    "ansible.plugins.loader": for_plugins,
    "ansible.utils.collection_loader._collection_finder": for_collections,
    "dataclasses": for_dataclasses,
    "jinja2.environment": for_templates,
}


class Changed:
    """Finds the Python modules that must be changed, and changes each after it is loaded."""

    @staticmethod
    def find_spec(name: str, path: Any = None, target: Any = None) -> ModuleSpec | None:
        """Return how to load and change a module, or `None` if it is not to be changed."""
        change = CHANGES.get(name)
        spec = change and PathFinder.find_spec(name, path, target)
        if not change or not spec or not spec.loader:
            return None
        load = spec.loader.exec_module

        def load_and_change(module: ModuleType) -> None:
            load(module)
            change(module)

        vars(spec.loader)["exec_module"] = load_and_change
        return spec


if FOLDER:
    for_files(zipimport)
    # Python has had this module since 3.11.
    if hasattr(re, "_compiler"):
        for_patterns(re._compiler)
    sys.meta_path.insert(0, Changed)
    # Each task is a fork. A garbage collection there touches all objects, and so copies the memory that the fork shares.
    gc.disable()
    # Python collects when it ends, even if that is disabled. It passes over what is frozen.
    atexit.register(gc.freeze)
