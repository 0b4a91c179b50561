"""Relates the ledger's projects to those of development plans and action plans, in both directions.

A project keeps its uid from the plan to the ledger. One that came from a spreadsheet has a uid of its own, and is
recognised by its name if exactly one project on each side has that name.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter, defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.plans.content.models import SealedProject
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.name_matching import matching_key
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.models import Cycle, Document, Edition, PlanFile
from saanphaen.workflows.plans.registration.models import Registration
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import VOID_STATES, DocumentState, EditionState, FileRole


@dataclass(frozen=True, slots=True)
class PlanEntry:
    """A project in a sealed (read-only) edition of a plan."""

    document: Document
    cycle: str  # the cycle's code
    edition: int
    file_id: int  # The id of the edition's content file.
    sha256: str
    uid: str
    submitted_on: dt.date | None  # None for a registered plan, which was approved outside this application.
    announced_on: dt.date | None  # for a registered plan, the date of its approval


class ProjectOrigin(NamedTuple):
    """The plans that contain a project of the ledger."""

    plan: PlanEntry | None
    action_plan: PlanEntry | None


class LedgerEntry(NamedTuple):
    """A project in one budget year."""

    fiscal_year: int
    year_id: int
    project_id: int


def match_projects(ledger_names: Mapping[str, str], plan_names: Mapping[str, str]) -> dict[str, str]:
    """Map the uids of one year's projects to their uids in a plan. Both arguments hold names by uid."""
    matches = {uid: uid for uid in ledger_names if uid in plan_names}
    keys = {uid: matching_key(name) for uid, name in ledger_names.items() if uid not in matches}
    if not keys:
        return matches
    counts = Counter(keys.values())
    plan_uids_by_name = defaultdict(list)
    for uid in plan_names.keys() - matches.keys():
        plan_uids_by_name[matching_key(plan_names[uid])].append(uid)
    return matches | {
        uid: plan_uids_by_name[key][0] for uid, key in keys.items() if counts[key] == len(plan_uids_by_name[key]) == 1
    }


def find_project_origin(session: Session, project: YearProject) -> ProjectOrigin:
    """Return the plans that contain a project, in at most four queries. The caller checks their visibility."""
    year = session.get_one(BudgetYear, project.year_id)
    has_project = select(SealedProject.uid).filter_by(sha256=PlanFile.sha256, uid=project.uid).exists()
    is_submission = (Document.id == year.document_id) & (Edition.number == year.edition_number)
    covers_year = DEVELOPMENT_CYCLE & (Cycle.plan_from <= year.fiscal_year) & (Cycle.plan_to >= year.fiscal_year)
    is_valid = Document.state.not_in((DocumentState.REJECTED, *VOID_STATES, DocumentState.UNCHANGED))
    announced_on = func.coalesce(Registration.approved_on, Document.announced_on)
    editions = session.execute(
        select(Document, Cycle.code, Edition.number, PlanFile.id, PlanFile.sha256, announced_on, has_project)
        .join_from(Document, Cycle, Cycle.id == Document.cycle_id)
        .join(Edition, Edition.document_id == Document.id)
        .join(PlanFile, PlanFile.edition_id == Edition.id)
        .outerjoin(Registration, Registration.document_id == Document.id)
        .where(Document.unit == year.unit, is_submission | (covers_year & is_valid))
        .where(Edition.state != EditionState.DRAFT, PlanFile.role == FileRole.CONTENT)
        .order_by(has_project.desc(), Document.submitted_at.is_(None), Cycle.fiscal_year > year.fiscal_year)
        .order_by(Cycle.fiscal_year.desc(), Cycle.id.desc(), Edition.number.desc())
    ).all()

    def find_entry(*, is_action_plan: bool) -> PlanEntry | None:
        row = next((row for row in editions if row[0].is_action_plan == is_action_plan), None)
        if row is None:
            return None
        document, cycle, number, file_id, sha256, announced, is_listed = row
        uid: str | None = None
        if is_listed:
            uid = project.uid
        elif not is_action_plan:
            uid = _find_uid_by_name(session, project, sha256)
        if not uid:
            return None
        submitted = day_of(document.submitted_at) if document.submitted_at and not document.is_registered else None
        return PlanEntry(
            document=document,
            cycle=cycle,
            edition=number,
            file_id=file_id,
            sha256=sha256,
            uid=uid,
            submitted_on=submitted,
            announced_on=announced,
        )

    return ProjectOrigin(find_entry(is_action_plan=False), find_entry(is_action_plan=True))


def ledger_entries(
    session: Session, document: Document, access: BudgetAccess, content: Content | None = None
) -> dict[str, list[LedgerEntry]]:
    """Return the readable ledger projects by their uid in a plan's `content`, which defaults to its working copy.

    For an action plan, the projects come from its year. For a development plan, they come from its period and the
    previous one.
    """
    if document.is_action_plan:
        in_period = BudgetYear.fiscal_year == Cycle.fiscal_year
    else:
        plan_years = Cycle.plan_to - Cycle.plan_from + 1
        in_period = BudgetYear.fiscal_year.between(Cycle.plan_from - plan_years, Cycle.plan_to)
    rows = session.execute(
        select(BudgetYear.fiscal_year, YearProject)
        .join_from(BudgetYear, YearProject)
        .join(Cycle, in_period)
        .where(
            Cycle.id == document.cycle_id, BudgetYear.unit == document.unit, YearProject.state != ProjectState.DROPPED
        )
        .order_by(BudgetYear.fiscal_year)
    )
    years: defaultdict[int, list[YearProject]] = defaultdict(list)
    for fiscal_year, project in rows:
        years[fiscal_year].append(project)
    if not years:
        return {}
    planned = {item.uid: item.body.name for item in (content or get_working_content(session, document)).every(Project)}
    reads_all = access.may_read(document.unit)
    entries = defaultdict(list)
    for fiscal_year, projects in years.items():
        uids = match_projects({project.uid: project.name for project in projects}, planned)
        for project in projects:
            if project.uid in uids and (reads_all or project.owner in access.offices):
                entries[uids[project.uid]].append(LedgerEntry(fiscal_year, project.year_id, project.id))
    return dict(entries)


def _find_uid_by_name(session: Session, project: YearProject, sha256: str) -> str | None:
    query = select(SealedProject.uid, SealedProject.name).filter_by(sha256=sha256)
    planned = {row.uid: row.name for row in session.execute(query)}
    if matching_key(project.name) not in map(matching_key, planned.values()):
        return None
    recorded = select(YearProject.uid, YearProject.name).filter_by(year_id=project.year_id)
    ledger_names = {
        row.uid: row.name for row in session.execute(recorded.where(YearProject.state != ProjectState.DROPPED))
    }
    return match_projects(ledger_names, planned).get(project.uid)
