"""The public site on a telephone: accessible, and three taps from a link to a sent opinion without any script."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect
from sqlalchemy import select, update

from saanphaen.workflows.plans.models import Edition, Opinion
from saanphaen.workflows.plans.states import DocumentState, EditionState
from tests.support.pages.browser import ConsoleErrors, flaws, sign_in
from tests.support.participation.opinions import ISSUE, WEIR, enter_opinions, open_hearing, round_transaction, uid_of
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.writing import WRITERS

pytestmark = pytest.mark.browser

YEAR = "/p/TH-52/FY2571-NEW"


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as opened:
        yield opened


def test_a_newcomer_sends_an_opinion_in_three_taps(product, address, own_page):
    phone = own_page("phone", java_script_enabled=False, has_touch=True)
    phone.goto(f"{address}/p/TH-52")

    phone.get_by_role("link", name=ISSUE).tap()
    phone.get_by_role("link", name="แสดงความเห็นเรื่องนี้").tap()
    expect(phone.locator("textarea")).to_be_focused()
    phone.keyboard.insert_text("ขอฝายที่บ้านป่าตาลด้วย")
    phone.get_by_role("button", name="ส่งความเห็น").tap()

    expect(phone.locator(".receipt-code")).to_be_visible()
    assert phone.context.cookies() == []
    with round_transaction(product) as (uow, _round):
        kept = uow.session.execute(select(Opinion.text, Opinion.about)).all()
    assert kept == [("ขอฝายที่บ้านป่าตาลด้วย", uid_of(product, ISSUE))]


def test_every_page_is_accessible_quiet_and_within_its_width(product, address, phone):
    def look(*pages):
        for page in pages:
            assert phone.goto(address + page).status == (404 if page == "/p/none" else 200)
            assert flaws(phone) == [], page

    complaints, weir = ConsoleErrors(phone), uid_of(product, WEIR)
    enter_opinions(product, "ขอฝาย", about=weir)
    with round_transaction(product) as (uow, _round):
        uow.session.execute(update(Opinion).values(public_text="ก" * 200))
    sign_in(phone, address, person=product.holder(WRITERS).actor.id)

    look("/p", "/p/none", YEAR, f"/plans/{LAMPANG}/opinions/1/announce")
    look(*(f"{YEAR}/1/{page}" for page in ("", "draft", "draft?q=ฝาย", f"draft?about={weir}", "forum", "opinions")))
    with round_transaction(product) as (uow, round_):
        round_.document.state = DocumentState.ANNOUNCED
        uow.session.execute(update(Edition).values(state=EditionState.DECIDED))
    phone.emulate_media(color_scheme="dark")
    look("/p/TH-52", f"{YEAR}/projects")
    phone.emulate_media(color_scheme="light")

    assert complaints.serious() == []
