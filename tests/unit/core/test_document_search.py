"""A document is searched for citizen numbers however they are written, and says what could not be searched."""

import io
import zipfile
from pathlib import Path

import pytest
import typst
from pypdf import PdfWriter
from pypdf.annotations import Text

from saanphaen.workflows.core.files.kinds import DOCX, PDF, PNG
from saanphaen.workflows.core.personal_data.citizen_numbers import find_citizen_numbers
from saanphaen.workflows.core.personal_data.documents import DocumentCheck, PersonalDataFinding, check_document
from saanphaen.workflows.core.personal_data.masking import NUMBER_PLACEHOLDER, PUBLIC_OUTPUT
from saanphaen.workflows.simulation.replay.player import sample_pdf
from tests.support.files import word_files
from tests.support.files.hostile_files import PDF as DAMAGED_PDF
from tests.support.files.images import picture
from tests.support.files.word_files import p, r, table

NAME, PHONE, NUMBER = "นายสมมติ ทดลองดี", "080-000-0123", "1-2345-67890-12-1"
DIGITS = NUMBER.replace("-", "")
FOUND = (PersonalDataFinding("…0121", None),)
CLEAN = "จังหวัดมีฝาย 12 แห่ง และใช้งบประมาณ 2,000,000 บาท"
FONTS = Path(__file__).parents[3] / "workflows/plans/documents/rendering/fonts"


@pytest.fixture
def checked(tmp_path):
    def check(content, media_type=DOCX):
        (tmp_path / "book").write_bytes(content)
        with (tmp_path / "book").open("rb") as file:
            return check_document(file, media_type)

    return check


def with_parts(content, parts):
    file = io.BytesIO(content)
    with zipfile.ZipFile(file, "a") as package:
        for name, part in parts.items():
            package.writestr(name, part)
    return file.getvalue()


@pytest.mark.parametrize(
    "text",
    [
        f"ชื่อ{DIGITS}ที่อยู่",
        f"1.{DIGITS}",
        f"{DIGITS} บาท",
        "๑-๒๓๔๕-๖๗๘๙๐-๑๒-๑",
        "7 1 2345 67890 12 1 2500",
        "1 \u2013 2345 \u2013 67890 \u2013 12 \u2013 1",
        "1\u00a02345\u200b67890\u00ad12\u00a01",
        "1.2345.67890.12.1",
        "1-2345-\n67890-12-1",
        "1-2345-678\n90-12-1",
        "1234567\n890121",
        "1234 5678 9012 1",
        "123-456-789-0121",
        "เลขบัตร 123/4567/890/121",
        "1 234 567 890 121",
        f"7{NUMBER}5,000",
        f"รหัสโครงการ {NUMBER}",
        NUMBER.replace("-", " " * 15),
        f"เลขบัตร {DIGITS}¹",
        "\n".join(" ".join(f"{row}{DIGITS}") for row in (4, 5)),
        " ".join(DIGITS),
        pytest.param("250 " * 998 + NUMBER, id="after a long table"),
        "\n\t".join(f"4{DIGITS}"),
    ],
)
def test_a_citizen_number_is_found_as_people_write_it(text):
    assert DIGITS in find_citizen_numbers(text)
    assert NUMBER_PLACEHOLDER in PUBLIC_OUTPUT.mask(text)


@pytest.mark.parametrize(
    "text",
    [
        "1-2345-67890-12-2",
        f"{DIGITS}5",
        f"0.{DIGITS}",
        f"รหัสโครงการ {DIGITS}",
        "1,234,567,890,121",
        "12345678901.21",
        "25047.123456789012\n\t1",
        "90 123 456 789 0121 55",
        "1234567\n\t890121",
        " ".join(f"3232{DIGITS}4545"),
        "0000000000000",
        "ความพึงพอใจของประชาชน\n\t12\n\t34\n\t56\n\t78\n\t90\n\t121",
        "ผู้ถือบัตรสวัสดิการ 1234\n\t56789\n\t0121",
        "เป้าหมาย 123 456 78 90 121",
        "สุโขทัย 12345 67890 121.5",
        "12345\n\t67890\n\t121",
        "พิกัด 552340 2023411",
    ],
)
def test_figures_and_codes_are_not_citizen_numbers(text):
    assert list(find_citizen_numbers(text)) == []


SHEET = "<worksheet><row><c><v>7</v></c><c><v>1.234567890121E+12</v></c></row></worksheet>"
WORD_FILES = {
    "runs": word_files.document(p("เลข 1-23", r("45-678", word_files.BOLD), "90-12-1")),
    "cells": word_files.document(table(("ลำดับ", *NUMBER.split("-")))),
    "boxes": word_files.document(table(tuple(DIGITS))),
    "numbered rows of boxes": word_files.document(table(("4", *DIGITS), ("5", *DIGITS))),
    "footnote": word_files.document(p(CLEAN), footnotes=p(NUMBER)),
    "comment": word_files.document(p(CLEAN), comments=p(NUMBER)),
    "deleted": word_files.document(p("1-2345-", f"<w:del>{r('67890-12-1')}</w:del><w:ins>{r('99')}</w:ins>")),
    "inserted and deleted": word_files.document(p(f"<w:ins><w:del>{r(NUMBER)}</w:del></w:ins>")),
    "header": with_parts(word_files.document(p(CLEAN)), {"word/header2.xml": f"<hdr><p>{NUMBER}</p></hdr>"}),
    "properties": with_parts(word_files.document(p(CLEAN)), {"docProps/custom.xml": f"<a><b>1</b><b>{DIGITS}</b></a>"}),
    "description": word_files.document(p(f'<w:r><w:docPr descr="{NUMBER}"/></w:r>')),
    "workbook": with_parts(
        word_files.document(p(CLEAN)), {"word/embeddings/a.xlsx": with_parts(b"", {"xl/worksheets/sheet1.xml": SHEET})}
    ),
}


@pytest.mark.parametrize("place", WORD_FILES)
def test_every_part_of_a_word_file_is_searched(checked, place):
    assert checked(WORD_FILES[place]) == DocumentCheck(FOUND, is_complete=True)


def test_the_points_of_a_chart_are_not_one_number(checked):
    chart = {"word/charts/chart1.xml": "<chart><pt><v>1234567</v></pt><pt><v>890121</v></pt></chart>"}
    assert checked(with_parts(word_files.document(p(CLEAN)), chart)) == DocumentCheck(is_complete=True)


@pytest.mark.parametrize(("title", "found"), [(NUMBER, FOUND), ("Draft", ())])
def test_what_an_editor_deleted_from_a_pdf_is_still_searched(checked, title, found):
    writer = PdfWriter(io.BytesIO(sample_pdf(title)), incremental=True)
    writer.metadata = {"/Title": "Plan"}
    assert checked(writer.write(io.BytesIO())[1].getvalue(), PDF) == DocumentCheck(found, is_complete=True)


def test_names_and_phone_numbers_are_reported_apart(checked):
    check = checked(word_files.document(p(f"ติดต่อ {NAME} โทร 080-", r("000", word_files.BOLD), "-0123")))
    assert ({finding.text for finding in check.other_findings}, check.citizen_numbers) == ({NAME, PHONE}, ())


def test_an_emblem_is_no_scan_but_a_large_picture_or_an_unknown_part_may_be(checked):
    parts = (picture(), picture(size=(800, 500)), b"unknown")
    books = (with_parts(word_files.document(p("แผน")), {"word/media/a.png": part}) for part in parts)
    assert [checked(book).is_complete for book in books] == [True, False, False]


def test_a_pdf_is_searched_page_by_page_and_in_its_comments(checked, tmp_path):
    (tmp_path / "scan.png").write_bytes(picture(size=(800, 500)))
    pages = (CLEAN, "#rect()", f'{CLEAN} #image("scan.png")', f"โทร {PHONE} เลขบัตร {NUMBER}")
    (tmp_path / "book.typ").write_text(" #pagebreak() ".join(pages), "utf-8")
    book = typst.compile(str(tmp_path / "book.typ"), font_paths=[str(FONTS)], ignore_system_fonts=True)
    writer, file = PdfWriter(io.BytesIO(book)), io.BytesIO()
    writer.add_annotation(0, Text(text="1-0000-00000-01-7", rect=(0, 0, 9, 9)))
    writer.write(file)

    assert checked(file.getvalue(), PDF) == DocumentCheck((("…0017", 1), ("…0121", 4)), ((PHONE, 4),), (3,))


def test_the_books_of_the_demo_are_clean_but_the_title_of_a_pdf_is_searched(checked):
    assert checked(sample_pdf("Plan 2566-2570"), PDF) == DocumentCheck(is_complete=True)
    assert checked(sample_pdf(NUMBER), PDF).citizen_numbers == FOUND


def test_a_text_beyond_the_limit_is_not_searched_completely(checked, monkeypatch):
    monkeypatch.setattr("saanphaen.workflows.core.personal_data.documents._MAX_CHARACTERS", 2_000)
    assert checked(word_files.document(p(f"{CLEAN * 100} {NUMBER}"))) == DocumentCheck()


def test_a_blank_damaged_or_encrypted_file_is_not_searched_completely(checked):
    blank, encrypted = PdfWriter(), PdfWriter(io.BytesIO(sample_pdf("Plan")))
    blank.add_blank_page(595, 842)
    encrypted.encrypt("secret")
    pdfs = [writer.write(io.BytesIO())[1].getvalue() for writer in (blank, encrypted)]
    files = [*((pdf, PDF) for pdf in (*pdfs, DAMAGED_PDF)), (WORD_FILES["runs"][:200], DOCX), (picture(), PNG)]
    assert [checked(*file).is_complete for file in files] == [False] * 5
