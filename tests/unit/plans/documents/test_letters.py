"""Official letters fill in or omit the lines of their layout, identically in PDF and Word."""

from __future__ import annotations

import datetime as dt
import io
import zipfile
from dataclasses import replace

import pytest

from saanphaen.workflows.core.richtext.line_breaks import WORD_BOUNDARY, mark_word_boundaries
from saanphaen.workflows.plans.documents.errors import EmblemRefused, NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.forms import render_letter
from saanphaen.workflows.plans.documents.official_letters.facts import format_letter_number
from saanphaen.workflows.plans.documents.official_letters.letterheads import check_emblem
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LETTER_DEFINITIONS, LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import (
    LetterBlock,
    build_letter,
    fields_by_letter,
    parse_letter_layout,
    sample_facts,
)
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle, shipped_source
from tests.support.files.letters import docx_text
from tests.support.plans.printing import PICTURE

DAY = dt.date(2026, 3, 2)
OWN = """[หนังสือขอข้อมูล]
หัวหนังสือ = ที่ {เลขที่} | {ส่วนราชการ}
บรรทัด = อ้างถึง | หนังสือของ{เจ้าของแผน} ที่ {หนังสือเวียน}
รายการ = ข้อ 2 | {ข้อมูลที่ขอ}
รายการ = ไม่มี | {หน่วยงานที่ขอข้อมูล}
ย่อหน้า = ภายใน {วันครบกำหนด}นี้
ลงชื่อ = | ({ผู้ลงนาม})
"""
TYPED = "ปี 2569 <b> & #panic() {แผน}"


def test_lines_keep_their_order_and_those_without_facts_are_left_out() -> None:
    sample = sample_facts(LetterKind.DATA_REQUEST, DAY)
    said = {**sample.said, "หนังสือเวียน": "", "หน่วยงานที่ขอข้อมูล": (), "ข้อมูลที่ขอ": (f"{TYPED}\x0c",), "ส่วนราชการ": "ศาลากลาง"}
    facts = replace(sample, said=said, emblem=PICTURE, is_draft=False)
    asks = f'\n#assert.eq(forms.letter.blocks.at(2).text.replace("\\u{{200b}}", ""), "{TYPED}")'
    style = DocumentStyle(letters=OWN, source=shipped_source() + asks)

    assert build_letter(facts, style).blocks == [
        LetterBlock("head", "ศาลากลาง", "ที่ ตย ๐๐๑๗.๒/๑๒๓"),
        LetterBlock("heading", "ข้อ ๒"),
        LetterBlock("item", TYPED, "๑."),
        LetterBlock("paragraph", "ภายใน ๓๑ มีนาคม ๒๕๖๙ นี้", stays=True),
        LetterBlock("sign", "(ชื่อผู้ลงนาม)"),
    ]
    assert b"/Subtype/Image" in render_letter("pdf", facts, style).replace(b" ", b"")
    word = render_letter("docx", facts, replace(style, digits=Digits.ARABIC))
    assert docx_text(word).split("\n")[:4] == ["ที่ ตย 0017.2/123", "ศาลากลาง", "ข้อ 2", f"1. {TYPED}"]
    with zipfile.ZipFile(io.BytesIO(word)) as file:
        assert (file.read("word/emblem.png"), "word/qr.png" in file.namelist()) == (PICTURE, False)
        assert "ร่าง" not in file.read("word/cover.xml").decode()


@pytest.mark.parametrize(
    ("digits", "phone"), [(Digits.THAI, "โทร.๐ ๕๔๒๖ ต่อ ๑๒"), (Digits.ARABIC, "โทร.0 5426 ต่อ 12")], ids=range(2)
)
def test_a_letterhead_has_one_kind_of_digits_but_in_addresses(digits: Digits, phone: str) -> None:
    sample, kept = (
        sample_facts(LetterKind.DATA_REQUEST, DAY),
        "อีเมล plan52@moi1.go.th https://10.0.0.1/a2 lp52.go.th/2571",
    )
    said = {**sample.said, **dict.fromkeys(("ส่วนราชการ", "เจ้าของเรื่อง", "ติดต่อ"), f"โทร.0 5426 ต่อ ๑๒ {kept}")}
    wording = f"[หนังสือขอข้อมูล]\nท้าย = {{ส่วนราชการ}}\\n{{เจ้าของเรื่อง}}\\n{{ติดต่อ}}\\nโทร.0 5426 ต่อ 12 {kept}"

    blocks = build_letter(replace(sample, said=said), DocumentStyle(letters=wording, digits=digits)).blocks

    assert blocks == [LetterBlock("foot", "\n".join([f"{phone} {kept}"] * 4))]


@pytest.mark.parametrize("prefix", ["ลป 0017.2/", "ลป 0017.2/ว", "ลป ๐๐๑๗.๒", "ลป 0017.2 ว"], ids=range(4))
@pytest.mark.parametrize("typed", ["1234", "ว1234", "ว. ๑๒๓๔", "ลป 0017.2/ว 1234"], ids=range(4))
def test_the_number_of_a_circular_has_its_mark_once(typed: str, prefix: str) -> None:
    assert format_letter_number(typed, prefix, is_circular=True) == "ลป 0017.2/ว 1234"


def test_no_line_breaks_within_a_year_or_the_number_of_an_edition() -> None:
    assert mark_word_boundaries("แผนฉบับที่ ๒ พ.ศ. ๒๕๗๑–๒๕๗๕", places=True).split(WORD_BOUNDARY)[1::2] == [
        "แผน",
        "ฉบับที่ ๒",
        "พ.ศ. ๒๕๗๑–๒๕๗๕",
    ]
    assert mark_word_boundaries("ฉบับทบทวน เวลา ๐๙.๓๐ น.", places=True).split(WORD_BOUNDARY)[1::2] == [
        "ฉบับทบทวน",
        "เวลา ๐๙.๓๐ น.",
    ]
    whole = ["๔,๗๕๐,๐๐๐.๕๐ บาท", "๑ ธันวาคม", "รายละเอียด"]
    assert mark_word_boundaries(" ".join(whole), places=True).split(WORD_BOUNDARY)[1::2] == whole


@pytest.mark.parametrize("kind", LetterKind)
def test_every_field_that_a_letter_offers_can_be_named(kind: LetterKind) -> None:
    known, sort = fields_by_letter(), LETTER_DEFINITIONS[kind]
    every = " ".join(f"{{{one}}}" for one in (*known[""], *sort.fields))
    column = "\nคอลัมน์ = หัว | 1 | " + " ".join(f"{{{one}}}" for one in sort.columns) if sort.columns else ""

    for style in (
        DocumentStyle(),
        DocumentStyle(letters=f"[{sort.name}]\nข้อความ = {every}{column}"),
        DocumentStyle(letters=OWN),
    ):
        assert "{" not in docx_text(render_letter("docx", sample_facts(kind, DAY), style))


@pytest.mark.parametrize(
    ("right", "wrong", "trouble", "line"),
    [
        ("{วันครบกำหนด}", "{มติ}", PrintProblem.WORD, 6),
        ("ย่อหน้า", "คอลัมน์", PrintProblem.WORD, 6),
        ("= | (", "= (", PrintProblem.SHAPE, 7),
    ],
    ids=range(3),
)
def test_a_fault_of_the_wording_names_its_line(right: str, wrong: str, trouble: PrintProblem, line: int) -> None:
    with pytest.raises(NotPrinted) as refused:
        parse_letter_layout(OWN.replace(right, wrong))

    assert (refused.value.trouble, refused.value.line) == (trouble, line)


HUGE_JPEG = b"\xff\xd8\xff\xc0\0\x0b\x08\xff\xff\xff\xff\x01\x01\x11\0\xff\xda\0\x02"  # 65,535 pixels a side


@pytest.mark.parametrize("picture", [b"GIF89a", PICTURE[:40], PICTURE + bytes(600_000), HUGE_JPEG], ids=range(4))
def test_an_emblem_that_cannot_be_printed_is_refused(picture: bytes) -> None:
    with pytest.raises(EmblemRefused):
        check_emblem(picture, DAY)
