"""The plan book is generated on request, for a working copy and for a sealed edition."""

from __future__ import annotations

import datetime as dt
import hashlib
import io
import zipfile
from pathlib import Path
from unittest.mock import Mock
from urllib.parse import quote

import pytest
from lxml import html
from sqlalchemy import delete, select

from saanphaen.web.administration.privacy.retention import rules
from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.core.files.reencoding import reencode
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Project, Section
from saanphaen.workflows.plans.content.storage.images import add_image
from saanphaen.workflows.plans.documents import forms, print_data
from saanphaen.workflows.plans.documents.book_jobs import BookRenderer
from saanphaen.workflows.plans.documents.errors import NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.models import BookPrinting, Template
from saanphaen.workflows.plans.documents.print_orders import list_generated_documents
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from tests.support.command import Command
from tests.support.files.letters import docx_text
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.edit_forms import OpenForm
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG, files_of, send
from tests.support.plans.printing import NEXT_YEAR
from tests.support.plans.rich_chapter import paragraph, rich_blocks
from tests.support.plans.word_chapter import map_png
from tests.support.product import Product


def words_in(docx: bytes) -> str:
    with zipfile.ZipFile(io.BytesIO(docx)) as file:
        return file.read("word/document.xml").decode() + file.read("word/header.xml").decode()


def test_a_book_is_made_when_asked_for_and_that_of_a_draft_is_not_the_editions(
    drafting: Product, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    planner, engine, steps = drafting.browser(PLANNER), drafting.engine, []
    settings = drafting.app.extensions[EXTENSION].settings
    send(planner)
    with engine.unit_of_work() as uow:
        commands.add(uow, PLAN, Project(name="ฝาย"))
    content = files_of(drafting)[1]
    papers, bindery = f"{LAMPANG}/files/{content.id}/papers", BookRenderer(engine, site="")

    def shown(path: str) -> list[str]:
        return html.fromstring(planner.get(f"{papers}/book/progress").text).xpath(path)

    def set_pages(book, *_others) -> tuple[bytes, list[int]]:
        steps.extend(shown("//progress/@value"))
        if len(steps) == 1:
            raise NotPrinted(PrintProblem.TIME, "")
        return b"%PDF-", [3] * len(book.entries)

    def over_their_time() -> list[int]:
        with engine.reading() as read:
            rule = next(one for one in rules(settings, read.now + dt.timedelta(days=2)) if one.table == "paper_book")
            return list(read.session.scalars(select(BookPrinting.file_id).where(rule.expired_condition)))

    monkeypatch.setattr(forms, "as_pdf_book", set_pages)  # tests/unit/plans/documents has the real ones
    monkeypatch.setattr(print_data, "render_forms", lambda *_given: b"form")
    assert planner.get(f"{papers}/book-pdf").location == planner.post(f"{papers}/book", {}).location == f"{papers}#book"
    assert shown("//*[@data-book='waiting']/@hx-get") == [f"{papers}/book/progress"]
    assert (FormRenderer(engine, site="").print_due(), bindery.print_due()) == (0, 1)
    assert (steps, shown("//@data-book"), len(shown("//*[@data-trouble]"))) == (["2"], ["failed"], 1)
    planner.post(f"{papers}/book", {})
    planner.post(f"{papers}/book", {"act": "now"})
    with planner.get(f"{papers}/book-docx") as draft:
        assert quote("เล่มแผน (ร่างฉบับที่ 1).docx") in draft.headers["Content-Disposition"]
        assert 'string="ร่าง"' in words_in(draft.data)
    assert (shown("//@hx-get | //@data-older"), over_their_time()) == ([], [content.id])
    with engine.unit_of_work() as uow:
        commands.add(uow, PLAN, Project(name="ถนน"))
    assert "data-older" in planner.get(papers).text

    drafting.act(PLAN, "draft", {"edition": 1})
    FormRenderer(engine, site="").print_due()
    assert (planner.get(f"{papers}/xlsx").status_code, "data-remaining-forms" in planner.get(papers).text) == (
        303,
        True,
    )
    with monkeypatch.context() as broken:
        broken.setattr(print_data, "render_forms", Mock(side_effect=NotPrinted(PrintProblem.MEMORY, "")))
        planner.post(papers, {})
    assert "(RAM)" in planner.get(papers).text.partition('data-remaining-forms="failed"')[2].partition("</p>")[0]
    assert 'data-remaining-forms="failed"' in planner.get(f"/plans/{PLAN}?tab=documents").text
    planner.post(papers, {})
    with engine.unit_of_work() as uow:
        texts = dict.fromkeys(("unit", "source", "note", "actor", "capacity"), "")
        looks = {"layout": NEXT_YEAR, "digits": "arabic", "money": "baht", "font": "Sarabun"}
        uow.session.add(Template(from_year=2500, at=uow.now, **looks, **texts))

    assert (planner.get(f"{papers}/book-docx").status_code, bindery.print_due()) == (303, 0)
    for taken in (1, 0):
        planner.post(f"{papers}/book", {})
        assert bindery.print_due() == taken
    with planner.get(f"{papers}/book-docx") as answer:
        book, code = answer.data, files_of(drafting)[1].sha256[:20]
    assert [one in words_in(book) for one in ("ถนน", code, "แบบ จ.๑-๑", '"ร่าง"')] == [True, True, True, False]
    assert hashlib.sha256(book).hexdigest() in drafting.app.test_client().get(f"/check/{code}").text
    with engine.reading() as read:
        assert (len(list_generated_documents(read.session, content.id)), over_their_time(), shown("//form")) == (
            4,
            [],
            [],
        )
    command = Command(settings.database_url, tmp_path)
    command("content", "export", PLAN, "--format", "book-docx", str(tmp_path / "kept"))
    with engine.unit_of_work() as uow:
        uow.session.execute(delete(BookPrinting))
    command("content", "export", PLAN, "--format", "book-pdf", str(tmp_path / "new"))
    assert [(tmp_path / name).read_bytes() for name in ("kept", "new")] == [book, b"%PDF-"]
    assert (
        "[เล่มแผน]"
        in drafting.browser(drafting.holder("system_admin@TH").actor.id).get("/forms").text.split("</textarea>")[0]
    )


def test_the_job_prints_stored_images_and_the_page_names_characters_without_a_font(drafting: Product) -> None:
    planner, store, encoded = drafting.browser(PLANNER), drafting.app.extensions[EXTENSION].files, reencode(map_png())
    send(planner)
    with drafting.engine.unit_of_work() as uow:
        blocks = (*rich_blocks(add_image(uow, store, PLAN, encoded)), paragraph("中", "china"))
        commands.add(uow, PLAN, Section(name="การค้า", blocks=blocks))
    papers = f"{LAMPANG}/files/{files_of(drafting)[1].id}/papers"

    def printed() -> tuple[list[str], str]:
        planner.post(f"{papers}/book", {})
        planner.post(f"{papers}/book", {"act": "now"})
        page = html.fromstring(planner.get(f"{papers}/book/progress").text)
        return page.xpath("//@data-book"), page.xpath("string(//*[@data-trouble])")

    state, warning = printed()
    assert (state, "中 [U+4E2D]" in warning, "การค้า" in warning) == (["ready"], True, True)
    with planner.get(f"{papers}/book-docx") as word, zipfile.ZipFile(io.BytesIO(word.data)) as file:
        assert file.read("word/media/image1.png") == encoded.data
    store.path_of(encoded.sha256).unlink()
    assert printed()[0] == ["failed"]


def test_a_planner_chooses_the_digits_and_a_sealed_edition_keeps_them(drafting, monkeypatch):
    planner = drafting.browser(PLANNER)
    send(planner)
    with drafting.engine.unit_of_work() as uow:
        commands.add(uow, PLAN, Project(name="ฝาย 12 แห่ง ๓๔ หมู่บ้าน"))
    papers = f"{LAMPANG}/files/{files_of(drafting)[1].id}/papers"
    monkeypatch.setattr(forms, "as_pdf_book", lambda book, *_rest: (b"%PDF-", [3] * len(book.entries)))
    monkeypatch.setattr(print_data, "render_forms", lambda *_given: b"form")
    (settings,) = html.fromstring(planner.get(papers).text).xpath("//a[@data-digits]/@href")

    def choose(digits):
        return OpenForm(planner, settings.partition("#")[0], "book_digits").send({"book_digits": digits}).status_code

    def book():
        planner.post(f"{papers}/book", {})
        BookRenderer(drafting.engine, site="").print_due()
        with planner.get(f"{papers}/book-docx") as response:
            return docx_text(response.data)

    assert "ฝาย ๑๒ แห่ง ๓๔" in book()
    assert (choose("roman"), choose("arabic")) == (422, 303)
    assert "ฝาย 12 แห่ง 34" in book()
    drafting.act(PLAN, "draft", {"edition": 1})
    FormRenderer(drafting.engine, site="").print_due()
    drafting.clock.advance(seconds=60)
    assert choose("thai") == 303
    assert "ฝาย 12 แห่ง 34" in book()
