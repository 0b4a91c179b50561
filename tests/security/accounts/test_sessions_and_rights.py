"""S5: a session ends whenever its user's permissions change."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order, withdraw_order
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment, register_person
from saanphaen.workflows.organization.positions.successions import appoint_successor
from saanphaen.workflows.organization.units import seed_units
from tests.support.organization.accounts import (
    Accounts,
    is_open,
)
from tests.support.web import GOVERNOR, PLANNERS

OTHER = "กาดกองต้า ลำปาง 2570"


def test_a_session_ends_with_every_change_of_what_its_person_may_act_in(office: Accounts) -> None:
    seen = []
    with office.engine.unit_of_work(SYSTEM) as uow:
        seed_units(uow.session)
        for person in ("somchai", "wichai"):
            register_person(uow.session, person, person_id=person)
        began = uow.now - dt.timedelta(days=1)
        appoint(uow.session, "wichai", GOVERNOR, start=began, actor=SYSTEM, now=uow.now)
        appoint(uow.session, "somchai", PLANNERS, start=began, actor=SYSTEM, now=uow.now)
    settings = office.app.extensions["saanphaen"].settings
    app = office.another_process()
    app.extensions["saanphaen"] = app.extensions["saanphaen"].__class__(
        settings, office.engine, OrganizationDirectory(), app.extensions["saanphaen"].files
    )

    def latest(table: type[PositionAppointment | ActingOrder]) -> int:
        with office.engine.reading() as read:
            query = select(table.id).where(table.person_id == "somchai").order_by(table.id.desc())
            return int(read.session.scalars(query.limit(1)).one())

    def order(uow, *, days: float | None = None) -> None:
        issue_acting_order(
            uow.session,
            "somchai",
            GOVERNOR,
            kind=ActingKind.ON_BEHALF,
            number="ลป 1/2569",
            dated=uow.now.date(),
            start=uow.now,
            end=uow.now + dt.timedelta(days=days) if days else None,
            actor=SYSTEM,
            now=uow.now,
        )

    changes = {
        "appointed to a second position": lambda uow: appoint(
            uow.session, "somchai", "province_office_head@TH-52", start=uow.now, actor=SYSTEM, now=uow.now
        ),
        "that position ends": lambda uow: end_appointment(
            uow.session, latest(PositionAppointment), end=uow.now, reason="ย้าย", actor=SYSTEM
        ),
        "an acting order begins": order,
        "it is withdrawn": lambda uow: withdraw_order(
            uow.session, latest(ActingOrder), end=uow.now, reason="กลับมา", actor=SYSTEM
        ),
        "an acting order for minutes": lambda uow: order(uow, days=0.005),
        "runs out": lambda _uow: office.clock.advance(minutes=8),
    }
    for words, act in changes.items():
        browser = office.sign_in(app=app)
        assert is_open(browser), words
        with office.engine.unit_of_work(SYSTEM) as uow:
            act(uow)
        seen.append((words, is_open(browser), office.sessions()[-1].end_reason))
        assert "ตำแหน่งหรือหน้าที่ของท่านมีการเปลี่ยนแปลง" in browser.get("/sign-in").text
        office.clock.advance(minutes=1)

    assert seen == [(words, False, "authority_changed") for words in changes]


def test_a_governor_who_moves_to_another_province_works_on(office: Accounts) -> None:
    with office.engine.unit_of_work(SYSTEM) as uow:
        seed_units(uow.session)
        register_person(uow.session, "pim", person_id="pim")
        appoint(uow.session, "pim", "governor@TH-81", start=uow.now, actor=SYSTEM, now=uow.now)
        moves = uow.now + dt.timedelta(hours=1)
        appoint_successor(uow.session, "governor@TH-80", "pim", start=moves, reason="โยกย้าย", actor=SYSTEM, now=uow.now)
        held = uow.session.scalars(
            select(PositionAppointment).where(PositionAppointment.position == "governor@TH-81")
        ).one()
        end_appointment(uow.session, held.id, end=moves, reason="โยกย้าย", actor=SYSTEM)
    app = office.another_process()
    known = app.extensions["saanphaen"]
    app.extensions["saanphaen"] = known.__class__(known.settings, office.engine, OrganizationDirectory(), known.files)
    browser = office.sign_in("pim", app=app)
    before = browser.get("/plans").text

    office.clock.advance(hours=1)

    assert "ผู้ว่าราชการจังหวัดกระบี่" in before
    assert is_open(browser)
    assert "ผู้ว่าราชการจังหวัดนครศรีธรรมราช" in browser.get("/plans").text
    assert office.sessions("pim")[-1].end_reason is None


def test_rights_that_come_back_revive_no_session(office: Accounts) -> None:
    browser = office.sign_in("pim")
    name, both = office.directory.people["pim"]
    office.directory.people["pim"] = (name, (PLANNERS,))
    assert not is_open(browser)

    office.directory.people["pim"] = (name, both)

    assert not is_open(browser)
