"""Builds the rows of authority.csv: each term of office as it was entered, and then each later change."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import SYSTEM
from web.administration.audit.position_terms import capacity_of, causes_of, operators_of
from workflows.organization.approvals.authors import authors_of, capacities_of_changers, changers_of, enders_of
from workflows.organization.models import Absence, ActingOrder, Correction, Holding
from workflows.organization.positions.acting_orders import signing_kind
from workflows.organization.positions.term_history import Days, TermHistory, days_of, is_change
from workflows.plans.signing.authority_evidence import how_given, second_of

OF_PEOPLE: Final = ("person", "asked_by", "approved_by", "ended_by", "end_approved_by")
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
_AT_ONCE: Final = 500


def authority_rows(session: Session, actor_ids: set[str]) -> Iterator[dict[str, str]]:
    """Yield the rows of all acting orders, appointments and changes.

    An appointment that the system entered is included only if its holder is in `actor_ids` or has a changed term.
    """
    changes = select(Correction).where(is_change())
    relevant_people = actor_ids | {
        person_id or "" for person_id in session.scalars(changes.with_only_columns(Correction.person_id).distinct())
    }
    for orders in session.scalars(select(ActingOrder).order_by(ActingOrder.id)).partitions(_AT_ONCE):
        yield from _entries(session, orders)
    for appointments in session.scalars(select(Holding).order_by(Holding.id)).partitions(_AT_ONCE):
        yield from _entries(
            session,
            [
                appointment
                for appointment in appointments
                if appointment.recorded_by != SYSTEM.id or appointment.person_id in relevant_people
            ],
        )
    for records in session.scalars(changes.order_by(Correction.id)).partitions(_AT_ONCE):
        yield from _changes(session, records)


def _entries(session: Session, terms: Sequence[Holding | ActingOrder]) -> Iterator[dict[str, str]]:
    history = TermHistory(session, {term.person_id for term in terms})
    operators = operators_of(session, terms)
    for term, author, ender in zip(terms, authors_of(session, terms), enders_of(session, terms), strict=True):
        days = _days(history.entered(term)) | _days(days_of(term), "_now")
        end = {"ended_by": ender[0], "end_approved_by": second_of(*ender)}
        yield _what(term) | days | _written(term, author, operators) | end


def _changes(session: Session, records: Sequence[Correction]) -> Iterator[dict[str, str]]:
    history = TermHistory(session, {record.person_id or "" for record in records})
    operators = operators_of(session, records)
    changes = [history.change(record) for record in records]
    writers = changers_of(session, records)
    capacities = capacities_of_changers(session, changes)
    causes = causes_of(session, changes)
    for record, change, writer, capacity in zip(records, changes, writers, capacities, strict=True):
        if isinstance(change.term, Absence):
            continue  # The acting orders of an absence have their own rows.
        follows = capacity_of(causes[change.cause]) if change.cause is not None else ""
        row = {"change": str(change.how), "changed_as": capacity, "follows": follows}
        row |= _written(record, writer, operators)
        if change.term is not None and change.before is not None and change.after is not None:
            yield row | _what(change.term) | _days(change.after) | _days(change.before, "_before")
        else:
            column = "from" if record.what == "valid_from" else "until"
            yield row | {
                column: (record.after or "").replace(" ", "T"),
                f"{column}_before": record.before.replace(" ", "T"),
            }


def _what(term: Holding | ActingOrder) -> dict[str, str]:
    if isinstance(term, Holding):
        return {"capacity": capacity_of(term), "kind": "appointment"}
    order_columns = {"number": term.number, "dated": str(term.dated or "")}
    return {
        "capacity": capacity_of(term),
        "kind": term.kind,
        "signs_as": signing_kind(term.kind, term.position),
        **order_columns,
    }


def _days(days: Days, suffix: str = "") -> dict[str, str]:
    return {f"from{suffix}": days.start.isoformat(), f"until{suffix}": days.end.isoformat() if days.end else ""}


def _written(
    row: Holding | ActingOrder | Correction, writer: tuple[str, str], operators: Mapping[dt.datetime, str]
) -> dict[str, str]:
    """Return the columns that say who entered a record and when. `writer` is the requester and the approver."""
    operator = operators.get(row.recorded_at, "") if row.recorded_by == SYSTEM.id else ""
    return {
        "person": row.person_id or "",
        "entered": row.recorded_at.isoformat(),
        "asked_by": writer[0],
        "approved_by": second_of(*writer),
        "given": str(how_given(row.person_id or "", *writer)),
        "operator": operator,
    }
