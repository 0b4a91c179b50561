"""Agencies' and writers' input appears where it is used, and decision makers are warned of a newer draft."""

from __future__ import annotations

import io
import json
import zipfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from lxml import html

from tests.acceptance.story import MEETING
from tests.support.pages.page_text import words_at
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of
from tests.support.plans.signing_files import LAMPANG, PLANNER, SIGN, add, opened, refusal
from tests.support.product import Product

SHAPED = "ให้ทบทวน\n\n- เกษตร\n  - ข้าว\nหน่วยงาน\tส่งแล้ว\nเกษตร\t1"


@pytest.fixture
def story(sqlite_url: str, tmp_path: Path) -> Iterator[ReviewStory]:
    product = Product(sqlite_url, tmp_path / "files")
    story = ReviewStory(product, tmp_path / "files")
    story.open_cycle(LAMPANG)
    yield story
    product.close()


def shapes(page: str, part: str) -> list[tuple[str, list[list[str]]]]:
    """Return of each text with a pasted table in a part of a page its lines, and the cells of the table."""
    found = html.fromstring(page).xpath(f'{part}//*[@class="typed"][.//*[@role="table"]]')
    return [(one.text, [[cell.text.strip() for cell in row] for row in one[0][0]]) for one in found]


def test_what_was_typed_is_read_in_the_analysis_and_in_print(story: ReviewStory) -> None:
    returned = {"summary": "ข้าวนาปี 4 แสนไร่", "needs": "แหล่งน้ำไม่พอ", "source": "ทะเบียนเกษตรกร 2568"}
    story.do("decide_review", MEETING, "revise", unit=LAMPANG, comment=SHAPED)
    story.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit=LAMPANG)
    story.do("return_data", returned, unit=LAMPANG)
    story.do("close_collection", unit=LAMPANG, comment="ปิดรับ")
    beside = words_at(story.page(story.task("analysis", LAMPANG)), "//*[@data-sent-files]")
    story.do("analysis", {"summary": "จุดแข็งคือเซรามิก"}, unit=LAMPANG)
    story.do("survey", {"respondents": 1200, "summary": "ประชาชนห่วงฝุ่น"}, unit=LAMPANG)
    add(story, "หนึ่ง.pdf")

    printed = story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}?tab=all")

    data = words_at(printed, '//section[@aria-labelledby="part-data"]')
    assert [text for text in returned.values() if text not in beside or text not in data] == []
    assert data.endswith("ผลการวิเคราะห์ จุดแข็งคือเซรามิก ผลการสำรวจ ผู้ตอบ 1,200 คน ประชาชนห่วงฝุ่น")
    assert html.fromstring(printed.text).xpath("//*[@aria-labelledby='part-proof']//code[not(ancestor::details)]")
    history, auditor = (
        story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}?tab=history"),
        story.browser("auditor@TH"),
    )
    shape = ("ให้ทบทวน\n\n- เกษตร\n  - ข้าว\n", [["หน่วยงาน", "ส่งแล้ว"], ["เกษตร", "1"]])
    assert [shapes(page.text, '//ol[contains(@class, "plan-history")]') for page in (history, printed)] == [[shape]] * 2
    assert shapes(auditor.get(f"/audit/plans/{story.key(LAMPANG)}").text, "//main") == [shape]
    with auditor.post("/audit/export") as answer, zipfile.ZipFile(io.BytesIO(answer.data)) as packed:
        lines = [json.loads(line.partition(b" ")[2])[-1] for line in packed.read("history.txt").splitlines()]
    assert json.dumps(SHAPED) in json.dumps([json.loads(details) for details in lines if details])


def test_a_draft_begun_meanwhile_is_told_to_writer_signer_and_auditor(story: ReviewStory) -> None:
    def report(part: str) -> str:
        return words_at(story.browser("auditor@TH").get(f"/audit/plans/{story.key(LAMPANG)}"), part)

    story.to_draft(LAMPANG)
    add(story, "หนึ่ง.pdf")
    story.do("draft", {"edition": 1, "substance_changed": True}, unit=LAMPANG)
    story.consult(LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    task, sent = opened(story, "sign_submission")
    add(story, "หนึ่ง.pdf", text="แก้ไข")

    told = words_at(story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}?tab=documents"), "//*[@data-lies-with]")
    asked = story.post(task, "/complete", {**sent, **SIGN})

    assert told.startswith("ฉบับที่ 1 ยังอยู่ที่")
    assert f"“{task.name}” สิ่งที่ท่านแก้ไขในไฟล์ของฉบับนี้จะอยู่ในฉบับที่ 2" in told
    assert told.endswith("รายงานการประชุมและรายงานผลการสำรวจเก็บไว้กับแผน ผู้พิจารณาจะเห็นทันที")
    assert asked.status_code == 409
    assert "มีร่างที่ใหม่กว่าคือฉบับที่ 2" in refusal(asked)
    assert fields_of(asked)["v:document_number"] == SIGN["v:document_number"]
    assert story.submit(task, {**fields_of(asked), **SIGN}).status_code == 303
    confirmed = words_at(story.browser(task.candidate_groups[0]).get(f"/tasks/{task.id}"), "//main")
    assert f"เลขอ้างอิง {task.id} ขั้นต่อไป:" in confirmed
    assert report('//*[@id="unresolved"]') == ""

    story.do("screen", {}, "return", plan=LAMPANG, comment="แก้ตัวชี้วัด")
    story.do("correct", {"edition": 2, "substance_changed": False}, unit=LAMPANG)
    assert story.send(story.task("sign_submission", LAMPANG), SIGN).status_code == 303
    assert report('//*[@id="unresolved"]').startswith("ฉบับที่ส่งคือฉบับที่ 2 แต่")
    consulted = report('//*[@aria-labelledby="consultations-title"]')
    assert "แจ้งเชิญในระบบเมื่อ 2 มีนาคม 2569 ให้ประชุมวันที่ 9 มีนาคม 2569" in consulted
    story.do("screen", {}, "return", plan=LAMPANG, comment="แก้สาระสำคัญ")
    story.pass_days(1)
    story.do("correct", {"edition": story.upload(LAMPANG), "substance_changed": True}, unit=LAMPANG)
    story.consult(LAMPANG)
    signed = '//*[@aria-labelledby="consultations-title"]/dl[{}]/dt[. = "ลงนามหนังสือเชิญประชุม"]/following::dd[1]'
    for number, day in ((1, "2 มี.ค. 69"), (2, "3 มี.ค. 69")):
        assert report(signed.format(number)).startswith(day)
