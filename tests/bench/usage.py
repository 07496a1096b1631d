# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs a command, and prints its wall-clock time and peak memory to standard error: `python -IS usage.py COMMAND ...`.

Linux counts the memory of a parent into the peak of its child. So the parent has to be as small as this one.
"""

import os
import sys
import time

if __name__ == "__main__":
    began_s = time.monotonic()
    _pid, _status, usage = os.wait4(os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ), 0)
    print(time.monotonic() - began_s, usage.ru_maxrss / 1024, file=sys.stderr)
