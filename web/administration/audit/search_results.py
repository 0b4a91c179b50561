"""The result type and the paging cursors that all of the auditor's searches share."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString

from saanphaen.web.administration.audit.forms import AuditCriteria
from saanphaen.web.core.composition import Reading
from saanphaen.web.processes.text.expressions.instance_data import DescribedData

_EPOCH: Final = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)
_TICK: Final = dt.timedelta(microseconds=1)
_MAX_DIGITS: Final = 17  # microseconds up to the year 5138


@dataclass(frozen=True, slots=True, kw_only=True)
class AuditSearchResult:
    """One search result, ready for display. `place` identifies the page that starts after it."""

    place: str
    at: dt.datetime
    action: str
    actor_name: str
    # what the action concerned, such as a plan or a person
    about: str
    url: str = ""
    outcome: str = ""
    comment: str = ""
    # further data of the entry, such as a task's answers
    more: DescribedData | None = None
    facts: Sequence[str] = ()  # details, such as a decision's body and edition or a term's dates
    hashes: Sequence[str] = ()  # document hashes, shown in the collapsed section with the proof
    proof: str = ""  # the entry's location in the export, or the hash of a file


@dataclass(frozen=True, slots=True, kw_only=True)
class SearchableLog:
    """A log that auditors can search.

    `find` receives the criteria, the cursor of the previous page's last result and the maximum number of results.
    `list_actions` returns the actions to filter by, and `has_plan_filter` says whether the log can be filtered by plan.
    """

    endpoint: str
    title: LazyString
    has_plan_filter: bool
    list_actions: Callable[[], Sequence[tuple[str, str]]]
    find: Callable[[Reading, AuditCriteria, str, int], Sequence[AuditSearchResult]]


def parse_cursor(cursor: str, count: int) -> list[int] | None:
    """Return the `count` numbers in a cursor, or None if the cursor is empty or invalid."""
    parts = cursor.split("-")
    is_valid = len(parts) == count and all(
        part.isascii() and part.isdecimal() and len(part) <= _MAX_DIGITS for part in parts
    )
    return [int(part) for part in parts] if is_valid else None


def encode_cursor_time(moment: dt.datetime) -> int:
    """Encode a time for a cursor, as microseconds since the Unix epoch."""
    return (moment - _EPOCH) // _TICK


def decode_cursor_time(ticks: int) -> dt.datetime:
    """Decode a time that `encode_cursor_time` encoded."""
    return _EPOCH + ticks * _TICK
