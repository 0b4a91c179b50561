"""Finds the capacities in which a person may act at a moment, and the people who may act in a position.

A capacity is a position (`governor@TH-52`) that a person holds, or in which an acting order lets them work
(`governor@TH-52#7`, with the id of the order). The engine calls positions "groups".
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    Executable,
    Select,
    Text,
    bindparam,
    cast,
    literal,
    null,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, Prepared, PreparedOfSome, UtcDateTime
from saanphaen.workflows.core.database.read_cache import once_per_key
from saanphaen.workflows.organization.models import (
    Absence,
    ActingOrder,
    MomentExpression,
    Person,
    PositionAppointment,
    covers,
)
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.units import RENAME_COUNT, sync_name_cache

_ORDER_SEPARATOR: Final = "#"


@dataclass(frozen=True, slots=True)
class Holder:
    """A person who may act in a position: because they hold it, or by an order."""

    person: str
    name: str
    position: str  # the candidate group: governor@TH-52
    valid_from: dt.datetime
    valid_to: dt.datetime | None
    # The id, kind, official number and date of the acting order. They are unset for an appointment.
    order: int | None = None
    kind: ActingKind | None = None
    number: str = ""
    dated: dt.date | None = None

    @property
    def capacity(self) -> str:
        """The capacity as the audit log records it: the position, plus the acting order's id if there is one."""
        return self.position if self.order is None else f"{self.position}{_ORDER_SEPARATOR}{self.order}"

    @property
    def actor(self) -> Actor:
        """The person in this capacity."""
        return Actor(self.person, self.capacity, frozenset({self.position}))


def split_capacity(capacity: str) -> tuple[str, int | None]:
    """Return the position and the acting order's id in a capacity, or `("", None)` if it is malformed."""
    position, separator, order = capacity.partition(_ORDER_SEPARATOR)
    if separator and not order.isdecimal():
        return "", None
    return position, int(order) if separator else None


def capacities_by_order(position: str, *, absent: str | None = None) -> Select[str]:
    """Return a query for the capacities of all acting orders that a position has ever had.

    If `absent` names a person, the orders that come from other people's absences are excluded.
    """
    capacity = ActingOrder.position + _ORDER_SEPARATOR + cast(ActingOrder.id, Text)
    query = select(capacity).where(ActingOrder.position == position)
    covers_absent_person = ActingOrder.absence_id.in_(select(Absence.id).where(Absence.person_id == absent))
    return query if absent is None else query.where(or_(ActingOrder.absence_id.is_(None), covers_absent_person))


class Directory:
    """Gives the engine a person's candidate groups. Implements `engine.IdentityProvider`."""

    def groups_of(self, session: Session, actor: Actor, at: dt.datetime) -> frozenset[str]:
        """Return a person's groups at a moment. An actor with a capacity gets only that group, if it is still valid.

        The system actor needs no groups and has none. Every command calls this, so its statements are prepared.
        """
        if actor is SYSTEM:
            return frozenset()
        session.flush()
        query, values = _groups_query(actor, at)
        return frozenset(query.column(session.connection(), values))

    def ask_ahead(self, session: Session, actor: Actor, at: dt.datetime) -> None:
        """Prefetch a person's groups together with a command's first read (engine.AsksAhead)."""
        if actor is not SYSTEM:
            query, values = _groups_query(actor, at)
            query.ahead(session.connection(), values)


def _groups_query(actor: Actor, at: dt.datetime) -> tuple[Prepared, Mapping[str, object]]:
    """Return the query and parameters that list an actor's groups, or verify their capacity if they have one."""
    parameters: dict[str, object] = {"person": actor.id, "at": at}
    if not actor.capacity:
        return _ALL_GROUPS_QUERY, parameters
    position, order = split_capacity(actor.capacity)
    if order is None:
        return _APPOINTED_GROUP_QUERY, {**parameters, "position": position}
    return _ORDER_GROUP_QUERY, {**parameters, "position": position, "order": order}


def capacities_of(session: Session, person_id: str, at: dt.datetime) -> list[Holder]:
    """Return a person's capacities at a moment: appointments before acting orders, each oldest first.

    Every request calls this, so it uses a single prepared statement.
    """
    session.flush()
    rows = _CAPACITIES.rows(session.connection(), {"person": person_id, "at": at})
    # The query also reads how often units were renamed, so checking the name cache needs no extra statement.
    for row in rows:
        sync_name_cache(session, row.pop("renamed"))
    return _sorted_holders(rows)


def capacities_of_any(session: Session, person_ids: Collection[str], at: dt.datetime) -> list[Holder]:
    """Return the capacities of these people at a moment, with all appointments before acting orders."""
    session.flush()
    rows = session.connection().execute(_CAPACITIES_OF_PEOPLE, {"keys": sorted(set(person_ids)), "at": at})
    return _sorted_holders([dict(row) for row in rows.mappings()])


def holders_of(session: Session, group: str, at: dt.datetime) -> list[Holder]:
    """Return who may act in a position at a moment, with its holders before people under acting orders."""
    return holders_of_any(session, [group], at)


def holders_of_any(session: Session, groups: Collection[str], at: dt.datetime) -> list[Holder]:
    """Return who may act in one of these positions at a moment."""
    return _sorted_holders(
        [dict(row) for rows in _holder_rows_by_position(session, groups, at).values() for row in rows]
    )


def filter_filled_positions(session: Session, groups: Collection[str], at: dt.datetime) -> frozenset[str]:
    """Return the given positions in which somebody may act at a moment."""
    return frozenset(_load_filled_positions(session, groups, at))


def may_act_in(session: Session, person_id: str, groups: Collection[str], at: dt.datetime) -> bool:
    """Return whether a person may act in one of these positions, in any capacity."""
    return not Directory().groups_of(session, Actor(person_id), at).isdisjoint(groups)


def is_active(session: Session, person_id: str, at: dt.datetime) -> bool:
    """Return whether a person is in the register and has not left."""
    return session.scalar(select(Person.id).where(Person.id == person_id, _has_not_left(at))) is not None


def filter_active_people(session: Session, person_ids: Collection[str], at: dt.datetime) -> set[str]:
    """Return the ids of the given people who are in the register and have not left."""
    query = select(Person.id).where(Person.id.in_(set(person_ids)), _has_not_left(at))
    return set(session.scalars(query)) if person_ids else set()


@once_per_key
def names_of_people(session: Session, person_ids: Collection[str]) -> Mapping[str, str]:
    """Return the names of people by id. Unknown ids are omitted."""
    if not person_ids:
        return {}
    session.flush()
    return {row["id"]: row["name"] for row in _NAMES.rows(session.connection(), set(person_ids))}


@once_per_key
def _holder_rows_by_position(
    session: Session, groups: Collection[str], at: dt.datetime
) -> dict[str, list[dict[str, Any]]]:
    session.flush()
    rows_by_position: dict[str, list[dict[str, Any]]] = {}
    for row in _CAPACITIES_IN_POSITIONS.rows(session.connection(), sorted(groups), {"at": at}):
        rows_by_position.setdefault(row["position"], []).append(row)
    return rows_by_position


@once_per_key
def _load_filled_positions(session: Session, groups: Collection[str], at: dt.datetime) -> dict[str, bool]:
    session.flush()
    return {row["position"]: True for row in _FILLED_POSITIONS_QUERY.rows(session.connection(), groups, {"at": at})}


def _sorted_holders(rows: list[dict[str, Any]]) -> list[Holder]:
    """Convert rows to holders: appointments before acting orders, each oldest first.

    The order of an absence hides the substitute's standing order for that position, so that signatures cite the former.
    """
    covering = {(row["person"], row["position"]) for row in rows if row["kind"] == ActingKind.AWAY}
    rows = [
        row
        for row in rows
        if row["kind"] in {None, ActingKind.AWAY} or (row["person"], row["position"]) not in covering
    ]
    # The key function also removes `id`, which is not a field of `Holder`.
    rows.sort(key=lambda row: (row["order"] is not None, row["valid_from"], row.pop("id")))
    return [Holder(**{**row, "kind": row["kind"] and ActingKind(row["kind"])}) for row in rows]


def _capacities_query(
    order_condition: ColumnElement[bool], appointment_condition: ColumnElement[bool], *extra_columns: ColumnElement[Any]
) -> Executable:
    return union_all(
        select(
            ActingOrder.id,
            ActingOrder.person_id.label("person"),
            Person.name,
            ActingOrder.position,
            ActingOrder.valid_from,
            ActingOrder.valid_to,
            ActingOrder.id.label("order"),
            ActingOrder.kind,
            ActingOrder.number,
            ActingOrder.dated,
            *extra_columns,
        )
        .join(Person, Person.id == ActingOrder.person_id)
        .where(order_condition, _order_in_force(_AT)),
        select(
            PositionAppointment.id,
            PositionAppointment.person_id,
            Person.name,
            PositionAppointment.position,
            PositionAppointment.valid_from,
            PositionAppointment.valid_to,
            null(),
            null(),
            literal(""),
            null(),
            *extra_columns,
        )
        .join(Person, Person.id == PositionAppointment.person_id)
        .where(appointment_condition, _appointment_in_force(_AT)),
    )


def _appointment_in_force(at: MomentExpression) -> ColumnElement[bool]:
    return covers(PositionAppointment, at) & _has_not_left(at)


def _order_in_force(at: MomentExpression) -> ColumnElement[bool]:
    return covers(ActingOrder, at) & _has_not_left(at)


def _has_not_left(at: MomentExpression) -> ColumnElement[bool]:
    return or_(Person.left_at.is_(None), Person.left_at > at)


def select_positions_of(person: str | ColumnElement[str], at: MomentExpression) -> CompoundSelect[str]:
    """Return a query for the positions in which a person may act at a moment."""
    return union_all(_groups_held(person, at), _groups_under_orders(person, at))


def _groups_held(person: str | ColumnElement[str], at: MomentExpression) -> Select[str]:
    positions = select(PositionAppointment.position).join(Person, Person.id == PositionAppointment.person_id)
    return positions.where(Person.id == person, _appointment_in_force(at)).correlate_except(PositionAppointment, Person)


def _groups_under_orders(person: str | ColumnElement[str], at: MomentExpression) -> Select[str]:
    positions = select(ActingOrder.position).join(Person, Person.id == ActingOrder.person_id)
    return positions.where(Person.id == person, _order_in_force(at)).correlate_except(ActingOrder, Person)


_AT: Final = bindparam("at", type_=UtcDateTime())
_PERSON: Final = bindparam("person", type_=Text())
_ALL_GROUPS_QUERY: Final = Prepared(select_positions_of(_PERSON, _AT))
_APPOINTED_GROUP_QUERY: Final = Prepared(
    _groups_held(_PERSON, _AT).where(PositionAppointment.position == bindparam("position"))
)
_ORDER_GROUP_QUERY: Final = Prepared(
    _groups_under_orders(_PERSON, _AT).where(
        ActingOrder.position == bindparam("position"), ActingOrder.id == bindparam("order")
    )
)
_NAMES: Final = PreparedOfSome(lambda people: select(Person.id, Person.name).where(Person.id.in_(people)))
_FILLED_POSITIONS_QUERY: Final = PreparedOfSome(
    lambda positions: union_all(
        select(PositionAppointment.position)
        .join(Person, Person.id == PositionAppointment.person_id)
        .where(PositionAppointment.position.in_(positions), _appointment_in_force(_AT)),
        select(ActingOrder.position)
        .join(Person, Person.id == ActingOrder.person_id)
        .where(ActingOrder.position.in_(positions), _order_in_force(_AT)),
    )
)
_CAPACITIES: Final = Prepared(
    _capacities_query(Person.id == bindparam("person"), Person.id == bindparam("person"), RENAME_COUNT)
)
_CAPACITIES_OF_PEOPLE: Final = _capacities_query(Person.id.in_(bindparam("keys")), Person.id.in_(bindparam("keys")))
_CAPACITIES_IN_POSITIONS: Final = PreparedOfSome(
    lambda positions: _capacities_query(
        ActingOrder.position.in_(positions), PositionAppointment.position.in_(positions)
    )
)
