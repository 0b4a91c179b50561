"""Builds the lines under a signature: the signer's own post, the kind of acting, and the post they act in.

The signer's capacity names the position in which they sign, and the acting order if they sign for its holder.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.models import Absence, ActingOrder, PositionAppointment, covers
from saanphaen.workflows.organization.positions.acting_orders import KIND_NAMES, KIND_NAMES_EN, displayed_acting_kind
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.organization.positions.corrections import name_histories
from saanphaen.workflows.organization.positions.role_names import role_names
from saanphaen.workflows.organization.positions.titles import THAI, describe_acting_order, position_title
from saanphaen.workflows.organization.roles import ROLES, split_group

_MAX_POSTS: Final = 50  # of one person at one moment
_RANKS: Final = {code: rank for rank, code in enumerate(ROLES)}


def signature_block_lines(session: Session, capacity: str, at: dt.datetime, *, language: str = THAI) -> list[str]:
    """Return the lines under the name of a person who signs in a capacity, or none for an external actor."""
    position, order_id = split_capacity(capacity)
    order = session.get(ActingOrder, order_id) if order_id is not None else None
    if order is not None:
        return _acting_signature_lines(session, order, at, language=language)
    return [position_title(session, position, language=language)] if split_group(position)[1] else []


def printed_signature_lines(session: Session, capacity: str, at: dt.datetime) -> list[str]:
    """Return the Thai lines under a name on a document. During an absence, the last names the holder and the order."""
    lines = signature_block_lines(session, capacity, at)
    order_id = split_capacity(capacity)[1]
    order = session.get(ActingOrder, order_id) if order_id is not None else None
    if order is None or order.absence_id is None:
        return lines
    holder = session.get_one(Absence, order.absence_id).person_id
    name = name_histories(session, [holder])[holder].at(at)
    kind = displayed_acting_kind(order.kind, order.position)
    return [*lines, f"({describe_acting_order(kind, order.number, '', holder=name)})"]


def _acting_signature_lines(
    session: Session, order: ActingOrder, at: dt.datetime, *, language: str = THAI
) -> list[str]:
    """Return the lines under a name: "รองผู้ว่าราชการจังหวัด รักษาราชการแทน", "ผู้ว่าราชการจังหวัดลำปาง"."""
    kind_name = (KIND_NAMES if language == THAI else KIND_NAMES_EN)[displayed_acting_kind(order.kind, order.position)]
    own_post = _own_post(session, order, at, language)
    if own_post and language != THAI:
        own_post = f"{own_post},"
        kind_name = kind_name.lower()
    return [f"{own_post} {kind_name}".strip(), position_title(session, order.position, language=language)]


def _own_post(session: Session, order: ActingOrder, at: dt.datetime, language: str) -> str:
    """Return the highest post that the signer held at the time, preferring the unit for which they act.

    A post in that unit omits the unit's name, because the next line has it.
    """
    unit = split_group(order.position)[1]

    def preference(appointment: PositionAppointment) -> tuple[bool, int, int]:
        role, post_unit = split_group(appointment.position)
        return post_unit != unit, _RANKS.get(role, len(_RANKS)), appointment.id

    appointments = (
        select(PositionAppointment)
        .where(PositionAppointment.person_id == order.person_id, covers(PositionAppointment, at))
        .limit(_MAX_POSTS)
    )
    post = min(session.scalars(appointments), key=preference, default=None)
    if post is None:
        return ""
    if post.title:
        return post.title
    code, post_unit = split_group(post.position)
    role = role_names(session).roles.get(code)
    if role is None or post_unit != unit:
        return position_title(session, post.position, language=language)
    return role.name_th if language == THAI else role.name_en
