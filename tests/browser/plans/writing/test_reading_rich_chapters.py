"""A chapter with a wide table and an image is accessible and fits a phone."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.files.images import illustrated
from tests.support.pages.browser import ConsoleErrors, assert_accessible, flaws, sign_in
from tests.support.participation.opinions import publish_draft, write_draft
from tests.support.plans.drafting import LAMPANG as PLAN_KEY
from tests.support.plans.publication import release_files
from tests.support.plans.working_copy import revise
from tests.support.plans.writing import DESK, WRITERS
from tests.support.plans.writing_pages import PUBLIC, newest_file
from tests.support.product import Product

pytestmark = pytest.mark.browser


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as opened:
        write_draft(opened)
        yield opened


def test_a_wide_table_scrolls_by_keyboard_inside_the_page(product, address, phone):
    uid, _image = illustrated(product)
    publish_draft(product)
    release_files(product, PLAN_KEY)
    revise(product, uid)
    complaints, file = ConsoleErrors(phone), address + newest_file(product)

    phone.goto(f"{address}{PUBLIC}/draft?topic={uid}")
    expect(phone.locator(".rich img")).to_have_js_property("naturalWidth", 120)
    assert_accessible(phone, "public-chapter")
    table = phone.get_by_role("group", name="ตารางที่ 1")
    table.press("ArrowRight")
    expect(table).not_to_have_js_property("scrollLeft", 0)

    sign_in(phone, address, person=product.holder(WRITERS).actor.id)
    phone.goto(f"{file}/content?part=chapters")
    assert flaws(phone) == []
    phone.goto(f"{address}{DESK}/comments?about={uid}")
    assert_accessible(phone, "comment")
    phone.goto(f"{file}/content/compare")
    expect(phone.locator(".redline img")).to_have_count(2)
    assert_accessible(phone, "comparison")
    assert complaints.serious() == []
