"""Records the Comptroller General's weekly spending reports and the government's spending targets.

A `scope` says for whom a record counts. Planners record for their own unit, and national offices for the whole nation.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import astuple
from decimal import Decimal
from itertools import pairwise, product
from typing import Final

from sqlalchemy import select

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.ledger.command_support import checked_text
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.monitoring.national.figures import (
    EXPENSES,
    MEASURES,
    NEWEST_FIRST,
    SpendingFigures,
    reports_visible_to,
)
from saanphaen.workflows.budget.monitoring.national.models import SpendingReport, TargetEntry, UnitSpending
from saanphaen.workflows.budget.monitoring.national.targets import MONTHS, TargetSlot, load_spending_targets
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date, start_of_fiscal_year
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.errors import N_, DomainError, NothingToChange
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.roles import group

NATIONAL_ROLES: Final = frozenset({"nesdc", "central_team"})
_MAX_PERCENT: Final = 100


class InvalidTarget(DomainError):
    """A target is not a percentage, or is lower than an earlier one. The fact `field` names it."""

    code = "spending_target_invalid"
    user_message = N_("Enter a percentage from 0 to 100. Targets are cumulative, so they cannot fall.")


def may_record(access: BudgetAccess, scope: str) -> bool:
    """Return whether a user may record reports and targets for a unit or the nation."""
    if scope == NATION:
        return access.system or any(group(role, NATION) in access.groups for role in NATIONAL_ROLES)
    return access.may_write(scope)


def lock_scope(uow: Context, scope: str) -> None:
    """Lock a scope against other writers, or raise `NotAuthorized` if the actor may not record for it."""
    if not may_record(budget_access_of(uow), scope):
        message = f"Only the planning office of {scope} may record its national figures."
        raise NotAuthorized(message, act="keep_budget", unit=scope)
    uow.session.execute(select(Unit.code).filter_by(code=scope).with_for_update(key_share=True))


def record_report(
    uow: Context,
    scope: str,
    fiscal_year: int,
    as_of: dt.date,
    units: Mapping[str, SpendingFigures],
    *,
    file_name: str = "",
    targets: Sequence[tuple[int, str, str, str]] = (),
) -> SpendingReport | None:
    """Add a report, which supersedes the scope's other reports of that date. Return None for a duplicate."""
    lock_scope(uow, scope)
    ensure_recorded_date(as_of, day_of(uow.now), start_of_fiscal_year(fiscal_year), field="as_of")
    session = uow.session
    sha256 = hashlib.sha256(json.dumps([(code, astuple(units[code])) for code in sorted(units)]).encode()).hexdigest()
    same_day = (
        select(SpendingReport).filter_by(scope=scope, as_of=as_of).where(reports_visible_to([scope], fiscal_year))
    )
    existing = session.scalar(same_day.order_by(*NEWEST_FIRST).limit(1))
    if existing and existing.sha256 == sha256 and set(targets) <= set(map(tuple, existing.targets)):
        return None
    report = SpendingReport(
        scope=scope,
        fiscal_year=fiscal_year,
        as_of=as_of,
        file_name=file_name,
        sha256=sha256,
        targets=list(targets),
        recorded_by=uow.actor.id,
        recorded_at=uow.now,
    )
    session.add(report)
    session.flush()
    for code, figures in units.items():
        row = UnitSpending(
            report_id=report.id, unit=code, budget=figures.budget, committed=figures.committed, paid=figures.paid
        )
        if capital := figures.capital:
            row.capital_budget = capital.budget
            row.capital_committed = capital.committed
            row.capital_paid = capital.paid
        session.add(row)
    session.flush()
    return report


def set_targets(
    uow: Context, scope: str, fiscal_year: int, values: Mapping[TargetSlot, Decimal | None], source: str
) -> int:
    """Enter or revise targets. None removes one, and slots that are not given stay as they are.

    Return how many changed. A new source without a change raises `NothingToChange`.
    """
    lock_scope(uow, scope)
    stored = load_spending_targets(uow.session, scope, fiscal_year).slots
    before = {slot: target.percent for slot, target in stored.items()}
    changed = {slot: percent for slot, percent in values.items() if percent != before.get(slot)}
    for slot, percent in changed.items():
        if percent is not None and not 0 <= percent <= _MAX_PERCENT:
            raise InvalidTarget(field=slot.name)
    after = {**before, **changed}
    for expense, measure in product(EXPENSES, MEASURES):
        slots = (TargetSlot(month, expense, measure) for month in MONTHS)
        series = [(slot, percent) for slot in slots if (percent := after.get(slot)) is not None]
        # Targets are cumulative, so they must not fall from one month to the next.
        for (earlier, low), (later, high) in pairwise(series):
            if high < low and changed.keys() & {earlier, later}:
                raise InvalidTarget(field=(later if later in changed else earlier).name)
    source = checked_text(source, "source", required=bool(changed))
    if not changed and source not in {"", *(target.source for target in stored.values())}:
        raise NothingToChange
    uow.session.add_all(
        TargetEntry(
            **slot._asdict(),
            scope=scope,
            fiscal_year=fiscal_year,
            percent=percent,
            source=source,
            recorded_by=uow.actor.id,
            recorded_at=uow.now,
        )
        for slot, percent in changed.items()
    )
    uow.session.flush()
    return len(changed)
