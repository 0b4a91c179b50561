"""Every page belongs to one section, whose tabs lead to it."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import product
from types import SimpleNamespace

import pytest
from lxml import html

from saanphaen.web.core.navigation import build_menu
from saanphaen.web.core.permissions.route_guards import may_open
from saanphaen.workflows.organization.roles import ROLES
from tests.support.web import Office
from tests.support.web_areas import PLACES


@pytest.fixture
def office(sqlite_url: str) -> Iterator[Office]:
    office = Office(sqlite_url)
    yield office
    office.close()


ENTRIES = "//nav[@class='rail']/ul/li/a"
UNDER_MORE = "//li[@class='rail-more']//div[not(@class)]/a"


def test_every_role_finds_each_of_its_pages_once_and_in_the_same_section(office):
    every = [SimpleNamespace(role=role) for role in ROLES]
    with office.app.test_request_context("/tasks"):
        for acting, others in product(every, [[], every]):
            user = SimpleNamespace(is_authenticated=True, capacity=acting, capacities=[acting, *others])
            allowed = {place.endpoint for place in PLACES if may_open(office.app, place.endpoint, user)}
            if acting.role in {"auditor", "budget_bureau"}:
                allowed.remove("tasks.inbox")

            menu = build_menu(user)

            assert all(page.section is entry.section for entry in menu for page in entry.pages)
            assert menu[0].url == {"auditor": "/audit", "budget_bureau": "/plans"}.get(acting.role, "/tasks")
            assert sorted(place.endpoint for entry in menu for place in entry.pages) == sorted(allowed), acting


@pytest.mark.parametrize(
    ("person", "own_count", "entries"),
    [
        ("somchai", 6, ["/tasks", "/plans", "/monitoring", "/participation", "/data", "/deadlines", "/offices"]),
        (
            "admin",
            5,
            [
                "/tasks",
                "/processes",
                "/operations",
                "/offices",
                "/setup",
                "/plans",
                "/monitoring",
                "/participation",
                "/data",
                "/deadlines",
            ],
        ),
    ],
)
def test_every_page_opens_from_its_section_and_no_shortcut_is_shared(office, person, own_count, entries):
    browser = office.browser(person)
    inbox = html.fromstring(browser.get("/tasks").text)
    reached = set(entries)
    listed = {office.app.url_map.bind("").build(place.endpoint) for place in PLACES}

    for url in entries:
        page = html.fromstring(browser.get(url, follow_redirects=True).text)
        reached.update(page.xpath("(//nav[@id='page-tabs'] | //ul[@class='places'])//a/@href"))
        reached.update(set(page.xpath("//div[contains(@class, 'toolbar-actions')]//a/@href")) & listed)

    assert inbox.xpath(f"{ENTRIES}/@href") == entries[:own_count]
    assert inbox.xpath(f"{UNDER_MORE}/@href") == entries[own_count:]
    assert set(inbox.xpath("//a[@data-goto]/@href")) <= reached
    assert len(inbox.xpath("//@data-goto")) == len(set(inbox.xpath("//@data-goto")))
    for url in reached:
        response = browser.get(url, follow_redirects=True)
        assert response.status_code == 200, url
        assert len(html.fromstring(response.text).find_class("tabs")) <= 1, url
    if person == "admin":
        assert len({url.partition("?")[0] for url in reached}) == len(PLACES) - 2  # Not Audit or Subscriptions.


def test_the_entry_that_leads_to_the_current_page_is_marked_in_the_users_language(office):
    admin = office.browser("admin")

    def marked(url):
        return html.fromstring(admin.get(url).text).xpath(f"normalize-space({ENTRIES}[@aria-current])")

    assert [marked(url) for url in ("/tasks", "/users", "/holidays/new")] == ["งานของฉัน", "บุคลากร", "กำหนดเวลา"]
    admin.post("/preferences/language", {"language": "en"})
    assert marked("/tasks") == "My work"


def test_every_page_of_these_areas_highlights_a_section(office):
    related = [name for place in PLACES for name in place.blueprints]
    known = {*related, *(place.endpoint.partition(".")[0] for place in PLACES)}
    areas = ("saanphaen.web.budget.", "saanphaen.web.data.", "saanphaen.web.deadlines.", "saanphaen.web.participation.")
    needed = {
        rule.endpoint.partition(".")[0]
        for rule in office.app.url_map.iter_rules()
        if office.app.view_functions[rule.endpoint].__module__.startswith(areas) and "cycle" not in rule.arguments
    }

    assert needed - {"public"} <= known <= set(office.app.blueprints)
    assert len(related) == len(set(related))


def test_a_section_links_to_the_pages_that_newcomers_expect_there(office):
    admin = office.browser("admin")
    expected = {
        "/setup": {
            "holidays.index",
            "processes.roles",
            "processes.translations",
            "operations.health",
            "deliveries.index",
        },
        "/participation": {"opinions.index"},
        "/monitoring": {"spending.targets"},
    }
    routes = office.app.url_map.bind("")

    for url, endpoints in expected.items():
        links = html.fromstring(admin.get(url).text).xpath("//main//a/@href")
        assert {routes.build(endpoint) for endpoint in endpoints} <= {link.partition("?")[0] for link in links}
