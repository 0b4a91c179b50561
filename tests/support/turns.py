"""Short forms: `make test` takes some of many like cases and rounds; `make soak`, or `TESTS_IN_FULL=1`, takes all."""

from __future__ import annotations

import os
import zlib
from collections.abc import Callable, Hashable, Iterable
from typing import Final, TypeVar

_Case = TypeVar("_Case")
IN_FULL: Final = os.environ.get("TESTS_IN_FULL") == "1"


def rounds(short: int, full: int) -> int:
    """Return how many there are in this run."""
    return full if IN_FULL else short


def in_turn(cases: Iterable[_Case], name: str, *, every: int) -> list[_Case]:
    """Return one of `every` cases: always the same for a name, and others for other names."""
    listed = list(cases)
    return listed if IN_FULL else listed[zlib.crc32(name.encode()) % min(every, len(listed)) :: every]


def one_of_each(cases: Iterable[_Case], name: str, *, kind: Callable[[_Case], Hashable]) -> list[_Case]:
    """Return one case of each kind, as `in_turn` chooses it."""
    alike: dict[Hashable, list[_Case]] = {}
    for case in cases:
        alike.setdefault(kind(case), []).append(case)
    return [case for some in alike.values() for case in in_turn(some, name, every=len(some))]


def has_turn(name: str, *, every: int) -> bool:
    """Say yes to one of `every` names, always the same ones."""
    return 0 in in_turn(range(every), name, every=every)
