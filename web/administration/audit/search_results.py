"""What a search of an auditor finds, in the same shape for all registers."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString

from web.administration.audit.forms import Asked
from web.core.composition import Reading
from web.processes.text.expressions.instance_data import ToldData

_EPOCH: Final = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)
_TICK: Final = dt.timedelta(microseconds=1)
_DIGITS: Final = 17  # microseconds up to the year 5138


@dataclass(frozen=True, slots=True, kw_only=True)
class Found:
    """One line in words; `place` says where the page behind it begins."""

    place: str
    at: dt.datetime
    act: str
    who: str
    about: str
    url: str = ""
    outcome: str = ""
    comment: str = ""
    more: ToldData | None = None
    facts: Sequence[str] = ()  # shown with the line: of papers their body and edition, of a term its days
    hashes: Sequence[str] = ()  # of papers, folded with the proof
    proof: str = ""  # where it stands in the export, or the hash of a file


@dataclass(frozen=True, slots=True, kw_only=True)
class Register:
    """One thing to search in; `find` is given the place of the last line before, and how many are wanted."""

    endpoint: str
    title: LazyString
    of_plans: bool
    acts: Callable[[], Sequence[tuple[str, str]]]
    find: Callable[[Reading, Asked, str, int], Sequence[Found]]


def numbers_in(place: str, count: int) -> list[int] | None:
    """Return the numbers of a place; None for the first page, and for what is no place."""
    parts = place.split("-")
    fits = len(parts) == count and all(part.isascii() and part.isdecimal() and len(part) <= _DIGITS for part in parts)
    return [int(part) for part in parts] if fits else None


def ticks_of(moment: dt.datetime) -> int:
    """Return a moment as a number of a place."""
    return (moment - _EPOCH) // _TICK


def moment_at(ticks: int) -> dt.datetime:
    """Return the moment that a number of a place stands for."""
    return _EPOCH + ticks * _TICK
