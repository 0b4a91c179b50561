"""Builds the forms for appointments and acting orders, and reads who holds a position."""

from __future__ import annotations

import datetime as dt
from typing import Any

from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, ProcessEngine
from saanphaen.web.organization.accounts.service import any_account, create_account
from saanphaen.workflows.core.calendar import moment_of
from saanphaen.workflows.organization.models import ActingOrder, Person, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import withdraw_order
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.positions.capacities import holders_of
from tests.integration.organization.conftest import CLERK
from tests.support.core.task_forms import date_fields
from tests.support.engine.bpmn import process
from tests.support.organization.demo_people import DEPUTY
from tests.support.product import Product
from tests.support.web import Office

STRATEGY = "province_strategy@TH-52"
POSITION = "/positions/governor@TH-52"
SLIP = {"way": "paper", "here_only": "1"}
TODAY = dt.date(2026, 3, 11)
DEPUTIES = "deputy_governor@TH-52"
PLANNERS = "province_strategy@TH-52"
DAY = dt.timedelta(days=1)
UNCOVERED = "ไม่มีผู้ปฏิบัติหน้าที่แทนท่านตั้งแต่วันที่"
FIRST_DAY = dt.date(2026, 3, 2)
LAST_DAY = dt.date(2026, 6, 30)
AGENCY = "agency@TH-52-AGRI"
AGENCY_PAGE = "/offices/TH-52-AGRI"


def a_task_of(engine: ProcessEngine, position: str, person: str) -> str:
    """Start a run whose only task is for a position, and let a person take it."""
    key = position.partition("@")[0]
    draft = process(key).start().user_task("draft", groups=position, form="f").end()
    engine.deploy({f"{key}.bpmn": draft.xml(), "f.form": b'{"id": "f", "components": []}'})
    (task,) = engine.tasks(instance_id=engine.start(key).id)
    engine.claim(task.id, Actor(person))
    return task.id


def a_planner(engine: ProcessEngine, name: str) -> tuple[str, int]:
    with engine.unit_of_work(CLERK) as uow:
        person = register_person(uow.session, name).id
        held = appoint(uow.session, person, STRATEGY, start=uow.now, actor=CLERK, now=uow.now)
        return person, held.id


def account(product: Product, person: str, *, used: bool = True) -> int:
    with product.engine.unit_of_work() as uow:
        found = any_account(uow.session, person_id=person) or create_account(
            uow.session, person_id=person, login=person, password_hash=None, now=uow.now
        )
        found.password_hash = "a hash" if used else None
        return found.id


def kept(product: Product | Office, question):
    with product.engine.reading() as read:
        return read.session.scalars(question).all()


def name(product: Product, person: str) -> str:
    return kept(product, select(Person.name).where(Person.id == person))[0]


def holding(product: Product, person: str, position: str) -> int:
    return kept(
        product,
        select(PositionAppointment.id).where(
            PositionAppointment.person_id == person, PositionAppointment.position == position
        ),
    )[0]


def order(person: str) -> dict[str, str]:
    form = {"act": "order", "v:person": person, "v:kind": "on_behalf", "v:number": "77/2569"}
    return form | date_fields("dated", TODAY) | date_fields("start", TODAY)


def absence(days: int) -> dict[str, str]:
    form = {"v:substitute": DEPUTY, "v:reason": "ไปราชการ", "v:number": "9/2569"}
    return form | date_fields("start", TODAY) | date_fields("end", TODAY + days * DAY)


def without_orders(product: Product) -> None:
    with product.engine.unit_of_work() as uow:
        for order_id in uow.session.scalars(select(ActingOrder.id).where(ActingOrder.person_id == DEPUTY)).all():
            withdraw_order(uow.session, order_id, end=uow.now, reason="กลับมาแล้ว", actor=SYSTEM)
    product.clock.advance(minutes=1)


def acts_for_governor(product: Product, at: dt.datetime) -> list[str]:
    with product.engine.reading() as read:
        return [holder.person for holder in holders_of(read.session, "governor@TH-52", at) if holder.order]


def placed(product: Product, position: str = AGENCY) -> tuple[str, int]:
    """Return the page of somebody new who holds a position from the first day to the last, and that holding."""
    start, end = (moment_of(day, dt.time()) for day in (FIRST_DAY, LAST_DAY + DAY))
    with product.engine.unit_of_work() as uow:
        person = register_person(uow.session, "นายวาระ สมมติ").id
        holding = appoint(uow.session, person, position, start=start, end=end, actor=SYSTEM, now=uow.now)
        return f"/people/{person}", holding.id


def term(holding: int, first: dt.date, last: dt.date) -> dict[str, str]:
    return {"act": "term", "which": str(holding), **date_fields("start", first), **date_fields("end", last)}


def held(product: Product, person: str) -> dict[str, int]:
    with product.engine.reading() as read:
        lasting = select(PositionAppointment).where(
            PositionAppointment.person_id == person, PositionAppointment.valid_to.is_(None)
        )
        return {appointment.position: appointment.id for appointment in read.session.scalars(lasting)}


def holders(product: Product, position: str, at: dt.datetime | None = None) -> list[str]:
    with product.engine.reading() as read:
        return [holder.name for holder in holders_of(read.session, position, at or read.now)]


def new_person(name: str = "นายใหม่ มาดี", **more: str) -> dict[str, Any]:
    return {"v:name": name, **{f"v:{key}": value for key, value in more.items()}}
