# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What all modules share: build the AnsibleModule, run it, and turn errors into ``fail_json``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
import select
import signal
import threading
from dataclasses import replace
from typing import Any, Callable

from ansible.module_utils.basic import AnsibleModule, env_fallback, missing_required_lib

from .._client.options import ConnectionOptions
from .._client.pool import ConnectionPool
from .._client.redis_py import MINIMUM_REDIS_PY, REDIS_IMPORT_ERROR, redis_py_to_install, redis_py_version
from .._input.inventory_names import INVENTORY_VARIABLE, InventoryNames
from .._input.secrets import MASK, has_credentials
from .._model.command_line import with_commands
from .._model.errors import FailoverError, ServerError
from .._model.notes import warnings_of
from .answers import BRIEF, Answer
from .argspec import ADDRESS_OPTIONS
from .connection_options import CONNECTION, CONNECTION_CONSTRAINTS
from .read_connection import check_tls_files, connection_options, mask_of
from .read_names import with_addresses
from .read_options import blank_guards

Run = Callable[[AnsibleModule, ConnectionPool], "dict[str, Any]"]
_STDOUT_FD = 1


class _Fallback:
    """An environment fallback that records whether an option was set neither in the task nor in the environment.

    The option's value cannot show that, because the user may have passed the default explicitly.
    """

    found_nothing = False

    def in_spec(self, spec: dict[str, Any]) -> dict[str, Any]:
        """Return a copy of an option's argument spec in which this object replaces Ansible's ``env_fallback``."""
        return {**spec, "fallback": (self._from_environment, spec["fallback"][1])}

    def _from_environment(self, *names: str) -> Any:
        self.found_nothing = not any(name in os.environ for name in names)
        return env_fallback(*names)


class _Module(AnsibleModule):
    """Does not repeat options that Ansible has refused, since an unknown one, such as ``password``, may be a secret."""

    are_options_valid = False

    def fail_json(self, *args: Any, **kwargs: Any) -> None:
        """End the module with a failure. Without an ``invocation`` of ours, Ansible would return all options."""
        super().fail_json(*args, **(kwargs if self.are_options_valid else {**kwargs, "invocation": {}}))


def run_module(
    own_options: dict[str, dict[str, Any]],
    run: Run,
    result_on_error: dict[str, Any] | None = None,
    answer: Answer | None = None,
) -> None:
    """Build the module, open the connections, run, and exit with the result.

    Args:
        own_options: The options of this module, without those of the connection.
        run: What the module does. It returns the result, with ``failed`` if it failed.
        result_on_error: Further keys of the result if ``run`` ends with an exception, or cannot even begin.
        answer: Makes ``msg`` for a run that has not failed, and the result for the option ``brief``.
    """
    answer = answer or Answer()
    sentinels = _Fallback()
    module = _Module(
        argument_spec={
            **CONNECTION,
            "sentinels": sentinels.in_spec(CONNECTION["sentinels"]),
            **own_options,
            **BRIEF,
        },
        supports_check_mode=True,
        **CONNECTION_CONSTRAINTS,
    )
    module.are_options_valid = True
    _hide_pasted_passwords(module)
    base: dict[str, Any] = {"changed": False, **(result_on_error or {})}
    wanted = redis_py_to_install()
    if REDIS_IMPORT_ERROR is not None:
        module.fail_json(
            msg=missing_required_lib("redis (redis-py)"),
            exception=REDIS_IMPORT_ERROR,
            **{
                **base,
                "error": "library_missing",
                "remedy": f"Install redis-py {wanted} or later for the Python that runs the module.",
            },
        )
    if redis_py_version() < MINIMUM_REDIS_PY:
        module.fail_json(
            msg=f"redis-py {'.'.join(map(str, redis_py_version()))} is too old, {wanted} or later is required.",
            **{
                **base,
                "error": "library_too_old",
                "remedy": f"Install redis-py {wanted} or later for the Python that runs the module.",
            },
        )
    for warning in blank_guards(module.params):
        module.warn(warning)
    try:
        options = replace(_read_connection(module), is_default=sentinels.found_nothing)
        pool = ConnectionPool(options)
        try:
            result = run(module, pool)
        finally:
            pool.close()
    except FailoverError as error:
        result = {
            **base,
            "failed": True,
            "msg": error.sentence,
            "error": error.code,
            "phase": error.phase,
            "remedy": error.remedy,
        }
    except ServerError as error:
        result = {
            **base,
            "failed": True,
            "msg": str(error),
            "error": "sentinel_" + getattr(error, "code", "not_permitted"),
            "remedy": "Check this server and the connection options.",
        }
    result = mask_of(module.params)(with_commands(answer.of(result, module.params)))
    for warning in warnings_of(result):
        module.warn(warning)
    if result.get("failed"):
        module.fail_json(**result)
    module.exit_json(**result)


def _read_connection(module: AnsibleModule) -> ConnectionOptions:
    """Return the connection options, after replacing inventory hosts and groups in ``module.params`` with addresses.

    Raises:
        RefusedError: A value cannot be used.
    """
    options = connection_options(module.params)
    check_tls_files(options)
    if names := os.environ.get(INVENTORY_VARIABLE):
        module.params.update(with_addresses(module.params, InventoryNames.from_text(names)))
        return connection_options(module.params)
    return options


def _hide_pasted_passwords(module: AnsibleModule) -> None:
    """Mask address options that contain a password, such as a pasted URL, since Ansible returns them in ``invocation``.

    The masked value keeps an ``@``, so that it is still rejected for containing credentials.
    """
    for name in ADDRESS_OPTIONS:
        value = module.params.get(name)
        # The keys of targets are names of masters, which may have any character.
        if has_credentials(list(value.values()) if name == "targets" and value else value):
            hidden = f"{MASK}@"
            if isinstance(value, dict):
                module.params[name] = {hidden: hidden}
            elif isinstance(value, list):
                module.params[name] = [hidden]
            else:
                module.params[name] = hidden


def stop_on_signals() -> Callable[[], bool]:
    """Catch SIGTERM, SIGINT and SIGHUP, and return a function that tells whether the module should stop.

    That function returns true once a signal has arrived or the Ansible controller has disconnected. The module calls it
    only where stopping is safe, because a half-finished switchover is harder to repair than a finished one.
    """
    stop = threading.Event()
    numbers = [signal.SIGTERM, signal.SIGINT]
    # Without pipelining SSH has a terminal, which Ctrl-C or a closed connection hangs up. A run under nohup is meant to
    # go on.
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:
        numbers.append(signal.SIGHUP)
    for number in numbers:
        signal.signal(number, lambda _number, _frame: stop.set())
    return lambda: stop.is_set() or _is_controller_gone()


def _is_controller_gone() -> bool:
    """Return whether the Ansible controller has disconnected, judging by whether stdout has been closed.

    With pipelining, SSH has no terminal, so Ctrl-C sends no signal to the module. sshd only closes the output.
    """
    output = select.poll()
    output.register(_STDOUT_FD, 0)
    return any(events & (select.POLLERR | select.POLLHUP) for _fd, events in output.poll(0))
