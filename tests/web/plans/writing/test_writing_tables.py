"""Saving, conflicts, history and undo for chapters with tables."""

from __future__ import annotations

import pytest
from lxml import html
from sqlalchemy import func, select

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.plans.content.editing.chapter_text import as_json
from saanphaen.workflows.plans.content.history.point_in_time import content_file_at
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.codec import dumps
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.editions.lifecycle import get_document
from tests.support.plans.drafting import LAMPANG, bring_to_draft
from tests.support.plans.rich_chapter import paragraph, rich_blocks
from tests.support.plans.writing import DESK, WRITERS, add_content_object, content_of, form_in, save_object_form
from tests.support.product import Product


class Chapter:
    def __init__(self, product, blocks):
        self.product, self.uid = product, add_content_object(product, Section(name="งบประมาณ", blocks=blocks))
        self.browser, self.began = product.browser(product.holder(WRITERS).actor.id), self.stored

    @property
    def stored(self):
        return as_json(content_of(self.product).items[self.uid].body.blocks)

    def save(self, base, blocks, choose=""):
        self.product.clock.advance(seconds=5)
        form = {"base": dumps({"blocks": base}), "blocks": blocks, "choose": choose}
        return self.browser.post(f"{DESK}/{self.uid}", form, headers={"Accept": "application/json"})

    def replace(self, old, new):
        assert self.save(self.stored, self.stored.replace(old, new)).json["clashes"] == ""

    def steps(self):
        page = html.fromstring(self.browser.get(f"{DESK}/changes").text)
        forms = page.xpath("//form[starts-with(*[@data-author], 'ท่าน')]")
        return [{name: one.fields[name] for name in ("first", "last")} for one in forms]


@pytest.fixture
def chapter(drafting: Product):
    return Chapter(drafting, rich_blocks(None))


def test_a_conflict_names_its_cell_and_the_other_cells_are_saved(chapter):
    chapter.replace("800,000", "810,000")
    mine = chapter.began.replace("800,000", "820,000").replace("990,000", "0")

    answer = chapter.save(chapter.began, mine).json

    page = html.fromstring(answer["clashes"])
    assert page.xpath("string(//*[@data-table-conflict])") == "งบประมาณรายปี: แถวที่ 4 คอลัมน์ที่ 4"
    assert [one.text_content() for one in page.find_class("writing-version")] == ["820,000", "810,000"]
    assert chapter.stored == mine.replace("820,000", "810,000")
    chapter.save(answer["base"]["blocks"], answer["values"]["blocks"], page.xpath("//button/@value")[0])
    assert chapter.stored == mine


def test_the_plain_field_keeps_a_table_that_somebody_else_edits(chapter):
    form = form_in(chapter.browser.get(f"{DESK}/{chapter.uid}"), chapter.uid)
    chapter.replace("800,000", "810,000")

    save_object_form(chapter.browser, chapter.uid, form | {"lines": form["lines"].replace("12,534", "9")})

    assert chapter.stored == chapter.began.replace("800,000", "810,000").replace("12,534", "9")


def test_undo_restores_one_cell_and_asks_only_if_that_cell_changed_again(chapter):
    for old, new in (("800,000", "801,000"), ("990,000", "991,000"), ("991,000", "992,000"), ("801,000", "802,000")):
        chapter.replace(old, new)
    _last, second, first = chapter.steps()
    assert "992,000" in html.fromstring(chapter.browser.get(f"{DESK}/changes").text).text_content()

    assert chapter.browser.post(f"{DESK}/changes", second).status_code == 303
    assert chapter.stored == chapter.began.replace("800,000", "802,000")
    asked = html.fromstring(chapter.browser.post(f"{DESK}/changes", first).text)
    chapter.browser.post(f"{DESK}/changes", first | {"answer": asked.xpath("//*[@name='answer']/@value")[-1]})
    assert chapter.stored == chapter.began


@pytest.mark.both_databases
def test_the_log_stores_changed_rows_and_still_restores_every_version(database_url, tmp_path, monkeypatch, request):
    drafting = Product(database_url, tmp_path / "data")
    request.addfinalizer(drafting.close)
    bring_to_draft(drafting)
    monkeypatch.setattr("saanphaen.workflows.plans.content.storage.chapter_log._PAGE_SIZE", 2)
    table = build_table([[f"({row}:{column})" for column in range(10)] for row in range(200)])
    chapter = Chapter(drafting, (paragraph("above", "p"), Block(id="t", kind=BlockKind.TABLE, table=table)))
    versions = {}
    for old, new in (("(5:5)", "x"), ("above", "y"), ('"r7"', '"new"'), ("(199:0)", "z")):
        versions[drafting.clock.now()] = chapter.stored
        chapter.replace(old, new)
    chapter.browser.post(f"{DESK}/remove", form_in(chapter.browser.get(f"{DESK}/{chapter.uid}"), "/remove"))

    assert not content_of(drafting).items
    with drafting.engine.reading() as read:
        size = func.length(ContentChange.old) + func.length(ContentChange.new)
        assert read.session.scalar(select(func.max(size)).where(ContentChange.field == "blocks")) < 6_000
        for moment, expected in versions.items():
            content = content_from_file(content_file_at(read.session, get_document(read.session, LAMPANG), moment))
            assert as_json(content.items[chapter.uid].body.blocks) == expected


def test_a_table_over_the_limit_is_refused_with_the_limits(chapter):
    answer = chapter.save(chapter.began, as_json([Block(id="t", kind=BlockKind.TABLE, table=build_table([[""] * 64]))]))

    assert (answer.status_code, chapter.stored) == (422, chapter.began)
    assert "63 คอลัมน์" in answer.json["title"]
