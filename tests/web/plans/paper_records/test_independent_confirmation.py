"""A record that one person could have both recorded and confirmed is flagged, and the unit's head is notified."""

from __future__ import annotations

from contextlib import closing

import pytest
from sqlalchemy import select

from tests.support.budget.project_changes import ChangeOffice, change_at_committee
from tests.support.plans.paper_records import LoneOffice
from web.organization.accounts.account_log import Deed, keep_acts
from workflows.budget.project_changes.models import ProjectChange
from workflows.notifications.models import Notification
from workflows.organization.roles import ADMIN

FLAG = "อาจเป็นบุคคลเดียวกัน"
PLANNER = "province_strategy@TH-55"


@pytest.fixture
def nan(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as office:
        office.employ("auditor", "auditor@TH")
        office.employ("head", "province_office_head@TH-55")
        office.employ("root", ADMIN)
        yield office


def invite(office, person, *, by):
    with office.engine.unit_of_work(office.actor(by)) as uow:
        keep_acts(uow, [person], Deed.INVITATION_USED, by=by)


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
