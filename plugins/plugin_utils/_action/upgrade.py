# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Asks a host's package manager whether a rolling upgrade has anything to install, and installs it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from .._records.parser import parse
from .._roles.rolling import packages
from .._roles.rolling.look import Look
from .._roles.rolling.readiness import no_package_message
from .._roles.window import failure_of
from .own_host import OwnHostAction, failure_to_ask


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
        subset = {"gather_subset": ["!all", "!min", "pkg_mgr"]}
        facts = self._execute_module("ansible.legacy.setup", subset, task_vars=self.variables)
        manager = facts.get("ansible_facts", {}).get("ansible_pkg_mgr")
        self.variables = {**self.variables, "ansible_facts": {**self.variables["ansible_facts"], "pkg_mgr": manager}}
        tried = facts if facts.get("failed") else self._upgrade(look, is_trial=True)
        if tried.get("failed"):
            return {"has_asked_packages": True, "upgrade_failure": self.mask(failure_of(tried))}
        # The new lists have the versions that the plan names.
        again = self._ask_host(settings, look) if tried["changed"] else {}
        return {**again, "has_asked_packages": True, "has_updates": None if tried["is_unsure"] else tried["changed"]}

    def upgrade(self) -> dict[str, Any]:
        """Install the new versions. Return the fields of the ``Look`` before that."""
        seen = self._look_again()
        look = parse(Look, seen)
        if failure := failure_to_ask(look):
            return failure
        if unowned := packages.servers_without_package(look):
            return {"failed": True, "msg": no_package_message(look, unowned)}
        installed = self._upgrade(look)
        return installed if installed.get("failed") else {**seen, "changed": installed["changed"]}

    def _upgrade(self, look: Look, is_trial: bool = False) -> dict[str, Any]:
        """Refresh the lists, and install the packages. A trial only asks the package manager whether it would."""
        if (refreshed := self._refresh_lists()).get("failed"):
            return {**refreshed, "msg": refreshed.get("stderr") or refreshed.get("msg")}
        skipped_repositories = refreshed.get("skipped_repositories")
        doubt = f"dnf could not read these repositories, which may have a newer version: {skipped_repositories}."
        own, others = packages.installs(look)
        is_changed = is_unsure = False
        # The servers' packages would restart their services, and wait for ever for a node that cannot stop.
        # SYSTEMD_OFFLINE makes systemctl ignore them. Unlike a policy-rc.d, it leaves nothing behind if the run is killed.
        # They come first, so that a restart by another package, or by needrestart, is the only one that is needed.
        for names, environment in ((own, {"SYSTEMD_OFFLINE": "1"}), (others, {})):
            arguments = {"name": names, "state": "latest"}
            result = self.run_action("ansible.legacy.package", arguments, environment, is_trial) if names else {}
            if result.get("failed"):
                # dnf has the causes apart from its message.
                return {**result, "msg": ". ".join(map(str, [result.get("msg"), *result.get("failures", ())]))}
            if result.get("changed") and not is_trial and look.facts.systemd and (cause := self._reload()):
                return {"failed": True, "changed": True, "msg": cause}
            is_changed = is_changed or bool(result.get("changed"))
            # A module that has no check mode is skipped.
            is_unsure = is_unsure or bool(result.get("skipped"))
            # Any of them may have the fix: a distribution offers it in another repository than the installed version.
            if names and skipped_repositories and not is_changed:
                return {"failed": True, "msg": f"no update was found, and {doubt} Repair or disable them."}
        if skipped_repositories and not is_trial:
            self.terminal.show(f"Warning: On {self.variables['inventory_hostname']}, {doubt}")
        return {"changed": is_changed, "is_unsure": is_unsure}

    def _refresh_lists(self) -> dict[str, Any]:
        """Make the package manager read its repositories anew."""
        manager = self.variables["ansible_facts"].get("pkg_mgr")
        result = {}
        if manager == "apt":
            result = self._execute_module("ansible.legacy.apt", {"update_cache": True}, task_vars=self.variables)
        elif manager in ("dnf", "dnf5"):
            # The module's update_cache keeps lists that have not expired, by default for two days.
            def refresh(*more: str) -> Any:
                options = {"argv": ["env", "LC_ALL=C", manager, "makecache", "--refresh", *more]}
                return self._execute_module("ansible.legacy.command", options, task_vars=self.variables)

            # Only so does the exit status tell of a skipped repository. The words differ between versions of dnf.
            if (result := refresh("--setopt=*.skip_if_unavailable=False")).get("rc"):
                strict, result = result, refresh()
                said = f"{strict.get('stderr')} {result.get('stderr')}"
                names = dict.fromkeys(re.findall(r"""for repo(?:sitory)? ['"](.+?)['"]""", said))
                result["skipped_repositories"] = ", ".join(names) or "those that dnf makecache names"
        return dict(result)
