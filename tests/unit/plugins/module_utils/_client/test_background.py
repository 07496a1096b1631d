# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A background process inherits no lock from a thread that is still ending."""

from __future__ import annotations

import ctypes
import os
import threading

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.background import detach

CLEAN_UP_US = 200_000


@pytest.mark.filterwarnings("ignore:.*multi-threaded:DeprecationWarning")
def test_lock_that_a_joined_thread_holds_for_its_clean_up_is_free_in_the_process():
    libc, mutex = ctypes.CDLL(None), ctypes.create_string_buffer(128)
    delay, unlock = ctypes.c_uint(), ctypes.c_uint()
    # These run in this order when a thread ends, as OpenSSL's clean-up does. That is too brief to hit at will.
    libc.pthread_key_create(ctypes.byref(delay), libc.usleep)
    libc.pthread_key_create(ctypes.byref(unlock), libc.pthread_mutex_unlock)

    def work():
        libc.pthread_mutex_lock(mutex)
        libc.pthread_setspecific(delay, ctypes.c_void_p(CLEAN_UP_US))
        libc.pthread_setspecific(unlock, mutex)

    thread = threading.Thread(target=work)
    thread.start()
    thread.join()
    pid = detach(lambda: os._exit(libc.pthread_mutex_trylock(mutex)))
    status = os.waitpid(pid, 0)[1]
    # The thread must be done with the mutex before Python frees it.
    libc.pthread_mutex_lock(mutex)
    assert status == 0
