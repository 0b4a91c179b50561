"""One form layout controls the PDF, Word and Excel output, and layout errors name their line."""

from __future__ import annotations

import io
import zipfile

import pytest
from lxml import etree
from openpyxl import load_workbook

from saanphaen.workflows.plans.content.objects import kinds
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link
from saanphaen.workflows.plans.documents.errors import NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.forms import Format, fill_forms, render_forms
from saanphaen.workflows.plans.documents.print_data import Manuscript
from saanphaen.workflows.plans.documents.rendering.layout import fields_by_section, parse_layout
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle, shipped_layout, shipped_source
from tests.support.plans.printing import DRAFT, FILE, NEXT_YEAR, as_file, texts
from tests.unit.plans.content.plans import plan


def test_the_form_of_another_year_is_followed_by_all_three_files() -> None:
    head, place = ["โครงการ", "เงิน", "ที่ตั้ง", "ปี ๒๕๗๑", "ปี ๒๕๗๒"], "อำเภอแจ้ห่ม จังหวัดลำปาง"
    rows, note = ["ปลูกข้าวอินทรีย์", "๑,๐๐๐,๐๐๐.๕๐", "-", place, "รวม", "๑,๐๐๐,๐๐๐.๕๐", "-"], "ลงชื่อ <ผู้ว่า> & #x"
    asks = f'\n#assert.eq(forms.sheets.at(0).tables.at(0).head.flatten().map(it => it.text).join(), "{"".join(head)}")'
    style = DocumentStyle(layout=NEXT_YEAR, source=shipped_source() + asks)

    made = {form: render_forms(form, as_file(plan()), DRAFT, style) for form in Format}

    with zipfile.ZipFile(io.BytesIO(made[Format.DOCX])) as file:
        word = etree.fromstring(file.read("word/document.xml"))
    assert [*word.itertext()] == ["แบบ จ.๒", *head, *rows, note, "แบบ จ.๒-๑", "ข้อ", "ความ", "๑. รหัส", "emenscr A1"]
    assert [len(one.attrib) for one in word.iter("{*}pgSz")] == [2, 3], "upright, then wide"
    (page,) = load_workbook(io.BytesIO(made[Format.XLSX]))
    said = [one for row in page.values for one in row if one]
    assert (said[1:10], said[13]) == ([*head, rows[0], 1_000_000.5, "-", place], note)
    assert page.page_setup.orientation == "portrait"


def test_projects_are_numbered_as_their_groups_print_them() -> None:
    issue, programme = Link(kind=Kind.ISSUE, uid="issue"), Link(kind=Kind.PROGRAMME, uid="programme")
    later = Item(uid="later", body=kinds.Project(name="ฝาย", links=(issue, programme)))

    _whole, sheet = fill_forms(as_file(plan(later)), DRAFT, DocumentStyle()).summary

    assert [row[:2] for row in texts(sheet.tables[1].rows)[:-1]] == [
        ["แผนงานที่ ๑ แผนงานเกษตรปลอดภัย", "-"],
        ["๑", "ฝาย"],
        ["แผนงานอื่น", "๑,๐๐๐,๐๐๐.๕๐"],
        ["โครงการสำคัญ: ชุดโครงการข้าว", "๑,๐๐๐,๐๐๐.๕๐"],
        ["๒", "ปลูกข้าวอินทรีย์"],
    ]


def test_every_field_that_a_table_offers_can_be_printed() -> None:
    known, layout = fields_by_section(), shipped_layout()
    for table in ("[ตัวชี้วัด]", "[ประเด็น]", "[โครงการ]"):
        every = " ".join(f"{{{one}}}" for one in (*known[""], *known[table]) if one != "ปี")
        layout += f"{table}\nคอลัมน์ = {{ปี}} | 1 | {every}\n"

    indicators, projects = fill_forms(FILE, DRAFT, DocumentStyle(layout=layout)).summary[1].tables

    assert ("สศก." in indicators.rows[0][-1].text, "emenscr A1" in projects.rows[1][-1].text) == (True, True)


@pytest.mark.parametrize(
    ("right", "wrong", "trouble", "line"),
    [
        ("[หน้าประเด็น]", "", PrintProblem.WORD, 2),
        ("[โครงการ]", "[โครงกาน]", PrintProblem.WORD, 6),
        ("รวม =", "ผลรวม =", PrintProblem.WORD, 10),
        ("แนวตั้ง", "A3", PrintProblem.WORD, 3),
        ("{รหัส}", "{ชื่อ.__class__}", PrintProblem.WORD, 15),
        ("{รหัส}", "{ค่าฐาน}", PrintProblem.WORD, 15),
        ("{รหัส}", "{รหัส", PrintProblem.SHAPE, 15),
        ("#x", "\x00", PrintProblem.SHAPE, 5),
        ("| 3 |", "| 0 |", PrintProblem.SHAPE, 7),
        ("| 3 |", "|", PrintProblem.SHAPE, 7),
        ("ปี {ปี}", "ปี", PrintProblem.SHAPE, 8),
        ("{ชื่อ}", "{งบรวม}", PrintProblem.LACKS, 7),
        ("แถว", "#", PrintProblem.LACKS, 11),
        ("ท้าย = ลงชื่อ <ผู้ว่า> & #x", "ตาราง = ตัวชี้วัด", PrintProblem.LACKS, 16),
        ("ท้าย", "แบบ", PrintProblem.TOO_OFTEN, 5),
        ("{รหัส}", "{รหัส}" * 400, PrintProblem.TOO_OFTEN, 15),
    ],
    ids=range(16),
)
def test_a_fault_names_its_line(right: str, wrong: str, trouble: PrintProblem, line: int) -> None:
    with pytest.raises(NotPrinted, match=f"line {line} of its layout") as refused:
        parse_layout(NEXT_YEAR.replace(right, wrong))

    assert refused.value.trouble == trouble


def test_the_last_good_version_stays_in_force() -> None:
    styles, heard = (
        [DocumentStyle(version="2", layout="\n[ผิด]"), DocumentStyle(version="1", layout=NEXT_YEAR), DocumentStyle()],
        [],
    )

    _word, used = Manuscript(FILE, "province", DRAFT, styles).print(Format.DOCX, lambda *said: heard.append(said))

    assert (used.version, [(version, error.line) for version, error in heard]) == ("1", [("2", 2)])
