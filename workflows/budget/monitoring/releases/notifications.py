"""Tells the planners when a public release has ended because it showed a withdrawn entry."""

from __future__ import annotations

from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.monitoring.releases.models import DeliveryRelease
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.structure.installation_scope import planner_of


def ask_to_release_again(uow: Context, release: DeliveryRelease) -> None:
    """Notify the planners of a release's unit."""
    year = uow.session.get_one(BudgetYear, release.year_id)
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
