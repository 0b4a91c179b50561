"""Ends a term (an appointment, acting order or absence), and works out until when the person could act."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from sqlalchemy.orm import object_session

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.errors import PeriodRefused
from saanphaen.workflows.organization.models import Absence, ActingOrder, PositionAppointment
from saanphaen.workflows.organization.positions.cluster_head import headships_cancelled_with, headships_of, is_headship
from saanphaen.workflows.organization.positions.term_history import TermChangeKind, logging_term_change
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule


def end_term(
    term: PositionAppointment | ActingOrder | Absence,
    end: dt.datetime,
    reason: str,
    actor: Actor,
    *,
    now: dt.datetime | None = None,
    change_kind: TermChangeKind = TermChangeKind.ENDED,
    logged_at: dt.datetime | None = None,
    cause: PositionAppointment | None = None,
) -> None:
    """End a term at a moment. Ending it at its start, or earlier on the same day, cancels it.

    A governor stops heading the cluster at the same moment.

    If `now` is after the end, the person could act until `now`, and what they did stays valid. For an end that only
    results from the end of an appointment, pass `logged_at` instead of `now`, and that appointment as `cause`. The
    term's history shows both.

    Raises:
        PeriodRefused: The new end is before the start or after the current end, or no reason is given.
    """
    belongs_to_absence = isinstance(term, Absence) or (isinstance(term, ActingOrder) and term.absence_id is not None)
    if not belongs_to_absence and (session := object_session(term)) is not None:
        enforce_two_person_rule(session, actor, "dismiss")
    start = term.valid_from
    current_end = term.valid_to
    if not reason.strip():
        raise PeriodRefused("Expected a reason for the end, but there is none.")
    if end < start and day_of(end) == day_of(start):
        end = start
    if _has_ended_with_governorship(term, end, actor, now):
        return
    if end < start or (current_end is not None and end > current_end):
        raise PeriodRefused(
            f"Expected an end from {start.isoformat()} to {current_end.isoformat() if current_end else 'ever'}, "
            f"but got {end.isoformat()}."
        )
    for headship in _headships_ending_with(term, end):
        end_term(headship, max(end, headship.valid_from), reason, actor, now=now, change_kind=change_kind)
    if not isinstance(term, Absence):
        # Keep the originally planned end, so that ending the term can be undone.
        if term.ended_by is None:
            term.was_until = current_end
        term.acted_until = acted_until(term, end, now or end)
        term.ended_at = now
    change_kind = TermChangeKind.CALLED_OFF if change_kind is TermChangeKind.ENDED and end == start else change_kind
    with logging_term_change(term, change_kind, reason=reason, actor=actor, now=now or logged_at or end, cause=cause):
        term.valid_to = end
        term.ended_by = actor.id
        term.end_reason = reason.strip()


def _headships_ending_with(
    term: PositionAppointment | ActingOrder | Absence, end: dt.datetime
) -> Sequence[PositionAppointment]:
    session = object_session(term)
    if session is None or not isinstance(term, PositionAppointment):
        return ()
    headships = headships_cancelled_with(session, term) if end == term.valid_from else headships_of(session, term)
    return [headship for headship in headships if headship.valid_to is None or headship.valid_to > end]


def _has_ended_with_governorship(
    term: PositionAppointment | ActingOrder | Absence, end: dt.datetime, actor: Actor, now: dt.datetime | None
) -> bool:
    """Return whether a command that ends several terms, such as a departure, has ended this headship already."""
    if not isinstance(term, PositionAppointment) or not is_headship(term) or term.valid_to is None:
        return False
    return (term.ended_by, term.ended_at) == (actor.id, now) and term.valid_to <= end


def repeat_end(
    term: PositionAppointment | ActingOrder | Absence, end: dt.datetime, reason: str, *, now: dt.datetime
) -> None:
    """Record again an end that was decided and approved, but that a restored backup lacks."""
    end_term(term, max(end, term.valid_from), reason, SYSTEM, now=now)


def acted_until(
    term: PositionAppointment | ActingOrder, end: dt.datetime | None, now: dt.datetime
) -> dt.datetime | None:
    """Return until when a person could act if `end` is recorded at `now`, or None if that is the end itself."""
    previous_end = term.acted_until or term.valid_to
    authority_end = now if previous_end is None else min(previous_end, now)
    return authority_end if end is not None and authority_end > max(end, term.recorded_at) else None
