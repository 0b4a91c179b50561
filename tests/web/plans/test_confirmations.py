"""A plan's page confirms only what its command did, and says what it skipped."""

import pytest

from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.units import add_unit
from saanphaen.workflows.plans.commands import begin_edition
from saanphaen.workflows.plans.content.assignments.assign_parts import assign, assignable_offices, withdraw_assignment
from saanphaen.workflows.plans.content.call.invitations import close_call, finish_proposing, invite
from saanphaen.workflows.plans.content.commands import add
from saanphaen.workflows.plans.content.editing.comments import add_comment
from saanphaen.workflows.plans.content.objects.kinds import Project, ProjectSet
from saanphaen.workflows.plans.content.offers.answering import OfferReply, record_offer_answer
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.paper_records.wet_signatures import set_wet_signature_consent
from saanphaen.workflows.plans.schedule.periods import complete_period
from saanphaen.workflows.plans.states import CycleKind, intake_key
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.flashed import DONE_THEN_NOT, flashed, refusal_keeps, tone, tones_of_two_tabs
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import files_of, send
from tests.support.plans.proposals import propose_for_office
from tests.support.plans.working_copy import FINDINGS, key_of, write
from tests.support.plans.writing import DESK, WRITERS, add_content_object, chapter
from tests.support.plans.writing_pages import AGRI, DUE, writer_browser

PAGE = f"/plans/{PLAN}"


@pytest.fixture
def planner(drafting):
    return writer_browser(drafting)


def run(product, command, *arguments, by=WRITERS, **options):
    with product.engine.unit_of_work(product.holder(by).actor) as uow:
        return command(uow, PLAN, *arguments, **options)


def twice(product, command, *arguments, **options):
    return [run(product, command, *arguments, **options) for _time in range(2)]


def test_a_file_that_is_already_attached_is_not_added(drafting, planner):
    assert [tone(planner, send(planner)) for _time in range(2)] == DONE_THEN_NOT
    assert run(drafting, begin_edition) == (1, False)


def test_a_second_reason_for_withholding_a_file_is_refused_and_kept(drafting, planner):
    send(planner)
    drafting.act(PLAN, "draft", {"edition": 1})
    action = f"/files/{files_of(drafting)[0].id}/partners"
    first, same, other = (OpenForm(planner, f"{PAGE}?tab=documents", "reason", containing=action) for _tab in range(3))

    assert [tone(planner, form.send({"reason": "มีรายชื่อประชาชน"})) for form in (first, same)] == DONE_THEN_NOT
    assert refusal_keeps(other.send({"reason": "ผิดไฟล์"}), "ผิดไฟล์")


def test_an_assignment_is_confirmed_once_and_its_office_is_told_why_it_ended(drafting, planner):
    uid = add_content_object(drafting, chapter("เกษตร", "ข้าว"))

    assert tones_of_two_tabs(planner, f"{DESK}/{uid}", "v:position", DUE, containing="/assign") == DONE_THEN_NOT
    assert twice(drafting, withdraw_assignment, uid, reason="มอบผิดหน่วยงาน") == [True, False]
    assert "มอบผิดหน่วยงาน" in writer_browser(drafting, AGRI).get("/notifications").text


def test_a_comment_claims_no_notification_of_its_own_author(drafting, planner):
    uid = add_content_object(drafting, chapter("เกษตร", "ข้าว 12 จุด"))
    author = drafting.holder(WRITERS).actor.id
    form = OpenForm(planner, f"{DESK}/comments?about={uid}", "owner")

    ((style, text),) = flashed(planner, form.send({"owner": f"{WRITERS} {author}", "text": "ตรวจตัวเลข"}))

    assert (style, "แจ้ง" in text) == ("done", False)
    added = [
        run(drafting, add_comment, uid, "ตรวจตัวเลข", owner=author, position=WRITERS, quote=quote) is not None
        for quote in ("", "12 จุด")
    ]
    assert added == [False, True], "the same words about another passage are another comment"
    settling = {"answer": "ตรงแล้ว"}
    assert tones_of_two_tabs(planner, f"{DESK}/comments", "answer", settling, containing="/settle") == DONE_THEN_NOT


def test_the_answer_to_a_finding_and_its_reopening_are_confirmed_once(drafting, planner):
    write(drafting, stated=260_000_000)
    answer = {"finding": key_of(planner, "sum_mismatch"), "reason": "รอราคากลาง"}

    assert tones_of_two_tabs(planner, f"{FINDINGS}?kind=sum_mismatch", "finding", answer) == DONE_THEN_NOT
    assert tones_of_two_tabs(planner, f"{FINDINGS}?kind=answered", "reopen", {"reopen": "1"}) == DONE_THEN_NOT


def test_an_office_is_told_that_its_part_went_to_another(drafting):
    uid = add_content_object(drafting, chapter("เกษตร", "ข้าว"))
    with drafting.engine.reading() as read:
        other = next(position for position in assignable_offices(read.session, "TH-52", read.now) if position != AGRI)
    for position in (AGRI, other):
        run(drafting, assign, uid, position=position, due=drafting.day(30))
    with drafting.engine.reading() as read:
        notices = list_notifications(read.session, drafting.holder(AGRI).actor.id)
        assert [notice.facts["name"] for notice in notices if notice.kind == MessageKind.PLAN_PART] == ["เกษตร"]


def test_the_planners_are_told_that_an_office_has_handed_in_its_part(drafting, planner):
    run(drafting, assign, add_content_object(drafting, chapter("เกษตร", "ข้าว")), position=AGRI, due=drafting.day(30))
    (task,) = drafting.engine.tasks(process_id="plan-part")
    drafting.engine.complete(task.id, {"comment": "ตัวเลขยังไม่ครบ"}, drafting.holder(AGRI).actor)
    assert "ตัวเลขยังไม่ครบ" in planner.get("/notifications").text


def test_empty_years_keep_the_period_of_a_revised_plan_and_give_a_new_plan_five(drafting):
    with drafting.engine.reading() as read:
        assert complete_period(read.session, "TH-52", CycleKind.REVISION, 2573) == (2571, 2575)
        assert complete_period(read.session, "TH-52", CycleKind.NEW_PLAN, 2573) == (2573, 2577)


def test_drafts_that_another_tab_has_sent_are_skipped(drafting):
    run(drafting, invite, [AGRI], due=drafting.day(30))
    with drafting.engine.unit_of_work(drafting.holder(AGRI).actor) as uow:
        uids = [add(uow, intake_key(PLAN), Project(name=name)).item.uid for name in ("ฝาย", "สระ")]
    office = writer_browser(drafting, AGRI)
    tabs = [OpenForm(office, f"{PAGE}/proposals", "uid", containing="/call") for _tab in range(3)]
    tones = [
        [style for style, _text in flashed(office, tab.send({"uid": ticked}))]
        for tab, ticked in zip(tabs, (uids[:1], uids, uids), strict=True)
    ]
    assert tones == [["done"], DONE_THEN_NOT, ["due", "due"]]


def test_a_call_counts_only_the_offices_that_got_a_task(drafting):
    assert twice(drafting, invite, [AGRI], due=drafting.day(30)) == [1, 0]
    assert twice(drafting, finish_proposing, AGRI, by=AGRI) == [True, False]
    assert twice(drafting, close_call) == [True, False]


@pytest.mark.parametrize("is_staffed", [True, False])
def test_an_answer_says_whether_its_sender_was_notified(drafting, is_staffed):
    office = "TH-52-AGRI" if is_staffed else "TH-52-A99"
    if not is_staffed:
        with drafting.engine.unit_of_work() as uow:
            add_unit(
                uow.session,
                office,
                kind=UnitKind.AGENCY,
                name_th="แขวงทางหลวง",
                name_en="",
                parent="TH-52",
                sector="regional",
            )
    (offer_id,) = run(drafting, propose_for_office, office, ["โครงการซ่อมแซมฝาย"])

    outcome = run(drafting, record_offer_answer, offer_id, OfferReply(outcome="declined", reason="ซ้ำซ้อน"))

    assert outcome.is_sender_notified == is_staffed
    assert ("ซ้ำซ้อน" in writer_browser(drafting, AGRI).get("/notifications").text) == is_staffed


def test_settings_that_equal_the_stored_ones_are_not_confirmed_as_saved(drafting, planner):
    def allow_signatures(uow, plan_key):
        return set_wet_signature_consent(uow, get_document(uow.session, plan_key), allowed=True)

    uid = add_content_object(drafting, ProjectSet(name="น้ำ"))
    renaming = OpenForm(planner, f"{PAGE}/projects?set={uid}", "revision", containing="/project-sets")

    assert tone(planner, renaming.send({"act": "rename"})) == "due"
    assert tones_of_two_tabs(planner, f"{PAGE}/letterhead", "contact", {"contact": "โทร 1"}) == DONE_THEN_NOT
    assert twice(drafting, allow_signatures, by="governor@TH-52") == [True, False]
