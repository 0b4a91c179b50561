"""Describes the findings of an imported file with one notice for each cause, which lists the affected rows.

A finding is a problem that the file reader noticed, and `at` is its location. A `cause` in this module is a list of
findings that have the same cause.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from itertools import groupby
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.text.imports.spreadsheets import describe_import_finding, describe_row_location
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.imports.readers.causes import group_by_cause
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding

_MAX_RANGES: Final = 50
_MAX_QUOTES: Final = 10
_MAX_QUOTE_LENGTH: Final = 40
_FILE_LEVEL_CODES: Final = (
    Code.CHOICE_UNUSED,
    Code.ROWS_EXCLUDED,
    Code.ASSUMED,
    Code.JOINED,
    Code.POSSIBLE_TOTAL,
    Code.ROW_UNUSED,
    Code.MARK_UNUSED,
    Code.NOTE_UNUSED,
    Code.TITLE_IN_NAMES,
    Code.COLUMN_UNUSED,
    Code.COLUMNS_COMBINED,
    Code.EQUAL_HEADING,
    Code.SHEET_UNUSED,
    Code.SEVERAL_ANSWERS,
    Code.HIDDEN,
    Code.HIDDEN_SHEET,
    Code.HIDDEN_TEXT,
    Code.STRUCK_OUT,
    Code.UNCOMPUTED,
    Code.PERSONAL_DATA,
    Code.VACANT,
)


def notices(findings: Iterable[ReaderFinding]) -> list[str]:
    """Return one notice for each cause. Questions are shown elsewhere."""
    distinct = dict.fromkeys(finding for finding in findings if finding.code is not Code.QUESTION)
    by_message: dict[str, list[ReaderFinding]] = {}  # Findings with the same message always share a notice.
    for cause in group_by_cause(distinct):
        by_message.setdefault(describe_cause(cause), []).extend(cause)
    return [format_notice(cause) for cause in by_message.values()]


def file_notices(findings: Iterable[ReaderFinding]) -> list[str]:
    """Return the notices about the file as a whole, for a preview that shows the other findings at their rows."""
    return notices(finding for finding in findings if finding.code in _FILE_LEVEL_CODES)


def province_warnings(findings: Iterable[ReaderFinding]) -> list[str]:
    """Return the notices that put the file's province in doubt, which a preview never folds away."""
    return notices(finding for finding in findings if finding.code is Code.OTHER_PROVINCE)


def format_notice(cause: Sequence[ReaderFinding]) -> str:
    """Return the description of a cause, prefixed with its first location."""
    place = describe_row_location(cause[0].at) if cause[0].at else cause[0].sheet
    return f"{place}: {describe_cause(cause)}" if place else describe_cause(cause)


def describe_cause(cause: Sequence[ReaderFinding]) -> str:
    """Describe the first finding of a cause, followed by the other locations and their texts."""
    first, *others = cause
    message = describe_import_finding(first)
    if not others:
        return message
    sentences = [
        message if message.endswith(".") else f"{message} ·",
        describe_further_places(len(others), describe_places(others)),
    ]
    if first.text and first.text in message:
        quotes = [text for text in dict.fromkeys(other.text for other in others) if text not in ("", "…", first.text)]
        if quotes:
            quoted = [f"“{shortened(text, _MAX_QUOTE_LENGTH)}”" for text in quotes[:_MAX_QUOTES]]
            sentences.append(_("They include %(texts)s.", texts=", ".join(quoted)))
    return " ".join(sentences)


def cause_as_json(rows: Sequence[Mapping[str, object]], message: str) -> Mapping[str, object]:
    """Return the first finding of a cause. If there are more, it lists all of them under `rows`."""
    return {**rows[0], "what": message, "rows": rows} if rows[1:] else rows[0]


def describe_further_places(count: int, places: str) -> str:
    """Return the sentence which says that a finding also applies to further locations."""
    return str(_("The same applies to %(count)s more: %(places)s.", count=f"{count:,}", places=places))


def describe_places(findings: Sequence[ReaderFinding]) -> str:
    """Return the rows by sheet, with consecutive rows as ranges."""
    rows: dict[str | None, set[int]] = {}
    for finding in findings:
        if finding.at:
            rows.setdefault(finding.at.sheet, set()).add(finding.at.row)
        else:
            rows.setdefault(finding.sheet, set())
    parts: list[str] = []
    remaining = _MAX_RANGES
    for sheet, numbers in rows.items():
        if remaining <= 0:
            return f"{'; '.join(parts)} …"
        ranges = _ranges(sorted(numbers))
        listed = ", ".join(ranges[:remaining])
        remaining -= max(1, len(ranges))
        if not ranges:
            parts.append(f"“{sheet}”")
        elif sheet is None:
            parts.append(_("rows %(rows)s", rows=listed))
        else:
            parts.append(_("sheet “%(sheet)s”, rows %(rows)s", sheet=sheet, rows=listed))
    return "; ".join(parts) + (" …" if remaining < 0 else "")


def _ranges(numbers: Sequence[int]) -> list[str]:
    """Format sorted numbers as ranges of consecutive numbers."""
    ranges: list[str] = []
    # Consecutive numbers have the same difference from their index.
    for _offset, pairs in groupby(enumerate(numbers), lambda pair: pair[1] - pair[0]):
        first, *rest = (number for _index, number in pairs)
        ranges.append(f"{first}–{rest[-1]}" if rest else str(first))
    return ranges
