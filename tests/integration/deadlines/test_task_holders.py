"""An escalation counts a holder's days from when the task reached that person."""

import datetime as dt
from contextlib import closing

import pytest
from sqlalchemy import select

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.deadlines.due_dates.task_holders import present_holders
from saanphaen.workflows.organization.delegation.absences import record_absence
from saanphaen.workflows.organization.directory.position_holders import CachedPositions, OrganizationPositions
from saanphaen.workflows.organization.models import Person, PositionAppointment
from tests.support.deadlines.conversation import AGENCY, GOVERNOR, HEAD, give_task, migrate_to
from tests.support.product import Product


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as opened:
        yield opened


def days_of_march(product, task):
    with product.engine.reading() as read:
        positions = CachedPositions(OrganizationPositions(), read.session, read.now)
        holders = present_holders(read, read.tasks.get(task.id), positions)
    return {holder.person: day_of(holder.since).day for holder in holders}


def appoint_backdated(product, person, position):
    with product.engine.unit_of_work() as uow:
        held = uow.session.execute(select(PositionAppointment.__table__).filter_by(position=position)).first()._asdict()
        uow.session.add(Person(id=person, name=person))
        uow.session.flush()
        uow.session.add(PositionAppointment(**held | {"id": None, "person_id": person, "recorded_at": uow.now}))


def test_a_newcomer_a_reassignment_and_a_release_each_start_the_count(product):
    task = give_task(product)
    officer = product.holder(AGENCY).actor
    product.clock.advance(days=1)
    appoint_backdated(product, "newcomer", AGENCY)
    assert days_of_march(product, task) == {officer.id: 2, "newcomer": 3}

    product.engine.claim(task.id, officer)
    product.clock.advance(days=1)
    product.engine.assign(task.id, "newcomer", officer)
    assert days_of_march(product, task) == {"newcomer": 4}

    product.clock.advance(days=1)
    product.engine.release(task.id, "newcomer")
    assert days_of_march(product, task) == {officer.id: 5, "newcomer": 5}


def test_a_migration_and_its_withdrawal_each_start_the_count(product):
    task = give_task(product)
    product.clock.advance(days=1)
    migrate_to(product, task, HEAD)
    assert days_of_march(product, task) == {product.holder(HEAD).actor.id: 3}

    product.clock.advance(days=2)
    product.engine.undo_migration(task.instance_id)
    assert days_of_march(product, task) == {product.holder(AGENCY).actor.id: 5}


def test_a_deputy_with_a_standing_order_answers_only_for_the_absence(product):
    task = give_task(product, GOVERNOR)
    governor = product.holder(GOVERNOR).actor
    deputy = product.holder("deputy_governor@TH-52").actor.id
    assert days_of_march(product, task) == {governor.id: 2}

    product.clock.advance(days=2)
    with product.engine.unit_of_work(governor) as uow:
        leave = {"start": uow.now, "end": uow.now + dt.timedelta(days=2), "reason": "Leave", "number": "9/2569"}
        record_absence(uow.session, governor.id, deputy, **leave, dated=day_of(uow.now), actor=governor, now=uow.now)
    assert days_of_march(product, task) == {deputy: 4}

    product.clock.advance(days=2)
    assert days_of_march(product, task) == {governor.id: 6}
