"""Records, corrects and withdraws site visits to projects, and assigns their follow-up.

A finished project is checked after one and three years. A visit answers such a check if it has a verdict, which says
whether the project's outputs are in use.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import audit_columns, checked_text, lock_year, reschedule_checks
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound, InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import (
    BudgetAccess,
    budget_access_of,
    readable_project,
    readable_year,
)
from saanphaen.workflows.budget.ledger.spans import load_spans, start_of_work
from saanphaen.workflows.budget.monitoring.reports.recording import may_report
from saanphaen.workflows.budget.monitoring.reports.tasks import staffed_positions
from saanphaen.workflows.budget.monitoring.signals.commands import is_planner_or_leader, require_date_within_next_year
from saanphaen.workflows.budget.monitoring.visits.checks import project_checks
from saanphaen.workflows.budget.monitoring.visits.errors import CheckNotOpen, FollowUpAssigned, FollowUpDone
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.monitoring.visits.states import UsageVerdict
from saanphaen.workflows.budget.monitoring.visits.tasks import VISIT
from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, ensure_recorded_date
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.files.erasure import erase_files
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.organization.structure.installation_scope import planner_of


@dataclass(frozen=True, slots=True)
class NewVisit:
    """The entered details of a visit. A verdict answers the check after completion that is open on that day."""

    visited_on: dt.date
    visitors: str
    finding: str
    verdict: str = ""


class Site(NamedTuple):
    """A project that a user may read, with the user's permissions for its visits."""

    year: BudgetYear
    project: YearProject
    access: BudgetAccess

    def may_edit(self, visit: Visit | None = None) -> bool:
        """Return whether the user may record a visit, or change the given visit.

        Planners, leaders and the project's owner record visits. Only planners can change another position's visits.
        """
        may_record = may_report(self.access, self.year, self.project) or is_planner_or_leader(
            self.access, self.year.unit
        )
        # `capacity` holds the position in which the visit's author was working.
        is_own_visit = visit is None or split_capacity(visit.capacity)[0] in self.access.groups
        return may_record and (is_own_visit or self.access.may_write(self.year.unit))

    def require_edit(self, visit: Visit | None = None) -> None:
        """Raise `NotAuthorized` unless the person may record a visit, or change this one."""
        if not self.may_edit(visit):
            message = "This position may not record or change this site visit."
            raise NotAuthorized(message, act="keep_budget", unit=self.year.unit)


def load_project_site(session: Session, year_id: int, project_id: int, access: BudgetAccess) -> Site:
    """Return the `Site` of a project that the user may read, or raise `BudgetNotFound`."""
    year = readable_year(session, year_id, access, require_full_access=False)
    return Site(year, readable_project(session, year, project_id, access), access)


def readable_visit(session: Session, year_id: int, visit_id: int, access: BudgetAccess) -> tuple[Site, Visit]:
    """Return a visit that the user may read, with its site, or raise `BudgetNotFound`."""
    visit = session.get(Visit, visit_id, populate_existing=True) if is_valid_id(visit_id) else None
    if visit is None or visit.withdrawn:
        raise BudgetNotFound(visit_id=visit_id)
    return load_project_site(session, year_id, visit.project_id, access), visit


def editable_visit(uow: UnitOfWork, year_id: int, visit_id: int) -> tuple[Site, Visit]:
    """Lock the year and return a visit, or raise `BudgetNotFound` or `NotAuthorized`."""
    access = budget_access_of(uow)
    lock_year(uow, readable_year(uow.session, year_id, access, require_full_access=False).id)
    site, visit = readable_visit(uow.session, year_id, visit_id, access)
    site.require_edit(visit)
    return site, visit


def record_visit(uow: UnitOfWork, year_id: int, project_id: int, new: NewVisit) -> int:
    """Record a visit and return its id. Sending the same visit again returns the first."""
    site = load_project_site(uow.session, year_id, project_id, budget_access_of(uow))
    site.require_edit()
    lock_year(uow, year_id)
    values = {"project_id": project_id, **_validated_values(uow, site, new)}
    if existing_id := uow.session.scalar(
        select(Visit.id).filter_by(**values, recorded_by=uow.actor.id, withdrawn=False)
    ):
        return existing_id
    visit = Visit(**audit_columns(uow, year_id), **values, check_years=_answered_check(uow, site, new))
    uow.session.add(visit)
    reschedule_checks(uow, year_id)
    return visit.id


def correct_visit(uow: UnitOfWork, year_id: int, visit_id: int, new: NewVisit) -> bool:
    """Replace a visit's details, and record who changed them. Return whether anything changed."""
    site, visit = editable_visit(uow, year_id, visit_id)
    values = _validated_values(uow, site, new, visit.visited_on)
    if all(getattr(visit, name) == value for name, value in values.items()):
        return False
    if (new.visited_on, bool(new.verdict)) != (visit.visited_on, bool(visit.verdict)):
        visit.check_years = _answered_check(uow, site, new, visit)
    for name, value in values.items():
        setattr(visit, name, value)
    visit.changed_by = uow.actor.id
    visit.changed_at = uow.now
    reschedule_checks(uow, year_id)
    return True


def withdraw_visit(uow: UnitOfWork, year_id: int, visit_id: int, reason: str = "") -> None:
    """Mark a visit as recorded in error, delete its photographs and cancel its follow-up."""
    _site, visit = editable_visit(uow, year_id, visit_id)
    VISIT.withdraw(uow, visit, reason or "บันทึกการลงพื้นที่ถูกถอนแล้ว")
    visit.withdrawn = True
    visit.changed_by = uow.actor.id
    visit.changed_at = uow.now
    erase_files(uow, (sha256 for photo in visit.photos for sha256 in (photo.sha256, photo.small_sha256)))
    visit.photos.clear()
    note_withdrawal(uow, "visit", visit_id, reason)
    reschedule_checks(uow, year_id)


def assign_follow_up(uow: UnitOfWork, year_id: int, visit_id: int, request: str, due_on: dt.date) -> bool:
    """Give the project's owner a task. The planners get it if the owner has no account.

    Return False if the same task is already open.
    """
    (year, project, _access), visit = editable_visit(uow, year_id, visit_id)
    request = checked_text(request, "follow_up", required=True)
    require_date_within_next_year(uow, due_on, "due_on")
    if visit.follow_up:
        open_tasks = (uow.tasks.get(task.id) for task in VISIT.open_tasks(uow, visit))
        if visit.follow_up == request and any(task.variables.get("due") == due_on.isoformat() for task in open_tasks):
            return False
        raise FollowUpAssigned
    position = staffed_positions(uow, [project.owner]).get(project.owner) or planner_of(year.unit)
    visit.follow_up = request
    VISIT.start(uow, visit, year.unit, project.name, {"position": position, "due": due_on.isoformat()})
    return True


def withdraw_follow_up(uow: UnitOfWork, year_id: int, visit_id: int, instance_id: int, reason: str) -> None:
    """Cancel the follow-up that runs as this instance, so that the visit can get another."""
    uow.instances.hold(str(instance_id))  # Completing the task takes this lock first too.
    _site, visit = editable_visit(uow, year_id, visit_id)
    if not visit.follow_up or visit.process_instance_id != instance_id:
        raise NothingToWithdraw
    if visit.follow_up_result is not None:
        raise FollowUpDone
    VISIT.withdraw(uow, visit, reason)
    visit.follow_up = ""
    note_withdrawal(uow, "visit-follow-up", visit_id, reason)


def earliest_visit_day(session: Session, project: YearProject, today: dt.date) -> EventDay:
    """Return the first day on which a project can have been visited."""
    year = session.get_one(BudgetYear, project.year_id)
    return start_of_work(load_spans(session, [year.id]), project.id, year.fiscal_year, worked_on=today)


def _validated_values(
    uow: UnitOfWork, site: Site, new: NewVisit, stored_day: dt.date | None = None
) -> dict[str, object]:
    today = day_of(uow.now)
    earliest = earliest_visit_day(uow.session, site.project, today)
    ensure_recorded_date(new.visited_on, today, earliest, field="visited_on", stored=stored_day)
    if new.verdict not in ("", *UsageVerdict):
        raise InvalidEntry(field="verdict")
    texts = {name: checked_text(getattr(new, name), name, required=True) for name in ("visitors", "finding")}
    return {"visited_on": new.visited_on, "verdict": new.verdict, **texts}


def _answered_check(uow: UnitOfWork, site: Site, new: NewVisit, visit: Visit | None = None) -> int | None:
    """Return the `years` of the check that a visit's verdict answers, or None without a verdict."""
    if not new.verdict:
        return None
    for check in project_checks(uow.session, site.project, day_of(uow.now)):
        if check.visit in (None, visit) and check.accepts(new.visited_on):
            return check.years
    raise CheckNotOpen(field="verdict")
