# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Connects lookup and inventory plugins to a deployment, with the same option handling as the modules.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ...module_utils._ansible.connection_options import CONNECTION, CONNECTION_CONSTRAINTS
from ...module_utils._ansible.read_connection import check_tls_files, connection_options, mask_of
from ...module_utils._ansible.read_names import with_addresses
from ...module_utils._client.pool import ConnectionPool
from ...module_utils._client.redis_py import MINIMUM_REDIS_PY, REDIS_IMPORT_ERROR, redis_py_to_install, redis_py_version
from ...module_utils._input.inventory_names import InventoryNames
from ...module_utils._model.errors import FailoverError, ServerError
from .._common.containers import with_plain_containers


@contextlib.contextmanager
def open_connection_pool(values: Mapping[str, Any], names: InventoryNames | None = None) -> Iterator[ConnectionPool]:
    """Yield a connection pool for a deployment's Sentinels and nodes, and close it at the end of the block.

    Args:
        values: Options of the group CONNECTION. One that is missing or ``None`` is read from the environment, else it
            has its default.
        names: The hosts and groups of the inventory by which the Sentinels are named.

    Raises:
        AnsibleError: An option cannot be used, redis-py is missing or too old, or a request within the block fails.
    """
    _require_library()
    unknown = sorted(values.keys() - CONNECTION.keys())
    if unknown:
        raise AnsibleError(f"There is no option {unknown[0]}. The connection options are {', '.join(CONNECTION)}.")
    given = {name: value for name, value in values.items() if value is not None}
    checked = ArgumentSpecValidator(CONNECTION, **CONNECTION_CONSTRAINTS).validate(with_plain_containers(given))
    if checked.error_messages:
        raise AnsibleError(". ".join(checked.error_messages))
    mask = mask_of(checked.validated_parameters)
    try:
        options = connection_options(checked.validated_parameters)
        check_tls_files(options)
        if names and names.as_text():
            options = connection_options(with_addresses(checked.validated_parameters, names))
        with contextlib.closing(ConnectionPool(options)) as pool:
            yield pool
    except FailoverError as error:
        raise AnsibleError(mask(error.sentence, is_prose=True)) from None
    except ServerError as error:
        raise AnsibleError(mask(f"{error}. Check this server and the connection options.", is_prose=True)) from None


def _require_library() -> None:
    wanted = redis_py_to_install()
    if REDIS_IMPORT_ERROR is not None:
        raise AnsibleError(
            f"redis-py cannot be imported. Install redis-py {wanted} or later for the Python that runs Ansible."
        )
    if redis_py_version() < MINIMUM_REDIS_PY:
        found = ".".join(map(str, redis_py_version()))
        raise AnsibleError(
            f"redis-py {found} is too old. Install redis-py {wanted} or later for the Python that runs Ansible."
        )
