# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make lab` ends on a signal, whichever of its threads the kernel gives it to."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

PROGRAM = """
import signal, sys, threading
from lab.signals import wait_for_stop_signal

number = signal.Signals[sys.argv[1]]
ended = threading.Event()

def take_signals():
    while not ended.wait(0.05):
        signal.pthread_kill(threading.get_ident(), number)

signal.signal(number, lambda *_: None)
taker = threading.Thread(target=take_signals)
taker.start()
wait_for_stop_signal()
ended.set()
taker.join()
signal.raise_signal(number)
print("cleaned up")
"""


@pytest.mark.parametrize("name", ["SIGINT", "SIGTERM"])
def test_signal_to_any_thread_stops_lab_and_second_signal_does_not_abort_cleanup(name):
    tests = Path(__file__).resolve().parents[2]
    said = subprocess.check_output([sys.executable, "-c", PROGRAM, name], cwd=tests, text=True, timeout=60)
    assert said == "cleaned up\n"
