"""Content of schema 1 keeps its bytes, and works beside content of schema 2."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from pathlib import Path

import orjson

from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.plans.content import queries
from saanphaen.workflows.plans.content.diff.file_comparison import compare_content_files
from saanphaen.workflows.plans.content.new_plan.copying import carry_over
from saanphaen.workflows.plans.content.objects.rows import file_of_items, read_file
from saanphaen.workflows.plans.content.storage import sealing
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions import lifecycle
from saanphaen.workflows.plans.states import DocumentState, EditionState
from tests.support.command import Command
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.rich_chapter import rich_blocks
from tests.support.plans.writing import WRITERS, save_object_form
from tests.support.product import Product

OLD = (Path(__file__).parents[3] / "fixtures/content_schema_1.json").read_bytes()  # written by commit d5d552fb
SHA256 = "2b0e83cd9135ba5276a6405c29e2eac9646194e2a8f695f7872b994b6626e3b2"


def seal(product):
    with product.engine.unit_of_work() as uow:
        edition, file = queries.content_file(uow, LAMPANG)
        lifecycle.seal_edition(uow.session, edition, EditionState.DECIDED, now=uow.now)
        return sealing.sealed_bytes(uow.session, file.sha256)


def test_reading_and_writing_schema_1_gives_the_same_bytes():
    content = read_file(OLD)
    assert hashlib.sha256(file_of_items(content.frame, content.items.values())).hexdigest() == SHA256


def test_an_old_edition_is_unchanged_until_edited_and_still_compares_and_prints(drafting: Product, tmp_path: Path):
    items, planner = read_file(OLD).items, drafting.browser(drafting.holder(WRITERS).actor.id)
    with drafting.engine.unit_of_work() as uow, edit_working_copy(uow, LAMPANG) as copy:
        for item in items.values():
            copy.add(item)
    assert seal(drafting) == OLD
    assert save_object_form(planner, "chapter", {}).status_code == 303

    rich = replace(items["chapter"].body, blocks=rich_blocks(None))
    with drafting.engine.unit_of_work() as uow, edit_working_copy(uow, LAMPANG) as copy:
        edition, file = queries.content_file(uow, LAMPANG)
        assert (edition.number, file.sha256) == (1, SHA256), "saving an untouched chapter starts no edition"
        address = f"/plans/{LAMPANG}/files/{file.id}/content"
        copy.change("chapter", rich)
    new = seal(drafting)

    assert (orjson.loads(new)["schema"], len(compare_content_files(OLD, new).changes)) == (2, 1)
    assert "จังหวัดมี 13 อำเภอ" in planner.get(f"{address}?part=chapters").text
    command, book = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path), tmp_path / "book.pdf"
    command("content", "export", LAMPANG, "--edition", "1", "--format", "book-pdf", str(book))
    assert bare("58,000") in bare_text_of(book.read_bytes())

    with drafting.engine.unit_of_work() as uow:
        lifecycle.get_document(uow.session, LAMPANG).state = DocumentState.ANNOUNCED
    later = f"{drafting.open_cycle(['TH-52'], fiscal_year=2576)}/TH-52"
    with drafting.engine.unit_of_work() as uow:
        carry_over(uow, later)
        assert queries.working_copy(uow, later).items["chapter"].body == rich
