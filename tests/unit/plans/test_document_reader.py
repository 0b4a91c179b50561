"""The text of a document is read as people see it in Word, and what is left out is named."""

from __future__ import annotations

import pytest

from saanphaen.web.cli.language import use_language
from saanphaen.web.core.text.imports.word_documents import describe_note, describe_unreadable_document
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.formats.docx import elements
from saanphaen.workflows.imports.readers.formats.docx.passages import NoteCode, PassageNote, TextFragment
from saanphaen.workflows.imports.readers.kinds.word_documents.reader import is_document, read_text
from tests.support.files.word_files import BOLD, PICTURE, document, p, r, table
from tests.support.files.word_text import GALLERY, TEXT, begun, bold, field, headings, lines, notes
from tests.support.imports.list_files import HEADS, open_document, rewritten, strict, workbook

OLD = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
CENTRED = '<w:jc w:val="center"/>'


def test_headings_are_known_by_their_style_or_by_one_that_it_stands_on() -> None:
    own = '<w:style w:styleId="own"><w:name w:val="หัวของเรา"/><w:basedOn w:val="2"/></w:style>'
    own += '<w:style w:styleId="loop"><w:basedOn w:val="loop"/></w:style>'
    body = (p("ก", style=1), p("ข", style="own"), p("ค", said='<w:outlineLvl w:val="3"/>'), p("ง", style="loop"))

    assert lines(*body, p("จ" * 301, style=1), styles=own) == ["# ก", "## ข", "#### ค", "ง", "จ" * 301]
    assert notes(*body, styles=own) == [("level_skipped", 3, "ค")]
    assert read_text(strict(document(*body))) == read_text(document(*body))


def test_typed_headings_get_their_levels_from_their_numbers() -> None:
    body = (
        bold("คำนำ"),
        p("บทที่ ๑", said=CENTRED),
        bold("ข้อมูล", CENTRED),
        bold("๑. สภาพทั่วไป"),
        bold("๑.๑\tที่ตั้ง"),
        TEXT,
        bold("2.5 ล้านบาท"),
        bold("ห้ามแก้ไข"),
        p("1.2 เป็นข้อในเนื้อความ"),
        p(r("1.3 ป่า", BOLD), " มีอยู่มากทางตอนเหนือ"),
        bold("๑.๒ภูมิอากาศ"),
        bold("๒. เศรษฐกิจ"),
        bold("บทที่ 2 ประเด็น"),
        bold("2.1 บทวิเคราะห์"),
        bold("1. จุดแข็ง"),
        bold("2. จุดอ่อน"),
        bold("2.2 เป้าหมาย"),
        bold("ภาคผนวก ก"),
    )

    assert headings(*body) == [
        "# คำนำ",
        "# บทที่ ๑ ข้อมูล",
        "## ๑. สภาพทั่วไป",
        "### ๑.๑ ที่ตั้ง",
        "### ๑.๒ภูมิอากาศ",
        "## ๒. เศรษฐกิจ",
        "# บทที่ 2 ประเด็น",
        "## 2.1 บทวิเคราะห์",
        "### 1. จุดแข็ง",
        "### 2. จุดอ่อน",
        "## 2.2 เป้าหมาย",
        "# ภาคผนวก ก",
    ]
    assert headings(p("บทที่ 1 ก"), p("1.1 ข"), p("1. ค"), TEXT) == ["# บทที่ 1 ก", "## 1.1 ข"]
    assert headings(bold("ก", size=40), bold("ข", size=36), bold("ค"), TEXT) == ["# ก", "## ข"]


def test_numbers_that_word_counts_are_counted_as_it_does() -> None:
    def kind(key: int, *levels: tuple[str, str]) -> str:
        each = (
            f'<w:lvl w:ilvl="{at}"><w:numFmt w:val="{way}"/><w:lvlText w:val="{text}"/></w:lvl>'
            for at, (way, text) in enumerate(levels)
        )
        own = f'<w:num w:numId="{key}"><w:abstractNumId w:val="{key}"/></w:num>'
        return f'<w:abstractNum w:abstractNumId="{key}">{"".join(each)}</w:abstractNum>{own}'

    def item(key: int, level: int = 0) -> str:
        return f'<w:numPr><w:ilvl w:val="{level}"/><w:numId w:val="{key}"/></w:numPr>'

    numbering = kind(1, ("thaiNumbers", "บทที่ %1"), ("thaiNumbers", "%1.%2"))
    numbering += kind(2, ("decimal", "%1."), ("thaiLetters", "(%2)"), ("bullet", "o"))
    numbering += '<w:num w:numId="3"><w:abstractNumId w:val="2"/>'
    numbering += '<w:lvlOverride w:ilvl="0"><w:startOverride w:val="1"/></w:lvlOverride></w:num>'
    styles = f'<w:style w:styleId="c"><w:basedOn w:val="1"/><w:pPr>{item(1)}</w:pPr></w:style>'
    items = (p("x", said=item(*one)) for one in ((2,), (2, 1), (2, 1), (2, 1), (2, 2), (2,), (3,), (3,), (0,)))
    body = (p("ก", style="c"), bold("ข", item(1, 1)), *items, p(style="c"), bold("ค"), bold("ง", item(1, 1)))

    assert lines(*body, numbering=numbering, styles=styles) == [
        "# บทที่ ๑ ก",
        "## ๑.๑ ข",
        "1. x",
        "(ก) x",
        "(ข) x",
        "(ค) x",
        "x",
        "2. x",
        "1. x",
        "2. x",
        "x",
        "# บทที่ ๒ ค",
        "## ๒.๑ ง",
    ]


def test_runs_are_whole_words_with_their_looks() -> None:
    raised = r("2", '<w:vertAlign w:val="superscript"/>')
    sign = '<w:r><w:sym w:font="Symbol" w:char="F0B3"/></w:r>'
    body = p(" แหล่ง", r("น้", BOLD), r("\u0e4d", BOLD), "า  เ", "เห้ง ", sign, " 5 กม.", raised, r(" ", BOLD))

    assert lines(body) == ["แหล่งน้ำ แห้ง ≥ 5 กม.²"]
    assert read_text(document(body)).passages[0].pieces == [
        TextFragment("แหล่ง"),
        TextFragment("น้ำ", bold=True),
        TextFragment(" แห้ง ≥ 5 กม."),
        TextFragment("2", superscript=True),
    ]


def test_tracked_changes_are_read_as_accepted_and_fields_as_their_results() -> None:
    changed = p("มี ", f"<w:del>{r('5')}</w:del><w:ins>{r('7')}</w:ins>", said="<w:rPr><w:del/></w:rPr>")
    rows = table(("ก", "ข"), ("เก่า", "1"), ("ค", "2")).replace(
        "</w:tr><w:tr>", "</w:tr><w:tr><w:trPr><w:del/></w:trPr>", 1
    )
    caption = p("ตารางที่ ", begun("SEQ ตาราง"), "3", field("end"), f"<w:hyperlink>{r(' ดู')}</w:hyperlink>")
    body = (changed, p(" แห่ง", f"<w:moveFrom>{r('ย้าย')}</w:moveFrom>"), caption, rows)

    assert lines(*body) == ["มี 7 แห่ง", "ตารางที่ 3 ดู", "ก | ข", "ค | 2"]
    assert notes(*body) == [("tracked", 1, "")]


@pytest.mark.parametrize(
    "contents",
    [
        p(begun(' TOC \\o "1-3"'), r("บทที่ 1 ก", BOLD), begun("PAGEREF x"), "1", field("end")) + p("ข", field("end")),
        f"<w:sdt><w:sdtPr><w:docPartObj>{GALLERY}</w:docPartObj></w:sdtPr><w:sdtContent>{p('ก', style=1)}</w:sdtContent></w:sdt>",
        bold("สารบัญ") + p("หน้า") + p() + bold("บทที่ ๑ ก") + p("๑.๑ ข\t๑") + p("ภาคผนวก ........ 12"),
        p("สารบัญ", style=1) + table(("เรื่อง", "หน้า"), ("บทที่ 1 ก", "1"), ("1.1 ข", "2")),
    ],
    ids=["field", "control", "typed", "table"],
)
def test_a_table_of_contents_is_left_out_and_named(contents: str) -> None:
    body = (contents, bold("บทที่ 1 ก"), p("มีอำเภอ 13"), table(("งาว", "10"), ("เถิน", "8")))

    assert lines(*body) == ["# บทที่ 1 ก", "มีอำเภอ 13", "งาว | 10", "เถิน | 8"]
    assert [one[:2] for one in notes(*body)] == [("contents", 1)]


def test_boxes_are_read_once_and_all_that_is_left_out_is_named() -> None:
    box = f"<w:txbxContent>{p('วิสัยทัศน์')}</w:txbxContent>"
    twice = f"<mc:Choice><w:drawing>{box}</w:drawing></mc:Choice><mc:Fallback><w:pict>{box}</w:pict></mc:Fallback>"
    asides = '<w:r><w:footnoteReference w:id="2"/><w:commentReference w:id="2"/><w:sym w:font="x" w:char="F001"/></w:r>'
    gone = (r("ลั", "<w:vanish/>"), r("บ", "<w:vanish/>"), r("ผิด", "<w:strike/>"), "<m:oMath><m:t>x</m:t></m:oMath>")
    body = (
        p("ก", f"<w:r><mc:AlternateContent>{twice}</mc:AlternateContent></w:r>"),
        p(PICTURE),
        p("ข", asides, *gone),
        "<w:altChunk/>",
        table((p("ในกรอบ", PICTURE),)),
    )
    parts = {f"{name}s": f'<w:{name} w:id="2">{p(name)}</w:{name}>' for name in ("footnote", "comment")}

    assert lines(*body, **parts) == ["ก", "วิสัยทัศน์", "ขx", "ในกรอบ"]
    assert notes(*body, **parts) == [
        ("text_box", 2, "วิสัยทัศน์"),
        ("picture", 3, ""),
        ("comment", 3, "comment"),
        ("symbol", 3, ""),
        ("hidden_text", 3, "ลับ"),
        ("struck", 3, "ผิด"),
        ("formula", 3, "x"),
        ("embedded", 4, ""),
        ("picture", 5, ""),
    ]
    with use_language("th"):
        assert not any(describe_note(PassageNote(code=code, block=1)).isascii() for code in NoteCode)


def test_merged_cells_stand_once_and_totals_are_checked() -> None:
    rows = (
        ("อำเภอ", ">งบ", "ร้อยละ"),
        ("^", "2567", "2568", "^"),
        ("งาว", "1.3", "๒", "9"),
        ("เถิน", "1.3", "-", "9"),
        ("รวม", "2.5", "2", "9"),
        ("สบปราบ", "1", "4", "9"),
        ("รวมทั้งสิ้น", "3.6", "8", "9"),
    )
    text = read_text(document(p("หน่วย: ล้านบาท"), table(*rows)))

    found = text.passages[1]
    assert (found.header_rows, found.cells[:2]) == (2, [["อำเภอ", "งบ", "", "ร้อยละ"], ["", "2567", "2568", ""]])
    assert found.lines[:2] == ["อำเภอ | งบ | - | ร้อยละ", "- | 2567 | 2568 | -"]
    assert text.notes == [
        PassageNote(code=NoteCode.TOTAL_MISMATCH, block=2, text="2", table=1, row=7, difference=200_000_000)
    ]
    assert not notes(table(("อำเภอ", "งบ"), ("อำเภอ", "2567"), ("งาว", "1"), ("เถิน", "2"), ("รวม", "3")))
    for digits in (18, 40):
        assert not notes(table(("อำเภอ", "งบ"), ("งาว", "9" * digits), ("เถิน", "2"), ("รวม", "3")))
    assert lines(table((">กลุ่ม",), ("ก | ข", ""))) == ["กลุ่ม | -", "ก|ข | -"]


def test_numbers_of_persons_stay_and_are_named() -> None:
    body = (p("โทร ๐๘๐-๐๐๐-๐๐๐๑"), table(("0", "20000000"), ("ก", "080 000 0002")))

    assert notes(*body) == [("personal_data", 1, "080-000-0001"), ("personal_data", 2, "080 000 0002")]


def declared(encoding: str) -> bytes:
    return rewritten(
        document(TEXT), (b"<w:document ", f'<?xml version="1.0" encoding="{encoding}"?><w:document '.encode())
    )


REFUSED = {
    "nothing": (b"", "empty", "is empty"),
    "no text": (document(p()), "empty", "is empty"),
    "scan": (document(p(PICTURE)), "empty", "only pictures"),
    "doc": (OLD + "WordDocument".encode("utf-16-le"), "old_format", ".doc or .rtf"),
    "locked": (OLD + "EncryptedPackage".encode("utf-16-le"), "encrypted", "password"),
    "pdf": (b"%PDF-1.7", "not_a_document", "is a PDF"),
    "workbook": (workbook(HEADS), "not_a_document", "is a workbook"),
    "odt": (open_document(kind="text"), "not_a_document", "LibreOffice file, not"),
    "text": ("บทที่ 1".encode(), "not_a_document", "plain text"),
    "cut": (document(TEXT)[:-9], "broken", "damaged"),
    "no body": (rewritten(document(TEXT), (b"w:body", b"w:other")), "broken", "damaged"),
    "encoding": (declared("UTF-9"), "broken", "damaged"),
    "wide encoding": (declared("big5"), "broken", "damaged"),
    "long": (document(TEXT * 101), "too_large", "100 paragraphs"),
    "deep": (document("<w:sdt>" * 200, "</w:sdt>" * 200), "too_large", "120 levels"),
}


@pytest.mark.parametrize("case", REFUSED)
def test_other_files_are_refused_with_their_cause(case: str, monkeypatch: pytest.MonkeyPatch) -> None:
    content, reason, words = REFUSED[case]
    monkeypatch.setattr(elements, "MAX_PARAGRAPHS", 100)

    with pytest.raises(FileUnreadable) as refusal:
        read_text(content)

    with use_language("en"):
        assert (refusal.value.reason, words in describe_unreadable_document(refusal.value, "a")[0]) == (reason, True)
    assert is_document(content, "a.docx") == (case != "workbook")
