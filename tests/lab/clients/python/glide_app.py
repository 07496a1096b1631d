# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""valkey-glide at its defaults, with the addresses of all nodes as arguments. It increments the key `visits`."""

from __future__ import annotations

import asyncio
import contextlib
import sys

from glide import GlideClient, GlideClientConfiguration, GlideError, NodeAddress


async def write() -> None:
    nodes = [NodeAddress(host, int(port)) for host, port in (it.split(":") for it in sys.argv[1:])]
    client = await GlideClient.create(GlideClientConfiguration(nodes))
    while True:
        with contextlib.suppress(GlideError):
            await client.incr("visits")
        await asyncio.sleep(0.05)


if __name__ == "__main__":
    asyncio.run(write())
