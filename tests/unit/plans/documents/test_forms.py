"""The content of official forms, their PDF, Word and Excel output, and the limits on templates."""

from __future__ import annotations

import io
import re
import subprocess
import sys
import zipfile
from dataclasses import replace
from pathlib import Path

import pytest
from lxml import etree
from openpyxl import load_workbook

from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.core.richtext.line_breaks import WORD_BOUNDARY, mark_word_boundaries
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.objects import kinds
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Alignment, Kind, Link, Money, Typed
from saanphaen.workflows.plans.documents.errors import FontRefused, NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.forms import Format, fill_forms, render_forms
from saanphaen.workflows.plans.documents.rendering import pdf
from saanphaen.workflows.plans.documents.rendering.filled_forms import Imprint
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle, MoneyUnit, shipped_source
from tests.support.plans.printing import DRAFT, FILE, FONT, ODD, SEALED, as_file, texts
from tests.unit.plans.content.plans import FRAME, OFFICE, plan


def test_the_summary_counts_each_project_once_and_its_rows_add_up() -> None:
    whole, issue, rest = fill_forms(FILE, SEALED, DocumentStyle()).summary

    assert (whole.form, whole.title[0][-16:]) == ("แบบ จ.๑", "(พ.ศ. ๒๕๗๑–๒๕๗๒)")
    assert texts(whole.tables[0].head)[1] == ["พ.ศ. ๒๕๗๑", "พ.ศ. ๒๕๗๒", "พ.ศ.\n๒๕๗๑–๒๕๗๒", "นอกช่วงแผน", "รวมทั้งสิ้น"]
    assert texts(whole.tables[0].rows)[-1] == [
        "รวมทั้งสิ้น",
        "๒",
        "๑,๐๐๐,๐๐๐.๕๐",
        "-",
        "๑,๐๐๐,๐๐๐.๕๐",
        "๒,๕๐๐,๐๐๐",
        "๓,๕๐๐,๐๐๐.๕๐",
    ]
    assert texts(issue.tables[0].rows) == [["ผลผลิตข้าวอินทรีย์เพิ่มขึ้นร้อยละ 6", "ร้อยละ", "๐", "๒.๕", "๖", "๖"]]
    assert texts(issue.tables[1].rows)[1][:7] == ["๑", "ปลูกข้าวอินทรีย์", "-", "-", "N1", "งบจังหวัด", OFFICE]
    assert texts(rest.tables[0].rows)[0][:2] == ["๒", ODD], "typed digits stay"


def test_the_summary_and_the_brief_divide_a_total_among_its_funders() -> None:
    money = (Money(year=2028, satang=500), Money(year=2029, satang=200, source="สสส.", funder=Funder.OTHER))
    items = [Item(uid="p", body=kinds.Project(name="ถนน")), Item(uid="a", parent="p", body=kinds.Activity(money=money))]
    forms = fill_forms(as_file(Content(FRAME, items)), DRAFT, DocumentStyle(digits=Digits.ARABIC))

    assert texts(forms.summary[0].tables[0].rows)[-3:] == [
        ["รวมทั้งสิ้น", "1", "5", "2", "7"],
        ["งบจังหวัด", "1", "5", "-", "5"],
        ["แหล่งอื่น", "1", "-", "2", "2"],
    ]
    assert texts(forms.summary[1].tables[0].rows)[-1] == ["แหล่งอื่น", "-", "2", "2"]
    assert dict(texts(forms.briefs[0].tables[0].rows))["9. งบประมาณ"].endswith("งบจังหวัด: 5 บาท\nแหล่งอื่น: 2 บาท")


def test_a_brief_has_eleven_rows_in_the_digits_and_money_of_its_version() -> None:
    style = DocumentStyle(digits=Digits.ARABIC, money=MoneyUnit.MILLIONS)
    (brief,) = fill_forms(as_file(plan(frame=replace(FRAME, level="cluster"))), DRAFT, style).briefs

    rows = dict(texts(brief.tables[0].rows))
    assert (brief.form, len(rows)) == ("แบบ กจ.1-1\n(Project Brief โครงการที่ 1)", 11)
    assert "6.1 กิจกรรมที่ 1: อบรม\n" in rows["6. ขอบเขตของกิจกรรมหลัก\nโดยสังเขป"]
    assert brief.title[1] == "ของโครงการสำคัญภายใต้งบจังหวัด", "not the cluster's own"
    assert fill_forms(FILE, DRAFT, style).briefs[0].title[1] == "ของโครงการสำคัญภายใต้งบประมาณของจังหวัด"
    for first, number in ((2023, 13), (2028, 14)):
        of_years = as_file(plan(frame=replace(FRAME, first_year=first, last_year=first + 4)))
        assert f"ฉบับที่ {number}" in str(texts(fill_forms(of_years, DRAFT, style).summary[1].tables[1].head))
    assert brief.lines[0] == ("ประเด็นการพัฒนากลุ่มจังหวัด", "1. ยกระดับเกษตรปลอดภัย")
    assert rows["9. งบประมาณ"] == "1.0000 ล้านบาท\nแหล่งงบประมาณ: งบจังหวัด\nพ.ศ. 2571: 1.0000 ล้านบาท"
    assert (rows["5. พื้นที่เป้าหมาย"], rows["8. ระยะเวลาในการดำเนินโครงการ"]) == (
        "อำเภอแจ้ห่ม จังหวัดลำปาง\nจังหวัดที่ได้รับประโยชน์: จ.ลำปาง",
        "ปีงบประมาณ พ.ศ. 2571",
    )


@pytest.mark.parametrize(
    ("fields", "has_money", "count"),
    [("money.2029 money.2030 total", True, "๒"), ("total", False, "๑"), ("total source", True, "")],
)
def test_a_total_says_how_many_amounts_it_leaves_out(fields: str, has_money: bool, count: str) -> None:
    typed = tuple(Typed(field=field, text="ประมาณสี่สิบล้าน") for field in fields.split())
    forms = fill_forms(
        as_file(plan(project={"typed": typed}, activity={} if has_money else {"money": ()})), DRAFT, DocumentStyle()
    )

    told = [note for sheet in (*forms.summary, *forms.briefs) for note in sheet.notes if "ไม่รวม" in note]
    assert told == ([f"หมายเหตุ: ยอดรวมนี้ไม่รวมจำนวนเงินที่ตัวเลข หน่วยนับ หรือปีไม่ชัดเจน {count} รายการ"] * 3 if count else [])


def test_the_forms_say_only_what_there_is_and_keep_words_together() -> None:
    aim = {"values": (), "typed": (Typed(field="targets.2029", text="ราวหก"),)}
    above = {"alignments": (Alignment(tree="master", node="ประเด็นที่ 3"),)}
    served = {"links": (Link(kind=Kind.PROGRAMME, uid="programme"),)}
    forms, short = (
        fill_forms(
            as_file(plan(indicator=aim, issue=above, set=served, target={"horizon": horizon})), DRAFT, DocumentStyle()
        )
        for horizon in ("twenty_years", "five_years")
    )

    assert forms.briefs[0].lines[-1][1] == "แผนงานเกษตรปลอดภัย\n(ตามเป้าหมายการพัฒนาจังหวัด ๒๐ ปี: เมืองน่าอยู่)"
    assert short.briefs[0].lines[-1] == ("แผนงานหลัก", "แผนงานเกษตรปลอดภัย")
    assert forms.briefs[0].tables[0].rows[3][1].text.endswith("๒๕๗๒:\u00a0“ราวหก” (อ่านเป็นตัวเลขไม่ได้)")
    assert forms.summary[1].tables[1].rows[-2][2].text == "แผนแม่บทฯ ประเด็นที่\u00a0๓"
    words = mark_word_boundaries("ประสิทธิภาพในโรงเรือนต่างๆ หมู่ที่ 1 ตำบลตาลชุม", places=True).split(WORD_BOUNDARY)[1::2]
    assert words == ["ประสิทธิภาพ", "ใน", "โรงเรือน", "ต่างๆ", "หมู่ที่ 1", "ตำบลตาลชุม"]
    for name in (one.name_th for one in provinces().values()):
        assert [name in mark_word_boundaries(f"สำนักงานจังหวัด{name}ได้", places=places) for places in (False, True)] == [
            True,
            True,
        ]


@pytest.mark.parametrize("imprint", [DRAFT, SEALED], ids=["draft", "sealed"])
def test_texts_are_data_in_every_file_and_only_a_draft_is_marked(imprint: Imprint) -> None:
    is_draft = str(imprint is DRAFT).lower()
    asks = f'\n#assert.eq((forms.mark == "ร่าง", forms.qr == none), ({is_draft}, {is_draft}))'
    made = {form: render_forms(form, FILE, imprint, DocumentStyle(source=shipped_source() + asks)) for form in Format}

    assert (made[Format.PDF][:5], b"Sarabun-Bold" in made[Format.PDF]) == (b"%PDF-", True)
    pages = [len(re.findall(rb"/Type ?/Page\b", made[form])) for form in (Format.PDF, Format.SUMMARY)]
    assert pages == [5, 3], "จ.1 alone lacks the two briefs"
    with zipfile.ZipFile(io.BytesIO(made[Format.DOCX])) as word:
        parts = {
            name: etree.fromstring(word.read(name)) for name in word.namelist() if not name.endswith((".png", ".odttf"))
        }
        pictures = [word.read(name) for name in word.namelist() if name.endswith(".png")]
    assert pictures == ([pdf.qr_code(SEALED.address)] if imprint is SEALED else [])
    assert parts["word/footer.xml"].xpath("//*[local-name()='ind']/@*") == ["1100"] * len(pictures), "no text in the QR"
    assert ODD in parts["word/document.xml"].itertext()
    assert parts["word/header.xml"].xpath("//@string") == (["ร่าง"] if imprint is DRAFT else [])
    assert parts["word/document.xml"].xpath("//*[local-name()='pgNumType']/@*") == ["thaiNumbers"] * 2
    assert parts["word/header.xml"].xpath("//*[local-name()='fldSimple']//text()") == ["๑"]
    with zipfile.ZipFile(io.BytesIO(made[Format.XLSX])) as excel:
        assert ("xl/media/image1.png" in excel.namelist()) == (imprint is SEALED)
    book = load_workbook(io.BytesIO(made[Format.XLSX]))
    cells = {one.value: one for page in book for row in page for one in row}
    assert book["ประเด็น 1"].max_column == 12, "those of the projects: the indicators share them"
    assert book["ประเด็น 1"].print_title_rows == "$11:$12"
    assert (cells[ODD].data_type, cells[1_000_000.5].number_format) == ("s", "[$-D00041E]#,##0.00")
    fonts = {one.font.name for text, one in cells.items() if text is not None}
    assert (fonts, book.active.oddHeader.center.font) == ({"TH SarabunPSK"}, "TH SarabunPSK,Regular")
    assert ("(ร่าง) แบบ จ.๑" in cells) == (imprint is DRAFT)


@pytest.mark.parametrize(
    ("source", "trouble", "line"),
    [
        ("ก\n\n#nothing", PrintProblem.TEMPLATE, 3),
        ('ก\n#import "@local/any:1.0.0"', PrintProblem.IMPORTS, 2),
        ('#read("order.json")', PrintProblem.TEMPLATE, 1),  # which lies in its own folder
        ("#for a in range(99999) { for b in range(99999) { } }", PrintProblem.TIME, None),
        ('#("a" * 3000000000).len()', PrintProblem.MEMORY, None),
    ],
)
def test_a_template_that_fails_is_stopped_and_names_its_line(monkeypatch, source, trouble, line) -> None:
    if trouble is PrintProblem.TIME:
        monkeypatch.setattr(pdf, "CPU_SECONDS", 1)

    with pytest.raises(NotPrinted) as refused:
        render_forms(Format.PDF, FILE, DRAFT, DocumentStyle(source=source))

    assert (refused.value.trouble, refused.value.line) == (trouble, line)


@pytest.mark.parametrize("change", ["del resource.RLIMIT_AS", "resource.RLIMIT_AS = -1"], ids=["missing", "refused"])
def test_without_an_address_space_limit_printing_works_and_memory_is_still_limited(monkeypatch, change) -> None:
    start = subprocess.Popen
    code = f"import resource, runpy, sys; {change}; del sys.argv[0]; runpy.run_path(sys.argv[0], run_name='__main__')"
    monkeypatch.setattr(subprocess, "Popen", lambda given, **more: start([*given[:2], "-c", code, *given[2:]], **more))
    monkeypatch.setattr(pdf, "MAX_MEMORY", 200 * 1024**2)
    greedy = '#let kept = "abcdefghij" * 30000000\n#for a in range(99999) { for b in range(99999) { } }'

    assert render_forms(Format.PDF, FILE, DRAFT, DocumentStyle()).startswith(b"%PDF")
    with pytest.raises(NotPrinted) as refused:
        render_forms(Format.PDF, FILE, DRAFT, DocumentStyle(source=greedy))
    assert refused.value.trouble is PrintProblem.MEMORY


def test_the_typesetter_can_make_no_socket() -> None:
    code = "import runpy, socket, sys; runpy.run_path(sys.argv[1])['forbid_opening_files'](); socket.socket()"
    typesetter = Path(pdf.__file__).with_name("typesetter.py")

    ran = subprocess.run([sys.executable, "-c", code, typesetter], capture_output=True, check=False)

    assert b"Too many open files" in ran.stderr


def test_a_font_is_known_by_what_its_file_says() -> None:
    assert pdf.read_font_family(FONT.read_bytes()) == "Sarabun"
    with pytest.raises(FontRefused):
        pdf.read_font_family(b"no font")


def test_a_total_that_begins_a_page_takes_the_last_row_with_it() -> None:
    marks = "#show table.cell.where(x: 0): it => { metadata(it.y); it }\n"
    asks = """
#context {
  let (before, last, total) = query(metadata).filter(it => it.value > 1).slice(-3).map(it => it.location().page())
  assert(before < total and last == total)
}"""
    file = as_file(plan(*(Item(uid=f"p{one}", body=kinds.Project(name="ถนน")) for one in range(15))))

    assert render_forms(Format.SUMMARY, file, SEALED, DocumentStyle(source=marks + shipped_source() + asks))


def test_forms_have_no_qr_code_without_a_site_url():
    forms = fill_forms(FILE, replace(SEALED, address="/check/ab12"), DocumentStyle())

    assert not forms.has_qr
    assert forms.foot[-1].endswith("/check/ab12")
