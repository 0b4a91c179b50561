"""Caches the last few parsed BPMN files.

Checking a proposal (a changed process that awaits approval) reads its diagram and the active one many times.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.model import Definitions
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.cache import Cache

_RECENT: Final[Cache[tuple[bytes, str, Limits], Definitions]] = Cache(4)  # two files each for two proposals at once
_MAX_CACHED_BYTES: Final = 1_000_000


def read_cached(data: bytes, file: str, limits: Limits) -> Definitions:
    """Parse a file like `read`, reusing the result if the same content was parsed recently.

    Raises:
        UnreadableXml: The bytes are not BPMN 2.0 XML, or exceed the limits.
    """
    if len(data) > _MAX_CACHED_BYTES:
        return read(data, file, limits)
    return _RECENT.get_or_load((bytes(data), file, limits), lambda: read(data, file, limits))
