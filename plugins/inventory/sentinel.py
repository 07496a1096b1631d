# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Inventory plugin: hosts, groups and variables, as Sentinel sees them."""

from __future__ import annotations

DOCUMENTATION = r"""
name: sentinel
short_description: Build an inventory from the servers that Sentinel monitors
version_added: 1.0.0
description:
  - Builds an inventory from the given Sentinels and every Sentinel and node that they know. Each server is queried once
    for all masters.
  - The configuration file's name must end in C(sentinel.yml) or C(sentinel.yaml), for example C(redis_ha_sentinel.yml)
    or C(fleet.sentinel.yml).
  - Unknown keys are refused.
  - Groups are C(redis_masters), C(redis_replicas) and C(redis_sentinels), and for each master C(redis_NAME) with the
    children C(redis_master_of_NAME), C(redis_replicas_of_NAME) and C(redis_sentinels_of_NAME). A character that a group
    name may not have becomes an underscore. If two masters would share a group, the source fails.
  - The master is the node that a majority of the reachable Sentinels reports. If there is no majority, the plugin
    warns, and does not add that master's nodes to C(redis_masters) or C(redis_replicas).
  - A server that cannot be queried is still added, with the reason in its C(error). If no Sentinel can be queried, the
    source fails.
  - A node that the Sentinels list but that belongs to another deployment is left out, and a warning names it.
  - Sends only read-only commands (C(INFO), C(ROLE), and C(SENTINEL) queries).
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.plugin
  - ansible.builtin.constructed
  - ansible.builtin.inventory_cache
options:
  plugin:
    description: Marks this file as a source for this plugin.
    type: str
    required: true
    choices: [redis_ha.sentinel.sentinel]
  deployments:
    description:
      - Several deployments in one inventory. Each is a dictionary with a C(name) and any connection options, such as
        O(sentinels) and O(redis_password), that override the top-level ones. Values may be templates.
      - With it, the groups of a master are called C(redis_DEPLOYMENT_NAME), C(redis_master_of_DEPLOYMENT_NAME) and so
        on, and C(redis_DEPLOYMENT) has all hosts of a deployment.
      - If one of them cannot be queried, the source fails rather than return an incomplete inventory.
    type: list
    elements: dict
    default: []
  master_names:
    description:
      - Names of the masters to show. If empty, every master that the named Sentinels monitor.
      - If no Sentinel monitors one of them, the source fails.
    type: list
    elements: str
    default: []
  host_for:
    description:
      - V(machine) creates one host for each machine, regardless of how many servers and masters it runs.
      - V(server) creates one host for each server, named C(HOST_PORT).
    type: str
    choices: [machine, server]
    default: machine
  group_prefix:
    description: Prefix for the group names of masters and deployments.
    type: str
    default: redis_
notes:
  - "Variables of a host: C(redis_ha_servers) is a list with one entry for each server on it: C(address), C(host),
    C(port), C(role) (V(master), V(replica) or V(sentinel)), C(role_reported) (what it says itself), C(master_names),
    C(deployment), C(product), C(version), C(lag_bytes), C(link_up), C(error)."
  - "C(redis_ha_master_of), C(redis_ha_replica_of) and C(redis_ha_sentinel_of) are lists of names of masters.
    C(redis_ha_deployments) is a list of names."
  - "C(redis_ha_endpoint) (C(host:port)), C(redis_ha_port), C(redis_ha_role), C(redis_ha_product) and
    C(redis_ha_version) are null where the data nodes of a host differ. C(redis_ha_lag_bytes) is the largest lag. On a
    host that has Sentinels only, they are those of the Sentinel."
  - "C(ansible_host) is where the servers are reached, after O(address_map)."
seealso:
  - plugin: redis_ha.sentinel.master
    plugin_type: lookup
  - module: redis_ha.sentinel.topology_info
"""

EXAMPLES = r"""
# sentinel.yml: passwords come from REDIS_PASSWORD and REDIS_SENTINEL_PASSWORD
plugin: redis_ha.sentinel.sentinel
sentinels: ["192.0.2.11:26379", "192.0.2.12:26379", "192.0.2.13:26379"]

# fleet.sentinel.yml: two deployments, composed variables and groups
# plugin: redis_ha.sentinel.sentinel
# deployments:
#   - name: shop
#     sentinels: ["192.0.2.11:26379"]
#     redis_password: "{{ lookup('ansible.builtin.env', 'SHOP_REDIS_PASSWORD') }}"
#   - name: search
#     sentinels: ["198.51.100.11:26379"]
#     address_map: {10.0.0.1: 198.51.100.11, 10.0.0.2: 198.51.100.12}
# compose:
#   ansible_user: "'admin'"
#   carries_masters: redis_ha_master_of | length
# groups:
#   lags: redis_ha_lag_bytes is not none and redis_ha_lag_bytes > 1048576
# keyed_groups:
#   - key: redis_ha_version
#     prefix: version
# cache: true
# cache_plugin: ansible.builtin.jsonfile
# cache_connection: /tmp/redis_ha_inventory
# cache_timeout: 60
"""

import hashlib
import json
import os
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError, AnsibleParserError
from ansible.plugins.inventory import BaseInventoryPlugin, Cacheable, Constructable

from ..module_utils._ansible.connection_options import CONNECTION
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._client.snapshots import take_snapshots, watched_masters
from ..plugin_utils._common.spelling import nearest
from ..plugin_utils._inventory.connect import open_connection_pool
from ..plugin_utils._inventory.groups import GroupNameTakenError
from ..plugin_utils._inventory.hosts import (
    Inventory,
    inventory_of,
)
from ..plugin_utils._inventory.server_rows import ServerRow, server_rows
from ..plugin_utils._inventory.warnings import warnings

ENDINGS = ("sentinel.yml", "sentinel.yaml")
BRACES = "If the value contains literal braces, tag it with !unsafe, or set it in the environment."


def _label(deployment: str) -> str:
    return f"Deployment {deployment}: " if deployment else ""


def _untrusted(variables: Mapping[str, Any]) -> dict[str, Any]:
    """Mark the variables so that Ansible never evaluates their text as a template. The text comes from servers.

    Since ansible-core 2.19 they need no mark.
    """
    if hasattr(BaseInventoryPlugin, "trusted_by_default"):
        return dict(variables)
    from ansible.utils.unsafe_proxy import wrap_var

    return {name: wrap_var(value) for name, value in variables.items()}


def _digest(deployments: Mapping[str, Mapping[str, Any]], master_names: object) -> str:
    """Hash the connection options and master names for the cache key, so that changing them invalidates the cache.

    Values from templates and the environment are included. Secrets are not, because they could be guessed from a hash.
    """
    secret = {name for name, rules in CONNECTION.items() if rules.get("no_log")}
    variables = [
        rules["fallback"][1] for name, rules in CONNECTION.items() if "fallback" in rules and name not in secret
    ]
    asked = [
        {label: {key: values[key] for key in sorted(values.keys() - secret)} for label, values in deployments.items()},
        [os.environ.get(name) for names in variables for name in names],
        master_names,
    ]
    return hashlib.sha256(json.dumps(asked, default=str).encode()).hexdigest()[:16]


class InventoryModule(BaseInventoryPlugin, Constructable, Cacheable):
    """Builds an Ansible inventory by querying the Sentinels and their nodes."""

    NAME = "redis_ha.sentinel.sentinel"

    def verify_file(self, path: str) -> bool:
        """Return whether ``path`` is a readable file whose name ends in ``sentinel.yml`` or ``sentinel.yaml``."""
        return bool(super().verify_file(path)) and path.lower().endswith(ENDINGS)

    def parse(self, inventory: Any, loader: Any, path: str, cache: bool = True) -> None:
        """Read the inventory source at ``path``, query the servers or the cache, and add the hosts and groups.

        Raises:
            AnsibleParserError: An option cannot be used, or a deployment cannot be asked.
        """
        super().parse(inventory, loader, path)
        self._written: Mapping[str, Any] = self._read_config_data(path)
        self._refuse_unknown_keys()
        try:
            found = inventory_of(
                self._cached_rows(path, cache), self.get_option("host_for"), self.get_option("group_prefix")
            )
        except GroupNameTakenError as error:
            raise AnsibleParserError(
                f"{error}. Set group_prefix, rename the deployments, "
                "or put the two into separate inventory sources with master_names."
            ) from error
        self._fill(found)

    def _refuse_unknown_keys(self) -> None:
        """Raise ``AnsibleParserError`` if the inventory source has an unknown key, which Ansible would ignore.

        A misspelt option would otherwise fall back on the environment, which may point to another deployment.
        """
        known = set(self.option_definitions)
        faults = [
            f"There is no option {key!r}" + (f"; did you mean {meant}?" if meant else ".")
            for key in map(str, self._written)
            if key not in known
            for meant in [nearest(key.strip().lower(), known, 0.6)]
        ]
        if faults:
            raise AnsibleParserError(f"{' '.join(faults)} `ansible-doc -t inventory {self.NAME}` lists the options.")

    def _cached_rows(self, path: str, cache: bool) -> list[ServerRow]:
        deployments = self._deployments()
        key = f"{self.get_cache_key(path)}_{_digest(deployments, self.get_option('master_names'))}"
        kept = self.get_option("cache")
        if kept and cache:
            try:
                rows: list[ServerRow] = self._cache[key]
                return rows
            except KeyError:
                pass  # the cache has no entry, or an old one
        asked = self._rows(deployments)
        if kept:
            self._cache[key] = asked
        return asked

    def _rows(self, deployments: Mapping[str, Mapping[str, Any]]) -> list[ServerRow]:
        rows = [row for name, options in deployments.items() for row in self._rows_of(name, options)]
        watched = {name for row in rows for name in row["master_names"]}
        if missing := sorted(set(self.get_option("master_names")) - watched):
            raise AnsibleParserError(f"No Sentinel that answered monitors {', '.join(missing)}")
        return rows

    def _deployments(self) -> dict[str, dict[str, Any]]:
        """Map each deployment's name to its connection options. Without ``deployments``, the only name is ""."""
        options = {name: self._option(name) for name in CONNECTION}
        found: dict[str, dict[str, Any]] = {}
        for deployment in self.get_option("deployments"):
            own = {str(name): value for name, value in deployment.items()}
            name = str(own.pop("name", "") or "")
            if not name or name in found:
                raise AnsibleParserError("Each entry of the option deployments needs a name of its own.")
            found[name] = {**options, **{key: self._evaluated(key, value, name) for key, value in own.items()}}
        return found or {"": options}

    def _option(self, name: str) -> Any:
        """Return a top-level option of the inventory source with its templates evaluated; ``None`` if it is unset.

        The environment is not read here, because a password from there may contain braces that are not a template.
        """
        # Not get_option: Ansible would read an empty environment variable as the path of the current directory.
        return self._evaluated(name, self._written.get(name))

    def _evaluated(self, name: str, value: Any, deployment: str = "") -> Any:
        """Evaluate the templates in an option's ``value``. ``name`` and ``deployment`` are for the error message.

        Raises:
            AnsibleParserError: It cannot be evaluated.
        """
        if value is None or isinstance(value, (bool, int, float)):
            return value
        if not isinstance(value, (str, list, dict)):
            return str(value)  # ansible-core 2.18 and earlier decrypt a value from a vault only now
        label = f"{_label(deployment)}{name} cannot be evaluated as a template"
        try:
            return self.templar.template(value)
        except Exception as error:
            if not CONNECTION.get(name, {}).get("no_log"):
                raise AnsibleParserError(f"{label}: {error}") from error
        # Raise outside the except block: the original error quotes the secret, and would be chained to this one.
        raise AnsibleParserError(f"{label}. The reason is not shown, because it could hold the secret. {BRACES}")

    def _rows_of(self, deployment: str, options: Mapping[str, Any]) -> list[ServerRow]:
        label = _label(deployment)
        try:
            with open_connection_pool(options) as pool:
                snapshots = take_snapshots(pool, self._wanted_masters(pool), settings=False)
                rows = server_rows(deployment, snapshots, pool.options)
        except AnsibleError as error:
            raise AnsibleParserError(f"{label}{error}") from error
        for text in warnings(snapshots):
            self.display.warning(f"{label}{text}")
        return rows

    def _wanted_masters(self, pool: ConnectionPool) -> list[str]:
        """Return the names of the masters that the Sentinels monitor, filtered by ``master_names`` if it is set."""
        wanted = self.get_option("master_names")
        return [name for name in watched_masters(pool) if not wanted or name in wanted]

    def _fill(self, found: Inventory) -> None:
        for host in found.hosts:
            self.inventory.add_host(host.name)
            for group in host.groups:
                self.inventory.add_group(group)
                self.inventory.add_child(group, host.name)
            for name, value in _untrusted(host.variables).items():
                self.inventory.set_variable(host.name, name, value)
        for child, parent in found.parents.items():
            self.inventory.add_group(parent)
            self.inventory.add_group(child)
            self.inventory.add_child(parent, child)
        for host in found.hosts:
            self._construct(host.name, _untrusted(host.variables))

    def _construct(self, host: str, variables: dict[str, Any]) -> None:
        strict = self.get_option("strict")
        self._set_composite_vars(self.get_option("compose"), variables, host, strict=strict)
        self._add_host_to_composed_groups(self.get_option("groups"), variables, host, strict=strict)
        self._add_host_to_keyed_groups(self.get_option("keyed_groups"), variables, host, strict=strict)
