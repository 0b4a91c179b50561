"""Computes the hashes of an audit chain, in which each entry's hash also covers the previous entry's hash."""

from __future__ import annotations

import datetime as dt
import hashlib
from functools import lru_cache
from typing import Final, NamedTuple

import orjson

GENESIS: Final = b"\0" * 32
"""The value that the first entry of a chain uses as its previous hash."""


class ChainEntry(NamedTuple):
    """The fields of an audit entry that are hashed. `details` is canonical JSON."""

    instance_id: int
    seq: int
    at: dt.datetime
    actor: str
    # The position in which the actor acted, such as governor.
    capacity: str
    kind: str
    element_id: str | None
    details: str


def digest(previous_hash: bytes, entry: ChainEntry) -> bytes:
    """Hash an audit entry together with the hash of the previous entry."""
    instance_id, seq, at, *rest = entry
    return hashlib.sha256(previous_hash + orjson.dumps([instance_id, seq, _format_timestamp(at), *rest])).digest()


@lru_cache(maxsize=64)  # All audit entries of a command have the same timestamp.
def _format_timestamp(moment: dt.datetime) -> str:
    return moment.astimezone(dt.UTC).isoformat(timespec="microseconds")
