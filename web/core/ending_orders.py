"""Which acting orders end because an act ends positions: read off a trial of it, for whoever approves."""

from __future__ import annotations

from collections.abc import Callable

from flask_babel import gettext as _
from sqlalchemy import event
from sqlalchemy.orm.attributes import get_history

from engine import UnitOfWork
from web.core.composition import directory
from web.text.formatting import period
from web.text.template_texts import language
from workflows.organization.acting import signing_kind
from workflows.organization.departures import orders_with, over_at
from workflows.organization.models import ActingOrder, Holding
from workflows.organization.titles import acting_title


def orders_ended_by(trial: UnitOfWork, do: Callable[[UnitOfWork], object]) -> list[str]:
    """Do an act, and return a line for each order that ends with the positions that it ends."""
    session = trial.session
    changed: set[Holding | ActingOrder] = set()

    def note(*_flush: object) -> None:
        terms = (row for row in session.dirty if isinstance(row, Holding | ActingOrder))
        changed.update(row for row in terms if get_history(row, "valid_to").has_changes())

    event.listen(session, "before_flush", note)
    try:
        do(trial)
        session.flush()
    finally:
        event.remove(session, "before_flush", note)
    ends = [(row, end) for row in changed if isinstance(row, Holding) and (end := over_at(row)) is not None]
    orders = {row for row in changed if ends and isinstance(row, ActingOrder) and row.ended_by is not None}
    orders.update(order for holding, end in ends for order in orders_with(session, holding, end))
    return [_said(trial, order) for order in sorted(orders, key=lambda order: order.id)]


def _said(trial: UnitOfWork, order: ActingOrder) -> str:
    name = directory().names_of(trial.session, [order.person_id])[order.person_id]
    title = directory().group_title(trial.session, order.position)
    how = acting_title(signing_kind(order.kind, order.position), title, language=language())
    parts = filter(None, [name, how, order.number, period(order.valid_from, order.valid_to)])
    return str(_("This order ends with it: %(order)s", order=" · ".join(parts)))
