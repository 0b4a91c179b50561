"""Reads project changes, their decisions, and the standby projects.

A change is a request to edit, cancel or fund projects. A standby project was rated Y2 in national screening, which
means that it waits for money to become free.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import YearPosition
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.ledger.states import ProjectState, ScreeningOutcome
from saanphaen.workflows.budget.project_changes.errors import ChangePending
from saanphaen.workflows.budget.project_changes.models import ChangeDecision, ChangedProject, ProjectChange
from saanphaen.workflows.budget.project_changes.values import SIGNED_ORDER, ChangeState, ProjectDifference
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.organization.approvals.models import ApprovalRequest, RequestState
from saanphaen.workflows.plans.paper_records.recording import task_request_subject


@dataclass(frozen=True, slots=True)
class StandbyProject:
    """A Y2 project with the amounts that its activities still need, by activity uid."""

    project: YearProject
    needs: dict[str, int]

    def split(self, amount: int | None) -> dict[str, int]:
        """Divide an amount among the activities in order.

        Without an amount, each activity gets all that it needs. The last activity gets any excess.
        """
        remaining = sum(self.needs.values()) if amount is None else amount
        gains = {}
        for index, (uid, need) in enumerate(self.needs.items(), 1):
            gains[uid] = remaining if index == len(self.needs) else min(remaining, need)
            remaining -= gains[uid]
        return {uid: gain for uid, gain in gains.items() if gain}


@dataclass(frozen=True, slots=True)
class ReportEntry:
    """A change with the decision that counts for each step."""

    change: ProjectChange
    decisions: dict[str, ChangeDecision]


def readable_changes(year: BudgetYear, access: BudgetAccess, project_uid: str = "") -> Select[ProjectChange]:
    """Select a year's changes, newest first.

    An office may read only the changes that it submitted or that concern its projects.
    """
    query = select(ProjectChange).filter_by(year_id=year.id).order_by(ProjectChange.number.desc())
    linked = select(ChangedProject.change_id)
    if not access.may_read(year.unit):
        office_change_ids = linked.where(ChangedProject.uid.in_(select(YearProject.uid).where(access.projects(year))))
        query = query.where(ProjectChange.id.in_(office_change_ids) | ProjectChange.requester.in_(access.groups))
    return query.where(ProjectChange.id.in_(linked.filter_by(uid=project_uid))) if project_uid else query


def readable_change(session: Session, change_id: int, access: BudgetAccess) -> tuple[ProjectChange, BudgetYear]:
    """Return a change with its year, or raise `BudgetNotFound`."""
    if is_valid_id(change_id) and (change := session.get(ProjectChange, change_id)):
        year = session.get_one(BudgetYear, change.year_id)
        if session.scalar(readable_changes(year, access).filter_by(id=change_id)):
            return change, year
    raise BudgetNotFound(change_id=change_id)


def readable_projects(change: ProjectChange, year: BudgetYear, access: BudgetAccess) -> list[ProjectDifference]:
    """Return the differences of a change that a user may read. An office sees only its own projects."""
    reads_all = access.may_read(year.unit)
    return [
        difference
        for difference in change.proposal.projects
        if reads_all or access.offices & {difference.before.brief.owner, difference.after.brief.owner}
    ]


def pending_changes(session: Session, year_id: int) -> dict[str, int]:
    """Return the ids of a year's pending changes by project uid."""
    query = select(ChangedProject.uid, ChangedProject.change_id).join(ProjectChange)
    query = query.where(ProjectChange.year_id == year_id, ProjectChange.state == ChangeState.PENDING)
    return {row.uid: row.change_id for row in session.execute(query)}


def why_not_change_project(pending_id: int | None) -> ChangePending | None:
    """Refuse to change a project that has a pending change, so that no body decides on values that another replaces.

    It does not check permission.
    """
    return ChangePending(change_id=pending_id) if pending_id else None


def change_decisions_by_step(session: Session, change_id: int) -> dict[str, ChangeDecision]:
    """Return the last decision of each step."""
    query = select(ChangeDecision).filter_by(change_id=change_id).order_by(ChangeDecision.id)
    return {decision.step: decision for decision in session.scalars(query)}


def is_paper_decision(session: Session, task_id: str) -> bool:
    """Return whether a task is decided by a confirmed paper record. An added approval stores no decision of its own."""
    stored = select(ChangeDecision.request_id).filter_by(task_id=task_id)
    signed_orders = select(ApprovalRequest.id).filter_by(
        subject=task_request_subject(task_id), kind=SIGNED_ORDER, state=RequestState.APPROVED
    )
    return session.scalar(stored) is not None or session.scalar(signed_orders) is not None


def standby_projects(session: Session, year_id: int, position: YearPosition) -> list[StandbyProject]:
    """Return the Y2 projects that need funds in rank order, counting what pending changes will give them."""
    pending = session.scalars(select(ProjectChange).filter_by(year_id=year_id, state=ChangeState.PENDING))
    promised = {uid: gain for change in pending for uid, gain in change.proposal.amounts.items() if gain > 0}
    query = (
        select(YearProject, YearActivity)
        .join(YearActivity, YearActivity.project_id == YearProject.id)
        .where(
            YearActivity.year_id == year_id,
            YearActivity.outcome == ScreeningOutcome.Y2,
            YearActivity.state == ProjectState.ACTIVE,
        )
        .order_by(YearProject.rank.nulls_last(), YearProject.id, YearActivity.position)
    )
    standby_by_id: dict[int, StandbyProject] = {}
    for project, activity in session.execute(query):
        money = position.activity_or_pool(activity.id)
        need = (activity.supported or 0) - (money.budget or 0) - money.released - promised.get(activity.uid, 0)
        if need > 0:
            standby_by_id.setdefault(project.id, StandbyProject(project, {})).needs[activity.uid] = need
    return list(standby_by_id.values())


def report_entries(
    session: Session, year_id: int, states: Collection[ChangeState] = tuple(ChangeState)
) -> list[ReportEntry]:
    """Return a year's changes in the order of their numbers. The caller checks the permission."""
    conditions = (ProjectChange.year_id == year_id, ProjectChange.state.in_(states))
    changes = session.scalars(select(ProjectChange).where(*conditions).order_by(ProjectChange.number))
    entries = {change.id: ReportEntry(change, {}) for change in changes}
    for decision in session.scalars(
        select(ChangeDecision).where(ChangeDecision.change_id.in_(entries)).order_by(ChangeDecision.id)
    ):
        entries[decision.change_id].decisions[decision.step] = decision
    return list(entries.values())
