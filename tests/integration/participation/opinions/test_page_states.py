"""Public and staff pages agree about lost effects, totals and the work that is left."""

from lxml import html

from saanphaen.workflows.core.personal_data.masking import NUMBER_PLACEHOLDER
from saanphaen.workflows.participation.opinions.answers.report import answer_rows
from saanphaen.workflows.plans.models import Opinion, PlanFile
from tests.support.budget.promises import (
    BEFORE,
    PROMISED,
    WHY,
    explain,
    promise,
    publish_effect,
    resolve,
    set_budget,
    submit,
)
from tests.support.participation.opinion_pages import DESK, OpinionRegisterClient
from tests.support.participation.opinions import WEIR, enter_opinions, group_opinions, round_transaction, uid_of
from tests.support.participation.public_client import PAGES, public_page_text, rows, send_public_opinion
from tests.support.plans.drafting import LAMPANG


def page_at(browser, url):
    answer = browser.get(url)
    assert answer.status_code == 200, url
    return html.fromstring(answer.text)


def test_a_lost_change_comes_first_and_once_on_every_page(hearing):
    receipt, weir = send_public_opinion(hearing, "ขอเพิ่มงบฝายแม่วัง"), uid_of(hearing, WEIR)
    set_budget(hearing, PROMISED)
    as_budget = {"kind": "project", "uid": weir, "year": 2028}
    group = publish_effect(hearing, rows(hearing, Opinion.id)[0], as_budget, kind="changed", uid=weir)
    resolve(hearing, "return")
    set_budget(hearing, BEFORE)
    explain(hearing, group, 3)
    links = OpinionRegisterClient(hearing).open(f"/topics/{group}/effects").xpath("//*[@data-own-task]/@href")
    assert links == [f"/tasks/{hearing.task(LAMPANG, 'amend').id}"]
    submit(hearing, 3)
    resolve(hearing, "approve")

    with round_transaction(hearing) as (uow, round_):
        (row,) = answer_rows(uow.session, round_)
    assert (len(row.effects), len(row.losses)) == (2, 1)
    governor = OpinionRegisterClient(hearing, "governor@TH-52").browser
    for url in (receipt, f"{PAGES}/report", f"{PAGES}/report/{group}", f"{DESK}/report", f"{DESK}/topics/{group}"):
        page = page_at(governor, url)
        (note,) = page.xpath("//*[@data-standing]")
        assert note.text_content().index(WHY) < note.text_content().index(WEIR)
        assert note.xpath("preceding::*[@data-disposition]") == [], url
    for url in (f"{PAGES}/report.csv", f"/tasks/{hearing.task(LAMPANG, 'sign_submission').id}"):
        assert governor.get(url).text.count(WHY) == 1
    files = [one for one, role in rows(hearing, PlanFile.id, PlanFile.role) if role == "content"]
    summaries = (page_at(governor, f"/plans/{LAMPANG}/files/{one}/content/summary") for one in files)
    heard, promised, reverted = (one.xpath("string(//*[@data-lost-effects])") for one in summaries)
    assert (heard, promised, reverted.count(WHY)) == ("", "", 1)


def test_answered_opinions_are_not_called_unread(hearing):
    promise(hearing, enter_opinions(hearing, "ก", "ข"))

    table = public_page_text(hearing, f"{PAGES}/opinions", "//table")
    assert ("ตอบแล้ว แต่ยังไม่เผยแพร่ข้อความ 2" in table, "รอเจ้าหน้าที่อ่าน" in table) == (True, False)
    assert "2 texts are not published yet" in OpinionRegisterClient(hearing).open().text_content()


def test_staff_and_the_public_see_the_same_total(hearing):
    enter_opinions(hearing, "ก", "ข")
    enter_opinions(hearing, "ค", state="held")
    desk = OpinionRegisterClient(hearing)

    assert "3" in public_page_text(hearing, f"{PAGES}/opinions", "//h1")
    assert desk.open().xpath("string(//*[@data-done])") == "0 of 3 opinions answered"
    assert "3 opinions" in page_at(desk.browser, f"/plans/{LAMPANG}?tab=consultations").xpath("//h4/text()")
    enter_opinions(hearing, "ง", state="withdrawn")
    assert "4" in public_page_text(hearing, f"{PAGES}/opinions", "//h1")
    assert desk.open().xpath("string(//*[@data-received])").startswith("4 received")


def test_the_inbox_points_to_opinions_between_the_minutes_and_the_closing_date(hearing):
    def entries(*position):
        page = page_at(OpinionRegisterClient(hearing, *position).browser, "/tasks")
        return [(one.get("href"), one.text) for one in page.xpath("//*[@aria-labelledby='group-rounds']//a")]

    group_opinions(hearing, "ฝาย", enter_opinions(hearing, "ก", "ข", "ค")[:1], "declined")
    assert entries() == []
    hearing.clock.advance(days=10)
    with round_transaction(hearing) as (uow, _round):
        uow.tasks.complete(hearing.task(LAMPANG, "hold_meeting").id, {"held_on": hearing.day()})

    assert (entries(), entries("governor@TH-52")) == ([(DESK, "Opinions to answer: 2")], [])
    hearing.clock.advance(days=1)
    assert entries() == []


def test_a_phone_number_in_the_minutes_is_masked_in_the_remarks_of_later_tasks(hearing):
    hearing.clock.advance(days=11)
    tasks = [hearing.task(LAMPANG, "hold_meeting")]
    hearing.act(LAMPANG, "hold_meeting", {"held_on": hearing.day(), "summary": "ติดต่อ 089-555-0202"})
    tasks.append(hearing.task(LAMPANG, "committee_resolution"))
    resolve(hearing, "approve")
    tasks.append(hearing.task(LAMPANG, "sign_submission"))

    for position in ("governor@TH-52", "province_committee@TH-52", "auditor@TH", "system_admin@TH"):
        browser = OpinionRegisterClient(hearing, position).browser
        pages = [browser.get(f"/tasks/{one.id}?detail=remarks").text for one in tasks]
        assert not any("555-0202" in one for one in pages), position
        if position.endswith("TH-52"):
            assert NUMBER_PLACEHOLDER in pages[-1], position


def test_a_change_that_has_left_the_draft_is_refused_above_the_forms(hearing):
    group, desk = (
        group_opinions(hearing, "ฝาย", enter_opinions(hearing, "ก"), "accepted"),
        OpinionRegisterClient(hearing),
    )
    set_budget(hearing, PROMISED)
    page = desk.open(f"/topics/{group}/effects")
    set_budget(hearing, BEFORE)

    refused = desk.send(page, "/effects", 422, changed=uid_of(hearing, WEIR))

    (message,) = refused.xpath("//*[contains(text(), 'no longer in the draft')]")
    assert message.xpath("ancestor::form | preceding::section[@class='panel']") == []
