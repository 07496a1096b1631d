# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The hook of `lab.faults.stall`. Python loads it at its start. Only the collection's own messages cause a stall."""

from __future__ import annotations

import json
import os
import socket
import ssl
import time
import traceback
from typing import Any


def _hook(socket_class: Any, words: str, seconds: float) -> None:
    send = socket_class.sendall

    def send_and_stall(self: socket.socket, data: bytes, *flags: int) -> None:
        send(self, data, *flags)
        if words.encode() in bytes(data) and any("module_utils" in it.filename for it in traceback.extract_stack()):
            time.sleep(seconds)

    socket_class.sendall = send_and_stall


for _class in (socket.socket, ssl.SSLSocket):
    _hook(_class, *json.loads(os.environ["LAB_STALL"]))
