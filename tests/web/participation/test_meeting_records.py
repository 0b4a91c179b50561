"""The pages keep who voted at a committee meeting, correct mistakes in it, and withdraw a waiting item."""

import datetime as dt
from contextlib import closing
from dataclasses import asdict, replace

import pytest
from lxml import html

from saanphaen.workflows.core.database.payloads import dump_payload
from saanphaen.workflows.participation.committees import agenda, meetings
from saanphaen.workflows.participation.committees.models import AgendaItem, Meeting
from saanphaen.workflows.participation.committees.pending_items import list_pending_items
from saanphaen.workflows.participation.committees.quorum_and_votes import Votes
from saanphaen.workflows.participation.committees.resolutions import Attendance, record_attendance, resolve
from tests.support.pages.edit_forms import OpenForm
from tests.support.participation.committees import SIX_SEATS, TODAY, MeetingInSession, read_minutes
from tests.support.plans.paper_records import LoneOffice

ITEM, MALEE = "งานประจำปี", "นางสาวมาลี ใจดี"
LISTED_MALEE = f"{MALEE} แทน {SIX_SEATS[2][0]}"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as opened:
        yield opened


def voters_on_page(browser, url):
    return html.fromstring(browser.get(url).text).xpath("//*[@data-voters]//li/text()")


def store_as_an_earlier_release(office, sitting):
    with office.engine.unit_of_work() as uow:
        item = uow.session.get(AgendaItem, sitting.item(ITEM).id)
        stored = asdict(item.resolution)
        item.result = dump_payload({key: stored[key] for key in ("wording", "quorum", "votes", "attending")})


@pytest.mark.parametrize("is_from_earlier_release", [False, True])
def test_a_representative_who_voted_stays_in_the_minutes_when_the_member_arrives(office, is_from_earlier_release):
    sitting, browser = MeetingInSession(office), office.browser("secretary")
    sitting.resolve(ITEM, votes=Votes(2, 2, casting=True))
    if is_from_earlier_release:
        store_as_an_earlier_release(office, sitting)
    assert LISTED_MALEE in voters_on_page(browser, f"/meetings/{sitting.id}/items/{sitting.item(ITEM).id}")

    form = OpenForm(browser, f"/meetings/{sitting.id}/attendance", "guests")
    only_ticked = form.send({"present": ["1", "2", "3", "4"]})
    assert (only_ticked.status_code, "ให้ลบชื่อนี้" in only_ticked.text) == (422, True)
    assert OpenForm(browser, only_ticked, "guests").send({"representative_3": ""}).status_code == 303
    sitting.do(meetings.close)
    sitting.sign()

    minutes = read_minutes(office, sitting.id)
    assert minutes.came[MALEE] == {"ผู้แทน", "ออกก่อนเลิกประชุม"}
    assert minutes.came[SIX_SEATS[2][0]] == {"มาหลังเริ่มประชุม"}
    assert minutes.voters[ITEM][2] == MALEE
    page = browser.get(f"/meetings/{sitting.id}").text
    assert page.index("มาหลังเริ่มประชุม") < page.index(f"ก่อนหน้านี้: {MALEE}")


def test_minutes_that_an_earlier_release_signed_gain_no_remarks_or_voters(office):
    sitting = MeetingInSession(office)
    sitting.resolve(ITEM)
    sitting.do(record_attendance, Attendance([1, 2, 5], {}))
    sitting.do(meetings.close)
    sitting.sign()
    store_as_an_earlier_release(office, sitting)
    with office.engine.unit_of_work() as uow:
        uow.session.get(Meeting, sitting.id).minutes_format = dump_payload({"digits": "thai", "codes": {}})

    minutes = read_minutes(office, sitting.id)

    left = {"ออกก่อนเลิกประชุม"}
    assert list(minutes.came.values()) == [{"ประธานในที่ประชุม"}, set(), {"ผู้แทน", *left}, left, set()]
    assert minutes.voters == {}
    browser = office.browser("secretary")
    assert "มาหลังเริ่มประชุม" not in browser.get(f"/meetings/{sitting.id}").text
    assert voters_on_page(browser, f"/meetings/{sitting.id}/items/{sitting.item(ITEM).id}") == []


def test_a_wrong_name_and_a_forgotten_tick_are_corrected_in_a_resolution(office):
    sitting, browser = MeetingInSession(office), office.browser("secretary")
    sitting.do(record_attendance, Attendance([1, 2, 4], {3: "มาลึ"}))
    sitting.resolve(ITEM, votes=Votes(3, 1))
    item_id = str(sitting.item(ITEM).id)
    attendance, item = f"/meetings/{sitting.id}/attendance", f"/meetings/{sitting.id}/items/{item_id}"

    OpenForm(browser, attendance, "guests").send({"representative_3": MALEE, "corrected_items": item_id})
    assert voters_on_page(browser, item)[2:] == [LISTED_MALEE, SIX_SEATS[3][0]]

    forgotten = {"present": ["1", "2", "4", "5"], "corrected_items": item_id}
    refused = OpenForm(browser, attendance, "guests").send(forgotten)
    assert (refused.status_code, "วาระที่ 4.1" in refused.text) == (422, True)
    assert OpenForm(browser, refused, "guests").send({"corrected_items": None}).status_code == 303
    assert len(voters_on_page(browser, item)) == 4
    assert 'name="correct_attendance"' in browser.get(item).text
    assert OpenForm(browser, item, "discussion").send({"correct_attendance": "1", "against": "2"}).status_code == 303

    assert len(voters_on_page(browser, item)) == 5
    assert set().union(*read_minutes(office, sitting.id).came.values()) == {"ประธานในที่ประชุม", "ผู้แทน"}


@pytest.mark.both_databases
def test_an_item_that_was_typed_again_waits_once_until_it_is_withdrawn(office):
    first, browser = MeetingInSession(office), office.browser("secretary")
    first.do(meetings.close)
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        second_id = meetings.plan_meeting(uow, office.unit, "2/2569", TODAY).id
        agenda.add_free_item(uow, second_id, ITEM, "ขอความร่วมมือ")
    assert first.waiting == []
    browser.post(f"/withdraw/meeting/{second_id}", {"reason": "น้ำท่วม"})
    index = f"/participation/{office.unit}/meetings"
    (link,) = html.fromstring(browser.get(index).text).xpath("//*[@data-waiting]//a/@href")

    assert office.browser("governor").post(link, {"reason": "ไม่จำเป็น"}).status_code == 403
    assert OpenForm(browser, link, "reason").send({"reason": "ผู้เสนอขอถอน"}).status_code == 303

    assert first.waiting == []
    assert "ผู้เสนอขอถอน" in browser.get(f"/meetings/{second_id}").text


def test_a_special_meeting_in_between_does_not_settle_the_same_item_of_a_later_day(office):
    MeetingInSession(office).resolve(ITEM)
    next_week = replace(TODAY, day=TODAY.day + dt.timedelta(days=7))
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        regular = meetings.plan_meeting(uow, office.unit, "2/2569", next_week)
        special = meetings.plan_meeting(uow, office.unit, "พิเศษ 1/2569", TODAY)
        for meeting in (regular, special):
            agenda.add_free_item(uow, meeting.id, "รายงานการเบิกจ่าย")
        meetings.call(uow, special.id)
        record_attendance(uow, special.id, Attendance([1, 2, 3, 4], {}))
        resolve(uow, special.id, special.items[0].id, {"outcome": "note"})

        meetings.cancel(uow, regular.id, "น้ำท่วม")

        assert [item.title for item in list_pending_items(uow, office.unit)] == ["รายงานการเบิกจ่าย"]


def test_a_postponed_meeting_forgets_the_closing_time_of_its_returned_minutes(office):
    sitting = MeetingInSession(office)
    office.clock.advance(hours=3)
    sitting.do(meetings.close, dt.time(12))
    sitting.sign("return", comment="ไม่ครบองค์ประชุม")

    sitting.do(meetings.reschedule, replace(TODAY, day=TODAY.day + dt.timedelta(days=1)))

    assert sitting.meeting.ends is None
