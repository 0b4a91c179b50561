"""A page's background requests pause when its session ends or is replaced, log no error, and resume after sign-in."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.plans.documents.render_job import FormRenderer
from tests.support.pages.browser import ConsoleErrors, sign_in
from tests.support.plans.drafting import LAMPANG, open_drafting
from tests.support.plans.writing import DESK, add_content_object, chapter

pytestmark = pytest.mark.browser

PLANNER, ADMIN = "demo-th52-planner", "demo-th-system-admin"
# Counts in the page, at the moment of sending, so that "no request" needs no waiting.
COUNT_REQUESTS = """
window.sent = [];
const { open } = XMLHttpRequest.prototype, { fetch } = window;
XMLHttpRequest.prototype.open = function (...all) { sent.push(all[1]); return open.apply(this, all); };
window.fetch = (...all) => { sent.push(all[0]); return fetch(...all); };
"""


@pytest.fixture
def product(prepared, tmp_path):
    with closing(open_drafting(prepared, tmp_path)) as product:
        yield product


@pytest.fixture
def page(own_page):
    """A page whose timers fire only when the test advances its clock."""
    page = own_page("desk")
    page.clock.install(time=0)
    page.clock.pause_at(3_600)
    page.add_init_script(COUNT_REQUESTS)
    return page


def wait_for_documents(page, product, address):
    add_content_object(product, chapter("น้ำ", "ฝาย"))
    product.act(LAMPANG, "draft", {"edition": 1})
    sign_in(page, address, person=PLANNER)
    page.goto(f"{address}/plans/{LAMPANG}?tab=documents")
    expect(page.locator("[data-papers=waiting]")).to_have_count(1)


def next_status(page, path, seconds):
    with page.expect_response(f"**{path}") as answer:
        page.clock.run_for(seconds * 1_000)
    return answer.value.status


def sent_in_a_minute(page):
    page.evaluate("sent.length = 0")
    page.clock.run_for(60_000)
    return page.evaluate("sent")


def come_back(page, address, person):
    page.context.clear_cookies()
    sign_in(page, address, person=person)
    page.evaluate("window.dispatchEvent(new Event('focus'))")


@pytest.mark.parametrize("how", ["cookie removed", "timed out", "replaced"])
def test_a_refused_poll_pauses_without_an_error_and_resumes(page, product, address, how):
    complaints, notice = ConsoleErrors(page), page.locator("#messages [data-error-message]")
    wait_for_documents(page, product, address)
    if how == "timed out":
        product.clock.advance(days=1)
    else:
        page.context.clear_cookies()
    if how == "replaced":
        sign_in(page, address, person="demo-th50-agency")

    assert next_status(page, "/papers/progress", 2) == (404 if how == "replaced" else 401)
    expect(notice).to_be_visible()
    assert complaints.serious() == []
    allowed = ["/notifications/bell"] if how == "replaced" else []
    assert [url for url in sent_in_a_minute(page) if url.partition("?")[0] not in allowed] == []

    FormRenderer(product.engine, site="").print_due()
    come_back(page, address, PLANNER)
    expect(page.locator("[data-papers=ready]")).to_have_count(1)
    expect(notice).to_have_count(0)
    assert complaints.serious() == []


def test_a_request_that_is_sent_only_once_is_repeated_after_sign_in(page, product, address):
    complaints, held = ConsoleErrors(page), []
    sign_in(page, address, person=ADMIN)

    def time_out(route):
        held.append(route.request.url)
        product.clock.advance(days=1)
        route.continue_()

    page.route("**/watch", time_out, times=1)
    page.goto(f"{address}/tasks")
    expect(page.locator("#messages [data-error-message]")).to_be_visible()

    with page.expect_response(held[0]) as answer:
        come_back(page, address, ADMIN)
    assert (answer.value.status, complaints.serious()) == (200, [])


def test_the_editor_pauses_its_presence_and_renews_its_token(page, product, address):
    complaints, root = ConsoleErrors(page), page.locator("html")
    sign_in(page, address, person=PLANNER)
    with page.expect_response("**/present"):
        page.goto(f"{address}{DESK}/{add_content_object(product, chapter('น้ำ', 'ฝาย'))}")
    page.locator("[data-bell]").evaluate("bell => bell.remove()")  # it would notice the end first
    product.clock.advance(days=1)

    assert next_status(page, "/present", 20) == 401
    expect(root).to_have_attribute("data-signed-out", "")
    assert sent_in_a_minute(page) == []

    come_back(page, address, PLANNER)
    expect(root).not_to_have_attribute("data-signed-out", "")
    assert next_status(page, "/present", 20) == 200

    token = page.locator("meta[name=csrf-token]")
    old = token.get_attribute("content")
    come_back(page, address, PLANNER)  # between two polls, so the page has not seen the session end
    assert next_status(page, "/present", 20) == 400
    expect(token).not_to_have_attribute("content", old)
    assert (next_status(page, "/present", 20), complaints.serious()) == (200, [])
