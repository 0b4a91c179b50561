"""Decision and submission tasks show an edition's files, and report files that were added or removed meanwhile."""

from __future__ import annotations

import re

import pytest
from lxml import html
from sqlalchemy import select
from werkzeug.test import TestResponse

from saanphaen.engine import downgrade, open_database, upgrade
from saanphaen.workflows.participation.opinions.answers.lost_effects import (
    explain_losses,
    list_lost_effects,
    rounds_with_effects,
)
from saanphaen.workflows.plans.models import Consultation, PlanFile, Sending
from saanphaen.workflows.plans.states import uninvited
from saanphaen.workflows.processes import definitions
from tests.acceptance.story import LETTER, MEETING
from tests.support.pages.page_text import words_at
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of
from tests.support.plans.signing_files import (
    AFTER,
    LAMPANG,
    PLANNER,
    SIGN,
    add,
    before_the_button,
    decided,
    opened,
    refusal,
    story,
    take_out,
)

__all__ = ["story"]


def files(page: TestResponse) -> dict[str, str]:
    """Return every file that a page offers, with what stands beside it."""
    rows = html.fromstring(page.text).xpath('//*[not(@data-letter-kind)]/*[@class="file-what"]')
    return {row.find("a").text_content().strip(): row.text_content() for row in rows}


def to_the_signature(story: ReviewStory) -> None:
    add(story, "หนึ่ง.pdf")
    story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)


def test_an_older_edition_needs_a_reason_and_its_signer_sees_it_and_is_told(story: ReviewStory) -> None:
    add(story, "หนึ่ง.pdf")
    story.do("draft", {"edition": 1, "substance_changed": True}, unit=LAMPANG)
    story.consult(LAMPANG, disposition="accepted")
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    first = story.task("sign_submission", LAMPANG)
    assert "ไม่ใช่ฉบับที่" not in decided(story.page(first))
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="ครบ")
    story.clock.advance(minutes=1)
    story.do("screen", {}, "return", plan=LAMPANG, comment="แก้ตัวชี้วัด")
    add(story, "สาม.pdf")

    refused = story.send(story.task("correct", LAMPANG), {"v:edition": "1"})
    assert "ฉบับที่ 1 เก่ากว่าฉบับที่ 2" in refusal(refused)
    story.send(story.task("correct", LAMPANG), {"v:edition": "1", "v:comment": "ฉบับแรกถูกต้องกว่า"})
    assert story.open(LAMPANG) == ["correct"]  # edition 1 lacks the change that the public was promised
    with story.engine.unit_of_work(story.actor(story.task("correct", LAMPANG))) as uow:
        (round_,) = rounds_with_effects(uow.session, [story.key(LAMPANG)])
        for loss in list_lost_effects(uow.session, round_, edition=1):
            explain_losses(uow, round_, loss.effect.group_id, "ตัวชี้วัดไม่ผ่านการกลั่นกรอง", edition=1)
    story.send(story.task("correct", LAMPANG), {"v:edition": "1", "v:comment": "ฉบับแรกถูกต้องกว่า"})

    page = story.page(story.task("sign_submission", LAMPANG))
    assert list(files(page)) == ["หนึ่ง.pdf"]
    assert page.text.index("หนึ่ง.pdf") < page.text.index('name="v:comment"')
    assert "ไม่ใช่ฉบับที่ ก.บ.จ. มีมติครั้งล่าสุด มติดังกล่าวเป็นมติต่อฉบับที่ 2" in decided(page)
    assert "ฉบับแรกถูกต้องกว่า" in decided(page)
    finished = story.page(first)
    assert words_at(finished, "//*[@data-decided]").startswith("ฉบับที่พิจารณาในงานนี้: ฉบับที่ 2")
    assert set(files(finished)) == {"หนึ่ง.pdf", "แผน.pdf"}
    assert "สำเนาจากฉบับก่อน" in files(finished)["หนึ่ง.pdf"]

    story.do("sign_submission", {}, "return", unit=LAMPANG, comment="ส่งผิดฉบับ")
    plan = story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}?tab=all")
    assert words_at(plan, '//*[@id="edition-1"]/h3') == "ฉบับที่ 1 ถูกส่งกลับแก้ไข"
    assert "มีมติแล้ว" not in words_at(plan, '//*[@id="edition-1"]')
    assert "ส่งกลับแก้ไข" in words_at(plan, '//*[@id="edition-1"]/p[contains(@class, "is-against")]')
    assert "ฉบับที่ 1 · ถูกส่งกลับแก้ไข" in story.page(story.task("amend", LAMPANG)).text
    facts = words_at(plan, '//section[starts-with(@aria-labelledby, "round-")]/dl/*[position() <= 4]')
    assert facts == "ร่างแผนฉบับที่ 1 ส่งขั้นตอนต่อไปเป็นฉบับที่ 2"


def test_no_file_of_the_plan_as_a_whole_goes_out_unseen_under_a_signature(story: ReviewStory) -> None:
    to_the_signature(story)
    add(story, "ผิด.pdf", "attachment", keep="plan")
    task, sent = opened(story, "sign_submission")
    take_out(story, "ผิด.pdf")
    add(story, "สำรวจ.pdf", "survey", keep="plan")

    refused = story.post(task, "/complete", sent | SIGN)

    assert refused.status_code == 409
    assert "มีไฟล์ “สำรวจ.pdf” เพิ่มเข้ามา" in refusal(refused)
    assert "ถูกนำออก 1 ไฟล์" in refusal(refused)
    assert fields_of(refused)["v:document_number"] == SIGN["v:document_number"]
    assert story.submit(task, fields_of(refused) | SIGN).status_code == 303

    add(story, "ประชุม.pdf", "minutes", keep="plan")
    screening = story.task("screen", plan=LAMPANG)
    page = story.page(screening)
    assert "ส่งโดยไม่มี: แบบ จ.1 และแบบ จ.1-1, รายงานการประชุม “รายงานจะส่งตามไป”" in decided(page)
    plan = story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}?tab=documents")
    story.do("screen", {}, "approve", plan=LAMPANG)
    for one in (page, plan, story.page(task), story.page(screening)):
        late = {name: AFTER in beside for name, beside in files(one).items()}
        assert late == {"หนึ่ง.pdf": False, "สำรวจ.pdf": False, "ประชุม.pdf": True}
    agenda = story.page(story.task("regional_review"))
    assert words_at(agenda, '//li[*[contains(@class, "file-late")]]/a') == "ประชุม.pdf"


def test_nobody_seals_files_that_her_page_did_not_show(story: ReviewStory) -> None:
    add(story, "ของฉัน.pdf")
    task, sent = opened(story, "draft")
    take_out(story, "ของฉัน.pdf")
    add(story, "ของเพื่อน.pdf")

    refused = story.post(task, "/complete", sent | {"v:comment": "ร่างแรก"})

    assert refused.status_code == 409
    assert "ขณะนี้มี ของเพื่อน.pdf" in refusal(refused)
    assert fields_of(refused)["v:comment"].strip() == "ร่างแรก"
    assert story.open(LAMPANG).count("draft") == 1
    add(story, "แนบ.pdf", "attachment", keep="plan")
    again = story.post(task, "/complete", fields_of(refused))
    assert "“แนบ.pdf”" in refusal(again)
    assert story.post(task, "/complete", fields_of(again)).status_code == 303


def test_a_better_book_is_not_sealed_beside_the_old_one_without_a_word(story: ReviewStory) -> None:
    add(story, "แผนลำปาง.pdf")
    with story.engine.unit_of_work() as uow:  # as drafts were stored before an upload replaced its namesake
        book = uow.session.scalars(select(PlanFile)).one()
        twin = {column.name: getattr(book, column.name) for column in PlanFile.__table__.columns}
        uow.session.add(PlanFile(**twin | {"id": None}))
    task, sent = opened(story, "draft")

    refused = story.post(task, "/complete", sent | {"v:comment": "ร่างแรก"})

    assert "ไฟล์ชื่อซ้ำกัน: แผนลำปาง.pdf" in refusal(refused)
    add(story, "แผนลำปาง.PDF", text="ดีกว่า")
    assert "แทนที่ไฟล์เดิมที่ชื่อเดียวกันแล้ว" in story.page(task).text
    add(story, "แผนลำปาง (ร่างฉบับที่ 1).pdf", text="ดาวน์โหลดไปแก้")
    assert list(files(story.page(task))) == ["แผนลำปาง.pdf"]
    assert "ฉบับนี้มี" not in story.page(task).text
    add(story, "แผนลำปาง ใหม่.pdf")
    assert "เล่มแผนมากกว่าหนึ่งไฟล์: แผนลำปาง.pdf, แผนลำปาง ใหม่.pdf" in story.page(task).text
    assert story.send(task, {}).status_code == 303


def test_a_file_of_the_plan_as_a_whole_is_taken_out_beside_the_task_until_it_has_gone_on(story: ReviewStory) -> None:
    add(story, "ไปแล้ว.pdf", "survey", keep="plan")
    to_the_signature(story)
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="ครบ")
    story.do("screen", {}, "return", plan=LAMPANG, comment="แก้ตัวชี้วัด")
    add(story, "ผิด.pdf", "minutes", keep="plan")
    task = story.task("correct", LAMPANG)
    page = story.page(task)

    (form,) = (one for one in html.fromstring(page.text).forms if one.action.endswith("/remove"))
    answer = story.browser(PLANNER).post(form.action, dict(form.form_values()))

    assert answer.location.startswith(f"/tasks/{task.id}")
    assert list(files(story.page(task))) == ["หนึ่ง.pdf", "ไปแล้ว.pdf"]


def test_a_returned_invitation_says_why_and_takes_another_edition(story: ReviewStory) -> None:
    add(story, "หนึ่ง.pdf")
    story.do("draft", {"edition": 1, "substance_changed": True}, unit=LAMPANG)
    add(story, "สอง.pdf")
    task, sent = opened(story, "plan_meeting")
    assert sent["v:edition"] == "1", "a working copy is not put before the meeting unasked"
    invited = [dict(party) for party in task.variables["suggested"]]
    meeting = {"meeting_date": story.product.day(10), "place": "หอประชุมเขลางค์", "channel": "onsite"}
    story.do("plan_meeting", meeting | {"invitations": invited, "edition": 1}, unit=LAMPANG)
    story.do("sign_invitation", {}, "return", unit=LAMPANG, comment="ให้ใช้ฉบับที่ 2")
    again = story.task("plan_meeting", LAMPANG)

    page = story.page(again)
    assert "ให้ใช้ฉบับที่ 2" in words_at(page, '//*[@data-returned][following::select[@name="v:edition"]]')
    story.post(again, "/claim", {})
    (form,) = (one for one in html.fromstring(story.page(again).text).forms if one.action.endswith("/complete"))
    typed: dict[str, list[str]] = {}
    for name, value in form.form_values():
        typed.setdefault(name, []).append(value)
    typed["v:edition"] = ["2"]
    fewer = {
        name: ["local"] if name.endswith(":sector") and said == ["civil"] else said for name, said in typed.items()
    }
    answer = story.browser(PLANNER).post(f"/tasks/{again.id}/complete", fewer)
    asked = words_at(answer, "//*[contains(@class, 'field-question')]")
    assert "ยังไม่มีผู้รับเชิญจาก ราชการส่วนกลาง, หน่วยงานอื่นของรัฐ, ภาคประชาสังคม รายชื่อนี้" in asked
    typed |= {name: [value] for name, value in fields_of(answer).items() if name.startswith("draft_")}
    answer = story.browser(PLANNER).post(f"/tasks/{again.id}/complete", typed)  # these gaps were put forward before
    assert answer.status_code == 303, refusal(answer)

    signing, _sent = opened(story, "sign_invitation")
    assert "สอง.pdf" in decided(story.page(signing))
    told = words_at(story.page(signing), "//*[@data-left-out]")
    asked = re.search(r"some one in (\[.*?\])", str(definitions.form("consultation-meeting")))
    assert re.findall(r"\w+", asked[1]) == uninvited(()), "the organiser is asked about the same sectors"
    assert told.count("ยังไม่มีผู้รับเชิญจาก ราชการส่วนกลาง, หน่วยงานอื่นของรัฐ") == 1
    story.do("sign_invitation", LETTER, "sign", unit=LAMPANG)
    opinion = story.page(story.task("give_opinion", LAMPANG))
    assert "สอง.pdf" in decided(opinion)
    assert "ณ หอประชุมเขลางค์" in words_at(opinion, '//form[contains(@action, "/complete")]')
    story.do("hold_meeting", {"held_on": story.product.day(), "attendance": [], "opinions": []}, unit=LAMPANG)
    assert story.task("committee_resolution", LAMPANG).variables["edition"] == 2
    rounds = story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}?tab=consultations")
    assert "ร่างแผนฉบับที่ 2 การประชุม" in words_at(rounds, "//dl/*")
    with story.engine.reading() as read:
        sendings = read.session.execute(select(Sending.element_id, Sending.edition_number).order_by(Sending.id))
        assert sendings.all() == [("draft", 1), ("plan_meeting", 2)]
    story.do(
        "committee_resolution", {"meeting_no": "2/2569", "meeting_date": story.product.day()}, "approve", unit=LAMPANG
    )
    told = words_at(story.page(story.task("sign_submission", LAMPANG)), "//*[@data-unheard]")
    assert told.endswith("รอบที่ 1 ไม่มีผู้รับเชิญจาก ราชการส่วนกลาง, หน่วยงานอื่นของรัฐ")


def test_an_upgrade_gives_a_closed_round_the_edition_back_that_it_was_on(story: ReviewStory, sqlite_url: str) -> None:
    story.do("draft", {"edition": story.upload(LAMPANG), "substance_changed": True}, unit=LAMPANG)
    story.consult(LAMPANG, disposition="accepted")
    database = open_database(sqlite_url)
    downgrade(database, "20261224_2106")
    with database.connect() as connection:
        assert connection.scalars(select(Consultation.edition_number)).all() == [2]

    upgrade(database, engine_only=False)

    with database.connect() as connection:
        assert connection.execute(select(Consultation.edition_number, Consultation.amended_number)).all() == [(1, 2)]
    database.dispose()


def reason_label(page: TestResponse) -> str:
    (field,) = html.fromstring(page.text).xpath('//textarea[@name="v:comment"]/@id')
    return words_at(page, f'//label[@for="{field}"]')


@pytest.mark.parametrize("opinions", [1, 0])
def test_a_draft_that_came_during_the_consultation_is_chosen_or_left_with_a_reason(
    story: ReviewStory, opinions
) -> None:
    add(story, "หนึ่ง.pdf")
    story.do("draft", {"edition": 1, "substance_changed": True}, unit=LAMPANG)
    meeting = {"meeting_date": story.product.day(7), "place": "หอประชุม", "channel": "onsite"}
    story.do("plan_meeting", meeting | {"invitations": [{"sector": "civil", "name": "เครือข่าย"}]}, unit=LAMPANG)
    story.do("sign_invitation", LETTER, "sign", unit=LAMPANG)
    add(story, "หนึ่ง.pdf", text="ดีกว่า")
    said = [{"sector": "civil", "text": "ขอเพิ่มพื้นที่"}] * opinions
    story.do("hold_meeting", {"held_on": story.product.day(7), "opinions": said, "summary": "สรุป"}, unit=LAMPANG)
    if "answer" in story.open(LAMPANG):
        story.answer(LAMPANG, ("declined", "นอกพื้นที่"))

    task, sent = opened(story, "amend_draft")
    assert sent["v:edition"] == "2"
    assert "ไม่บังคับ" in reason_label(story.page(task))
    asked = story.page(task, "/required-files?v:edition=1").text
    assert "ฉบับที่ 2 ใหม่กว่า" in asked
    assert "hx-swap-oob" in asked
    assert "ไม่บังคับ" not in asked
    refused = story.send(task, {"v:edition": "1"})
    assert "ฉบับที่ 2 ใหม่กว่า" in refusal(refused)
    assert "ไม่บังคับ" not in reason_label(refused)
    assert story.send(task, {"v:edition": "1", "v:comment": "ฉบับใหม่ยังไม่เสร็จ"}).status_code == 303
    if opinions:
        story.publish(LAMPANG)
    committee, _sent = opened(story, "committee_resolution")
    assert "มีร่างที่ใหม่กว่าคือฉบับที่ 2" in before_the_button(story.page(committee))


def test_a_late_signature_of_the_invitation_is_told_to_signer_screener_and_auditor(story: ReviewStory) -> None:
    add(story, "หนึ่ง.pdf")
    story.do("draft", {"edition": 1, "substance_changed": True}, unit=LAMPANG)
    meeting = {"meeting_date": story.product.day(4), "place": "หอประชุม", "channel": "onsite"}
    story.do("plan_meeting", meeting | {"invitations": [{"sector": "civil", "name": "เครือข่าย"}]}, unit=LAMPANG)
    signing = story.task("sign_invitation", LAMPANG)
    assert words_at(story.page(signing), "//*[@data-notice]").endswith("ล่วงหน้า 4 วัน รอบนี้กำหนดไว้อย่างน้อย 3 วัน")
    story.pass_days(2)
    late = words_at(story.page(signing), "//*[@data-notice]")
    assert "6 มีนาคม 2569" in late
    assert "ล่วงหน้า 2 วัน รอบนี้กำหนดไว้อย่างน้อย 3 วัน โปรดส่งกลับ" in late
    story.do("sign_invitation", LETTER, "sign", unit=LAMPANG)
    story.pass_days(1)
    story.do("hold_meeting", {"held_on": story.product.day(), "opinions": [], "summary": "สรุป"}, unit=LAMPANG)
    if "answer" in story.open(LAMPANG):
        story.do("answer", {"answers": []}, unit=LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)

    signer = story.page(opened(story, "sign_submission")[0])
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="ครบ")
    screener = story.page(story.task("screen", plan=LAMPANG))
    auditor = story.browser("auditor@TH").get(f"/plans/{story.key(LAMPANG)}?tab=consultations")

    own = story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}?tab=consultations")
    assert "โปรดแทนที่ไฟล์รายงานการประชุม" in words_at(own, "//*[@data-record-stays]")
    assert "data-record-stays" not in auditor.text
    assert "ไม่บังคับ" not in reason_label(signer), "forms and minutes are missing"
    report = story.browser("auditor@TH").get(f"/audit/plans/{story.key(LAMPANG)}")
    for page in (signer, screener, auditor, report):
        told = words_at(page, "//main")
        assert "แจ้งเชิญในระบบเมื่อ 4 มีนาคม 2569 ให้ประชุมวันที่ 6 มีนาคม 2569" in told
        assert "แจ้งล่วงหน้าเพียง 1 วัน จากที่กำหนด 3 วัน" in told


def test_a_sent_draft_stays_sent_and_after_a_return_the_same_bytes_are_no_correction(story: ReviewStory) -> None:
    def following() -> str:
        page = story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}")
        return words_at(page, "//*[@data-next-stage]")

    # The page explains why a draft cannot be taken back, before and after it is sent.
    draft = story.task("draft", LAMPANG)
    assert "งานนี้ยังไม่ได้ส่ง" in story.page(draft, "/withdraw").text
    to_the_signature(story)
    refused = story.browser(draft.candidate_groups[0]).post(f"/withdraw/task/{draft.id}", {"reason": "บันทึกผิด"})
    for page in (story.page(draft, "/withdraw"), refused):
        assert "เรื่องดำเนินการต่อไปแล้ว" in page.text
        assert f"/corrections/completed_task/{draft.id}" in page.text

    # The plan's page names the next stage, also after a return.
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="ครบ")
    assert following().startswith("เมื่อผ่าน อ.ก.น.บ. ภาค ก.น.บ. และคณะรัฐมนตรีแล้ว: ประกาศ")
    story.do("screen", {}, "return", plan=LAMPANG, comment="แก้ตัวชี้วัด")
    assert following() == "ขั้นต่อไป: ส่งแผน (หากแก้สาระสำคัญ ต้องรับฟังความคิดเห็นก่อน)"

    # Only a file with other content counts as a correction.
    add(story, "หนึ่ง.pdf")
    assert "ฉบับที่ 2" in refusal(story.send(story.task("correct", LAMPANG), {"v:edition": "2"}))
    add(story, "หนึ่ง.pdf", text="แก้แล้ว")
    assert story.send(story.task("correct", LAMPANG), {"v:edition": "2"}).status_code == 303
    assert following().startswith("ขั้นต่อไป: ส่วนกลางพิจารณา")


def test_a_namesake_of_the_plan_as_a_whole_gives_way_until_it_has_gone_on(story: ReviewStory) -> None:
    def kept() -> int:
        with story.engine.reading() as read:
            return len(read.session.scalars(select(PlanFile.id).where(PlanFile.edition_id.is_(None))).all())

    add(story, "สำรวจ.pdf", "survey", keep="plan")
    add(story, "สำรวจ.pdf", "survey", keep="plan", text="สอง")
    assert kept() == 1
    to_the_signature(story)
    add(story, "สำรวจ.pdf", "survey", keep="plan", text="สาม")

    assert kept() == 2
    assert "แทนที่ไฟล์เดิมที่ชื่อเดียวกันแล้ว" in story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}").text
    add(story, "สำรวจ.pdf", "survey", keep="plan", text="สี่")
    with story.engine.reading() as read:
        sealed, new = read.session.scalars(select(PlanFile).filter_by(edition_id=None).order_by(PlanFile.id))
        assert new.supersedes == sealed.id
