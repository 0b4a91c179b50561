"""The last administrator who can sign in cannot be removed, even by concurrent changes."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from threading import Event, Thread

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM, ProcessEngine, UnitOfWork
from saanphaen.web.organization.accounts.models import Account, can_sign_in_query
from saanphaen.web.organization.accounts.service import create_account, disable_account
from saanphaen.workflows import install
from saanphaen.workflows.organization.errors import AdministratorNeeded
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import (
    appoint,
    end_appointment,
    record_departure,
    register_person,
)
from saanphaen.workflows.organization.positions.reversals import cancel_appointment, correct_appointment
from saanphaen.workflows.organization.positions.successions import appoint_successor, transfer_person
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.safeguards.last_administrator import protect_last_administrator
from tests.support.clock import ManualClock

DAY = dt.timedelta(days=1)
SAID = {"reason": "ทดสอบ", "actor": SYSTEM}


@pytest.fixture
def engine(staffed_engine: ProcessEngine) -> ProcessEngine:
    """With one administrator who can sign in; those of the demo cannot."""
    protect_last_administrator(staffed_engine, can_sign_in_query(demo=False))
    with staffed_engine.unit_of_work() as uow:
        hire(uow, "first")
    return staffed_engine


def hire(
    uow: UnitOfWork, login: str, *, password: str | None = "$hash", start: dt.datetime | None = None
) -> PositionAppointment:
    who = register_person(uow.session, f"นาย{login}", person_id=login).id
    create_account(uow.session, person_id=who, login=login, password_hash=password, now=uow.now)
    return appoint(uow.session, who, ADMIN, start=start or uow.now, actor=SYSTEM, now=uow.now)


def held(uow: UnitOfWork, who: str = "first") -> int:
    return uow.session.scalars(
        select(PositionAppointment.id).where(
            PositionAppointment.person_id == who, PositionAppointment.position == ADMIN
        )
    ).one()


def follow(uow: UnitOfWork) -> None:
    who = register_person(uow.session, "นายยังไม่มีบัญชี").id
    appoint_successor(uow.session, ADMIN, who, start=uow.now, after=held(uow), now=uow.now, **SAID)


def close(uow: UnitOfWork) -> None:
    disable_account(
        uow.session, uow.session.scalars(select(Account).where(Account.login == "first")).one(), now=uow.now
    )


def set_last_day(uow: UnitOfWork) -> None:
    start = uow.session.get_one(PositionAppointment, held(uow)).valid_from
    correct_appointment(uow.session, held(uow), title="", start=start, end=uow.now + DAY, now=uow.now, **SAID)


WAYS: dict[str, Callable[[UnitOfWork], object]] = {
    "take back": lambda uow: cancel_appointment(uow.session, held(uow), now=uow.now, **SAID),
    "end": lambda uow: end_appointment(uow.session, held(uow), end=uow.now, **SAID),
    "move": lambda uow: transfer_person(uow.session, held(uow), "nesdc@TH", at=uow.now + DAY, now=uow.now, **SAID),
    "leave": lambda uow: record_departure(uow.session, "first", at=uow.now + DAY, **SAID),
    "successor without an account": follow,
    "last day": set_last_day,
    "close the account": close,
}


@pytest.mark.parametrize("way", WAYS)
def test_the_last_one_stays_and_another_one_may_go(engine: ProcessEngine, clock: ManualClock, way: str) -> None:
    clock.advance(days=1)
    with pytest.raises(AdministratorNeeded), engine.unit_of_work() as uow:
        WAYS[way](uow)
    with engine.unit_of_work() as uow:
        assert uow.session.get_one(PositionAppointment, held(uow)).valid_to is None
        hire(uow, "invited", password=None)
    with pytest.raises(AdministratorNeeded), engine.unit_of_work() as uow:
        WAYS[way](uow)

    with engine.unit_of_work() as uow:
        hire(uow, "second")
    with engine.unit_of_work() as uow:
        WAYS[way](uow)


def test_nobody_is_left_alone_until_the_next_one_begins(engine: ProcessEngine, clock: ManualClock) -> None:
    with engine.unit_of_work() as uow:
        hire(uow, "later", start=uow.now + 10 * DAY)

    with pytest.raises(AdministratorNeeded), engine.unit_of_work() as uow:
        end_appointment(uow.session, held(uow), end=uow.now + 9 * DAY, **SAID)
    with engine.unit_of_work() as uow:
        end_appointment(uow.session, held(uow), end=uow.now + 10 * DAY, **SAID)


@pytest.mark.both_databases
def test_of_two_who_end_each_other_at_the_same_moment_one_stays(engine: ProcessEngine) -> None:
    with engine.unit_of_work() as uow:
        hire(uow, "second")
        waits = uow.session.get_bind().dialect.name == "postgresql"  # on SQLite one writes after the other anyway
    written, refused = Event(), []

    def end(who: str, then: Callable[[], object]) -> None:
        try:
            with engine.unit_of_work() as uow:
                end_appointment(uow.session, held(uow, who), end=uow.now, **SAID)
                then()
        except AdministratorNeeded:
            refused.append(who)

    other = Thread(target=end, args=("second", written.set))

    def meanwhile() -> None:
        other.start()
        if waits:
            written.wait()

    end("first", meanwhile)
    other.join()

    assert len(refused) == 1


@pytest.mark.both_databases
def test_each_installation_of_a_process_has_its_own_rule(engine: ProcessEngine) -> None:
    other = install.open_engine("sqlite://")
    protect_last_administrator(other, can_sign_in_query(demo=True))
    with other.unit_of_work() as uow:
        hire(uow, "first", password=None)
        hire(uow, "second", password=None)

    with other.unit_of_work() as uow:
        end_appointment(uow.session, held(uow), end=uow.now, **SAID)
    with pytest.raises(AdministratorNeeded), engine.unit_of_work() as uow:
        end_appointment(uow.session, held(uow), end=uow.now, **SAID)
    other.close()
