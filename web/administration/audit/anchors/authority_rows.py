"""Builds the rows of authority.csv, the part of the audit export that shows who held which position.

A term of office is an appointment, or an acting order that lets a substitute work in another position. Each term has a
row as it was entered, and one for each later change. The guide in `exports.py` explains the columns.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM
from saanphaen.web.administration.audit.position_terms import causing_appointments, operators_of_records, term_capacity
from saanphaen.workflows.organization.approvals.authors import (
    authors_of_changes,
    authors_of_endings,
    authors_of_terms,
    capacities_of_changers,
)
from saanphaen.workflows.organization.models import Absence, ActingOrder, PositionAppointment, RegisterCorrection
from saanphaen.workflows.organization.positions.acting_orders import displayed_acting_kind
from saanphaen.workflows.organization.positions.term_history import (
    TermDates,
    TermHistory,
    dates_of_term,
    is_term_change,
)
from saanphaen.workflows.plans.signing.authority_evidence import classify_grant, distinct_approver

PERSON_COLUMNS: Final = ("person", "asked_by", "approved_by", "ended_by", "end_approved_by")
COLUMNS: Final = (
    "capacity",
    "person",
    "kind",
    "number",
    "dated",
    "from",
    "until",
    "entered",
    "asked_by",
    "approved_by",
    "ended_by",
    "end_approved_by",
    "change",
    "from_before",
    "until_before",
    "from_now",
    "until_now",
    "signs_as",
    "operator",
    "changed_as",
    "follows",
    "given",
)
_BATCH_SIZE: Final = 500


def authority_rows(session: Session, actor_ids: set[str]) -> Iterator[dict[str, str]]:
    """Yield the rows of all acting orders, appointments and changes.

    An appointment that the system entered is included only if its holder is in `actor_ids` or has a changed term.
    """
    changes = select(RegisterCorrection).where(is_term_change())
    relevant_people = actor_ids | {
        person_id or ""
        for person_id in session.scalars(changes.with_only_columns(RegisterCorrection.person_id).distinct())
    }
    for orders in session.scalars(select(ActingOrder).order_by(ActingOrder.id)).partitions(_BATCH_SIZE):
        yield from _term_rows(session, orders)
    for appointments in session.scalars(select(PositionAppointment).order_by(PositionAppointment.id)).partitions(
        _BATCH_SIZE
    ):
        yield from _term_rows(
            session,
            [
                appointment
                for appointment in appointments
                if appointment.recorded_by != SYSTEM.id or appointment.person_id in relevant_people
            ],
        )
    for records in session.scalars(changes.order_by(RegisterCorrection.id)).partitions(_BATCH_SIZE):
        yield from _change_rows(session, records)


def _term_rows(session: Session, terms: Sequence[PositionAppointment | ActingOrder]) -> Iterator[dict[str, str]]:
    history = TermHistory(session, {term.person_id for term in terms})
    operators = operators_of_records(session, terms)
    for term, author, ending_authors in zip(
        terms, authors_of_terms(session, terms), authors_of_endings(session, terms), strict=True
    ):
        days = _date_columns(history.original_dates(term)) | _date_columns(dates_of_term(term), "_now")
        end = {"ended_by": ending_authors[0], "end_approved_by": distinct_approver(*ending_authors)}
        yield _term_columns(term) | days | _author_columns(term, author, operators) | end


def _change_rows(session: Session, records: Sequence[RegisterCorrection]) -> Iterator[dict[str, str]]:
    history = TermHistory(session, {record.person_id or "" for record in records})
    operators = operators_of_records(session, records)
    changes = [history.change(record) for record in records]
    writers = authors_of_changes(session, records)
    capacities = capacities_of_changers(session, changes)
    causes = causing_appointments(session, changes)
    for record, change, writer, capacity in zip(records, changes, writers, capacities, strict=True):
        if isinstance(change.term, Absence):
            continue  # The acting orders of an absence have their own rows.
        # The position whose term caused this change automatically, if any.
        follows = term_capacity(causes[change.cause]) if change.cause is not None else ""
        row = {"change": str(change.kind), "changed_as": capacity, "follows": follows}
        row |= _author_columns(record, writer, operators)
        if change.term is not None and change.before is not None and change.after is not None:
            yield (
                row | _term_columns(change.term) | _date_columns(change.after) | _date_columns(change.before, "_before")
            )
        else:
            # Without the term or its full dates, only the one corrected date can be shown.
            column = "from" if record.what == "valid_from" else "until"
            yield row | {
                column: (record.after or "").replace(" ", "T"),
                f"{column}_before": record.before.replace(" ", "T"),
            }


def _term_columns(term: PositionAppointment | ActingOrder) -> dict[str, str]:
    if isinstance(term, PositionAppointment):
        return {"capacity": term_capacity(term), "kind": "appointment"}
    order_columns = {"number": term.number, "dated": str(term.dated or "")}
    return {
        "capacity": term_capacity(term),
        "kind": term.kind,
        "signs_as": displayed_acting_kind(term.kind, term.position),
        **order_columns,
    }


def _date_columns(days: TermDates, suffix: str = "") -> dict[str, str]:
    return {f"from{suffix}": days.start.isoformat(), f"until{suffix}": days.end.isoformat() if days.end else ""}


def _author_columns(
    row: PositionAppointment | ActingOrder | RegisterCorrection,
    writer: tuple[str, str],
    operators: Mapping[dt.datetime, str],
) -> dict[str, str]:
    """Return the columns that say who entered a record and when. `writer` is the requester and the approver."""
    operator = operators.get(row.recorded_at, "") if row.recorded_by == SYSTEM.id else ""
    return {
        "person": row.person_id or "",
        "entered": row.recorded_at.isoformat(),
        "asked_by": writer[0],
        "approved_by": distinct_approver(*writer),
        # who granted the term, such as `by_two` or `by_self`
        "given": str(classify_grant(row.person_id or "", *writer)),
        "operator": operator,
    }
