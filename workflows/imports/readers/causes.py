"""Groups the findings (problems) of an imported file by cause, so that each cause is reported once.

Readers and stored imports keep one finding for each row, because previews and downloads show it beside that row.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable
from typing import Final, TypeVar

from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding

T = TypeVar("T")

MAX_SEPARATE_MISTAKES: Final = 10
"""Up to this many mistakes of one kind are independent. More than that have a common cause."""
_MAX_SEPARATE_LAYOUT_FINDINGS: Final = 2
_MISTAKES: Final = frozenset(
    {
        Code.DUPLICATE,
        Code.JUMP,
        Code.LATE,
        Code.MISSING,
        Code.NO_MONEY,
        Code.ODD_NUMBER,
        Code.OVERSPENT,
        Code.PERIOD_REVERSED,
        Code.PERSONAL_DATA,
        Code.SHARED_EMAIL,
        Code.SUM_MISMATCH,
        Code.TOTAL_MISMATCH,
        Code.UNREADABLE,
        Code.WENT_BACK,
    }
)
"""The codes of mistakes that a user corrects row by row. The other codes describe a file's layout."""


def group_by_cause(findings: Iterable[ReaderFinding]) -> list[list[ReaderFinding]]:
    """Return the findings of each cause, in the order in which the causes first occur."""
    return group_frequent(
        findings,
        _cause,
        lambda first: MAX_SEPARATE_MISTAKES if first.code in _MISTAKES else _MAX_SEPARATE_LAYOUT_FINDINGS,
    )


def group_frequent(
    items: Iterable[T], cause: Callable[[T], Hashable], max_separate: Callable[[T], int]
) -> list[list[T]]:
    """Return one group for each frequent cause, and a group of its own for every other item."""
    keyed = [(cause(item), item) for item in items]
    members: dict[Hashable, list[T]] = {}
    for key, item in keyed:
        members.setdefault(key, []).append(item)
    groups: list[list[T]] = []
    reported: set[Hashable] = set()
    for key, item in keyed:
        if len(members[key]) <= max_separate(members[key][0]):
            groups.append([item])
        elif key not in reported:
            reported.add(key)
            groups.append(members[key])
    return groups


def _cause(finding: ReaderFinding) -> Hashable:
    """Return the key by which findings with the same cause are grouped.

    Findings for rows share a cause whatever their year or measure. Findings without a row share one only across sheets.
    """
    if finding.at is None or finding.code is Code.QUESTION:
        text = finding.text if finding.column or finding.sheet is None else ""
        return finding.code, finding.kind, finding.field, finding.column, text
    field = (finding.field or "").partition(".")[0]
    return finding.code, finding.kind, field if field.isascii() else ""
