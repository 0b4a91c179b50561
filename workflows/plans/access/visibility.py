"""Decides which plans a user may see. Every page, list and search uses this rule."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from functools import cache, lru_cache
from typing import Final

from sqlalchemy import (
    BindParameter,
    ColumnElement,
    Executable,
    Select,
    Text,
    bindparam,
    case,
    false,
    literal,
    or_,
    select,
    true,
)
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import Withheld
from saanphaen.workflows.core.database.read_cache import is_reading, once_per_key
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.models import Consultation, Cycle, CycleUnit, Document, Invitation
from saanphaen.workflows.plans.states import PlanLevel

NATION = "TH"
_HOME: Final = bindparam("home", type_=Text())
_SEAT: Final = bindparam("seat", type_=Text())


@dataclass(frozen=True, slots=True)
class Visibility:
    """The visibility of plans from one unit.

    The nation sees all plans, a region or cluster sees the plans within it, and a province sees its own plan.

    A province also sees the plan of its cluster, to which it contributes, but never that of a neighbour. An agency or
    local government sees its province's plan (`upward` is false), and any other plan on which its own office (`seat`)
    is consulted.
    """

    home: str = ""  # the unit's code; if it is empty, no plan is visible
    # whether the plan of the province's cluster is visible too
    upward: bool = True
    # the code of the user's own office; used only if `upward` is false
    seat: str = ""

    @property
    def is_national(self) -> bool:
        """Whether all plans are visible."""
        return self.home == NATION

    def of_units(self) -> ColumnElement[bool]:
        """Return the condition for visible `CycleUnit` rows. Each cycle stores its own unit hierarchy."""
        if self.is_national:
            return true()
        return _visibility_condition(self.home, self.seat, upward=self.upward) if self.home else false()

    @property
    def places(self) -> dict[str, str]:
        """The bind parameters for the cached visibility queries."""
        if self.is_national:
            return {}
        if self.upward:
            return {"home": self.home}
        return {"home": self.home, "seat": self.seat}


def sees_document(session: Session, visibility: Visibility, document: Document) -> bool:
    """Return whether a plan is visible. Its own unit and the nation always see it, without a query."""
    if document.is_intake:
        return False  # It is no plan, and only the pages of the call open it.
    is_own = visibility.is_national or visibility.home == document.unit
    if is_own or not is_reading(session):
        return is_own or sees_plan(session, visibility, document.cycle_id, document.unit)
    return bool(visibility.home and _find_visible_keys(session, [document.plan_key], visibility))


def sees_plan(session: Session, visibility: Visibility, cycle_id: int, unit: str) -> bool:
    """Return whether a unit's plan in a cycle is visible."""
    if not visibility.home:
        return False
    session.flush()
    query = _visible_unit_query(national=visibility.is_national, upward=visibility.upward)
    return session.connection().scalar(query, {"cycle": cycle_id, "unit": unit, **visibility.places}) is not None


@cache
def _visible_unit_query(*, national: bool, upward: bool) -> Executable:
    is_visible = true() if national else _visibility_condition(_HOME, _SEAT, upward=upward)
    matches_unit = (CycleUnit.cycle_id == bindparam("cycle"), CycleUnit.unit == bindparam("unit"))
    return select(CycleUnit.unit).where(*matches_unit, is_visible)


def seen_plans(session: Session, visibility: Visibility, plan_keys: Collection[str]) -> set[str]:
    """Return the subset of the plan keys that is visible."""
    if not plan_keys or not visibility.home:
        return set()
    if len(plan_keys) == 1 and is_reading(session):  # A page about one plan has already loaded that plan.
        document = find_document(session, next(iter(plan_keys)))
        return {document.plan_key} if document and sees_document(session, visibility, document) else set()
    return set(_find_visible_keys(session, plan_keys, visibility))


@once_per_key
def _find_visible_keys(session: Session, plan_keys: Collection[str], visibility: Visibility) -> dict[str, bool]:
    session.flush()
    query = _visible_keys_query(national=visibility.is_national, upward=visibility.upward)
    return {key: True for (key,) in session.connection().execute(query, {"keys": list(plan_keys), **visibility.places})}


@cache
def _visible_keys_query(*, national: bool, upward: bool) -> Select[str]:
    """Build the query for visible plan keys. It is cached because every list page runs it."""
    is_visible = true() if national else _visibility_condition(_HOME, _SEAT, upward=upward)
    return (
        select(Document.plan_key)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(Document.plan_key.in_(bindparam("keys", expanding=True)), is_visible)
    )


def withheld_keys(visibility: Visibility) -> Withheld | None:
    """Return the business keys that are hidden from a user, or None if nothing is hidden.

    These are the keys of plans that the user cannot see, and all cycle codes, because a cycle's own steps concern every
    plan. The keys of other processes are not included.
    """
    return None if visibility.is_national else Withheld(_hidden_keys_query(upward=visibility.upward), visibility.places)


@cache
def _hidden_keys_query(*, upward: bool) -> Select[tuple[str]]:
    is_visible = _visibility_condition(_HOME, _SEAT, upward=upward)
    hidden_plans = (
        select(Document.plan_key)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(case((is_visible, 1), else_=0) == 0)  # NOT would miss units whose cluster is NULL
    )
    return select(hidden_plans.union_all(select(Cycle.code)).subquery().c.plan_key)


@lru_cache(maxsize=256)  # building the condition takes longer than running it
def _visibility_condition(
    home: str | BindParameter[str], seat: str | BindParameter[str], *, upward: bool
) -> ColumnElement[bool]:
    inside = or_(CycleUnit.unit == home, CycleUnit.cluster == home, CycleUnit.region == home)
    if not upward:
        consulted = (
            select(literal(1))
            .select_from(Invitation)
            .join(Consultation, Consultation.id == Invitation.consultation_id)
            .join(Document, Document.id == Consultation.document_id)
            .where(Invitation.unit == seat, Document.cycle_id == CycleUnit.cycle_id, Document.unit == CycleUnit.unit)
            .correlate(CycleUnit)
        )
        return or_(inside, consulted.exists())
    home_unit = aliased(CycleUnit)
    home_cluster = select(home_unit.cluster).where(
        home_unit.cycle_id == CycleUnit.cycle_id, home_unit.unit == home, home_unit.level == PlanLevel.PROVINCE
    )
    return or_(inside, CycleUnit.unit.in_(home_cluster))
