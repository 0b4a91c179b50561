"""Importing a plan book that was edited in Word merges only the edits into the chapters."""

from __future__ import annotations

import io
import re
from dataclasses import replace
from functools import cache
from zipfile import ZipFile

import pytest

from saanphaen.workflows.core.files.reencoding import reencode
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Run
from saanphaen.workflows.core.richtext.grid import build_cell, build_table
from saanphaen.workflows.core.richtext.walk import map_blocks
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from saanphaen.workflows.plans.content.imports.edited_book import make_chapter_bookmark
from saanphaen.workflows.plans.content.imports.paragraphs import blocks_from_passages, text_of
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.documents.forms import lay_out_book
from saanphaen.workflows.plans.documents.plan_book.word import as_word_book
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from tests.support.files.word_files import p, table
from tests.support.plans.printing import SEALED, as_file, blocks
from tests.support.plans.rich_chapter import MAP, frozen_blocks, paragraph, rich_blocks
from tests.support.plans.word_chapter import map_png, thai_chapter
from tests.support.plans.word_import import BOLD, CHAPTERS, LAID_OUT, TEXT, WIDE, back, chapter, texts
from tests.unit.plans.content.plans import plan


def test_as_it_was_printed_it_changes_nothing_and_gives_an_empty_plan_its_chapters() -> None:
    same, anew = back(), back(into=())

    assert ([one.item for one in same.chapters], same.changes, same.is_whole) == (list(CHAPTERS), [], True)
    assert [one.text for one in same.text.notes if one.code != "contents"] == [
        "๒.๑ เป้าหมายการพัฒนาจังหวัด",
        "๒.๒ ประเด็นและแนวทางการพัฒนา",
        "บทที่ ๓ สรุปปัญหาและความต้องการ",
        "บทที่ ๔ ชุดโครงการสำคัญ",
        "บทที่ ๕ ความสอดคล้องกับแผนระดับชาติและระดับภาค",
        *(one.title for one in LAID_OUT.appendices),
    ]
    assert list(texts(anew)) == ["1 ข้อมูล", "1.1 ว่าง", "1.1.1 ชั้นสาม", "2 ประเด็นการพัฒนา"]
    assert texts(anew)["1 ข้อมูล"][6:] == [
        "๑. พิมพ์เลขเอง",
        DocumentStyle().number("\n".join(WIDE)),
        "ที่มา",
        "ก | ข\nงาว | ",
    ]
    assert [(one.kind, one.runs) for one in anew.chapters[0].text.blocks[:7]] == [
        (one.kind, one.runs) for one in blocks(*TEXT[:6], "๑. พิมพ์เลขเอง")
    ]


def test_changed_paragraphs_cells_and_names_replace_the_printed_ones() -> None:
    edited = back(
        (">ฝนดี<", ">ฝนแล้ง<"),
        (">สอง<", "><"),
        (">เถิน<", ">แม่พริก<"),
        (">๑.๑ ว่าง<", ">๑.๑ น้ำ<"),
        (">เกริ่น<", "><"),
        (">ลึก</w:t></w:r></w:p>", f">ลึก</w:t></w:r></w:p>{p('ป่า', style='Heading2')}{p('มีมาก')}"),
    )

    wide = WIDE[1].replace("เถิน", "แม่พริก")
    assert texts(edited) == {
        "1 ข้อมูล": ["หัวข้อ", "ฝนแล้ง", "หนึ่ง", "สาม", "ข้าว", TEXT[6], WIDE[0], wide, *TEXT[-3:]],
        "1.1 น้ำ": [],
        "1.2 ป่า": ["มีมาก"],
        "2 ประเด็นการพัฒนา": [],
    }
    assert [(one.id, one.kind) for one in edited.chapters[0].text.blocks[1:4]] == [
        ("1", "paragraph"),
        ("2", "numbered"),
        ("4", "numbered"),
    ]
    assert edited.chapters[1].old_name == "ว่าง"


def test_what_the_plan_has_got_since_stays_and_of_one_paragraph_both_versions() -> None:
    own = (*blocks("#หัวใหม่", "ฝนมาก", "+หนึ่ง", "+สอง", "+สาม"), Block(id="new", runs=(Run(text="เพิ่ม"),)))
    since = (chapter("data", None, "ข้อมูลใหม่", *own), *CHAPTERS[1:])
    edits = ((">ฝนดี<", ">ฝนแล้ง<"), (">สอง<", ">๒<"), (">ที่มา<", ">แหล่ง<"))

    joined = back(*edits, into=since)

    assert not back(into=since).changes
    assert texts(joined) == {"1 ข้อมูลใหม่": ["หัวใหม่", "ฝนมาก", "ฝนแล้ง", "หนึ่ง", "๒", "สาม", "แหล่ง", "เพิ่ม"]}
    assert not back(*edits, into=(replace(joined.chapters[0].item, revision=2), *CHAPTERS[1:])).changes
    assert texts(back(*edits, into=since, overriding=[1]))["1 ข้อมูลใหม่"][:2] == ["หัวข้อ", "ฝนแล้ง"]


PNG = reencode(map_png())
TYPED = (*rich_blocks(replace(MAP, sha256=PNG.sha256)), paragraph("ตารางที่ 9 พิมพ์เอง", "typed"))
FROZEN = chapter("rich", None, "น้ำ", *TYPED, *frozen_blocks(), replace(TYPED[-4], id="automatic", caption=""))
RICH = chapter(
    "rich",
    None,
    "น้ำ",
    *(replace(one, table=None, chart="", caption="") if one.live else one for one in FROZEN.body.blocks),
)


@cache
def rich_book() -> bytes:
    book = lay_out_book(
        as_file(plan(FROZEN, without="chapter")), SEALED, DocumentStyle(), images={PNG.sha256: PNG.data}
    )
    return as_word_book(book, DocumentStyle(), [1] * len(book.entries))


def rich_back(*edits: tuple[str, str], into=RICH) -> Item[Section]:
    return back(*edits, into=(into,), book=rich_book(), source=(RICH,)).chapters[0].item


def with_cell(item: Item[Section], old: str, new: str) -> Item[Section]:
    changed = (map_blocks(one, lambda it: paragraph(new) if it == paragraph(old) else it) for one in item.body.blocks)
    return chapter(item.uid, None, item.body.name, *changed)


def test_tables_images_lists_and_live_blocks_come_back_unchanged() -> None:
    assert make_chapter_bookmark(FROZEN, "น้ำ") == make_chapter_bookmark(RICH, "น้ำ")
    assert rich_back() == RICH
    assert rich_back((">๗,๕๐๐,๐๐๐<", ">1<")) == RICH, "live data cannot be edited in Word"


def test_a_cell_edited_in_word_merges_with_one_edited_in_the_plan() -> None:
    since, edit = with_cell(RICH, "800,000", "1"), (">๙๙๐,๐๐๐<", ">2<")
    merged = rich_back(edit, into=since)

    assert merged == with_cell(since, "990,000", "2")
    assert rich_back(edit, into=merged) == merged
    both = [text_of(one) for one in rich_back((">๘๐๐,๐๐๐<", ">2<"), into=since).body.blocks if one.table]
    assert ("| 1 |" in both[0], "| 2 |" in both[1]) == (True, True)


def test_a_row_added_in_word_leaves_the_other_rows_as_they_are() -> None:
    edit = ("</w:tbl>", table(("ใหม่",) * 9).removeprefix("<w:tbl>"))
    longer = rich_back(edit)
    before, after = (next(one.table for one in item.body.blocks if one.id == "budget") for item in (RICH, longer))

    assert (after.columns, after.rows[:-1]) == (before.columns, before.rows)
    assert rich_back(edit, into=longer) == longer


def test_text_typed_below_a_live_chart_is_imported_and_an_unreadable_image_stays() -> None:
    xml = ZipFile(io.BytesIO(rich_book())).read("word/document.xml").decode()
    caption = re.findall(" ประชากร</w:t></w:r><w:bookmarkEnd.*?</w:p>", xml)[0]
    after = rich_back((caption, caption + p("ลดลง", style="Caption"))).body.blocks

    assert [text_of(one) for one in after if one not in RICH.body.blocks] == ["ลดลง"]
    assert set(RICH.body.blocks) <= set(rich_back(("r:embed=", "r:link=")).body.blocks)


@pytest.mark.parametrize("source", ["กรม", "ที่มา: กรม", "กรม\nกอง"])
def test_an_imported_chapter_survives_the_book(source: str) -> None:
    imported = [
        replace(one, source=source) if one.source else one
        for one in blocks_from_passages(read_text(thai_chapter()).passages[1:])
    ]
    photo = replace(imported[1], id="", caption="ฝาย")
    photos = Block(id="photos", kind=BlockKind.TABLE, table=build_table([[build_cell([photo]), ""]]))
    empty = Block(id="empty", kind=BlockKind.TABLE, table=build_table([[""]]))
    chapters = (
        chapter("a", None, "น้ำ", *imported, photos, empty),
        chapter("b", "a", "งบ", *imported[-6:-4]),
        chapter("c", "a", "ป่า", BOLD),
    )
    book = lay_out_book(
        as_file(plan(*chapters, without="chapter")), SEALED, DocumentStyle(), images={PNG.sha256: PNG.data}
    )

    returned = back(into=chapters, source=chapters, book=as_word_book(book, DocumentStyle(), [1] * len(book.entries)))

    assert [text_of(block) for one in returned.changes for block in (*one.text.added, *one.text.replaced)] == []
    assert tuple(one.item for one in returned.chapters) == chapters
