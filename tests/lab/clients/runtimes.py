# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Installs the libraries of each language below .cache/clients, and says how their programs are started."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, partial
from pathlib import Path

from lab.checkout import CHECKOUT
from lab.errors import LabError, NotAvailableError
from lab.runners.interpreters import make_environment
from lab.servers.binaries import download_packages, install_from_conda_forge, install_lock

SOURCES = Path(__file__).resolve().parent
_CACHE = CHECKOUT / ".cache" / "clients"


@dataclass(frozen=True)
class Runtime:
    """The installed libraries of one language.

    Attributes:
        application: The command that starts its program.
        versions: The version of each package.
        workers: The command that starts a worker, by the library's driver. The name of the queue follows it.
        concurrent: Whether one process can run several lanes.
    """

    application: tuple[str, ...]
    versions: Mapping[str, str]
    environment: Mapping[str, str] = field(default_factory=dict)
    workers: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    concurrent: bool = True


@cache
def ensure_runtime_installed(name: str) -> Runtime:
    """Return one of `RUNTIMES`, and install it if it is missing.

    Raises:
        NotAvailableError: This machine cannot get it. The message says what it lacks.
    """
    return RUNTIMES[name](_CACHE / name)


def _python(requirements: Sequence[str], folder: Path) -> Runtime:
    make_environment(requirements, folder, Path(sys.executable), _CACHE / f"{folder.name}.log")
    python = str(folder / "bin" / "python")
    installed = (path.name.removesuffix(".dist-info") for path in folder.glob("lib/*/site-packages/*.dist-info"))
    celery = ("-m", "celery", "--app", "celery_app", "worker", "--concurrency", "1", "--queues")
    return Runtime(
        (python, str(SOURCES / "python" / "application.py")),
        dict(name.split("-", 1) for name in installed),
        {"PYTHONPATH": str(SOURCES / "python")},
        {
            "celery": (python, *celery),
            "rq": (python, "-m", "rq.cli", "worker", "--config", "rq_settings"),
            "arq": (python, "-m", "arq_app"),
        },
    )


def _node(folder: Path) -> Runtime:
    lock = SOURCES / "node" / "package-lock.json"

    def install() -> None:
        if shutil.which("npm") is None:
            raise NotAvailableError("needs Node.js 20 or newer, with npm: sudo apt-get install nodejs npm")
        for file in (lock, lock.with_name("package.json")):
            shutil.copy(file, folder)
        _run(["npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts"], folder)

    _make(folder, lock.read_text(), install)
    packages = json.loads(lock.read_text())["packages"]
    return Runtime(
        ("node", str(SOURCES / "node" / "application.js")),
        {path.removeprefix("node_modules/"): package["version"] for path, package in packages.items() if path},
        {"NODE_PATH": str(folder / "node_modules")},
        {"bullmq": ("node", str(SOURCES / "node" / "worker.js"))},
    )


def _java(folder: Path) -> Runtime:
    pom = SOURCES / folder.name / "pom.xml"
    sources = [pom.with_name("Application.java"), SOURCES / "java" / "Client.java", SOURCES / "java" / "Lanes.java"]
    tools = _tools("maven", "mvn", "javac")

    def install() -> None:
        maven = ["mvn", "--batch-mode", "--quiet", f"-Dmaven.repo.local={_CACHE / 'maven-repository'}"]
        shutil.copy(pom, folder)
        _run([*maven, "dependency:copy-dependencies", "-DoutputDirectory=jars"], folder, tools)
        _run(["javac", "-proc:none", "-cp", "jars/*", "-d", ".", *map(str, sources)], folder, tools)

    _make(folder, "".join(path.read_text() for path in (pom, *sources)), install)
    jars = (re.fullmatch(r"(.+?)-(\d[\d.]*\d).*", path.stem) for path in folder.glob("jars/*.jar"))
    # The optimising compiler would take the processor from the servers.
    frugal = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m")
    command = ("java", *frugal, "-cp", f"{folder}:{folder}/jars/*", "Application")
    return Runtime(command, {jar[1]: jar[2] for jar in jars if jar}, tools)


def _go(folder: Path) -> Runtime:
    sources = SOURCES / "go"

    def install() -> None:
        private = {"GOPATH": str(_CACHE / "go-path"), "GOCACHE": str(_CACHE / "go-cache"), "CGO_ENABLED": "0"}
        build = ["go", "build", "-modcacherw", "-buildvcs=false", "-o", str(folder / "application")]
        _run(build, sources, {**_tools("go-nocgo", "go"), **private})

    _make(folder, "".join(path.read_text() for path in sorted(sources.iterdir())), install)
    return Runtime((str(folder / "application"),), dict(re.findall(r"(\S+) v(\S+)", (sources / "go.mod").read_text())))


def _ruby(suite: str, packages: str, folder: Path) -> Runtime:
    versions = _debian(suite, packages, folder)
    ruby = _program(folder, "usr/bin/ruby[0-9]*")
    libraries = ("usr/lib/ruby/vendor_ruby", "usr/lib/ruby/[0-9]*", "usr/lib/*-linux-gnu*/ruby/[0-9]*")
    gems = ("usr/share/rubygems-integration/*", "usr/lib/ruby/gems/*", "usr/lib/*-linux-gnu*/rubygems-integration/*")
    sidekiq = (str(folder / "usr/bin/sidekiq"), "--require", str(SOURCES / "ruby" / "job.rb"), "--queue")
    return Runtime(
        (*ruby, str(SOURCES / "ruby" / "application.rb")),
        versions,
        {"RUBYLIB": _path(folder, libraries), "GEM_PATH": _path(folder, gems)},
        {"sidekiq": (*ruby, *sidekiq)},
    )


def _php(folder: Path) -> Runtime:
    versions = _debian("bookworm", "php-cli php-redis php-predis", folder)
    settings = [f"extension={next(folder.glob(f'usr/lib/php/*/{name}.so'))}" for name in ("igbinary", "redis")]
    settings += [f"include_path={folder}/usr/share/php", "display_errors=stderr"]
    php = (*_program(folder, "usr/bin/php[0-9]*"), "-n", *(f"-d{setting}" for setting in settings))
    return Runtime((*php, str(SOURCES / "php" / "application.php")), versions, concurrent=False)


def _perl(folder: Path) -> Runtime:
    versions = _debian("bookworm", "libredis-perl", folder)
    libraries = ("usr/share/perl5", "usr/share/perl/*", "usr/lib/*-linux-gnu*/perl/*", "usr/lib/*-linux-gnu*/perl-base")
    command = (*_program(folder, "usr/bin/perl"), str(SOURCES / "perl" / "application.pl"))
    return Runtime(command, versions, {"PERL5LIB": _path(folder, libraries)}, concurrent=False)


RUNTIMES: Mapping[str, Callable[[Path], Runtime]] = {
    "python": partial(
        _python,
        ("redis==8.1.0", "valkey==6.2.0", "valkey-glide==2.7.0", "coredis==6.9.0", "celery==5.7.0", "rq==2.12.0"),
    ),
    "python-older": partial(_python, ("redis==5.2.1", "celery==5.5.3", "kombu==5.5.4", "rq==2.6.0")),
    "arq": partial(_python, ("arq==0.28.0", "redis==5.3.1")),
    "node": _node,
    "java": _java,
    "spring": _java,
    "go": _go,
    "ruby": partial(_ruby, "trixie", "ruby ruby-redis ruby-sidekiq"),
    "ruby-older": partial(_ruby, "bookworm", "ruby ruby-redis"),
    "php": _php,
    "perl": _perl,
}


def _debian(suite: str, packages: str, folder: Path) -> dict[str, str]:
    """Unpack packages of a Debian suite with all that they need, and return the version of each."""
    listed = folder / "versions.json"

    def install() -> None:
        with tempfile.TemporaryDirectory(dir=_CACHE) as work:
            archives = download_packages(suite, packages, Path(work))
            for archive in archives:
                _run(["dpkg", "-x", str(archive), "."], folder)
        names = (re.match(r"(.+?)_(?:\d+%3a)?([^-+_~]+)", archive.name) for archive in archives)
        listed.write_text(json.dumps({name[1]: name[2] for name in names if name}))

    _make(folder, f"{suite} {packages}", install)
    return dict(json.loads(listed.read_text()))


def _program(folder: Path, pattern: str) -> tuple[str, ...]:
    """The command that runs an unpacked program with the loader and the libraries of its own suite."""
    places = ("usr/lib/*-linux-gnu*", "lib/*-linux-gnu*")
    loader = next(path for place in places for path in folder.glob(f"{place}/ld-linux*.so.*"))
    return (str(loader), "--library-path", _path(folder, places), str(next(folder.glob(pattern))))


def _path(folder: Path, patterns: Sequence[str]) -> str:
    return ":".join(str(path) for pattern in patterns for path in sorted(folder.glob(pattern)))


def _tools(package: str, *programs: str) -> dict[str, str]:
    """Return the environment in which these programs are found. If the machine lacks one, they come from a package of conda-forge."""
    if all(map(shutil.which, programs)):
        return {}
    folder = _CACHE / f"tools-{package}"
    _make(folder, package, lambda: install_from_conda_forge(package, folder / "prefix"))
    return {"PATH": f"{folder}/prefix/bin:{os.environ['PATH']}"}


def _make(folder: Path, source: str, install: Callable[[], None]) -> None:
    """Install into an empty folder, unless it was made from this text already."""
    wanted, made = hashlib.sha256(source.encode()).hexdigest(), folder / ".made-from"
    with install_lock(f"clients-{folder.name}"):
        if not made.exists() or made.read_text() != wanted:
            print(f"clients: installing {folder.relative_to(CHECKOUT)}", file=sys.stderr)
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir(parents=True)
            install()
            made.write_text(wanted)


def _run(words: Sequence[str], folder: Path, environment: Mapping[str, str] | None = None) -> None:
    variables = {**os.environ, **(environment or {})}
    done = subprocess.run(words, cwd=folder, env=variables, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise LabError(f"`{' '.join(words)}` failed: {(done.stdout + done.stderr).strip()[-1500:]}")
