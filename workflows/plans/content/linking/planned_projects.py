"""Matches the proposals of an annual action plan with the projects of its development plan.

Both plans are often written in the same season, so the development plan's draft counts as well as its sealed edition.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, exists, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.annual.requests import requested_funder
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.linking.source_editions import NOT_IN_FORCE, source_for_year
from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.funders import funded_amounts, satang_of
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.name_matching import project_name_key
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.projects.amounts import requested_amounts
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.data_requests.inputs import is_signed
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork
    from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy

PROPOSAL_LINKER: Final = Hook[Callable[["UnitOfWork", "WorkingCopy", Collection[str]], None]]("proposal linker")
"""Completes the typed or imported proposals among some new objects of an action plan from the development plan."""
_NEWEST_PLAN: Final = (
    select(Document)
    .join(Cycle, Cycle.id == Document.cycle_id)
    .where(Document.unit == bindparam("unit"), Document.state.not_in(NOT_IN_FORCE), DEVELOPMENT_CYCLE)
    .where(Cycle.plan_from <= bindparam("year"), Cycle.plan_to >= bindparam("year"))
    .where(Cycle.fiscal_year <= bindparam("year"))
    .where(exists().where(ContentObject.document_id == Document.id, ContentObject.kind == Kind.PROJECT))
    .order_by(Cycle.fiscal_year.desc(), Cycle.id.desc())
    .limit(1)
)


@dataclass(frozen=True, slots=True)
class PlannedProject:
    """The project of the development plan for which a proposal requests money."""

    uid: str
    satang: int | None  # the year's amount from the same budget, or None if the plan states no readable amount
    is_in_draft: bool


@once_per_reading
def find_development_plan(session: Session, frame: PlanFrame) -> Document | None:
    """Return the newest plan with projects that covers an action plan's year, ignoring revisions for later years."""
    return session.scalar(_NEWEST_PLAN, {"unit": frame.unit, "year": to_buddhist_year(frame.fiscal_year)})


def find_drafted_plan(session: Session, frame: PlanFrame) -> Document | None:
    """Return the development plan of an action plan's year if it is still being written."""
    plan = find_development_plan(session, frame)
    return plan if plan and not is_signed(plan) else None


@once_per_reading
def planned_projects(session: Session, action_plan: Content) -> dict[str, PlannedProject]:
    """Return the planned project of each proposal that has one, by the proposal's uid. The draft takes precedence."""
    planned = {}
    for source, is_draft in source_contents(session, action_plan.frame):
        matches = match_proposals(action_plan, source)
        for proposal in action_plan.every(Project):
            if uid := matches.get(proposal.uid):
                satang = _planned_amount(source, uid, action_plan.frame, proposal.body)
                planned[proposal.uid] = PlannedProject(uid, satang, is_draft)
    return planned


def match_proposals(action_plan: Content, source: Content) -> dict[str, str]:
    """Map the uids of proposals to those of a development plan's projects.

    A picked proposal has its project's uid. Any other matches the only project of its name that is not elsewhere.
    """
    source_keys = source.map_projects(project_name_key)
    by_name: defaultdict[str, list[Item[Project]]] = defaultdict(list)
    for project in source.every(Project):
        by_name[source_keys[project.uid]].append(project)
    keys = action_plan.map_projects(project_name_key)
    matches = {}
    for proposal in action_plan.every(Project):
        if proposal.uid in source_keys:
            matches[proposal.uid] = proposal.uid
        elif key := keys[proposal.uid]:
            namesakes = [project for project in by_name[key] if _may_share_area(project.body, proposal.body)]
            if len(namesakes) == 1:
                matches[proposal.uid] = namesakes[0].uid
    return matches


@once_per_reading
def source_contents(session: Session, frame: PlanFrame) -> list[tuple[Content, bool]]:
    """Return the newest sealed edition and then the draft, each with whether it is the draft."""
    sources = []
    if edition := source_for_year(session, frame.unit, to_buddhist_year(frame.fiscal_year)):
        with suppress(SealBroken):  # Damage to the development plan must not be reported as the action plan's.
            sources.append((content_from_file(sealed_bytes(session, edition.sha256)), False))
    if drafted := find_drafted_plan(session, frame):
        sources.append((get_working_content(session, drafted), True))
    return sources


def _planned_amount(source: Content, uid: str, frame: PlanFrame, proposal: Project) -> int | None:
    unreadable_fields = {entry.field for part in source.subtree(uid) for entry in part.body.typed}
    if not requested_amounts(source.parts(uid, Activity)) or f"money.{frame.fiscal_year}" in unreadable_fields:
        return None
    amounts = (amount for amount in source.map_projects(funded_amounts)[uid] if amount.year == frame.fiscal_year)
    return satang_of(amounts, Funder(frame.level), requested_funder(frame, proposal))


def _may_share_area(first: Project, second: Project) -> bool:
    """Return False only if both name areas and none overlap. A subdistrict's code begins with its district's."""
    areas, others = (
        [place.area.removeprefix("TH-") for place in project.places if place.area] for project in (first, second)
    )
    overlaps = (area.startswith(other) or other.startswith(area) for area in areas for other in others)
    return not (areas and others) or any(overlaps)
