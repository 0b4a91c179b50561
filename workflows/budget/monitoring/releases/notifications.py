"""Tells the planners when a public release may show withdrawn figures. The release itself never changes."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import select

from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerStatement, Withdrawal
from saanphaen.workflows.budget.monitoring.releases.queries import current_release
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.structure.installation_scope import planner_of


def notify_of_outdated_release(uow: Context, year_id: int, report_ids: Collection[int] = ()) -> None:
    """Ask the planners to release again if the release contains one of these reports, or a withdrawn statement.

    They are told once a release.
    """
    release = current_release(uow.session, year_id)
    if release is None:
        return
    published = select(ProgressReport.id).where(
        ProgressReport.id.in_(report_ids), ProgressReport.recorded_at <= release.recorded_at
    )
    withdrawn = select(Withdrawal.id).where(
        Withdrawal.year_id == year_id,
        Withdrawal.statement_id == LedgerStatement.id,
        Withdrawal.recorded_at > release.recorded_at,
        LedgerStatement.recorded_at <= release.recorded_at,
    )
    if not uow.session.scalar(select(published.exists() | withdrawn.exists())):
        return
    year = uow.session.get_one(BudgetYear, year_id)
    position = planner_of(year.unit)
    facts = {"as": "concerned", "group": position, "released_year": year.id}
    people = sorted({holder.person for holder in holders_of_any(uow.session, [position], uow.now)})
    notices = [
        Notice(
            person_id=person, kind=MessageKind.RELEASE_OUTDATED, key=f"release:{release.id}", facts=facts, urgent=True
        )
        for person in people
    ]
    notify(uow.session, notices, now=uow.now)
