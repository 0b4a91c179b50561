"""Tables, figures and footnotes on reading pages, in comparisons, and as the subject of comments."""

from __future__ import annotations

from dataclasses import replace

from flask import get_template_attribute
from lxml import html

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Run
from saanphaen.workflows.core.richtext.grid import build_cell, build_table
from saanphaen.workflows.plans.models import Opinion
from tests.support.files.images import illustrated
from tests.support.pages.page_text import texts_at
from tests.support.participation.opinions import publish_draft
from tests.support.participation.public_client import rows, send_public_opinion
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.drafting import LAMPANG as PLAN_KEY
from tests.support.plans.publication import release_files
from tests.support.plans.rich_chapter import MAP, frozen_blocks, numbered, rich_blocks
from tests.support.plans.working_copy import revise, rewrite
from tests.support.plans.writing import DESK, form_in
from tests.support.plans.writing_pages import PUBLIC, newest_file, writer_browser

CELL = "ตาราง “งบประมาณรายปี” · แถวที่ 3 (พัฒนาแหล่งน้ำ) · คอลัมน์ที่ 4 (งบประมาณ (บาท) 2571)"


def values(page, path):
    return html.fromstring(page.text).xpath(path)


def test_numbers_run_through_the_book_and_every_link_has_its_target(drafting):
    illustrated(drafting)
    illustrated(drafting)

    page = writer_browser(drafting).get(f"{newest_file(drafting)}/content?part=chapters")

    assert texts_at(page, "//figure[.//table]/figcaption") == ["ตารางที่ 1 งบประมาณรายปี", "ตารางที่ 2 งบประมาณรายปี"]
    assert texts_at(page, "//*[@role='doc-noteref']") == ["[1]", "[2]", "[3]", "[4]"]
    assert texts_at(page, "(//*[@class='rich'])[1]/ul/li/span") == ["๑.", "๑.๑", "(ก)", "–", "๒."]
    assert values(page, "//td[.='5,000,000']/@colspan") == ["2", "2"]
    ids, links = values(page, "//@id"), values(page, "//main//a/@href[starts-with(., '#')]")
    assert [ids.count(link[1:]) for link in links] == [1] * 12


def test_typed_text_stays_text_and_a_merged_header_keeps_its_rows(drafting):
    text = '"><b>x</b>'
    table = build_table([[build_cell(text, rowspan=2), "a"], ["b"]], header_rows=1)
    blocks = [
        Block(runs=(Run(text=text, link="javascript:x"), Run(footnote=text))),
        Block(kind=BlockKind.IMAGE, image=replace(MAP, alt=text), caption=text, source=text),
        Block(kind=BlockKind.TABLE, table=table, caption=text),
        numbered(text, pattern=text),
        frozen_blocks()[0],
    ]

    with drafting.app.test_request_context():
        page = html.fromstring(get_template_attribute("macros/richtext.html", "rich_text")(blocks, LAMPANG))

    assert page.xpath("//b | //a[starts-with(@href, 'java')]") == []
    assert page.xpath("//img/@alt") == page.xpath("//tbody/tr/th[@rowspan=2]//text()") == [text]
    assert "220,000" in page.find_class("chart")[0].text_content()


def test_a_citizen_finds_a_table_by_a_cell_and_comments_on_it(drafting):
    uid, _image = illustrated(drafting)
    publish_draft(drafting)
    release_files(drafting, PLAN_KEY)
    citizen = drafting.app.test_client()

    _table, figure = values(citizen.get(f"{PUBLIC}/draft"), "//details//a/@href")
    assert citizen.get(*values(citizen.get(figure), "//figure//img/@src")).mimetype == "image/png"
    (form,) = values(citizen.get(f"{PUBLIC}/draft?q=ฝายชะลอน้ำ"), "//*[@class='say'][.//table]//a[@class='btn']/@href")
    send_public_opinion(drafting, "ขอเพิ่มงบฝาย", address=form)

    assert rows(drafting, Opinion.about, Opinion.on_what) == [(uid, "ตารางที่ 1 งบประมาณรายปี · ข้อมูลจังหวัด")]


def test_comparison_and_history_name_the_changed_cell(drafting):
    uid, _image = illustrated(drafting)
    publish_draft(drafting)
    revise(drafting, uid)
    planner = writer_browser(drafting)

    page = planner.get(*values(planner.get(f"{newest_file(drafting)}/content/compare"), "//a[@data-on-demand]/@href"))

    assert texts_at(page, "//*[@class='redline']/p/span[1]") == [CELL]
    assert texts_at(page, "//*[@class='redline']//*[self::del or self::ins]") == ["5,000,000", "4,500,000"]
    assert [planner.get(url).status_code for url in set(values(page, "//figure//img/@src"))] == [200, 200]
    difference = texts_at(planner.get(f"{DESK}/changes"), "//*[@data-difference]")[0]
    assert "4,500,000" in difference.rpartition(f"{CELL}: ")[2] != difference


def test_a_comment_stays_with_its_cell_or_figure(drafting):
    (uid, _image), planner = illustrated(drafting), writer_browser(drafting)
    address = f"{DESK}/comments?about={uid}"
    page = planner.get(f"{address}&anchor=map")
    form = form_in(page, "/comments") | {"text": "โปรดตรวจสอบ", "owner": values(page, "//*[@id='owner']/*/@value")[-1]}

    planner.post(address, form)
    planner.post(address, form | {"anchor": "budget", "row": "๓", "column": "5"})
    refused = planner.post(address, form | {"anchor": "budget", "row": "9", "column": "1", "proof_from": address})

    assert ("ไม่พบตาราง" in refused.text, texts_at(refused, "//*[@id='text']")) == (True, ["โปรดตรวจสอบ"])
    assert texts_at(planner.get(address), "//*[@data-anchor]") == [CELL, "ภาพประกอบ “แผนที่จังหวัด”"]
    rewrite(drafting, uid, rich_blocks(None))
    assert texts_at(planner.get(address), "//*[@data-anchor]") == [CELL, "ตาราง ภาพ หรือช่องนี้ถูกลบแล้ว"]


def test_lines_with_tabs_are_read_as_a_table(drafting):
    rewrite(drafting, illustrated(drafting)[0], [Block(id="p", runs=(Run(text="a\t<b>\n1\t2"),))])

    page = writer_browser(drafting).get(f"{newest_file(drafting)}/content?part=chapters")

    assert values(page, "//*[@role='cell']/text()") == ["a ", "<b> ", "1 ", "2 "]
