"""Remarks that a reviewing body pins to content objects of an edition.

They become `Observation` rows when the body records its decision.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from http import HTTPStatus
from typing import Final

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.plans.models import IS_CURRENT_DECISION, Decision, Document, Pin

MAX_PINS: Final = 300


class NothingToPin(DomainError):
    """Expected an open task in which a national body decides on a plan with content, but this is another."""

    code = "nothing_to_pin"
    status = HTTPStatus.CONFLICT
    user_message = N_("Remarks are pinned only while a national body decides on a plan with content.")


class TooManyPins(DomainError):
    """Expected no more remarks on one edition than a register can show, but there would be more; join some."""

    code = "too_many_pins"
    user_message = N_("This edition has too many remarks. Combine some of them.")


def find_pending_pins(session: Session, document: Document, edition: int, body: str) -> Sequence[Pin]:
    """Return a body's pins on an edition that are not yet part of a current decision."""
    return pending_pins_by_plan(session, {document.id: edition}, body)[document.id]


def pending_pins_by_plan(session: Session, editions: Mapping[int, int], body: str) -> dict[int, list[Pin]]:
    """Return `find_pending_pins` for one edition each of several plans, by the ID of the plan."""
    in_current_decision = select(Decision.id).where(Decision.id == Pin.decision_id, IS_CURRENT_DECISION).exists()
    query = select(Pin).where(Pin.document_id.in_(editions), Pin.edition.in_(set(editions.values())), Pin.body == body)
    pins_by_plan: dict[int, list[Pin]] = {plan_id: [] for plan_id in editions}
    for pin in session.scalars(query.where(or_(Pin.decision_id.is_(None), ~in_current_decision)).order_by(Pin.id)):
        if pin.edition == editions[pin.document_id]:
            pins_by_plan[pin.document_id].append(pin)
    return pins_by_plan


def remove_pin(session: Session, document: Document, edition: int, body: str, pin_id: str) -> bool:
    """Remove a remark that its body has not sent yet. Any other ID is ignored. Return whether there was one."""
    for pin in find_pending_pins(session, document, edition, body):
        if str(pin.id) == pin_id:
            session.delete(pin)
            return True
    return False


def add_pin(session: Session, document: Document, pin: Pin) -> bool:
    """Store a pinned remark until its body decides. A duplicate is ignored.

    Return whether it was added.

    Raises:
        TooManyPins: The edition already has the maximum number of pins.
    """
    others = find_pending_pins(session, document, pin.edition, pin.body)
    if any((other.uid, other.text) == (pin.uid, pin.text) for other in others):
        return False
    if len(others) >= MAX_PINS:
        raise TooManyPins
    session.add(pin)
    session.flush()
    return True


def plan_keys_with_pins(session: Session, task_id: str) -> list[str]:
    """Return the keys of the plans to which remarks were pinned in a task."""
    plans = select(Document.plan_key).join(Pin, Pin.document_id == Document.id).where(Pin.task_id == task_id)
    return list(session.scalars(plans.distinct()))


def as_remark(pin: Pin) -> str:
    """Return a pin's text with its object's name, for lists and letters that do not show the object."""
    return f"“{pin.name}”: {pin.text}"
