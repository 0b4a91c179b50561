"""Lists what a partner's commitment can support, and the offices that can follow it up.

A commitment is a promise of money or help for a project or a development issue (a theme of the plan).
"""

from __future__ import annotations

from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.core.places.geography import cluster_of, provinces
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.permissions import OWNER_ROLES
from saanphaen.workflows.participation.opinions import public_queries
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Issue, Project
from saanphaen.workflows.plans.content.publication.editions import approved_edition, find_public_content
from saanphaen.workflows.plans.content.queries import load_shown_content
from saanphaen.workflows.plans.handover.shown_edition import choose_version

_RECENT: Final = 3  # the number of recent plans and budget years to search


class CommitmentTarget(NamedTuple):
    """An issue or a project. A project in the budget has its latest fiscal year."""

    name: str
    is_issue: bool = False
    fiscal_year: int | None = None


def commitment_targets(session: Session, unit: str) -> dict[str, CommitmentTarget]:
    """Return the issues and projects of a unit's recent budget years and plans by uid, issues first."""
    targets: dict[str, CommitmentTarget] = {}
    years = select(BudgetYear).filter_by(unit=unit).order_by(BudgetYear.fiscal_year.desc()).limit(_RECENT)
    for year in session.scalars(years).all():
        projects = select(YearProject).filter_by(year_id=year.id, state=ProjectState.ACTIVE, administration=False)
        for project in session.scalars(projects.order_by(YearProject.id)):
            targets.setdefault(project.uid, CommitmentTarget(project.name, fiscal_year=year.fiscal_year))
            targets.setdefault(project.issue_uid, CommitmentTarget(project.issue_name, is_issue=True))
    for plan in list(public_queries.plans_of(session, session.get_one(Unit, unit)).values())[:_RECENT]:
        content = find_public_content(session, plan, approved_edition(session, plan)) or load_shown_content(
            session, plan, choose_version(session, plan)
        )
        for item in content.items.values():
            if isinstance(item.body, Issue | Project):
                targets.setdefault(item.uid, CommitmentTarget(item_label(content, item), isinstance(item.body, Issue)))
    return {
        uid: target
        for uid, target in sorted(targets.items(), key=lambda pair: not pair[1].is_issue)
        if uid and target.name
    }


def approved_project(session: Session, unit: Unit, uid: str) -> str | None:
    """Return the name of a project in one of a unit's approved plans."""
    for plan in public_queries.plans_of(session, unit).values():
        content = find_public_content(session, plan, approved_edition(session, plan))
        if content and (item := content.items.get(uid)) and isinstance(item.body, Project):
            return item.body.display_name
    return None


def follow_up_offices(session: Session, unit: str) -> dict[str, Unit]:
    """Return the offices that can follow up a commitment, by code."""
    province_codes = [code for code in provinces() if unit in {code, cluster_of(code)}]
    query = select(Unit).where(Unit.parent.in_(province_codes), Unit.kind.in_(OWNER_ROLES), Unit.closed_at.is_(None))
    return {office.code: office for office in session.scalars(query.order_by(Unit.name_order))}
