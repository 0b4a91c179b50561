"""Page selection and the links of the pager."""

from urllib.parse import parse_qsl, urlsplit

import pytest
from flask import get_template_attribute
from lxml import html

from saanphaen.web.core.pagination import UncountedPage, cursor_page, offset_page
from saanphaen.web.processes.drafts import page as drafts
from tests.support.security.permissions import A_PROCESS


def pager(page, **options):
    return html.fromstring(f"<div>{get_template_attribute('macros/pagination.html', 'pager')(page, **options)}</div>")


@pytest.mark.parametrize(
    ("value", "rows"),
    [("2", [2, 3]), ("99", [4]), *((value, [0, 1]) for value in ("", "0", "-1", "1.5", "²", "9" * 5000))],
    ids=lambda value: ascii(value)[:10],
)
def test_any_value_selects_an_existing_page(value, rows):
    assert offset_page("page", 5, size=2, values={"page": value}).slice(range(5)) == rows


def test_a_full_last_page_has_no_next_cursor():
    assert [cursor_page("after", rows, 2, str)[1].next for rows in ("", "ab", "abc")] == [None, None, "b"]


def test_links_keep_repeated_filters_and_names_that_flask_reserves(office):
    filters = [("q", "น้ำ & #1"), ("fold", "a"), ("fold", "b"), ("endpoint", "x"), ("_method", "x"), ("sets", "4")]
    with office.app.test_request_context("/plans", query_string=[*filters, ("page", "2")]):
        links = pager(offset_page("page", 150), anchor="list").xpath("//a/@href")

    assert [(url.path, parse_qsl(url.query), url.fragment) for url in map(urlsplit, links)] == [
        ("/plans", [*filters, ("page", number)], "list") for number in "13"
    ]


def test_the_pager_offers_the_pages_that_exist(office):
    with office.app.test_request_context("/plans?after=a"):
        _rows, page = cursor_page("after", "bcd", 2, str)
        assert pager(page, url="/users?q=x").xpath("//a/@href") == ["/users?q=x", "/users?q=x&after=c"]
        assert pager(UncountedPage("page", 3, has_next=False), submit=True).xpath("//button/@value") == ["2"]
        assert pager(offset_page("page", 50)).xpath("//nav") == []


def test_drafts_that_are_sorted_by_state_appear_on_one_page_each(office, monkeypatch):
    monkeypatch.setattr(drafts, "DRAFTS_PER_PAGE", 2)
    with office.engine.unit_of_work() as uow:
        oldest, _middle, newest = (uow.drafts.create({"a.bpmn": A_PROCESS}) for _ in range(3))
        uow.drafts.discard(newest.id, revision=newest.revision)
    admin = office.browser("admin")

    (url,) = html.fromstring(admin.get("/processes/drafts?all=1").text).xpath("//a[@rel='next']/@href")

    assert html.fromstring(admin.get(url).text).xpath("//a[@data-row-link]/@href") == [f"/processes/drafts/{oldest.id}"]
