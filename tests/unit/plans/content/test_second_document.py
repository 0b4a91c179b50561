"""A corrected Word document changes the chapters and paragraphs that its first version made."""

import random
from dataclasses import replace
from pathlib import Path

import pytest

from saanphaen.workflows.core.richtext.blocks import Run
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from saanphaen.workflows.plans.content.imports.chapter_pairs import KEEP_NAME
from saanphaen.workflows.plans.content.imports.paragraphs import Keep, text_of
from saanphaen.workflows.plans.content.objects.tree import Content
from tests.support.files.word_files import document, p
from tests.support.imports.second_versions import after_text, propose_document, with_corrected_heading
from tests.support.plans.word_chapter import thai_chapter
from tests.support.plans.word_import import CHAPTERS, back, chapter, texts
from tests.unit.plans.content.plans import FRAME

EMPTY = Content(FRAME, [])
RAIN = "ฝนตกเฉลี่ยปีละ 1,600 มม."
INPUTS = Path(__file__).parents[3] / "fixtures" / "interface" / "inputs"


def text(top="ข้อมูลจังหวัด", economy="เศรษฐกิจ", rain=RAIN):
    sections = {"ภูมิอากาศ": ("ร้อนชื้น", rain), economy: ("รายได้ส่วนใหญ่มาจากการเกษตรและการท่องเที่ยว",), "สังคม": ("สงบ",)}
    body = (paragraph for heading, lines in sections.items() for paragraph in (p(heading, style=2), *map(p, lines)))
    return read_text(document(p(top, style=1), *body, p("ภาคผนวก", style=1), p("รายชื่อ")))


def names(content):
    return sorted(item.body.name for item in content.items.values())


def edited(content, old, new):
    """Return the content after somebody has retyped a paragraph in the editor."""

    def retyped(section):
        blocks = (replace(block, runs=(Run(text=new),)) if text_of(block) == old else block for block in section.blocks)
        return replace(section, blocks=tuple(blocks))

    return Content(FRAME, [replace(item, body=retyped(item.body)) for item in content.items.values()])


@pytest.fixture(scope="module")
def first():
    return after_text(EMPTY, propose_document(EMPTY, text()))


def test_a_paired_heading_renames_its_chapter_unless_the_user_keeps_the_name(first):
    second = text(economy="ด้านเศรษฐกิจ")
    (asked,) = propose_document(first, second).open_pairs

    def after(answer):
        proposal = propose_document(first, second, same={asked.at: answer})
        assert not proposal.open_pairs
        return after_text(first, proposal)

    renamed = after(asked.pair.gone)
    assert (renamed.items.keys(), renamed.items[asked.pair.gone].body.name) == (first.items.keys(), "ด้านเศรษฐกิจ")
    assert not propose_document(renamed, second).changes
    assert names(after(asked.pair.gone + KEEP_NAME)) == names(first)
    assert names(after("")) == sorted([*names(first), "ด้านเศรษฐกิจ"])


def test_one_answer_about_a_chapter_settles_its_subchapters(first):
    second = text(top="สภาพของพื้นที่")
    (asked,) = propose_document(first, second).open_pairs

    changes = propose_document(first, second, same={asked.at: asked.pair.gone}).changes

    assert [(change.old_name, change.item.body.name) for change in changes] == [("ข้อมูลจังหวัด", "สภาพของพื้นที่")]


def test_a_heading_that_now_names_an_empty_chapter_does_not_copy_its_text_unasked(first):
    top = next(item for item in first.items.values() if item.parent is None)
    content = Content(FRAME, [*first.items.values(), chapter("empty", top.uid, "รายได้")])

    (asked,) = propose_document(content, text(economy="รายได้")).open_pairs

    assert content.items[asked.pair.gone].body.name == "เศรษฐกิจ"


def test_a_document_with_other_chapters_raises_no_question(first):
    body = (p("ข้อมูลจังหวัด", style=1), p("การศึกษา", style=2), p("มีโรงเรียนสามร้อยแห่ง"))

    assert not propose_document(first, read_text(document(*body))).open_pairs


@pytest.mark.parametrize("in_word", ["ฝนตกเฉลี่ยปีละ 1,700 มม.", "แล้งจัดในเดือนเมษายน"])
@pytest.mark.parametrize("keep", list(Keep))
def test_a_paragraph_that_changed_in_word_and_in_the_editor_is_a_conflict(first, keep, in_word):
    in_editor = "ฝนตกเฉลี่ยปีละ 1,631 มม."
    content, second = edited(first, RAIN, in_editor), text(rain=in_word)
    (key,) = propose_document(content, second).open_conflicts

    decided = propose_document(content, second, keep={key: keep})

    kept = {Keep.PLAN: {in_editor}, Keep.FILE: {in_word}, Keep.BOTH: {in_editor, in_word}}[keep]
    first_line, *others = map(text_of, decided.chapters[1].text.blocks)
    assert (first_line, set(others), decided.open_conflicts) == ("ร้อนชื้น", kept, [])
    assert propose_document(edited(content, in_editor, "ฝนดี"), second, keep={key: keep}).open_conflicts


def test_a_change_on_one_side_only_is_no_conflict(first):
    assert not propose_document(edited(first, RAIN, "ฝนดี"), text()).open_conflicts
    assert not propose_document(edited(first, "ร้อนชื้น", "ร้อนจัด"), text(rain="ฝนดี")).open_conflicts
    assert not propose_document(edited(first, RAIN, "ฝนดี"), text(rain="ฝนดี")).open_conflicts


def test_a_paragraph_that_changed_in_the_plan_book_and_in_the_editor_is_a_conflict():
    since = list(edited(Content(FRAME, CHAPTERS), "เกริ่น", "บทนำ").items.values())
    (key,) = back((">เกริ่น<", ">คำนำ<"), into=since).open_conflicts

    assert list(texts(back((">เกริ่น<", ">คำนำ<"), into=since, keep={key: Keep.FILE})).values()) == [["คำนำ"]]
    assert not back((">เกริ่น<", ">คำนำ<"), into=since, keep={key: Keep.PLAN}).changes


@pytest.mark.parametrize("sample", ["chapter.docx", "with a map", "outline"])
def test_a_second_import_never_adds_a_chapter_unasked_after_one_or_two_headings_changed(sample):
    files = {"chapter.docx": (INPUTS / "chapter.docx").read_bytes, "with a map": thai_chapter}
    original = read_text(files[sample]()) if sample in files else text()
    proposal = propose_document(EMPTY, original)
    content = after_text(EMPTY, proposal)
    uids = {imported.at: imported.item.uid for imported in proposal.chapters}
    chance = random.Random(sample)
    for _trial in range(20):
        second, same = original, {}
        for position in chance.choices(list(uids), k=2):
            second = with_corrected_heading(second, position, chance)

        while asked := (again := propose_document(content, second, same=same)).open_pairs:
            same = same | {heading.at: heading.pair.gone for heading in asked}

        assert {imported.at: imported.item.uid for imported in again.chapters} == uids


def test_a_renamed_heading_of_the_third_level_is_asked_about_and_other_deep_headings_stay_text():
    def deep(crops):
        sections = (p(crops, style=3), p("ปลูกข้าวนาปีเป็นหลักในทุกอำเภอ"), p("ประมง", style=3), p("เลี้ยงปลา"))
        return read_text(document(p("ข้อมูล", style=1), p("เศรษฐกิจ", style=2), *sections))

    tree = [chapter("a", None, "ข้อมูล"), chapter("b", "a", "เศรษฐกิจ"), chapter("c", "b", "พืช")]
    empty = Content(FRAME, tree)
    content, second = after_text(empty, propose_document(empty, deep("พืช"))), deep("การเพาะปลูก")
    (asked,) = propose_document(content, second).open_pairs

    changes = propose_document(content, second, same={asked.at: asked.pair.gone}).changes

    assert [(change.item.uid, change.item.body.name, change.text.added) for change in changes] == [
        ("c", "การเพาะปลูก", [])
    ]
    assert not propose_document(content, second, same={asked.at: ""}).open_pairs
