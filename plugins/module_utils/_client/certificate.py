# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parses a certificate's expiry date. Python's ``ssl`` only decodes certificates that it has verified.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from datetime import datetime, timezone

from .._model.snapshot import Expiry

_VERSION_TAG, _UTC_TIME_TAG = 0xA0, 0x17


def parse_expiry(der: bytes, now_s: float) -> Expiry | None:
    """Return the expiry (``notAfter``, RFC 5280, 4.1) of a DER certificate, or ``None`` if it cannot be parsed.

    ``now_s`` is the current Unix time.
    """
    try:
        certificate = _elements(der)[0][1]
        signed = _elements(certificate)[0][1]
        _serial, _algorithm, _issuer, validity, *_rest = (
            body for tag, body in _elements(signed) if tag != _VERSION_TAG
        )
        tag, digits = _elements(validity)[1]
        century = ""
        if tag == _UTC_TIME_TAG:
            century = "20" if digits < b"50" else "19"
        at = datetime.strptime(century + digits.decode(), "%Y%m%d%H%M%SZ").replace(tzinfo=timezone.utc)
    except (IndexError, ValueError):
        return None
    return Expiry(f"{at:%Y-%m-%d %H:%M} UTC", at.timestamp() - now_s)


def _elements(der: bytes) -> list[tuple[int, bytes]]:
    """Split the contents of a DER sequence into (tag, body) pairs."""
    found = []
    while der:
        tag, length, start = der[0], der[1], 2
        if length >= 0x80:
            start += length - 0x80
            length = int.from_bytes(der[2:start], "big")
        found.append((tag, der[start : start + length]))
        der = der[start + length :]
    return found
