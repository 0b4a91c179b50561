"""Letters and books that were signed online state the signature, and carry the seal if there is a key."""

import hashlib
import io
from dataclasses import replace

import pytest
from lxml import html

from saanphaen.workflows.plans.content.queries import content_file
from saanphaen.workflows.plans.documents import forms, print_data
from saanphaen.workflows.plans.documents.book_jobs import BookRenderer
from saanphaen.workflows.plans.documents.models import Letterhead
from saanphaen.workflows.plans.documents.remaining_forms import RemainingFormRenderer
from saanphaen.workflows.plans.documents.rendering.letter_kinds import LetterKind
from saanphaen.workflows.plans.documents.rendering.letter_layout import build_letter, sample_facts
from saanphaen.workflows.plans.documents.rendering.style import DocumentStyle
from saanphaen.workflows.plans.documents.requested_forms import RequestedFormRenderer
from saanphaen.workflows.plans.documents.signatures import online_signature
from saanphaen.workflows.plans.models import Decision
from saanphaen.workflows.plans.seals.statement import seal_note
from saanphaen.workflows.plans.seals.verification import check_file
from tests.support.files.letters import docx_text
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.seals import bring_to_signature, give_key, seal_of, sign_plan
from tests.support.plans.writing import add_content_object, chapter
from tests.support.web import new_browser
from tests.web.plans.seals.conftest import NOW

LETTERS = f"/plans/{LAMPANG}/letters"
SEALED = seal_note(is_sealed=True)
UNSEALED = seal_note(is_sealed=False)
pytestmark = pytest.mark.usefixtures("blank_papers")


@pytest.fixture
def papers(drafting):
    add_content_object(drafting, chapter("ข้อมูล", "จังหวัดมีฝาย 12 แห่ง"))
    bring_to_signature(drafting)
    with drafting.engine.reading() as read:
        return f"/plans/{LAMPANG}/files/{content_file(read, LAMPANG, 1)[1].id}/papers"


@pytest.fixture
def typeset_letters(monkeypatch):
    texts = []
    typeset = forms.as_pdf_letter
    monkeypatch.setattr(
        forms, "as_pdf_letter", lambda letter, style: texts.append(str(letter)) or typeset(letter, style)
    )
    return texts


def download(browser, path):
    with browser.get(path) as response:
        assert response.status_code == 200
        return response.data


def statement_in(product, pdf):
    with product.engine.reading() as read:
        document, refusal = check_file(read.session, pdf, read.now)
    return None if refusal else document.statement


def print_books(product):
    return BookRenderer(product.engine, site="", seal=seal_of(product)).print_due()


def checked(product, body):
    """Return what the public page says of a file: its kind, whether it was replaced, and its edition's standing."""
    page = html.fromstring(new_browser(product.app).post("/check", {"file": (io.BytesIO(body), "file")}).text)
    standing = page.xpath("normalize-space(//*[@data-standing])")
    assert bool(page.xpath("//*[@data-holds]")) == bool(standing)
    return page.xpath("string(//@data-recognised)"), bool(page.xpath("//*[@data-replaced]")), standing


def test_a_draft_stays_a_draft_after_its_edition_is_signed(drafting, monkeypatch):
    monkeypatch.setattr(print_data, "render_forms", lambda *given: repr(given).encode())  # quick, but not all alike
    planner = drafting.browser("demo-th52-planner")
    add_content_object(drafting, chapter("ข้อมูล", "จังหวัดมีฝาย 12 แห่ง"))
    with drafting.engine.reading() as read:
        papers = f"/plans/{LAMPANG}/files/{content_file(read, LAMPANG, 1)[1].id}/papers"
    planner.post(f"{papers}/forms", {})
    RequestedFormRenderer(drafting.engine, site="").print_due()
    drafts = [download(planner, f"{papers}/{suffix}") for suffix in ("docx", "xlsx")]
    bring_to_signature(drafting)
    drafts.append(download(drafting.browser("demo-th52-planner"), f"{LETTERS}/submission.docx"))
    sign_plan(drafting)

    assert [checked(drafting, draft) for draft in drafts] == [("draft", False, "")] * 3


def test_unsealed_files_are_recognised_and_superseded_by_a_new_print(drafting, papers):
    planner = drafting.browser("demo-th52-planner")
    sign_plan(drafting)
    print_books(drafting)
    RemainingFormRenderer(drafting.engine, site="").print_due()
    book, letter = (download(planner, path) for path in (f"{papers}/book-docx", f"{LETTERS}/submission.docx"))
    kind, is_replaced, in_force = checked(drafting, book)
    assert (kind, is_replaced, "ลงนามแล้ว" in in_force) == ("edition", False, True)
    assert checked(drafting, download(planner, f"{papers}/pdf")) == ("edition", False, in_force)
    assert checked(drafting, letter) == ("letter", False, "")
    altered = planner.post("/check", {"file": (io.BytesIO(book + b" "), "book.docx")})
    assert ("data-recognised" in altered.text, "ยืนยันไฟล์นี้ไม่ได้" in altered.text) == (False, True)

    drafting.clock.advance(minutes=1)
    give_key(drafting)
    for page, action in ((f"/plans/{LAMPANG}?tab=documents", LETTERS), (papers, f"{papers}/book")):
        (form,) = html.fromstring(planner.get(page).text).xpath(f"//form[@action='{action}']")
        planner.post(action, dict(form.fields))
    print_books(drafting)

    assert checked(drafting, book) == ("edition", True, in_force)
    assert checked(drafting, download(planner, f"{papers}/book-pdf")) == ("edition", False, in_force)
    assert checked(drafting, download(planner, f"{LETTERS}/submission.pdf")) == ("letter", False, in_force)


def test_a_code_of_another_server_is_not_called_a_typing_mistake(drafting):
    foreign, short = (drafting.app.test_client().get(f"/check/{code}").text for code in ("a" * 20, "a" * 19))

    assert [("ไม่ได้ออกจากเครื่องแม่ข่ายนี้" in page, "รหัสนี้ไม่ครบถ้วน" in page) for page in (foreign, short)] == [
        (True, False),
        (False, True),
    ]


def test_signing_seals_the_letter_and_the_book(drafting, papers, typeset_letters):
    give_key(drafting)
    planner = drafting.browser("demo-th52-planner")
    print_books(drafting)
    assert statement_in(drafting, download(planner, f"{papers}/book-pdf")) is None

    sign_plan(drafting)
    signed_at = drafting.clock.now()
    drafting.clock.advance(minutes=5)
    assert print_books(drafting) == 1

    letter = download(planner, f"{LETTERS}/submission.pdf")
    statement = statement_in(drafting, letter)
    assert (statement.unit, statement.edition, statement.signed_at) == ("TH-52", 1, signed_at)
    assert statement.capacity == "ผู้ว่าราชการจังหวัดลำปาง"
    of_book = statement_in(drafting, download(planner, f"{papers}/book-pdf"))
    assert replace(of_book, title=f"หนังสือนำส่งแผน {of_book.title}") == statement
    for text in (typeset_letters[0], docx_text(download(planner, f"{papers}/book-docx"))):
        assert [part for part in (statement.signer, statement.capacity, SEALED) if part not in text] == []
    assert UNSEALED in docx_text(download(planner, f"{LETTERS}/submission.docx"))
    assert statement_in(drafting, download(planner, f"{LETTERS}/invitation.pdf")).edition == 1
    assert statement_in(drafting, download(planner, f"{LETTERS}/agenda.pdf")) is None
    assert "data-standing" in planner.post("/check", {"file": (io.BytesIO(letter), "letter.pdf")}).text


def test_without_a_key_documents_say_so_and_keep_their_bytes_until_regenerated(drafting, papers, typeset_letters):
    planner = drafting.browser("demo-th52-planner")
    sign_plan(drafting)
    print_books(drafting)
    paths = (f"{LETTERS}/submission.pdf", f"{papers}/book-pdf")
    unsealed = [download(planner, path) for path in paths]
    assert UNSEALED in typeset_letters[0]
    assert UNSEALED in docx_text(download(planner, f"{papers}/book-docx"))

    drafting.clock.advance(minutes=1)
    give_key(drafting)
    assert [download(planner, path) for path in paths] == unsealed

    assert drafting.browser("demo-th-auditor").post(f"{papers}/book").status_code == 303
    assert print_books(drafting) == 0
    assert planner.get(f"/plans/{LAMPANG}?tab=documents").status_code == 200
    with drafting.engine.unit_of_work() as uow:
        texts = dict.fromkeys(("address", "prefix", "owner", "contact", "signer", "post", "actor", "capacity"), "NEW")
        uow.session.add(Letterhead(unit="TH-52", emblem=b"", at=uow.now, **texts))
        edition_hash = content_file(uow, LAMPANG, 1)[0].hash

    for page, action in ((f"/plans/{LAMPANG}?tab=documents", LETTERS), (papers, f"{papers}/book")):
        (form,) = html.fromstring(planner.get(page).text).xpath(f"//form[@action='{action}']")
        planner.post(action, dict(form.fields))
    print_books(drafting)
    assert all(statement_in(drafting, download(planner, path)) for path in paths)
    assert "NEW" not in docx_text(download(planner, f"{LETTERS}/submission.docx"))
    (earlier,) = html.fromstring(planner.get(papers).text).xpath("//*[@data-earlier-book]/a/@href[contains(., 'pdf')]")
    assert download(planner, earlier) == unsealed[1]
    assert earlier in html.fromstring(planner.get(f"/plans/{LAMPANG}?tab=documents").text).xpath("//a/@href")
    assert hashlib.sha256(unsealed[1]).hexdigest() in planner.get(f"/check/{edition_hash}", follow_redirects=True).text


@pytest.mark.parametrize("change", [{"outcome": "recalled"}, {"paper_id": 1}])
def test_a_book_states_only_an_online_signature_that_still_stands(drafting, papers, change, monkeypatch):
    def cover_only(_file, imprint, *_arguments, **_options):
        return dict.fromkeys(forms.BookFormat, f"cover {' '.join(imprint.signature)}".encode())

    monkeypatch.setattr(print_data, "render_book", cover_only)
    assert print_books(drafting) == 1  # The committee reads this unsigned book.
    planner = drafting.browser("demo-th52-planner")
    sign_plan(drafting)
    print_books(drafting)
    assert "ผู้ว่าราชการ" in download(planner, f"{papers}/book-pdf").decode()
    with drafting.engine.unit_of_work() as uow:
        signature = online_signature(uow.session, content_file(uow, LAMPANG, 1)[0])
        values = {column.name: getattr(signature, column.name) for column in Decision.__table__.columns}
        uow.session.add(Decision(**values | change | {"id": None, "corrects": signature.id}))

    planner.post(f"{papers}/book")
    print_books(drafting)

    assert download(planner, f"{papers}/book-pdf") == b"cover "


def test_an_offices_own_wording_cannot_leave_out_the_signer():
    facts = replace(sample_facts(LetterKind.SUBMISSION, NOW.date()), signed_on=NOW.date())

    text = build_letter(facts, DocumentStyle(letters="[หนังสือนำส่งแผน]\nข้อความ = ขอส่งแผน")).blocks[-1].text

    assert "ชื่อผู้ลงนาม\nผู้ว่าราชการจังหวัดตัวอย่าง\nลงนามทางอิเล็กทรอนิกส์เมื่อวันที่" in text
