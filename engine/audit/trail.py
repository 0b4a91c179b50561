"""The audit chain: how one line of history is hashed over the line before."""

from __future__ import annotations

import datetime as dt
import hashlib
from functools import lru_cache
from typing import Final, NamedTuple

import orjson

GENESIS: Final = b"\0" * 32
"""What the first line of a chain follows."""


class Line(NamedTuple):
    """One line of history as it is hashed; `details` is canonical JSON."""

    instance_id: int
    seq: int
    at: dt.datetime
    actor: str
    capacity: str
    kind: str
    element_id: str | None
    details: str


def digest(previous: bytes, line: Line) -> bytes:
    """Hash a line over the hash of the line before."""
    instance_id, seq, at, *rest = line
    return hashlib.sha256(previous + orjson.dumps([instance_id, seq, _spelled(at), *rest])).digest()


@lru_cache(maxsize=64)  # all lines of a command bear the same moment
def _spelled(moment: dt.datetime) -> str:
    return moment.astimezone(dt.UTC).isoformat(timespec="microseconds")
