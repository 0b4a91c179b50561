"""The consultation report traces opinions to verified plan changes, and its page, files and annex agree."""

import csv
import datetime as dt
import io
import re
import zipfile

import pytest
from lxml import html
from openpyxl import load_workbook
from sqlalchemy import select

from saanphaen.workflows.participation.opinions.answers import report
from saanphaen.workflows.participation.opinions.errors import EffectsMissing
from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.documents.book_jobs import book_manuscript
from saanphaen.workflows.plans.documents.forms import BookFormat
from saanphaen.workflows.plans.documents.rendering.filled_forms import Cell, Forms, Imprint, Sheet, Table
from saanphaen.workflows.plans.documents.rendering.pdf import as_pdf
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.editions import lifecycle
from saanphaen.workflows.plans.models import Observation, Opinion
from saanphaen.workflows.plans.states import DocumentState, EditionState
from tests.support.budget.promises import set_budget
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.pages.flashed import assert_confirms_once
from tests.support.participation.answers import REPORT, to_amending, write_chapter
from tests.support.participation.opinion_pages import DESK, OpinionRegisterClient
from tests.support.participation.opinions import (
    CHAPTER,
    ROAD,
    WEIR,
    enter_opinions,
    group_opinions,
    round_transaction,
    uid_of,
)
from tests.support.participation.public_client import post, public_page_text, rows, send_public_opinion
from tests.support.plans.drafting import LAMPANG


def test_a_sender_follows_an_opinion_to_the_changed_line(hearing, monkeypatch):
    monkeypatch.setattr("saanphaen.web.participation.opinions.report_files.RENDER_TIMEOUT", 120)
    receipt, desk, visitor = (
        send_public_opinion(hearing, "ขอฝายเพิ่มอีกสามแห่ง"),
        OpinionRegisterClient(hearing),
        hearing.app.test_client(),
    )
    weir = group_opinions(hearing, "ฝาย", rows(hearing, Opinion.id)[0], "accepted", "เพิ่มให้แล้ว")
    group_opinions(
        hearing, "=ถนน<b>", enter_opinions(hearing, "ขอถนน", "ขอถนน"), "declined", "#panic() แจ้ง 089-555-0202 แล้ว"
    )
    group_opinions(hearing, "ไม่มีใคร", [], "accepted")
    to_amending(hearing)
    page, uid = desk.open(f"/topics/{weir}/effects"), uid_of(hearing, CHAPTER)
    write_chapter(hearing, "๑๒")
    for claimed in ({"changed": uid}, {"project": f"{uid_of(hearing, WEIR)} 2029"}, {"project": [], "book": "หน้า 4"}):
        desk.send(page, "/effects", 422, **claimed)

    hearing.act(LAMPANG, "amend_draft", {"edition": 2})
    write_chapter(hearing, 15)
    assert desk.open(f"/topics/{weir}/effects").xpath("//button[@name='changed']/@value") == [uid]
    assert desk.send(page, "/effects", changed=uid).xpath("//*[@data-unsent-effect]")
    with pytest.raises(EffectsMissing):
        hearing.act(LAMPANG, "publish_answers", {}, "publish")
    assert desk.open("/report").xpath("//ins/text()") == ["15"]
    assert "เพิ่มให้แล้ว" not in visitor.get(REPORT).text + public_page_text(hearing, receipt)
    assert [visitor.get(REPORT + one).status_code for one in (".csv", f"/{weir}")] == [404, 404]
    hearing.act(LAMPANG, "publish_answers", {}, "amend")
    hearing.act(LAMPANG, "amend_draft", {"edition": 3})
    hearing.act(LAMPANG, "publish_answers", {}, "publish")
    write_chapter(hearing, 99)

    for address in (receipt, f"{REPORT}/{weir}"):
        assert html.fromstring(visitor.get(address).text).xpath("//del/text() | //ins/text()") == ["12", "15"]
    assert "อีกสามแห่ง" not in visitor.get(f"{REPORT}/{weir}").text, "nobody has released it"
    assert html.fromstring(visitor.get(f"{REPORT}?result=declined").text).xpath("//li//h2/text()") == ["=ถนน<b>"]
    line = "ข้อความ: เดิม “จังหวัดมีฝาย 12 แห่ง” แก้เป็น “จังหวัดมีฝาย 15 แห่ง”"
    assert list(load_workbook(io.BytesIO(visitor.get(f"{REPORT}.xlsx").data)).active.values)[1:] == [
        (1, "ฝาย", 1, "รับ", "เพิ่มให้แล้ว", f"แก้ในแผน: {CHAPTER}\n• {line}"),
        (2, "=ถนน<b>", 2, "ไม่รับ", "#panic() แจ้ง [ไม่แสดงหมายเลข] แล้ว", "-"),
    ]
    assert bare(line) in bare_text_of(visitor.get(f"{REPORT}.pdf").data)
    with hearing.engine.unit_of_work() as uow:
        heard, amended = (
            book_manuscript(uow.session, queries.content_file(uow, LAMPANG, one)[1], site="", now=uow.now)
            for one in (1, 3)
        )
    files = amended.print_book(lambda *_failed: None)[0]
    word = html.fromstring(zipfile.ZipFile(io.BytesIO(files[BookFormat.DOCX])).read("word/document.xml")).text_content()
    assert not heard.annex
    assert bare(line) in bare_text_of(files[BookFormat.PDF])
    assert "#panic()" in word

    post(hearing, f"{receipt}/withdraw")
    assert [one[1:3] for one in csv.reader(io.StringIO(visitor.get(f"{REPORT}.csv").text))][1:] == [
        ["ฝาย", "0"],
        ["'=ถนน<b>", "2"],
    ]


def test_the_report_says_what_the_approved_plan_has_kept(hearing):
    desk, text, road = OpinionRegisterClient(hearing), uid_of(hearing, CHAPTER), uid_of(hearing, ROAD)
    named = (
        {"changed": text},
        {"project": f"{uid_of(hearing, WEIR)} 2028"},
        {"project": f"{road} 2028"},
        {"project": [], "observation": "ชลประทานจะสำรวจ"},
    )
    write_chapter(hearing, 15)
    for project in (WEIR, ROAD):
        set_budget(hearing, 3_000_000, project)
    for topic, effect in zip("กขคง", named, strict=True):
        desk.send(
            desk.open(f"/topics/{group_opinions(hearing, topic, enter_opinions(hearing, topic), 'partly')}/effects"),
            "/effects",
            **effect,
        )
    to_amending(hearing)
    hearing.act(LAMPANG, "amend_draft", {"edition": 2})
    hearing.act(LAMPANG, "publish_answers", {}, "publish")
    write_chapter(hearing, 13)

    with round_transaction(hearing) as (uow, round_):
        assert [row.effects[0][1] for row in report.answer_rows(uow.session, round_)] == [None] * 4
        remark = uow.session.scalars(select(Observation)).one()
        assert (remark.text, remark.due_fiscal_year, remark.state) == ("ง: ชลประทานจะสำรวจ", 2572, "open")
        commands.remove(uow, LAMPANG, road, revision=1, with_parts=True)
        lifecycle.seal_edition(
            uow.session, lifecycle.get_edition(uow.session, round_.document, 3), EditionState.DECIDED, now=uow.now
        )
        round_.document.state = DocumentState.APPROVED

    visitor = hearing.app.test_client()
    assert html.fromstring(visitor.get(REPORT).text).xpath("//@data-standing") == [
        "altered",
        "stands",
        "gone",
        "awaited",
    ]
    assert "ส่วนนี้ไม่อยู่ในแผนที่อนุมัติ" in visitor.get(f"{REPORT}.csv").text


@pytest.mark.both_databases
def test_a_round_that_ended_unpublished_is_published_through_the_same_gate(hearing):
    desk, group = (
        OpinionRegisterClient(hearing),
        group_opinions(hearing, "ฝาย", enter_opinions(hearing, "ขอฝาย"), "accepted"),
    )
    with round_transaction(hearing) as (uow, round_):
        held = round_.consultation
        held.window_opens_at, held.window_closes_at, held.closed_at = None, None, uow.now

    desk.send(desk.open("/report"), "/report", 422)
    assert hearing.app.test_client().get(REPORT).status_code == 404
    desk.send(desk.open(f"/topics/{group}/effects"), "/effects", 422, project=f"{uid_of(hearing, WEIR)} 2028")
    observation = {"observation": "ชลประทานจะสำรวจ"}
    assert_confirms_once(desk.browser, f"{DESK}/topics/{group}/effects", changes=observation, name="observation")
    assert_confirms_once(desk.browser, f"{DESK}/report", "/report")

    assert "ชลประทานจะสำรวจ" in public_page_text(hearing, f"{REPORT}/{group}")


def test_a_row_that_is_longer_than_a_page_goes_on_on_the_next():
    table = Table([1, 1], [], [[Cell("1"), Cell("เหตุผล\n" * 200)]])
    sheet = Sheet(form="", name="คำตอบ", title=["คำตอบ"], lines=[], tables=[table], notes=[], wide=True)
    imprint = Imprint(title="แผน", unit="ลำปาง", edition=1, day=dt.date(2026, 3, 2))

    made = as_pdf(Forms(imprint=imprint, foot=["แผน"], summary=[sheet], briefs=[]), DocumentStyle(), b"{}")

    assert len(re.findall(rb"/Type ?/Page\b", made)) >= 5
