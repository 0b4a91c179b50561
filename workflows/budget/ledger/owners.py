"""Links the ledger's projects to offices and development issues that were recorded later.

A project from a spreadsheet may have only the names of its owner (the responsible office) and its issue (a theme of the
development plan), or neither. `YearProject.corrected` lists the fields that a planner has set by hand.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import suppress

from sqlalchemy import func, select
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.budget.ledger.command_support import lock_year, log_year_event
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.origins import match_projects
from saanphaen.workflows.budget.ledger.plan_values import fields_from_plan, set_fields_from_plan
from saanphaen.workflows.budget.ledger.projects_from_plan import project_row
from saanphaen.workflows.budget.ledger.states import LedgerAction, ProjectState
from saanphaen.workflows.budget.ledger.years import ProjectRow
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.core.search.indexing import queue_record
from saanphaen.workflows.organization.models import RegisterCorrection, Unit
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.office_names import read_office
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.linking.issues import find_issue
from saanphaen.workflows.plans.content.linking.office_codes import find_office_changes
from saanphaen.workflows.plans.content.linking.source_editions import source_for_year
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content


def is_own_office(name: str, unit: str) -> bool:
    """Return whether a name refers to the province's or cluster's own office, for which the planners act."""
    office = read_office(name, min(provinces_overlapping(unit)))
    if office.kind is UnitKind.CLUSTER:
        return office.key == unit
    return (
        bool(name)
        and office.kind is UnitKind.PROVINCE
        and not office.other_province
        and unit in provinces_overlapping(unit)
    )


def count_owned_projects(session: Session, office: str) -> int:
    """Count an office's projects in all budget years."""
    return session.scalar(select(func.count()).where(YearProject.owner == office)) or 0


def link_years(uow: Context, units: Collection[str], superseded_years: Collection[int]) -> None:
    """Link the projects in the units' budget years. Years are locked in id order, as in other commands."""
    years = select(BudgetYear.id, BudgetYear.fiscal_year).where(BudgetYear.unit.in_(units)).order_by(BudgetYear.id)
    for year_id, fiscal_year in uow.session.execute(years).all():
        _follow_merges(uow, year_id)
        link_projects(uow, year_id, is_superseded=fiscal_year in superseded_years)
    renamed = select(RegisterCorrection.unit).filter_by(what="name_th")
    owned = select(YearProject.id).join(BudgetYear).where(BudgetYear.unit.in_(units), YearProject.owner.in_(renamed))
    for project_id in uow.session.scalars(owned).all():
        queue_record(uow.session, "budget", project_id)


def link_projects(uow: Context, year_id: int, *, is_superseded: bool = False) -> None:
    """Link a year's projects to the issues and owners that are known now, keeping planners' corrections.

    If the plan `is_superseded`, the values that came from it are replaced too.
    """
    # A plan that fails its hash check is reported elsewhere, and must not stop the budget's jobs.
    with suppress(SealBroken):
        _match_plan(uow, year_id, is_superseded=is_superseded)
    _match_owners(uow, year_id)


def _follow_merges(uow: Context, year_id: int) -> None:
    """Move projects from a duplicate office to the office that it was merged into.

    This includes projects whose owner a planner chose.
    """
    duplicate = aliased(Unit)
    surviving = aliased(Unit)
    owned = (
        select(YearProject, surviving)
        .where(YearProject.year_id == year_id)
        .join(duplicate, duplicate.code == YearProject.owner)
    )
    owned = owned.join(surviving, surviving.code == duplicate.merged_into)
    if uow.session.execute(owned.limit(1)).first() is None:
        return
    lock_year(uow, year_id)
    for project, office in uow.session.execute(owned.execution_options(populate_existing=True)).all():
        _record_change(uow, project, project.owner_name, office.name_th)
        project.owner = office.code
    uow.session.flush()


def _match_owners(uow: Context, year_id: int) -> None:
    """Update the projects' owner codes after offices were added, renamed or removed by an undo."""
    session = uow.session
    named = (
        select(YearProject).filter_by(year_id=year_id, state=ProjectState.ACTIVE).where(YearProject.typed_owner != "")
    )
    rows = session.execute(named.with_only_columns(YearProject.typed_owner, YearProject.owner, YearProject.corrected))
    links = {(name, code) for name, code, corrected in rows if "owner" not in corrected}
    if not links or not (codes := find_office_changes(session, session.get_one(BudgetYear, year_id).unit, links).codes):
        return
    lock_year(uow, year_id)
    for project in session.scalars(named.execution_options(populate_existing=True)).all():
        code = codes.get((project.typed_owner, project.owner))
        if code is not None and "owner" not in project.corrected:
            _record_change(uow, project, project.owner, project.typed_owner if code else "")
            project.owner = code
    session.flush()


def _match_plan(uow: Context, year_id: int, *, is_superseded: bool) -> None:
    """Fill in the projects' missing or outdated issues and owners from the development plan."""
    session = uow.session
    active = select(YearProject).filter_by(year_id=year_id, state=ProjectState.ACTIVE, administration=False)
    incomplete = active.where((YearProject.issue_uid == "") | (YearProject.typed_owner == ""))
    if not is_superseded and session.scalar(incomplete.limit(1)) is None:
        return
    year = session.get_one(BudgetYear, year_id)
    source = source_for_year(session, year.unit, year.fiscal_year)
    if source is None and not is_superseded:
        return
    content = source.content(session) if source else None
    lock_year(uow, year_id)
    projects = session.scalars(active.execution_options(populate_existing=True)).all()
    rows = _planned_rows(content, projects) if content else {}
    for project in projects:
        row = rows.get(project.uid) or ProjectRow(project.uid, project.name, [])
        outdated = fields_from_plan(project) if is_superseded else ()
        if "issue_name" in outdated or not (project.issue_name or "issue_name" in project.corrected):
            _copy_issue_from_plan(uow, project, row)
        elif (
            content
            and project.issue_name
            and not project.issue_uid
            and (issue := find_issue(content, project.issue_name))
        ):
            _set_issue(uow, project, issue.uid, item_label(content, issue))
        if "owner_name" in outdated or not (project.owner or project.typed_owner or "owner" in project.corrected):
            _copy_owner_from_plan(uow, project, row)
    session.flush()


def _planned_rows(content: Content, projects: Sequence[YearProject]) -> dict[str, ProjectRow]:
    planned = {item.uid: item for item in content.every(Project)}
    names = {uid: item.body.name for uid, item in planned.items()}
    matches = match_projects({project.uid: project.name for project in projects}, names)
    return {uid: project_row(content, planned[plan_uid]) for uid, plan_uid in matches.items()}


def _copy_issue_from_plan(uow: Context, project: YearProject, planned: ProjectRow) -> None:
    if planned.issue_uid or project.issue_name:
        _set_issue(uow, project, planned.issue_uid, planned.issue_name)
        set_fields_from_plan(project, {*fields_from_plan(project), "issue_name"})


def _copy_owner_from_plan(uow: Context, project: YearProject, planned: ProjectRow) -> None:
    if project.typed_owner != planned.owner_name:
        _record_change(uow, project, project.typed_owner, planned.owner_name)
        project.owner = planned.owner
        project.typed_owner = planned.owner_name
        set_fields_from_plan(project, {*fields_from_plan(project), "owner_name"})


def _set_issue(uow: Context, project: YearProject, uid: str, name: str) -> None:
    project.issue_uid = uid
    if project.issue_name != name:
        _record_change(uow, project, project.issue_name, name)
        project.issue_name = name


def _record_change(uow: Context, project: YearProject, old: str, new: str) -> None:
    project.revision += 1
    queue_record(uow.session, "budget", project.id)
    log_year_event(uow, project.year_id, LedgerAction.PROJECT_CORRECTED, f"{project.name}: {old or '–'} → {new or '–'}")
