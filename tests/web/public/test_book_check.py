"""The signer of a publication is warned of personal data in its plan books, which are not altered."""

import io
import threading
from contextlib import closing
from pathlib import Path

import pytest
import typst
from lxml import html
from pypdf import PdfWriter

from tests.support.budget.promises import resolve
from tests.support.files import word_files
from tests.support.files.hostile_files import PDF as DAMAGED_PDF
from tests.support.participation.opinions import write_draft
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import WRITERS
from tests.support.product import Product
from web.plans.attachments import personal_data
from workflows.core.files.kinds import DOCX, PDF, PNG
from workflows.core.files.store import DirectoryStore
from workflows.core.personal_data.documents import DocumentCheck, PersonalDataFinding, check_document
from workflows.plans.commands import attach_file
from workflows.plans.states import FileRole

NAME, PHONE, ID_NUMBER = "นายสมมติ ทดลองดี", "080-000-0123", "0-0000-00000-00-1"
CLEAN = "จังหวัดมีฝาย 12 แห่ง และใช้งบประมาณ 2,000,000 บาท"
WORD_BOOK = word_files.document(
    word_files.p(CLEAN),
    word_files.p(f"ติดต่อ {NAME} โทร 080-", word_files.r("000", word_files.BOLD), "-0123"),
    footnotes=word_files.p(f"เลขบัตร {ID_NUMBER}"),
)
FONTS = Path(__file__).parents[3] / "workflows/plans/documents/rendering/fonts"
GOVERNOR = "governor@TH-52"


def checked(folder, content, media_type):
    path = folder / "book"
    path.write_bytes(content)
    return check_document(path, media_type)


def test_a_pdf_is_searched_page_by_page(tmp_path):
    source = tmp_path / "book.typ"
    source.write_text(f"{CLEAN} #pagebreak() #rect() #pagebreak() ติดต่อ {NAME} โทร {PHONE} เลขบัตร {ID_NUMBER}", "utf-8")
    book = typst.compile(str(source), font_paths=[str(FONTS)], ignore_system_fonts=True)
    check = checked(tmp_path, book, PDF)
    name, *numbers = check.findings
    assert (name.text[:5], name.page) == ("นายสม", 3)  # This PDF garbles the other letters.
    assert numbers == [PersonalDataFinding(PHONE, 3), PersonalDataFinding(ID_NUMBER, 3)]
    assert (check.unread_pages, check.is_read) == ((2,), True)


def test_a_word_file_is_searched_across_formatting_and_in_footnotes(tmp_path):
    assert {finding.text for finding in checked(tmp_path, WORD_BOOK, DOCX).findings} == {NAME, PHONE, ID_NUMBER}
    assert checked(tmp_path, word_files.document(word_files.p(CLEAN)), DOCX) == DocumentCheck(is_read=True)


def test_a_text_beyond_the_limit_is_cut_off_and_does_not_count_as_read(tmp_path, monkeypatch):
    monkeypatch.setattr("workflows.core.personal_data.documents._MAX_CHARACTERS", 500)
    book = word_files.document(word_files.p(f"โทร {PHONE} {CLEAN * 100} {ID_NUMBER}"))

    assert checked(tmp_path, book, DOCX) == DocumentCheck((PersonalDataFinding(PHONE, None),))


def test_a_file_without_text_never_counts_as_read(tmp_path):
    writer, scan = PdfWriter(), io.BytesIO()
    writer.add_blank_page(595, 842)
    writer.write(scan)
    for content, media_type in ((scan.getvalue(), PDF), (DAMAGED_PDF, PDF), (WORD_BOOK[:200], DOCX), (b"", PNG)):
        assert checked(tmp_path, content, media_type) == DocumentCheck()


@pytest.fixture
def product(sqlite_url, tmp_path):
    """A plan with two books, whose invitation waits for the governor's signature."""
    with closing(Product(sqlite_url, tmp_path)) as product:
        write_draft(product)
        for name, content in (("book.docx", WORD_BOOK), ("scan.pdf", DAMAGED_PDF)):
            stored = DirectoryStore(product.files).put(io.BytesIO(content))
            with product.engine.unit_of_work(product.holder(WRITERS).actor) as uow:
                attach_file(uow, LAMPANG, stored, name=name, role=FileRole.PLAN)
        product.act(LAMPANG, "draft", {"edition": 1})
        invited = product.engine.task(product.task(LAMPANG, "plan_meeting").id).variables["suggested"]
        meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
        product.act(LAMPANG, "plan_meeting", meeting)
        yield product


def concerns(product, step, code):
    signer = product.browser(product.holder(GOVERNOR).actor.id, GOVERNOR)
    page = html.fromstring(signer.get(f"/tasks/{product.task(LAMPANG, step).id}").text)
    return [concern.text_content() for concern in page.xpath(f"//*[@data-book-{code}]")]


def test_the_signers_see_the_findings_and_the_book_is_published_unaltered(product, monkeypatch):
    monkeypatch.setattr(personal_data, "WAIT_SECONDS", 60)

    def assert_warned(step):
        (findings,), (unread,) = concerns(product, step, "findings"), concerns(product, step, "unread")
        assert all(text in findings for text in ("book.docx", NAME, PHONE, ID_NUMBER))
        assert "scan.pdf" in unread

    assert_warned("sign_invitation")
    product.act(LAMPANG, "sign_invitation", {}, "sign")
    visitor = product.app.test_client()
    links = html.fromstring(visitor.get("/p/TH-52/FY2571-NEW/1/draft").text).xpath(
        "//a[contains(@href, '/book/')]/@href"
    )
    assert [visitor.get(link, buffered=True).data for link in links] == [WORD_BOOK, DAMAGED_PDF]

    product.clock.advance(days=11)
    product.act(LAMPANG, "hold_meeting", {"held_on": product.day(), "summary": "สรุป"})
    resolve(product, "approve")
    assert_warned("sign_submission")


def test_a_slow_check_neither_holds_up_the_page_nor_runs_twice(product, monkeypatch):
    may_end, paths = threading.Event(), []

    def slow_check(path, _media_type):
        paths.append(path)
        may_end.wait(60)
        return DocumentCheck()

    monkeypatch.setattr(personal_data, "check_document", slow_check)
    try:
        assert [len(concerns(product, "sign_invitation", "pending")) for _view in range(2)] == [2, 2]
    finally:
        may_end.set()
    with product.app.app_context():
        for content in (WORD_BOOK, DAMAGED_PDF):
            personal_data.start_personal_data_check(DirectoryStore(product.files).put(io.BytesIO(content))).result(60)
    assert len(concerns(product, "sign_invitation", "unread")) == len(paths) == 2
