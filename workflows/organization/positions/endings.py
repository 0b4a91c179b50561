"""How a holding, an order or an absence comes to its end, and until when somebody could act in it."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import object_session

from engine import Actor
from workflows.core.calendar import day_of
from workflows.organization.errors import PeriodRefused
from workflows.organization.models import Absence, ActingOrder, Holding
from workflows.organization.positions.term_history import How, changing
from workflows.organization.safeguards.two_person_rule import guard


def bring_to_end(
    row: Holding | ActingOrder | Absence, end: dt.datetime, reason: str, actor: Actor, *,
    now: dt.datetime | None = None, how: How = How.ENDED, noted: dt.datetime | None = None,
    cause: Holding | None = None,
) -> None:  # fmt: skip
    """Let a dated row end at a moment; to end at its start, or earlier on that day, means it never began.

    Where `now` comes after the end, the person could act until then, and what they did stays valid.
    An end that only follows from another is `noted` instead, which tells auditors when, and its `cause` why.

    Raises:
        PeriodRefused: The end is before the start or after the end that it has, or nobody says why it ends.
    """
    is_of_absence = isinstance(row, Absence) or (isinstance(row, ActingOrder) and row.absence_id is not None)
    if not is_of_absence and (session := object_session(row)) is not None:
        guard(session, actor, "dismiss")
    start, known = row.valid_from, row.valid_to
    if not reason.strip():
        raise PeriodRefused("Expected a reason for the end, but there is none.")
    if end < start and day_of(end) == day_of(start):
        end = start
    if end < start or (known is not None and end > known):
        raise PeriodRefused(
            f"Expected an end from {start.isoformat()} to {known.isoformat() if known else 'ever'}, "
            f"but got {end.isoformat()}."
        )
    if not isinstance(row, Absence):
        if row.ended_by is None:
            row.was_until = known
        row.acted_until, row.ended_at = acted_until(row, end, now or end), now
    how = How.CALLED_OFF if how is How.ENDED and end == start else how
    with changing(row, how, reason=reason, actor=actor, now=now or noted or end, cause=cause):
        row.valid_to, row.ended_by, row.end_reason = end, actor.id, reason.strip()


def acted_until(row: Holding | ActingOrder, end: dt.datetime | None, now: dt.datetime) -> dt.datetime | None:
    """Return until when somebody could act whose end is written at a moment; None where that is the end itself."""
    before = row.acted_until or row.valid_to
    acted = now if before is None else min(before, now)
    return acted if end is not None and acted > max(end, row.recorded_at) else None
