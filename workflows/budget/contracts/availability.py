"""Refuses a contract that was signed, or raised, when its money was no longer available.

A year's money is available until 30 September. After that, only money that is carried over can be contracted, until
the carry-over ends. That is the money of a cancelled contract, or money that a planner has kept with a reason.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from contextlib import contextmanager

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.contracts.errors import SignedTooLate
from saanphaen.workflows.budget.contracts.shares import ProjectContracts
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.balances.expiry import amounts_before_expiry
from saanphaen.workflows.budget.ledger.contracts.values import Contract, Terms
from saanphaen.workflows.budget.ledger.models import YearActivity
from saanphaen.workflows.core.calendar import day_of


@contextmanager
def signing_in_time(
    uow: UnitOfWork,
    current: ProjectContracts,
    terms: Terms,
    replaces: Contract | None = None,
    changed_on: dt.date | None = None,
) -> Iterator[None]:
    """Raise `SignedTooLate` if the terms that the block stores need such money. The caller must then roll back."""
    yield
    today = day_of(uow.now)
    is_newly_dated = replaces is None or replaces.terms.signed_on != terms.signed_on
    for key, share in terms.shares.items():
        if (payer := current.payers.get(key)) is None:
            continue
        before = payer.ledger
        if replaces is None or (is_newly_dated and terms.signed_on > before.last_day):
            day, field, added = terms.signed_on, "signed_on", share
        else:
            held = sum(amount for old, amount in replaces.terms.shares.items() if current.resolve(old) == key)
            day, field, added = changed_on or terms.signed_on, "changed_on" if changed_on else "value", share - held
        if day <= before.last_day or added <= 0:
            continue
        after = load_year_position(uow.session, uow.session.get_one(YearActivity, payer.id).year_id)
        carried, uncovered = _carry_over(after, payer.id, today)
        if added > carried or uncovered > _carry_over(before, payer.id, today)[1]:
            raise SignedTooLate(field=field, fiscal_year=key.fiscal_year, limit=before.last_day)
        if day > before.carry_until:
            raise SignedTooLate(field=field, fiscal_year=key.fiscal_year, limit=before.carry_until)


def _carry_over(position: YearPosition, activity_id: int, today: dt.date) -> tuple[int, int]:
    """Return what an activity carries over, and its commitments beyond what is left of that."""
    amounts = amounts_before_expiry(position, today)[position.settled_with(activity_id)[0]]
    committed = position.spending_position(activity_id).stated_committed or 0
    return amounts.carried, max(0, committed - amounts.still_carried)
