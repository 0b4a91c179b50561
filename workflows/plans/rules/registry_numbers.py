"""Reads the numbers that an office's registry gave to letters after they were signed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import HistoryEntry, UnitOfWork
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.form_values import mapping, text

# The kind of the audit entry that records a letter's number.
LETTER_NUMBERED: Final = "letter_numbered"
# The key under which a completion's details hold the sequence number of that entry.
NUMBERED_IN: Final = "numbered_in"
_MAX_ENTRIES: Final = 1_000


def numbered_completions(read: UnitOfWork, instance_id: str, *more_kinds: str) -> list[HistoryEntry]:
    """Return the task completions of an instance with their letter numbers, the latest first."""
    return _completions(read.session, read, instance_id, *more_kinds)


@once_per_reading
def _completions(_session: Session, read: UnitOfWork, instance_id: str, *more_kinds: str) -> list[HistoryEntry]:
    kinds = ("task_completed", LETTER_NUMBERED, *more_kinds)
    return with_numbers(read.history.latest(instance_id, limit=_MAX_ENTRIES, kinds=kinds))


def with_numbers(entries: Sequence[HistoryEntry]) -> list[HistoryEntry]:
    """Copy each letter's latest number into the completion entry of its signing task.

    The numbering entries themselves are dropped.
    """
    numberings = sorted((entry for entry in entries if entry.kind == LETTER_NUMBERED), key=lambda entry: entry.seq)
    by_task = {text(entry.details, "of_task"): entry for entry in numberings}

    def merged(entry: HistoryEntry) -> HistoryEntry:
        numbering = by_task.get(text(entry.details, "task")) if entry.kind == "task_completed" else None
        if numbering is None or numbering.seq < entry.seq:
            return entry
        variables = {**mapping(entry.details.get("variables")), "document_number": numbering.details["number"]}
        return replace(entry, details={**entry.details, "variables": variables, NUMBERED_IN: numbering.seq})

    return [merged(entry) for entry in entries if entry.kind != LETTER_NUMBERED]
