"""Prepares appointments, acting orders and corrections for display."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.display.acting_orders import acting_order_description
from saanphaen.web.core.display.change_authors import with_approver
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import bangkok_date, long_date, short_date
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.workflows.organization.approvals.authors import authors_of_endings, authors_of_terms
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment, RegisterCorrection
from saanphaen.workflows.organization.positions.corrections import UNSHOWN_COLUMNS

_END_FIELDS: Final = frozenset({"valid_to", "left_at"})
_TIMESTAMP_FIELDS: Final = _END_FIELDS | {"valid_from", "closed_at"}


@dataclass(frozen=True, slots=True)
class Term:
    """An appointment or an acting order, prepared for display."""

    id: int
    term_kind: str  # The kind of term, as the form that ends it names it: `holding` or `order`.
    person_id: str
    person: str
    position: str
    description: str  # The description of the order, or the holder's job title.
    start: dt.datetime
    end: dt.datetime | None
    now: bool
    is_over: bool
    reason: str
    is_cancelled: bool  # Cancelled before it began, or entered by mistake.
    ended: bool  # Ended explicitly, which can be undone.
    backdating_notes: Sequence[str]  # Notes on dates that were entered retroactively.
    authorship_notes: Sequence[str]  # Who entered, approved and ended the term.


def as_terms(read: Reading, rows: Sequence[PositionAppointment | ActingOrder]) -> list[Term]:
    """Prepare appointments and orders for display, with current ones first, then future ones, then past ones."""
    authors = authors_of_terms(read.session, rows)
    enders = authors_of_endings(read.session, rows)
    person_ids = {row.person_id for row in rows}.union(*authors, *enders)
    names = directory().names_then(read.session, person_ids)
    terms = []
    for row, (author, approver), ender in zip(rows, authors, enders, strict=True):
        never_started = row.valid_to is not None and row.valid_to <= row.valid_from
        is_over = never_started or (row.valid_to is not None and row.valid_to <= read.now)
        is_order = isinstance(row, ActingOrder)
        description = acting_order_description(row) if isinstance(row, ActingOrder) else row.title
        # Orders and past appointments show the name that the person had at the time.
        name_date: dt.datetime | None = None
        if is_order:
            name_date = row.recorded_at
        elif is_over:
            name_date = row.valid_to
        terms.append(
            Term(
                id=row.id,
                term_kind="order" if is_order else "holding",
                person_id=row.person_id,
                person=names.shown(row.person_id, name_date),
                position=row.position,
                description=description,
                start=row.valid_from,
                end=row.valid_to,
                now=not is_over and row.valid_from <= read.now,
                is_over=is_over,
                reason=row.end_reason,
                is_cancelled=never_started,
                ended=row.ended_by is not None,
                backdating_notes=() if never_started else tuple(_backdating_notes(row)),
                authorship_notes=tuple(_authorship_notes(row, author, approver, ender, names)),
            )
        )
    return sorted(terms, key=lambda term: (term.is_cancelled, term.is_over, not term.now))


def _backdating_notes(row: PositionAppointment | ActingOrder) -> Iterator[str]:
    """Yield notes on dates that were entered retroactively, before which the register showed something else."""
    if bangkok_date(row.recorded_at) > bangkok_date(row.valid_from):
        yield str(_("beginning entered on %(date)s", date=short_date(row.recorded_at)))
    if row.acted_until is not None:
        yield str(_("end entered on %(date)s", date=short_date(row.acted_until)))


def _authorship_notes(
    row: PositionAppointment | ActingOrder, author: str, approver: str, ender: tuple[str, str], names: HistoricalNames
) -> Iterator[str]:
    has_second_approver = approver not in {"", author}
    if has_second_approver or (isinstance(row, ActingOrder) and author != SYSTEM.id):
        yield str(_("entered by %(who)s", who=names.shown(author, row.recorded_at)))
    if has_second_approver:
        yield f"{_('Approved by')}: {names.shown(approver, row.recorded_at)}"
    if row.ended_by is not None and row.ended_by != SYSTEM.id:
        yield str(_("ended by %(who)s", who=with_approver(names, *ender, row.ended_at)))


@dataclass(frozen=True, slots=True)
class CorrectionView:
    """A correction of the field `field_name`, prepared for display."""

    field_name: str
    before: str
    after: str  # Like `before`, this is empty if the value is not stored.
    recorded_at: dt.datetime
    recorded_by: str
    reason: str
    request_id: int | None


def describe_corrections(rows: Sequence[RegisterCorrection]) -> list[CorrectionView]:
    """Prepare corrections for display, formatting timestamps as dates."""
    return [
        CorrectionView(
            field_name=row.what,
            before=_format_stored_value(row.what, row.before),
            after=_format_stored_value(row.what, row.after),
            recorded_at=row.recorded_at,
            recorded_by=row.recorded_by,
            reason=row.reason,
            request_id=row.request_id,
        )
        for row in rows
    ]


def _format_stored_value(field_name: str, stored: str | None) -> str:
    """Format a stored value of the register, or return "" if it is no longer known."""
    if stored is None or field_name in UNSHOWN_COLUMNS:
        return ""
    if field_name == "owes_data":
        return str(_("yes") if stored == str(True) else _("no"))
    if field_name == "sector":
        return str(labels.SECTORS.get(stored) or _("not invited"))
    if field_name not in _TIMESTAMP_FIELDS or not stored:
        return stored or "–"
    moment = dt.datetime.fromisoformat(stored)
    return long_date(moment - dt.timedelta(microseconds=1) if field_name in _END_FIELDS else moment)
