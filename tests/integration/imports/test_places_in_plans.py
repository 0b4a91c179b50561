"""An import puts a new activity, or a paired chapter, where the file has it, and its withdrawal restores the order."""

import io
from contextlib import closing

import pytest
from openpyxl import load_workbook

from saanphaen.web.plans.projects.importing.store import PreparedText, apply_text
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import read_text
from saanphaen.workflows.imports.store import ParsedFile, add_import
from saanphaen.workflows.plans.content.imports.applying import (
    apply_list_import,
    frame_for_list,
    preview_list_import,
    preview_text,
)
from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices
from saanphaen.workflows.plans.content.imports.reading import read_list
from saanphaen.workflows.plans.content.new_plan.default_chapters import numbered_chapters
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from tests.support.files.word_files import document, p
from tests.support.imports.list_files import workbook_bytes
from tests.support.imports.project_lists import HEADINGS, import_list
from tests.support.imports.undo import undo
from tests.support.participation.opinions import open_hearing, round_transaction
from tests.support.plans.content_files import exported
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import content_of

POND = "โครงการขุดสระ"
TOPICS = {"น้ำ": "ฝนตกเฉลี่ยปีละ 1,600 มิลลิเมตร", "ป่า": "ป่าไม้ครอบคลุมสองในสามของพื้นที่", "ดิน": "ดินส่วนใหญ่เป็นดินร่วนปนทราย"}


@pytest.fixture
def product(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as opened:
        yield opened


def activities(product):
    content = content_of(product)
    pond = next(project for project in content.every(Project) if project.body.name == POND)
    return [activity.body.name for activity in content.parts(pond.uid, Activity)]


def test_an_inserted_activity_keeps_its_place_in_a_list_and_in_an_export(product):
    def listed(*names):
        rows = [(f"1.{number}", name, 100_000 + 1_000 * len(name)) for number, name in enumerate(names, 1)]
        import_list(product, (1, POND, sum(row[2] for row in rows)), *rows, headings=("ที่", *HEADINGS))

    listed("สำรวจ", "ก่อสร้าง")
    listed("สำรวจ", "ออกแบบ", "ประกวดราคา", "ก่อสร้าง")
    assert activities(product) == ["สำรวจ", "ออกแบบ", "ประกวดราคา", "ก่อสร้าง"]

    book = load_workbook(io.BytesIO(exported(content_of(product))))
    sheet = book["กิจกรรม"]
    row = next(cell.row for cell in sheet["B"] if cell.value == "ออกแบบ")
    sheet.insert_rows(row)
    sheet[f"A{row}"], sheet[f"B{row}"] = POND, "รับฟัง"
    with round_transaction(product) as (uow, _):
        edited = read_list(workbook_bytes(book), frame_for_list(uow, LAMPANG))
        apply_list_import(uow, LAMPANG, edited, preview_list_import(uow, LAMPANG, edited))
    assert activities(product) == ["สำรวจ", "รับฟัง", "ออกแบบ", "ประกวดราคา", "ก่อสร้าง"]


def import_outline(product, outline):
    """Import the chapters "ก" and "ข" with their sections, and pair each changed heading as proposed."""
    paragraphs = []
    for word in outline.split():
        topic = TOPICS.get(word.removeprefix("ด้าน"))
        paragraphs += [p(word, style=2), p(topic)] if topic else [p(word, style=1), p(f"เกริ่น {word}")]
    text = read_text(document(*paragraphs))
    with round_transaction(product) as (uow, round_):
        stored = add_import(uow, ImportKind.TEXT, str(round_.document.id), "a.docx", ParsedFile())
        same = {asked.at: asked.pair.gone for asked in preview_text(uow, LAMPANG, text, TextImportChoices()).open_pairs}
        proposal = preview_text(uow, LAMPANG, text, TextImportChoices(same=same))
        apply_text(uow, stored, LAMPANG, PreparedText.of(proposal))
        return stored.id, {chapter.item.body.name: chapter.number for chapter in proposal.chapters}


def numbers(product, outline):
    chapters = numbered_chapters(content_of(product))
    return {chapter.body.name: number for number, chapter in chapters if chapter.body.name in outline.split()}


@pytest.mark.parametrize("second", ["ก ป่า ด้านน้ำ ข ดิน", "ก ป่า ข ด้านน้ำ ดิน", "ก ด้านป่า น้ำ ข ดิน"])
def test_a_paired_chapter_moves_to_its_place_in_the_document(product, second):
    first = "ก น้ำ ป่า ข ดิน"
    _import_id, before = import_outline(product, first)

    import_id, previewed = import_outline(product, second)

    assert list(numbers(product, f"{first} {second}")) == second.split()
    assert numbers(product, second) == previewed
    undo(product.engine, import_id)
    assert numbers(product, first) == before
