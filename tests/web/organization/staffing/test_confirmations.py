"""The pages of staffing confirm only what their commands did."""

from sqlalchemy import select

from saanphaen.web.organization.accounts.models import Account
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.approvals.changes import submit
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.staffing.people import CorrectPerson, RecordDeparture
from saanphaen.workflows.organization.staffing.rules import unexpired_appointments
from tests.support.core.task_forms import date_fields
from tests.support.organization.demo_people import HEAD
from tests.support.pages.flashed import DONE, NOT_DONE, assert_confirms_once, confirmations, open_form, tones

AGENCY = "demo-th52-agency"


def test_a_correction_that_changes_nothing_says_so(drafting):
    head = drafting.browser(HEAD)
    with drafting.engine.reading() as read:
        (term,) = unexpired_appointments(read, AGENCY)
        term_page = f"/people/{AGENCY}?term={term.id}"

    for page, act, change in (
        (term_page, "term", {"v:title": "นักวิชาการเกษตร"}),
        ("/offices/TH-52-AGRI", "correct", {"v:name_th": "สำนักงานเกษตรลำปาง"}),
    ):
        assert tones(open_form(head, page, act=act)) == [NOT_DONE]
        assert tones(open_form(head, page, act=act), change) == [DONE]


def test_closing_the_account_of_somebody_who_has_just_left_says_so(drafting):
    with drafting.engine.unit_of_work(drafting.holder("province_office_head@TH-52").actor) as uow:
        submit(uow, RecordDeparture(AGENCY, drafting.day(), "ลาออก"))

    assert_confirms_once(
        drafting.browser(drafting.holder("system_admin@TH").actor.id), f"/people/{AGENCY}", act="at_once"
    )


def test_cancelling_a_planned_absence_is_no_return(drafting):
    planner = drafting.browser("demo-th52-planner")
    days = date_fields("start", drafting.day(7)) | date_fields("end", drafting.day(8))
    assert tones(open_form(planner, "/away", name="v:reason"), {"v:substitute": HEAD, "v:reason": "ลา", **days}) == [
        DONE
    ]

    assert confirmations(open_form(planner, "/away", "/end")) == [(DONE, "ยกเลิกการไม่อยู่ปฏิบัติงานที่แจ้งล่วงหน้าแล้ว")]


def test_a_person_with_an_account_is_notified_of_a_new_name_and_of_their_departure(drafting):
    with drafting.engine.unit_of_work() as uow:
        uow.session.scalars(select(Account).filter_by(person_id=AGENCY)).one().password_hash = "in use"
    with drafting.engine.unit_of_work(drafting.holder("system_admin@TH").actor) as uow:
        email = uow.session.get_one(Person, AGENCY).email or ""
        CorrectPerson(AGENCY, "สมชาย ใจดี", email).apply(uow)
        RecordDeparture(AGENCY, drafting.day(), "ลาออก").apply(uow)

    with drafting.engine.reading() as read:
        kinds = read.session.scalars(select(Notification.kind).filter_by(person_id=AGENCY)).all()
    assert kinds.count(MessageKind.WAY_IN) == 2
