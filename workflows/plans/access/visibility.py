"""Whose plans one may see: the one rule for every page, list and search."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from functools import cache, lru_cache
from typing import Final

from sqlalchemy import BindParameter, ColumnElement, Select, Text, bindparam, case, false, literal, or_, select, true
from sqlalchemy.orm import Session, aliased

from engine import Prepared, Withheld
from workflows.core.database.read_cache import is_reading, once_per_key
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.models import Consultation, Cycle, CycleUnit, Document, Invitation
from workflows.plans.states import Level

NATION = "TH"
_HOME: Final = bindparam("home", type_=Text())
_SEAT: Final = bindparam("seat", type_=Text())


@dataclass(frozen=True, slots=True)
class Sight:
    """How far one sees from a unit: the nation everything, a region or cluster what is in it, a province itself.

    A province also sees the plan of its cluster, to which it contributes, but never that of a neighbour. An agency or
    local government sees its province (`upward` is false), and of others what its own office (`seat`) is consulted on.
    """

    home: str = ""  # code of the unit; empty sees nothing
    upward: bool = True
    seat: str = ""

    @property
    def is_national(self) -> bool:
        """Tell whether nothing is hidden."""
        return self.home == NATION

    def of_units(self) -> ColumnElement[bool]:
        """Return the condition on `CycleUnit` rows; who belonged to whom is said by each cycle itself."""
        if self.is_national:
            return true()
        return _sees(self.home, self.seat, upward=self.upward) if self.home else false()

    @property
    def places(self) -> dict[str, str]:
        """What the statements that are made once are asked with."""
        return {} if self.is_national else {"home": self.home} | ({} if self.upward else {"seat": self.seat})


def sees_document(session: Session, sight: Sight, document: Document) -> bool:
    """Tell whether a plan may be seen. Its own unit and the nation always see it, which needs no query."""
    is_own = sight.is_national or sight.home == document.unit
    if is_own or not is_reading(session):
        return is_own or sees_plan(session, sight, document.cycle_id, document.unit)
    return bool(sight.home and _seen_among(session, [document.plan_key], sight))


def sees_plan(session: Session, sight: Sight, cycle_id: int, unit: str) -> bool:
    """Tell whether the plan of a unit in a cycle may be seen."""
    if not sight.home:
        return False
    session.flush()
    wanted = _seen_unit(national=sight.is_national, upward=sight.upward)
    return wanted.scalar(session.connection(), {"cycle": cycle_id, "unit": unit, **sight.places}) is not None


@cache
def _seen_unit(*, national: bool, upward: bool) -> Prepared:
    sees = true() if national else _sees(_HOME, _SEAT, upward=upward)
    its = (CycleUnit.cycle_id == bindparam("cycle"), CycleUnit.unit == bindparam("unit"))
    return Prepared(select(CycleUnit.unit).where(*its, sees))


def seen_plans(session: Session, sight: Sight, plan_keys: Collection[str]) -> set[str]:
    """Return those of the plans that may be seen."""
    if not plan_keys or not sight.home:
        return set()
    if len(plan_keys) == 1 and is_reading(session):  # A page about one plan has read it already.
        document = find_document(session, next(iter(plan_keys)))
        return {document.plan_key} if document and sees_document(session, sight, document) else set()
    return set(_seen_among(session, plan_keys, sight))


@once_per_key
def _seen_among(session: Session, plan_keys: Collection[str], sight: Sight) -> dict[str, bool]:
    session.flush()
    wanted = _seen(national=sight.is_national, upward=sight.upward)
    return {key: True for (key,) in session.connection().execute(wanted, {"keys": list(plan_keys), **sight.places})}


@cache
def _seen(*, national: bool, upward: bool) -> Select[str]:
    """Return the statement, made once: lists ask it with every page."""
    sees = true() if national else _sees(_HOME, _SEAT, upward=upward)
    return (
        select(Document.plan_key)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(Document.plan_key.in_(bindparam("keys", expanding=True)), sees)
    )


def withheld_keys(sight: Sight) -> Withheld | None:
    """Return which business keys are kept from somebody: plans that they do not see, and what is the nation's.

    The steps of a cycle itself are about the plans of all. None keeps nothing back; keys of other work are not named.
    """
    return None if sight.is_national else Withheld(_withheld(upward=sight.upward), sight.places)


@cache
def _withheld(*, upward: bool) -> Select[tuple[str]]:
    sees = _sees(_HOME, _SEAT, upward=upward)
    unseen = (
        select(Document.plan_key)
        .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
        .where(case((sees, 1), else_=0) == 0)  # a unit without a cluster is not seen either, which NOT would not say
    )
    return select(unseen.union_all(select(Cycle.code)).subquery().c.plan_key)


@lru_cache(maxsize=256)  # making the condition takes longer than answering it
def _sees(home: str | BindParameter[str], seat: str | BindParameter[str], *, upward: bool) -> ColumnElement[bool]:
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
    own = aliased(CycleUnit)
    above = select(own.cluster).where(own.cycle_id == CycleUnit.cycle_id, own.unit == home, own.level == Level.PROVINCE)
    return or_(inside, CycleUnit.unit.in_(above))
