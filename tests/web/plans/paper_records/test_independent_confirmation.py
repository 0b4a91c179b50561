"""A record that one person could have both recorded and confirmed is flagged, and the unit's head is notified."""

from __future__ import annotations

import datetime as dt
from contextlib import closing

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.imports.undo import UNDO_REASON
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.approvals.authors import account_access_grants_between
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.positions.appointments import appoint, end_appointment
from saanphaen.workflows.organization.roles import ADMIN
from tests.support.budget.project_changes import ChangeOffice, change_at_committee
from tests.support.plans.paper_records import LoneOffice

FLAG = "อาจเป็นบุคคลเดียวกัน"
PLANNER = "province_strategy@TH-55"


@pytest.fixture
def lone(database_url, tmp_path):
    """An office with one administrator, where an appointment needs no second person."""
    with closing(LoneOffice(database_url, tmp_path)) as office:
        office.employ("auditor", "auditor@TH")
        office.employ("head", "province_office_head@TH-55")
        yield office


@pytest.fixture
def nan(lone):
    lone.employ("root", ADMIN)
    return lone


def invite(office, person, *, by):
    with office.engine.unit_of_work(office.actor(by)) as uow:
        log_account_action(uow, [person], AccountActionKind.INVITATION_USED, by=by)


def flags(office, number):
    auditor = office.browser("auditor")
    paths = (f"/confirmations/{number}", "/confirmations", f"/plans/{office.key}?tab=history", "/audit")
    return {FLAG in auditor.get(path).text for path in (*paths, f"/audit/plans/{office.key}")}


def notices(office):
    with office.engine.reading() as read:
        return list(
            read.session.scalars(
                select(Notification.id).where(
                    Notification.person_id == "head", Notification.key.contains("not_independent")
                )
            )
        )


def test_an_administrator_confirms_the_record_of_a_planner_whom_they_invited(nan):
    nan.employ("newcomer", PLANNER)
    invite(nan, "newcomer", by="root")
    nan.clock.advance(days=60)
    number = nan.submit(nan.earlier_work("committee"), by="newcomer")

    nan.confirm(number, by="root")

    assert flags(nan, number) == {True}
    (notice,) = notices(nan)
    head = nan.browser("head")
    assert "โปรดตรวจสอบรายการที่บันทึกจากเอกสารนี้" in head.get("/notifications").text
    assert head.get(f"/notifications/{notice}").location == f"/confirmations/{number}"


@pytest.mark.parametrize(("giver", "owner"), [("planner", "secretary"), ("secretary", "planner")])
def test_an_invitation_slip_counts_in_both_directions(nan, giver, owner):
    invite(nan, owner, by=giver)
    number = nan.submit(nan.earlier_work("committee"))

    nan.confirm(number)

    assert flags(nan, number) == {True}
    assert len(notices(nan)) == 1


def test_an_independent_confirmation_is_not_flagged(nan):
    nan.employ("newcomer", PLANNER)
    invite(nan, "newcomer", by="root")
    number = nan.submit(nan.earlier_work("committee"), by="newcomer")

    nan.confirm(number)

    assert flags(nan, number) == {False}
    assert notices(nan) == []


def grants(office, *people):
    with office.engine.reading() as read:
        return account_access_grants_between(read.session, people)


@pytest.mark.both_databases
def test_a_further_position_or_an_acting_order_is_not_flagged(lone):
    with lone.engine.unit_of_work(SYSTEM) as uow:
        appoint(uow.session, "secretary", PLANNER, start=uow.now, actor=lone.actor("planner"), now=uow.now)
        order = ActingOrder(person_id="secretary", position="governor@TH-55", kind=ActingKind.IN_PLACE, number="1")
        order.valid_from, order.recorded_at, order.recorded_by, order.end_reason = uow.now, uow.now, "planner", ""
        uow.session.add(order)
    number = lone.submit(lone.earlier_work("committee"))

    lone.confirm(number)

    assert flags(lone, number) == {False}
    assert notices(lone) == []


@pytest.mark.parametrize(("reason", "count"), [(UNDO_REASON, 1), ("ย้าย", 0)], ids=["undone", "ended"])
def test_a_later_appointment_counts_only_if_an_undo_removed_the_person(lone, reason, count):
    lone.employ("newcomer", PLANNER)
    (first,) = lone.rows(PositionAppointment, PositionAppointment.person_id == "newcomer")
    with lone.engine.unit_of_work(SYSTEM) as uow:
        end_appointment(uow.session, first.id, end=uow.now, reason=reason, actor=SYSTEM, now=uow.now)
        appoint(uow.session, "newcomer", PLANNER, start=uow.now, actor=lone.actor("head"), now=uow.now)

    assert len(grants(lone, "head", "newcomer")) == count


@pytest.mark.parametrize(("day", "expected"), [(5, False), (15, True), (25, False)])
def test_somebody_counts_as_an_administrator_only_during_their_term(nan, day, expected):
    with nan.engine.unit_of_work(SYSTEM) as uow:
        start, end = uow.now + dt.timedelta(days=10), uow.now + dt.timedelta(days=20)
        appoint(uow.session, "head", ADMIN, start=start, end=end, actor=SYSTEM, now=uow.now)
    nan.clock.advance(days=day)

    invite(nan, "planner", by="head")

    assert [grant.is_permanent for grant in grants(nan, "head", "planner")] == [expected]


def test_a_project_change_is_flagged_if_the_recorder_appointed_the_confirmer(sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path)) as office:
        office.employ("auditor", "auditor@TH")
        office.employ("newcomer", PLANNER, by=office.actor("planner"))
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            change_id = change_at_committee(uow, office.year_id)
        (change,) = office.rows(ProjectChange)

        office.confirm(office.submit(office.on_paper(office.task_of(change))), by="newcomer")

        auditor = office.browser("auditor")
        assert FLAG in auditor.get(f"/project-changes/{change_id}").text
        assert FLAG in auditor.get("/audit").text
