"""Notifies the person who sent a change of its outcome."""

from __future__ import annotations

from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.values import ChangeState
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.custom_cases import case_business_key
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.units import get_unit

# "Project change request no."
SUBJECT: Final = "คำขอเปลี่ยนแปลงโครงการที่"


def change_title(year: BudgetYear, change: ProjectChange) -> str:
    """Return the title of a change."""
    return f"{SUBJECT} {change.number}/{year.fiscal_year}"


def business_key(session: Session, change: ProjectChange) -> str:
    """Return the name of a change in tasks and notifications."""
    year = session.get_one(BudgetYear, change.year_id)
    return case_business_key(change_title(year, change), get_unit(session, year.unit).name_th)


def notify_requester(uow: Context, change: ProjectChange) -> None:
    """Notify the requester of the outcome, unless the requester has just recorded it."""
    if change.recorded_by == uow.actor.id or uow.session.get(Person, change.recorded_by) is None:
        return
    # The notification's text is built from these facts. "as" is the recipient's relation, and "how" the outcome.
    facts = {
        "business_key": business_key(uow.session, change),
        "as": "concerned",
        "how": "cancelled" if change.state in {ChangeState.WITHDRAWN, ChangeState.STOPPED} else str(change.state),
        "reason": change.note,
        "project_change": change.id,
        "group": change.requester,
    }
    key = f"{change.reference}:{change.state}:{uow.now.isoformat()}"
    notice = Notice(person_id=change.recorded_by, kind=MessageKind.OWN_MATTER, key=key, facts=facts, urgent=True)
    notify(uow.session, [notice], now=uow.now)
