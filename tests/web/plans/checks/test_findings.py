"""Findings for writers and reviewers: blocking, dismissal, links to higher-level plans, seals and pinned remarks."""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import replace
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import event, select, text
from werkzeug.datastructures import MultiDict

from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.checks.blocking_rules import FindingsBlock, open_findings
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money, Party, Place
from saanphaen.workflows.plans.editions.required_files import RequiredFilesMissing
from saanphaen.workflows.plans.models import Observation
from saanphaen.workflows.plans.references.trees import trees_for
from saanphaen.workflows.plans.review.recalls import recall
from tests.support.command import Command
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.crawl import traced_statements
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.flashed import DONE_THEN_NOT, tone, tones_of_two_tabs
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import CYCLE
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import DRAFT_FORMS, LAMPANG, send, taken
from tests.support.plans.working_copy import FINDINGS, WRITER, key_of, sign, to_signature, write
from tests.support.plans.writing import DESK, add_content_object, chapter
from tests.support.product import Product


def test_what_blocks_stands_before_the_button_and_who_signs_reads_why_it_was_set_aside(drafting: Product) -> None:
    planner, task = taken(drafting, PLAN, "draft")
    send(planner)
    assert fetch_texts(planner, f"/tasks/{task}", "//*[@data-blocking]") == []
    uid, again = write(drafting, stated=260_000_000), write(drafting, "โครงการสร้างฝาย")

    assert fetch_texts(planner, f"/tasks/{task}", "//*[@data-blocking]//li/a[1]/@href") == [
        f"{LAMPANG}/projects/{uid}#total"
    ]
    with pytest.raises(FindingsBlock, match="sum_mismatch") as refused:
        drafting.act(PLAN, "draft", {"edition": 1})
    assert (refused.value.facts["plan"], refused.value.facts["uid"]) == (PLAN, uid)
    key, twice = key_of(planner, "sum_mismatch"), key_of(planner, "duplicate")
    assert fetch_texts(planner, f"{LAMPANG}/projects", "//*[@data-double]") == ["อาจซ้ำกับโครงการอื่น"] * 2
    assert len(fetch_texts(planner, f"{LAMPANG}/projects", "//*[@data-to-mend]")) == 2
    long = planner.post(FINDINGS, {"finding": key, "reason": "ก" * 5_001})
    assert (long.status_code, "ก" * 5_001 in long.text) == (422, True)
    assert [
        planner.post(FINDINGS, {"finding": one, "reason": why}).status_code
        for one, why in (
            (key, " "),
            ("none", "เหตุผล"),
            (key, "รอราคากลาง"),
            (key, "รอราคากลาง"),
            (key, "อีกเหตุผล"),
        )
    ] == [422, 422, 303, 303, 422]
    assert fetch_texts(planner, f"/tasks/{task}", "//*[@data-blocking]") == []

    (warned,) = fetch_texts(planner, f"/tasks/{task}", "//*[@data-warnings or @data-twice]")
    assert ("คำเตือน 2 ข้อ คำเตือนเหล่านี้" in warned, "ส่งแผนได้" in warned) == (True, False), warned
    assert warned.startswith("แผนนี้มีโครงการแล้ว แต่ยังไม่มีเป้าหมายการพัฒนาและประเด็นการพัฒนา")
    assert "1 ข้อที่อาจทำให้ยอดรวมเปลี่ยน โครงการที่อาจซ้ำกัน 1 คู่" in warned
    assert fetch_texts(planner, FINDINGS, "//@data-cause")[0] == "duplicate"
    planner.post(FINDINGS, {"finding": twice, "likeness": "same"})
    assert "งบประมาณจึงนับซ้ำ" in planner.get(FINDINGS).text
    *ways, note = fetch_texts(planner, f"{FINDINGS}?kind=duplicate", "//*[@data-remove]/@href | //*[@data-twice]")
    assert (ways, "นับซ้ำ" in note) == ([f"{LAMPANG}/projects/{one}/remove" for one in (again, uid)], True)
    sends, pair, warned = fetch_texts(
        planner, f"/tasks/{task}", "//*[@data-twice]//li | //*[@data-warnings or @data-sends]"
    )
    assert (pair, "คำเตือน 1 ข้อ" in warned) == ("โครงการ: โครงการสร้างฝาย · “สร้างฝาย”", True)
    assert sends == "เนื้อหาแผน: 2 โครงการ รวม 5,000,000 บาท"
    planner.post(FINDINGS, {"finding": twice, "reopen": "1"})

    admin = drafting.browser(drafting.holder("system_admin@TH").actor.id)
    stricter = {"ask:duplicate": "required", "was:duplicate": "free", "everywhere": "on"}
    assert admin.post("/finding-rules", stricter).status_code == 303
    assert admin.post("/finding-rules", {"ask:duplicate": "free", "was:duplicate": "required"}).status_code == 422
    assert fetch_texts(
        admin, "/finding-rules?step=cluster-plan/amend", "//*[@id='ask-duplicate']/*[@selected]/@value"
    ) == ["required"]
    for said, blocks in (({"likeness": "same"}, 1), ({"reopen": "1"}, 1), ({"likeness": "neighbours"}, 0)):
        assert planner.post(FINDINGS, {"finding": twice, **said}).status_code == 303
        assert len(fetch_texts(planner, f"/tasks/{task}", "//*[@data-blocking]//li")) == blocks
    to_signature(drafting)
    planner.post(FINDINGS, {"finding": key, "reopen": "1"})
    write(drafting, "ขุดสระ")

    governor, task = taken(drafting, PLAN, "sign_submission")
    (summary,) = fetch_texts(governor, f"/tasks/{task}", "//*[@data-summary]/@href")
    name = "".join(fetch_texts(planner, f"{FINDINGS}?kind=answered", "//*[@data-answer]/*[@class='muted']"))
    assert name.endswith("11 มีนาคม 2569")
    for address in (f"/tasks/{task}", summary):
        assert fetch_texts(governor, address, "//*[@data-answer]")[0] == f"“รอราคากลาง” {name}", "it is sealed"
    assert fetch_texts(governor, summary, "//*[@data-holds] | //*[@data-decide]/@href") == [
        "2 โครงการ รวม 5,000,000 บาท",
        f"/tasks/{task}",
    ]
    with drafting.engine.reading() as read:
        newest = read.session.scalar(text("SELECT max(id) FROM plan_file WHERE role = 'content'"))
    assert fetch_texts(governor, summary, "//*[@id='shortfalls']//li")[0].startswith("เอกสารที่ต้องส่งยังขาด: ")
    statements = []
    with drafting.engine.reading() as read:
        event.listen(read.session.connection().engine, "before_cursor_execute", lambda *one: statements.append(one[2]))
    told = "//*[@data-sentences]/li | //*[@data-change]"
    title, *changes = fetch_texts(
        governor, f"{LAMPANG}/files/{newest}/content/summary", f"//*[@id='changes']/h2 | {told}"
    )
    assert ("plan_sending" in str(statements), "plan_cycle_due" in str(statements)) == (True, False), "not all the plan"
    assert [title, *changes[:2]] == ["เทียบกับฉบับที่ 1", "งบประมาณรวมเพิ่มขึ้น 2.5 ล้านบาท เป็น 7.5 ล้านบาท", "เพิ่มโครงการ “ขุดสระ”"]
    assert [(one[:6], one[-13:]) for one in changes[2:]] == [("ขุดสระ", "2,500,000 บาท")]
    compared = f"{LAMPANG}/files/{newest}/content/compare"
    for asked in ("", "?since=1", "?page=9"):
        assert fetch_texts(governor, compared + asked, told) == changes
    assert [fetch_texts(governor, f"{compared}?since={one}", "//*[@data-change]") for one in ("2", "x", "9" * 30)] == [
        []
    ] * 3


def test_written_chapters_are_the_plan_book_and_who_signs_prints_them(drafting: Product) -> None:
    planner, task = taken(drafting, PLAN, "draft")
    planner.post(f"{DESK}/begin", {"from": "template"})
    with pytest.raises(RequiredFilesMissing):
        drafting.act(PLAN, "draft", {"edition": 1})
    seen = html.fromstring(planner.get(f"/tasks/{task}").text).get_element_by_id(f"task-form-{task}").form_values()
    add_content_object(drafting, chapter("ภาคผนวก", "ฝุ่นเกินมาตรฐาน"))
    stale = planner.post(f"/tasks/{task}/complete", dict(seen))
    assert (stale.status_code, "มีการแก้ไขเนื้อหาแผนฉบับที่ 1 เมื่อ" in stale.text) == (409, True)
    assert "โปรดตรวจดูเนื้อหาแผนล่าสุด" in stale.text
    warns, gaps, link = fetch_texts(
        planner, f"/tasks/{task}", "//*[@data-write]/@href | //*[@data-warnings or @data-clerical]"
    )
    assert (link, gaps.endswith(": 6"), "ตรวจดู 8 ส่วน" in warns) == (DESK, True, True)

    to_signature(drafting)
    governor, task = taken(drafting, PLAN, "sign_submission")
    (summary,) = fetch_texts(governor, f"/tasks/{task}", "//*[@data-summary]/@href")
    (book,) = fetch_texts(governor, summary.removesuffix("/summary"), "//*[@data-book]/@href")
    assert fetch_texts(governor, book, "//*[@data-chapters]/*")[-4:] == [
        "2.2 ความเชื่อมโยงกับแผนระดับชาติและระดับภาค",
        "บทนี้ยังไม่มีเนื้อหา",
        "3 ภาคผนวก",
        "ฝุ่นเกินมาตรฐาน",
    ]
    sign(drafting)
    assert taken(drafting, CYCLE, "screen")[0].get(book).status_code == 200


def test_the_task_of_a_plan_with_only_files_asks_nothing_about_content(drafting: Product) -> None:
    send(drafting.browser(PLANNER))
    to_signature(drafting)
    governor, task = taken(drafting, PLAN, "sign_submission")

    with traced_statements() as statements:
        assert governor.get(f"/tasks/{task}").status_code == 200

    # The statement that loads the plan also finds that it has no content, and nothing asks again.
    about_content = [sql for sql in statements if "'content'" in sql]
    assert [f"'{PLAN}'" in sql for sql in about_content] == [True], "\n".join(about_content)


def test_a_screeners_remark_is_pinned_and_leads_the_writer_to_its_object(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    send(planner)
    uid = write(drafting)
    to_signature(drafting)
    sign(drafting)
    screener, task = taken(drafting, CYCLE, "screen")
    (address,) = fetch_texts(screener, f"/tasks/{task}", "//*[@data-pinning]/@href")

    assert [
        screener.post(address, {"uid": one, "text": said}).status_code
        for one, said in (
            (uid, ""),
            ("none", "ก"),
            (uid, "ผิด"),
            (uid, "ระบุพิกัด\nและผู้ดูแล"),
            (uid, "ผิด"),
        )
    ] == [422, 404, 303, 303, 303]
    wrong, _right = fetch_texts(screener, address, "//*[@data-pin]//button/@value")
    removal = {"uid": uid, "remove": wrong}
    assert tones_of_two_tabs(screener, address, "remove", removal) == DONE_THEN_NOT
    assert tone(screener, OpenForm(screener, address, "text").send({"uid": uid, "text": "ระบุพิกัด\nและผู้ดูแล"})) == "due"
    assert "ระบุพิกัด" not in planner.get(f"{LAMPANG}?tab=all").text
    (mark,) = fetch_texts(screener, f"/tasks/{task}", "//input[@name='shown']/@value")
    decided = screener.confirm(f"/tasks/{task}/complete", {"v:outcome": "approve_with_observations", "shown": mark})
    assert decided.status_code == 303, "what is pinned need not be typed again"

    with drafting.engine.reading() as read:
        kept = read.session.execute(select(Observation.text, Observation.about)).all()
    assert kept == [("“สร้างฝาย”: ระบุพิกัด\nและผู้ดูแล", uid)]
    assert screener.post(address, {"uid": uid, "text": "ช้าไป"}).status_code == 409
    (link,) = fetch_texts(planner, f"{LAMPANG}?tab=remarks", "//*[@data-about]/@href")
    assert planner.get(link).location == f"{LAMPANG}/projects/{uid}"
    assert "ระบุพิกัด" in fetch_texts(planner, f"{LAMPANG}/projects/{uid}", "//*[@data-pinned]")[0]
    assert screener.get(FINDINGS).status_code == 403
    with drafting.engine.reading() as read:
        code = read.session.scalar(text("SELECT code FROM paper_printing"))
    public = html.fromstring(drafting.app.test_client().get(f"/check/{code}").text)
    assert (public.xpath("//*[@data-body]/text()"), "ข้อสังเกต" in public.text_content()) == (["ทีมบูรณาการกลาง"], False)


def test_whoever_decides_again_sees_what_became_of_each_object_that_was_objected_to(drafting: Product) -> None:
    planner, writer = drafting.browser(PLANNER), drafting.holder(WRITER).actor
    send(planner)
    left, gone = write(drafting), write(drafting, "ขุดสระ")
    with drafting.engine.unit_of_work(writer) as uow:
        road = commands.add(uow, PLAN, Project(name="ถนน", places=(Place(area="5201"),))).item
        asked = Money(year=2028, satang=1_397_000_000, source="งบกรม")
        work = commands.add(uow, PLAN, Activity(name="ถนน", money=(asked,)), parent=road.uid).item
    to_signature(drafting)
    sign(drafting)
    screener, task = taken(drafting, CYCLE, "screen")
    first, search, pins = fetch_texts(
        screener, f"/tasks/{task}", "//*[@data-summary or @data-pinning or @data-projects]/@href"
    )
    content = first.removesuffix("/summary")
    assert len(fetch_texts(screener, search, "//*[@data-row-link]")) == 3
    assert fetch_texts(screener, search.replace("TH-52", "TH-50"), "//*[@data-row-link]") == []
    sums = "//*[@data-decide]/@href | //*[@id='by_funder' or @id='by_source']//tbody/tr"
    assert fetch_texts(screener, first, sums) == [f"/tasks/{task}", "งบของแผนนี้ 5,000,000", "กระทรวง 13,970,000"]
    assert fetch_texts(screener, content, sums) == [f"/tasks/{task}", "งบกรม 13,970,000", "ไม่ระบุแหล่งงบประมาณ 5,000,000"]
    (to_road,) = fetch_texts(screener, content, f"//*[@id='object-{road.uid}']//*[@data-pinning]/@href")
    for page in (to_road, f"{pins}&q=ถนน", f"{pins}&area=5201", f"{pins}&least=3,000,000&most=ก"):
        assert fetch_texts(screener, page, "//*[contains(@class, 'content-object')]/@id") == [f"object-{road.uid}"]
    for uid in (road.uid, left, gone):
        screener.post(pins, {"uid": uid, "text": "ลดงบ"})
    (mark,) = fetch_texts(screener, f"/tasks/{task}", "//input[@name='shown']/@value")
    plain = screener.post(f"/tasks/{task}/complete", {"v:outcome": "approve", "shown": mark})
    assert (plain.status_code, "ฉบับของปีถัดไป" in plain.text, 'name="sure"' in plain.text) == (422, True, True)
    drafting.act(CYCLE, "screen", {"comment": "แก้ไข", "fix_by": drafting.day(8)}, "return")

    with drafting.engine.unit_of_work(writer) as uow:
        commands.change(uow, PLAN, road.uid, replace(road.body, name="ทางเดิน"), revision=road.revision)
        less = replace(work.body, money=(replace(asked, satang=798_700_000),))
        commands.change(uow, PLAN, work.uid, less, revision=work.revision)
        commands.remove(uow, PLAN, gone, revision=1, with_parts=True)
    planner, task = taken(drafting, PLAN, "correct")
    assert fetch_texts(
        planner, f"/tasks/{task}", "//*[@data-concerns]//*[@data-became]//a/@href | //*[@data-write]/@href"
    ) == [
        f"{LAMPANG}/projects/{road.uid}",
        f"{LAMPANG}/projects/{left}",
        f"{LAMPANG}/content",
    ]
    assert "โปรดเพิ่มเล่มแผนใหม่" in fetch_texts(planner, f"/tasks/{task}", "//*[@data-old-book]")[0]
    form = html.fromstring(planner.get(f"/tasks/{task}").text).get_element_by_id(f"task-form-{task}")
    typed = [(name, value) for name, value in form.form_values() if not name.endswith(("proof", "files_reason"))]
    typed = [one for one in typed if not one[0].endswith("how")] + [("v:substance_changed", "false")]
    for ending, said in (("how", "answered"), ("proof", "ปรับลดแล้ว"), ("files_reason", "อยู่ในเล่ม")):
        typed += [(name, said) for name in form.xpath(".//@name") if name.endswith(ending)]
    once = html.fromstring(planner.post(f"/tasks/{task}/complete", MultiDict(typed).to_dict(flat=False)).text)
    questions = [item.text_content() for item in once.xpath("//*[@data-error-summary]//li")]
    assert ["ยังไม่มีการแก้ไข" in question for question in questions] == [True], questions
    sure = MultiDict([*typed, ("sure", once.xpath("//*[@name='sure']/@value")[0])]).to_dict(flat=False)
    assert planner.confirm(f"/tasks/{task}/complete", sure).status_code == 303

    became = [
        "เปลี่ยนแปลง 13,970,000 → 7,987,000 บาท (-5,983,000) โครงการ: ทางเดิน ชื่อเดิม: ถนน หัวข้อที่แก้ไข:",
        "ไม่มีการแก้ไขหลังได้รับข้อสังเกต คงเดิม 2,500,000 บาท โครงการ: สร้างฝาย",
        "2,500,000 บาท โครงการ: ขุดสระ",
    ]
    governor, task = taken(drafting, PLAN, "sign_submission")
    assert "19 มีนาคม 2569" in fetch_texts(governor, f"/tasks/{task}", "//*[@data-wanted-back]")[0]
    assert fetch_texts(governor, f"/tasks/{task}", "//*[@data-blocking or @data-open-findings]") == []
    second, book, *_files, code = fetch_texts(
        governor, f"/tasks/{task}", "//*[@data-summary]/@href | //*[@data-old-book or @data-code or @data-written]"
    )
    assert ("ยังเป็นไฟล์เดิม" in book, fetch_texts(governor, second, "//*[@data-code]")) == (True, [code])
    assert fetch_texts(governor, f"/check/{code}", "//*[@data-holds]") == ["2 โครงการ รวม 10,487,000 บาท"]
    assert all(
        part in one
        for part, one in zip(became, fetch_texts(governor, f"/tasks/{task}", "//*[@data-became]"), strict=True)
    )
    sign(drafting)
    screener, task = taken(drafting, CYCLE, "screen")
    assert fetch_texts(screener, f"/tasks/{task}", "//*[@data-total or @data-untouched]") == [
        "2 โครงการ รวม 10,487,000 บาท",
        "ข้อสังเกตที่ยังไม่มีการแก้ไขในแผน 1 ข้อ",
    ]
    assert fetch_texts(screener, second, "//*[@id='returns']//li") == ["“แก้ไข” ทีมบูรณาการกลาง · ต่อฉบับที่ 1"]
    assert fetch_texts(screener, f"/check/{code}", "//*[@data-standing]") == ["ฉบับนี้ลงนามแล้ว และเป็นฉบับล่าสุดของแผนนี้"]
    for page in (f"/tasks/{task}", second):
        total, moved, _removed = fetch_texts(screener, page, "//*[@data-sentences]/li[1] | //*[@data-change]")
        assert total == "งบประมาณรวมลดลง 8,483,000 บาท เหลือ 10,487,000 บาท"
        assert "“ทางเดิน” จาก 13,970,000 บาท เป็น 7,987,000 บาท" in screener.get(page).text, "in one unit"
        assert moved.startswith("ทางเดิน เคยได้รับข้อสังเกต โครงการ · เปลี่ยนแปลง 13,970,000 → 7,987,000 บาท")
    content = second.removesuffix("/summary")
    assert fetch_texts(screener, f"/tasks/{task}", "//*[@data-became]//a/@href") == [
        f"{content}#object-{one}" for one in (road.uid, left)
    ]
    assert fetch_texts(screener, f"/pins/{task}", "//*[@data-became]/@data-became") == [
        "removed",
        "unchanged",
        "changed",
    ]
    assert fetch_texts(screener, content, "//*[@data-became]/@data-became | //*[@data-replaced]") == [
        "unchanged",
        "changed",
    ]
    for page in ("content", "content/summary", "papers"):
        old, new = (one.replace("content/summary", page) for one in (first, second))
        assert fetch_texts(screener, old, "//*[@data-replaced]//a/@href") == [new]
    assert len(fetch_texts(planner, f"{LAMPANG}?tab=remarks", "//*[@data-became]")) == 3
    explained, waived = fetch_texts(screener, second, "//*[@id='shortfalls']//li")
    assert "“อยู่ในเล่ม”" in explained
    assert (waived.startswith("ส่งโดยไม่มี: "), "“ส่งตามที่มี” ผู้ว่าราชการจังหวัดลำปาง" in waived) == (True, True)
    assert fetch_texts(screener, second, "//*[@id='untouched']//*[@data-became]/@data-became") == ["unchanged"]
    assert fetch_texts(screener, f"/check/{code}", "//*[@data-signature]") == [
        "ผู้ว่าราชการจังหวัด: ลงนามแล้ว · 11 มีนาคม 2569"
    ]
    assert "เห็นชอบฉบับนี้ (ฉบับที่ 1: ข้ามโดย" in fetch_texts(screener, f"/tasks/{task}", "//*[@data-unapproved]")[0]
    register = f"{LAMPANG}?tab=remarks"
    for reader, page in ((screener, f"/tasks/{task}"), (planner, register)):
        assert fetch_texts(reader, page, "//li[p//*[contains(@class, 'chip-done')]]/*/@data-became") == [
            "changed",
            "removed",
        ]
        assert fetch_texts(reader, page, "//*[@data-proof][@open]//*[self::del or self::ins or self::td]") == [
            "ถนน",
            "ทางเดิน",
            "13,970,000",
            "7,987,000",
            "-5,983,000",
        ]

    drafting.act(CYCLE, "screen", {"comment": "ยังไม่ได้แก้", "fix_by": drafting.day(8)}, "return")
    assert fetch_texts(planner, f"/check/{code}", "//*[@data-standing]") == [
        "ฉบับนี้ใช้ไม่ได้แล้ว เนื่องจากถูกส่งกลับแก้ไขหลังการลงนาม"
    ]
    assert (
        fetch_texts(planner, register, "//*[@data-lapsed]") == ["เปิดอีกครั้ง เนื่องจากฉบับที่ 2 ถูกส่งกลับ คำตอบเดิม: ปรับลดแล้ว"] * 3
    )
    planner, correcting = taken(drafting, PLAN, "correct")
    asked = fetch_texts(planner, f"/tasks/{correcting}", f"//*[@id='task-form-{correcting}']//@name")
    assert len({name for name in asked if name.endswith("proof")}) == 3
    with drafting.engine.reading() as read:
        returned, done = read.session.scalar(text("SELECT max(id) FROM plan_decision")), read.tasks.get(task)
    with drafting.engine.unit_of_work(drafting.holder(done.candidate_groups[0]).actor) as uow:
        recall(uow, uow.tasks.get(task), returned, why="กดผิด")
        assert uow.session.scalars(select(Observation.state)).all() == ["closed"] * 3


def test_issues_are_made_in_the_order_in_which_projects_name_them(drafting: Product) -> None:
    with drafting.engine.unit_of_work(drafting.holder(WRITER).actor) as uow:
        for name in ("น้ำ", "ป่า", "ป่า"):
            commands.add(uow, PLAN, Project(name="งาน", links=(Link(kind=Kind.ISSUE, typed=name),)))
        offices = (Party(name="สำนักงานสหกรณ์จังหวัด"), Party(name="สนง.เกษตรและสหกรณ์จังหวัด"))
        commands.add(uow, PLAN, Project(name="ข้าว", parties=offices))
    planner, wanted = (
        drafting.browser(PLANNER),
        "//*[@data-names='issue']//select/@name | //*[@data-names]//*[@selected]/@value",
    )
    *keys, chosen = fetch_texts(planner, f"{LAMPANG}/names", wanted)
    assert (len(keys), chosen) == (2, "TH-52-AGRI"), "a short name is chosen, a similar one is not"

    planner.post(f"{LAMPANG}/names", dict.fromkeys(keys, "new:"))

    with drafting.engine.reading() as read:
        assert [one.body.name for one in queries.edition_content(read, PLAN).content.every(Issue)] == ["น้ำ", "ป่า"]


def test_a_node_that_a_newer_tree_drops_stays_readable_and_is_a_finding(drafting: Product, tmp_path: Path) -> None:
    command = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)
    planner, file = drafting.browser(PLANNER), tmp_path / "tree.json"
    send(planner)
    with drafting.engine.unit_of_work(drafting.holder(WRITER).actor) as uow:
        above = f"{FINDINGS}/above?uid={commands.add(uow, PLAN, Issue(name='เกษตร')).item.uid}"

    def imported(tree: str, year: int, *nodes: str, region: tuple[str, ...] = ()) -> str:
        below = [{"id": one, "name": f"เป้าหมาย {one}"} for one in nodes]
        file.write_text(json.dumps({"id": 0, "name": "ทั้งหมด", "selectable": False, "children": below}))
        said = ("--tree", tree, "--title", tree, "--from", str(year), "--source", "ตัวอย่าง", *region)
        return command("references", "import", str(file), *said).output

    def found(edition: int | None = None) -> list[str]:
        with drafting.engine.reading() as read:
            findings = open_findings(read, queries.edition_content(read, PLAN, edition))
        return [f"{one.code} {one.text}".strip() for one in findings if one.field == "alignments"]

    offered = Counter(one.partition(":")[0] for one in fetch_texts(planner, above, "//input[@name='node']/@value"))
    assert offered == {"strategy": 6, "master": 23}, "as shipped; the 13th plan ends with 2570"
    assert "เป้าหมายการพัฒนาภาค · แผนพัฒนาเศรษฐกิจ" in fetch_texts(planner, above, "//*[@data-no-tree]")[0]
    with drafting.engine.reading() as read:
        first = "nesd", "หมุดหมายที่ 1"
        assert [trees_for(read.session, "TH-52", year, [first]).nodes[first].dropped for year in (2027, 2028)] == [
            False,
            True,
        ]
    assert "Imported 3 nodes" in imported("nesd", 2566, "M1", "M2")
    assert "already" in imported("nesd", 2566, "M1", "M2")
    assert "Expected a region" in imported("region", 2571, "R1", region=("--region", "TH-52"))
    imported("south", 2571, "S1", region=("--region", "SOUTH"))
    imported("region", 2571, "R1", "R2", region=("--region", "NORTH"))
    assert fetch_texts(planner, f"{above}&q=เป้าหมาย 1", "//input[@name='node']/@value") == ["region:R1", "nesd:M1"]
    assert [
        OpenForm(planner, above, "judgement").send({"node": one}).status_code
        for one in ("nesd:0", "south:S1", "nesd:M1")
    ] == [
        422,
        422,
        303,
    ]
    assert found() == ["issue_not_regional"]
    judged = {"node": ["region:R1", "master:ประเด็นที่ 3"], "judgement": "สอดคล้องบางส่วน"}
    unreasoned = OpenForm(planner, above, "judgement").send(judged)
    assert (unreasoned.status_code, sorted(html.fromstring(unreasoned.text).xpath("//*[@checked]/@value"))) == (
        422,
        sorted(judged["node"]),
    )
    assert OpenForm(planner, above, "judgement").send(judged | {"judgement": "ดี", "reason": "ข้าว"}).status_code == 422
    assert tones_of_two_tabs(planner, above, "judgement", judged | {"reason": "ข้าว"}) == DONE_THEN_NOT
    assert fetch_texts(planner, above, "//*[@data-chain]//li[2]/div") == ["R1 เป้าหมาย R1 region · สอดคล้องบางส่วน · ข้าว"]
    assert fetch_texts(planner, f"{FINDINGS}/above", "//*[@data-tree='region']//*[contains(@class, 'chip')]") == [
        "แผนนี้รองรับแล้ว",
        "แผนนี้ยังไม่รองรับ",
    ]
    assert fetch_texts(planner, f"{FINDINGS}/above", "//*[@data-no-tree] | //*[@data-tree='master']//li[3]/div") == [
        "ประเด็นที่ 3 การเกษตร 1. เกษตร"
    ]
    assert "R1 เป้าหมาย R1" in fetch_texts(planner, f"{LAMPANG}/content/{above.rpartition('=')[2]}", "//*[@data-node]")
    imported("nesd", 2572, "M3")
    assert found() == [], "it holds from next year on"

    drafting.act(PLAN, "draft", {"edition": 1})
    OpenForm(planner, above, "remove").send({"remove": "region:R1"})
    assert "Dropped 1: M1" in imported("nesd", 2571, "M2")
    assert (found(1), found(2)) == ([], ["node_dropped M1 เป้าหมาย M1", "issue_not_regional"])


def test_an_older_page_keeps_a_colleagues_reason_for_a_link(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    with drafting.engine.unit_of_work(drafting.holder(WRITER).actor) as uow:
        above = f"{FINDINGS}/above?uid={commands.add(uow, PLAN, Issue(name='เกษตร')).item.uid}"
    older = OpenForm(planner, above, "node")
    node = {"node": "master:ประเด็นที่ 3"}
    assert [older.send(node | {"reason": "ข้าว"}).status_code for _twice in range(2)] == [303, 303]
    removing = OpenForm(planner, above, "remove")

    refused = older.send(node | {"reason": "ลำไย"})

    assert (refused.status_code, "ข้าว" in refused.text) == (409, True)
    assert OpenForm(planner, refused, "node").send().status_code == 303
    assert removing.send({"remove": node["node"]}).status_code == 409
    assert fetch_texts(planner, above, "//*[@data-chain]//li/div")[0].endswith("ลำไย")


def test_an_older_page_does_not_replace_a_colleagues_rule(drafting: Product) -> None:
    admin = drafting.browser(drafting.holder("system_admin@TH").actor.id)
    for page, name in (("/finding-rules", "ask:duplicate"), ("/required-files", DRAFT_FORMS)):
        older = OpenForm(admin, page, name)
        assert older.send({name: "required"}).status_code == 303

        refused = older.send({name: "reason"})

        assert (refused.status_code, OpenForm(admin, refused, name)[name]) == (409, "reason")
        assert OpenForm(admin, page, name)[name] == "required"


def test_an_older_page_does_not_withdraw_a_colleagues_explanation(drafting: Product) -> None:
    planner = drafting.browser(PLANNER)
    write(drafting, stated=260_000_000)
    finding = {"finding": key_of(planner, "sum_mismatch")}
    answered = f"{FINDINGS}?kind=answered"
    planner.post(FINDINGS, finding | {"reason": "รอราคากลาง"})
    older = OpenForm(planner, answered, "reopen")
    assert [older.send({"reopen": "1"}).status_code for _twice in range(2)] == [303, 303]
    planner.post(FINDINGS, finding | {"reason": "รอแบบก่อสร้าง", "form_token": "of a later page"})

    assert older.send({"reopen": "1"}).status_code == 422
    assert "รอแบบก่อสร้าง" in planner.get(answered).text
    assert OpenForm(planner, answered, "reopen").send({"reopen": "1"}).status_code == 303
    assert "รอแบบก่อสร้าง" not in planner.get(answered).text
