"""Distinguishes two families of plans: development plans with their revisions, and annual action plans.

A unit has one of each in the same year, and they share projects. A query that picks an earlier, later or current plan,
or that adds up projects over plans, must therefore stay within one family.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import shared_row
from saanphaen.workflows.plans.models import Cycle, Document, Observation
from saanphaen.workflows.plans.records import UNIT_PLANS, UnitPlan
from saanphaen.workflows.plans.states import INTAKE_KIND, CycleKind


def in_family(kind: str) -> ColumnElement[bool]:
    """Return the condition that a `Cycle` belongs to the same family as cycles of a kind."""
    is_annual = Cycle.kind == CycleKind.ACTION_PLAN
    return is_annual if kind == CycleKind.ACTION_PLAN else ~is_annual & (Cycle.kind != INTAKE_KIND)


def plans_in_family(kind: str) -> ColumnElement[bool]:
    """Return the condition that a `Document` belongs to the same family as cycles of a kind."""
    return Document.cycle_id.in_(select(Cycle.id).where(in_family(kind)).correlate(None))


def remarks_in_family(kind: str) -> ColumnElement[bool]:
    """Return the condition that an `Observation` was made on a plan of that family."""
    plan = select(Document.id).where(Document.id == Observation.document_id, plans_in_family(kind))
    return plan.correlate(Observation).exists()


def plans_of_family(session: Session, unit: str, kind: str) -> list[UnitPlan]:
    """Return a unit's plans that belong to the same family as cycles of a kind, the oldest first."""
    return families_of(session, [unit], kind)[unit]


def families_of(session: Session, units: Collection[str], kind: str) -> dict[str, list[UnitPlan]]:
    """Return `plans_of_family` for several units, with one statement."""
    is_annual = kind == CycleKind.ACTION_PLAN
    return {
        unit: [plan for plan in plans if (plan.cycle.kind == CycleKind.ACTION_PLAN) == is_annual]
        for unit, plans in UNIT_PLANS.of_each(session, units).items()
    }


def cycle_kind_of(session: Session, document: Document) -> str:
    """Return the kind of a plan's cycle."""
    return shared_row(session, Cycle, document.cycle_id).kind


def remark_concerns_plan(session: Session, remark: Observation, document: Document) -> bool:
    """Return whether a remark was made on a plan of the same unit and family."""
    origin = session.get_one(Document, remark.document_id)
    return remark.unit == document.unit and origin.is_action_plan == document.is_action_plan


DEVELOPMENT_CYCLE: Final = in_family(CycleKind.NEW_PLAN)
DEVELOPMENT_PLAN: Final = plans_in_family(CycleKind.NEW_PLAN)
