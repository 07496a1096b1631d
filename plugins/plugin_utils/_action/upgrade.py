# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks a host's package manager whether a rolling upgrade has anything to install, and installs it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Mapping, Sequence
from typing import Any

from .._records.parser import parse
from .._roles.rolling import packages
from .._roles.rolling.look import Look
from .._roles.rolling.readiness import no_package_message
from .._roles.window import failure_of
from .own_host import OwnHostAction, failure_to_ask

_DNF = ("dnf", "dnf5")


class UpgradeAction(OwnHostAction):
    """Adds the upgrade to the steps that run on the host of the task."""

    def _look_first(self, settings: Mapping[str, Any], look: Look) -> dict[str, Any]:
        """For a real upgrade, refresh the lists, and try the packages in check mode."""
        if not look.kind.installs:
            return super()._look_first(settings, look)
        # The user's first tasks may add a repository, or lift a hold. Without a checksum, the list is not known yet.
        is_ready = look.has_answered and look.checksum and not (look.has_before_tasks or self.start["is_dry_run"])
        if not is_ready or packages.servers_without_package(look):
            return {}
        tried = self._upgrade(look, is_trial=True)
        if tried.get("failed"):
            return {"has_asked_packages": True, "upgrade_failure": self.mask(failure_of(tried))}
        # The new lists have the versions that the plan names.
        again = self._ask_host(settings, look) if tried["changed"] else {}
        has_updates = None if tried["is_unsure"] else tried["changed"]
        return {**again, "has_asked_packages": True, "has_updates": has_updates, "upgrade_doubts": tried["doubts"]}

    def upgrade(self) -> dict[str, Any]:
        """Install the new versions. Return the fields of the ``Look`` before that."""
        seen = self._look_again()
        look = parse(Look, seen)
        if failure := failure_to_ask(look):
            return failure
        if unowned := packages.servers_without_package(look):
            return {"failed": True, "msg": no_package_message(look, unowned)}
        installed = self._upgrade(look)
        host, told = self.variables["inventory_hostname"], self._planned.upgrade_doubts
        self.terminal.show_lines(
            [f"Warning: On {host}, {doubt}" for doubt in installed.get("doubts", ()) if doubt not in told]
        )
        return installed if installed.get("failed") else {**seen, "changed": installed["changed"]}

    def _detect_package_manager(self) -> dict[str, Any]:
        subset = {"gather_subset": ["!all", "!min", "pkg_mgr"]}
        facts: dict[str, Any] = self._execute_module("ansible.legacy.setup", subset, task_vars=self.variables)
        manager = facts.get("ansible_facts", {}).get("ansible_pkg_mgr")
        self.variables = {**self.variables, "ansible_facts": {**self.variables["ansible_facts"], "pkg_mgr": manager}}
        return facts

    def _upgrade(self, look: Look, is_trial: bool = False) -> dict[str, Any]:
        """Refresh the lists, and install the packages. A trial only asks the package manager whether it would."""
        if is_trial:
            facts = self._detect_package_manager()
            if facts.get("failed"):
                return facts
        refreshed = self._refresh_lists()
        if refreshed.get("failed"):
            return {**refreshed, "msg": refreshed.get("stderr") or refreshed.get("msg")}
        return self._install_packages(look, refreshed.get("skipped_repositories"), is_trial)

    def _install_packages(self, look: Look, skipped_repositories: str | None, is_trial: bool) -> dict[str, Any]:
        """Install the servers' packages, and then the others. Stop at the first failure."""
        doubt = f"dnf could not read these repositories, which may have a newer version: {skipped_repositories}."
        doubts = [doubt] if skipped_repositories else []
        own, others = packages.installs(look)
        is_changed = is_unsure = False
        # The servers' packages would restart their services, and wait for ever for a node that cannot stop.
        # SYSTEMD_OFFLINE makes systemctl ignore those restarts. Unlike a policy-rc.d, the variable leaves nothing behind
        # if the run is killed. The servers' packages come first, so that a restart by another package, or by needrestart,
        # is the only one that is needed.
        batches = [(own, {"SYSTEMD_OFFLINE": "1"}), (others, {})]
        for names, environment in batches:
            if not names:
                continue
            result = self._install_batch(look, names, environment, is_trial)
            if result.get("failed"):
                return result
            is_changed |= bool(result.get("changed"))
            # A module that has no check mode is skipped.
            is_unsure |= bool(result.get("skipped"))
            # Any skipped repository may have the fix: a distribution offers a fix in another repository than the
            # installed version.
            if skipped_repositories and not is_changed:
                return {"failed": True, "msg": f"no update was found, and {doubt} Repair or disable them."}
            passed_over = self._passed_over(names)
            are_servers_unchanged = names is own and not is_changed
            if passed_over and are_servers_unchanged:
                return {"failed": True, "msg": passed_over[0]}
            doubts += passed_over
        return {"changed": is_changed, "is_unsure": is_unsure, "doubts": list(dict.fromkeys(doubts))}

    def _install_batch(
        self, look: Look, names: Sequence[str], environment: dict[str, str], is_trial: bool
    ) -> dict[str, Any]:
        """Install the latest version of these packages. If that has changed the host, let systemd read its units again."""
        result = self.run_action("ansible.legacy.package", {"name": names, "state": "latest"}, environment, is_trial)
        if result.get("failed"):
            return {**result, "msg": self._cause(result)}
        has_installed = result.get("changed") and not is_trial
        if has_installed and look.facts.systemd:
            cause = self._reload()
            if cause:
                return {"failed": True, "changed": True, "msg": cause}
        return result

    @property
    def _manager(self) -> str:
        return str(self.variables["ansible_facts"].get("pkg_mgr"))

    def _command(self, *words: str) -> dict[str, Any]:
        options = {"argv": ["env", "LC_ALL=C", *words]}
        return dict(self._execute_module("ansible.legacy.command", options, task_vars=self.variables))

    def _cause(self, failed: Mapping[str, Any]) -> str:
        """Return why the package manager has failed."""
        # apt also blames held packages if there are none, and names them only among other packages.
        if self._manager == "apt" and "held" in str(failed.get("msg")).lower():
            holds = self._command("apt-mark", "showhold").get("stdout", "").split()
            if held := [package for package in holds if package in failed.get("stdout", "").split()]:
                return f"apt has a hold on {', '.join(held)}. To lift it, run: apt-mark unhold {' '.join(held)}"
        # dnf has the causes apart from its message.
        return ". ".join(map(str, [failed.get("msg"), *failed.get("failures", ())]))

    def _passed_over(self, names: Sequence[str]) -> list[str]:
        """Say why dnf cannot install the newest version of these packages. With best=False, dnf does not tell by itself."""
        if self._manager not in _DNF:
            return []
        said = self._command(self._manager, "upgrade", "--best", "--assumeno", *names).get("stderr", "")
        problems = [line.strip(" -") for line in said.splitlines() if line.lstrip().startswith(("Problem", "- "))]
        cause = f"dnf has a newer version that it cannot install ({self.mask('; '.join(problems[:4]))})."
        remedy = "Enable the repository that has what it needs, or exclude that version in dnf.conf."
        return [f"{cause} {remedy}"] if "cannot install the best" in said else []

    def _refresh_lists(self) -> dict[str, Any]:
        """Make the package manager read its repositories anew."""
        result = {}
        if self._manager == "apt":
            result = self._execute_module("ansible.legacy.apt", {"update_cache": True}, task_vars=self.variables)
        elif self._manager in _DNF:
            # The module's update_cache keeps lists that have not expired, by default for two days.
            refresh = functools.partial(self._command, self._manager, "makecache", "--refresh")
            # Only with this option does the exit status tell of a skipped repository. dnf's words differ between versions.
            if (result := refresh("--setopt=*.skip_if_unavailable=False")).get("rc"):
                strict, result = result, refresh()
                said = f"{strict.get('stderr')} {result.get('stderr')}"
                names = dict.fromkeys(re.findall(r"""for repo(?:sitory)? ['"](.+?)['"]""", said))
                result["skipped_repositories"] = ", ".join(names) or "those that dnf makecache names"
        return dict(result)
