# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The pages of the documentation, and the commands and examples in them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from lab.checkout import CHECKOUT
from lab.servers.deployment import Deployment

PAGES = tuple(
    str(page.relative_to(CHECKOUT))
    for pattern in ("README.md", "CONTRIBUTING.md", "docs/**/*.md", "roles/*/README.md")
    for page in sorted(CHECKOUT.glob(pattern))
)
SHELL = frozenset({"console", "sh", "shell"})

# Each of these pages has its own test, which runs all of its commands in order, in one shell.
RUN_AS_A_WHOLE = {
    "docs/guides/containers.md": "tests/integration/pages/test_containers.py",
    "docs/guides/switchover.md": "tests/integration/ad_hoc/test_one_liners.py",
    "docs/guides/connecting.md": "tests/integration/ad_hoc/test_one_liners.py",
    "docs/getting-started.md": "tests/integration/pages/test_tutorial.py",
    "docs/guides/configuration.md": "tests/integration/hosts/test_site_yml.py",
}
# Commands with special needs, by how they begin, and the test that runs each of them.
_FLEET = "ansible-playbook redis_ha.sentinel.fleet -i deployments.yml"
_RESTART = "ansible-playbook redis_ha.sentinel.rolling_maintenance -i inventory -e sentinels=192.0.2.11:26379 -e rolling_maintenance_tasks=restart"
RUN_ELSEWHERE = {
    "make bench BENCH_ARGS='--page docs/internals/benchmarks.md'": "tests/integration/bench/test_measure.py",
    "make demo": "tests/integration/lab/test_demo.py",
    "make run": "tests/integration/pages/test_make.py",
    "make lab": "tests/integration/pages/test_tutorial.py",
    "ansible-playbook awx/setup.yml": "tests/integration/awx/test_setup.py",
    "ansible-playbook redis_ha.sentinel.drill": "tests/integration/hosts/test_drill.py",
    "ansible-playbook redis_ha.sentinel.failover -e @window.yml": "tests/integration/roles/test_failover.py",
    "ansible-playbook redis_ha.sentinel.failover -i inventory": "tests/integration/roles/test_variables.py",
    "ansible-playbook redis_ha.sentinel.failover -i hosts": "tests/integration/roles/test_site.py",
    f"{_FLEET} -e fleet_role=failover --check": "tests/integration/roles/test_fleet.py",
    f"{_FLEET} -e fleet_role=failover --forks 10": "tests/integration/roles/test_fleet.py",
    f"{_FLEET} -e fleet_role=precheck": "tests/integration/roles/test_fleet.py",
    f"{_FLEET} -e fleet_role=drain": "tests/integration/roles/test_fleet.py",
    "ansible-playbook redis_ha.sentinel.replace_host": "tests/integration/roles/test_replace_host.py",
    "ansible-playbook redis_ha.sentinel.move_back": "tests/integration/roles/test_rolling.py",
    _RESTART: "tests/integration/roles/test_rolling.py",
    f"{_RESTART} --check": "tests/integration/roles/test_rolling.py",
    _RESTART.replace("=restart", "=upgrade"): "tests/integration/hosts/test_maintenance.py",
    _RESTART.replace("=restart", "=upgrade -e history_file=~/redis.jsonl"): "tests/integration/hosts/test_packages.py",
    "ansible-builder build": "tests/slow/test_awx_image.py",
    "docker push": "tests/slow/test_awx_image.py",
    "ansible-galaxy collection install awx.awx": "tests/slow/test_awx_collection.py",
    "redis-cli": "tests/integration/pages/test_emergency.py",
}
_TYPED = "tests/contract/test_make.py types it, and sees that the program which it reaches understands it"
# Commands that no test runs as they stand, by how they begin: why not, and what runs instead.
NOT_RUN = {
    **dict.fromkeys(
        ("python3 -m venv .venv", "source .venv/bin/activate", "pip install -r requirements/dev.txt"),
        "takes minutes; tests/tools/setup.sh installs the same requirements for these tests",
    ),
    "make molecule": f"needs containers; {_TYPED}, and the suite molecule runs the same scenario",
    "make quick": f"is a part of the tests, of which this is one; {_TYPED}",
    "make test": f"is the first step of .ci/run; {_TYPED}",
}


@dataclass(frozen=True)
class CodeBlock:
    """A code block of a page.

    Attributes:
        page: The path of the page in the checkout.
        line: The line on which the block begins, from 1.
        language: The language that the page names for the block.
        text: The content of the block.
    """

    page: str
    line: int
    language: str
    text: str

    def __str__(self) -> str:
        return f"{self.page}:{self.line}"

    @property
    def commands(self) -> tuple[str, ...]:
        """The commands, one line each. A block that is not for a shell has none."""
        if self.language not in SHELL:
            return ()
        lines = self.text.replace("\\\n", " ").splitlines()
        bare = (re.sub(r"^\$ |\s+# .*$", "", line) for line in lines)
        return tuple(" ".join(line.split()) for line in bare if line.strip())


def code_blocks() -> Iterator[CodeBlock]:
    """Yield every code block of every page, in their order."""
    for page in PAGES:
        text = (CHECKOUT / page).read_text()
        for found in re.finditer(r"^```(\S*)\n(.*?)^```$", text, re.MULTILINE | re.DOTALL):
            yield CodeBlock(page, text.count("\n", 0, found.start()) + 1, found[1], found[2])


def matches_documented_output(page: str, output: str) -> bool:
    """Whether an output has every line of the first output that a page shows, whatever its numbers, paths and spaces."""

    def plain(text: str) -> str:
        # On a busy machine, a time in milliseconds may become one in seconds.
        return re.sub(r"\d[\d.]*( m?s\b)?", "0", re.sub(r"/\S+", "/", " ".join(text.split())))

    shown = next(block.text for block in code_blocks() if block.page == page and block.language == "text")
    return all(plain(line) in plain(output) for line in shown.splitlines() if line.strip() != "...")


def command_starts_with(command: str, beginning: str) -> bool:
    """Whether a command begins with these words."""
    return f"{command} ".startswith(f"{beginning} ")


def _named(command: str, beginnings: Iterable[str]) -> str | None:
    """Return the longest of these beginnings that fits the command, if any does."""
    return max(
        (beginning for beginning in beginnings if command_starts_with(command, beginning)), key=len, default=None
    )


def dedicated_test_for(command: str) -> str | None:
    """Return the test that `RUN_ELSEWHERE` names for a command, if it names one."""
    named = _named(command, RUN_ELSEWHERE)
    return RUN_ELSEWHERE[named] if named else None


def why_command_is_untested(command: str) -> str | None:
    """Return why no test runs a command as it stands, or `None` if one does."""
    named = _named(command, NOT_RUN)
    return NOT_RUN[named] if named and not dedicated_test_for(command) else None


def documented_command(beginning: str) -> str:
    """Return the one command that the pages show for this beginning in `RUN_ELSEWHERE`. Several pages may show it."""
    (command,) = {it for block in code_blocks() for it in block.commands if _named(it, RUN_ELSEWHERE) == beginning}
    return command


def replace_example_addresses(deployment: Deployment, text: str) -> str:
    """Replace the example addresses in a text by those of a deployment: Sentinels from 192.0.2.11 on, nodes from 192.0.2.21 on."""
    names = {f"192.0.2.{11 + index}:26379": it.address for index, it in enumerate(deployment.sentinels)}
    names |= {f"192.0.2.{21 + index}:6379": it.address for index, it in enumerate(deployment.nodes())}
    names |= {f"192.0.2.{21 + index}": it.host for index, it in enumerate(deployment.nodes())}
    for shown, real in names.items():
        text = text.replace(shown, real)
    assert "192.0.2." not in text, text
    return text
