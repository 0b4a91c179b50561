"""Finds the projects that published answers promised to citizens.

Planners answer each group of opinions from a public consultation. An `Effect` records what an answer changed in the
plan, such as giving a project a budget in some year.
"""

from __future__ import annotations

from dataclasses import dataclass

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.models import BudgetYear, YearActivity, YearProject
from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.plans.consultation.consultations import NEEDS_EFFECT
from saanphaen.workflows.plans.models import Consultation, Cycle, Document, Effect, OpinionGroup
from saanphaen.workflows.plans.states import EffectKind


@dataclass(frozen=True, slots=True)
class Promise:
    """An accepted topic and its project in one year. `project` is None if the promised year does not list it."""

    group: OpinionGroup
    consultation: Consultation
    plan: Document
    year: BudgetYear
    project: YearProject | None


def promises_of_year(session: Session, year_id: int) -> list[Promise]:
    """Return the promises that concern a budget year."""
    return _promises(session, BudgetYear.id == year_id)


def promises_of_group(session: Session, group_id: int) -> list[Promise]:
    """Return the promises of the answer to one group of opinions, the earliest budget year first."""
    return _promises(session, OpinionGroup.id == group_id)


def _promises(session: Session, condition: ColumnElement[bool]) -> list[Promise]:
    """Match the effects of published answers with the ledger's projects or their activities.

    Work before the promised year does not count.
    """
    year = to_common_year(BudgetYear.fiscal_year)
    is_budget = Effect.kind == EffectKind.PROJECT
    matches_effect = (YearProject.uid == Effect.uid) | (YearProject.id == YearActivity.project_id)
    query = (
        select(Effect.uid, OpinionGroup, Consultation, Document, BudgetYear, YearProject)
        .join_from(Effect, OpinionGroup)
        .join(Consultation, Consultation.id == OpinionGroup.consultation_id)
        .join(Document, Document.id == Consultation.document_id)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .join(BudgetYear, (BudgetYear.unit == Document.unit) & (BudgetYear.fiscal_year >= Cycle.fiscal_year))
        .outerjoin(YearActivity, (YearActivity.year_id == BudgetYear.id) & (YearActivity.uid == Effect.uid))
        .outerjoin(YearProject, (YearProject.year_id == BudgetYear.id) & matches_effect)
        .where(condition, NEEDS_EFFECT, Consultation.published_at.is_not(None), ~is_budget | (Effect.year <= year))
        .where(YearProject.id.is_not(None) | (is_budget & (Effect.year == year)))
        .order_by(BudgetYear.fiscal_year, Effect.id)
    )
    promises = {}
    for uid, group, consultation, plan, budget_year, project in session.execute(query):
        promise = Promise(group, consultation, plan, budget_year, project)
        promises[promise.year.id, promise.group.id, promise.project.uid if promise.project else uid] = promise
    return list(promises.values())
