"""The auditors' access table page shows exactly the routes and rules in the table."""

from __future__ import annotations

import re
from html import unescape

import pytest

from saanphaen.web.administration.access_table.labels import (
    HEADINGS,
    RESPONSE_LABELS,
    TARGET_LABELS,
    describe_user_categories,
    user_category_labels,
)
from saanphaen.web.core.permissions.access_terms import (
    EVERYBODY,
    IN_OFFICE,
    NATION,
    NO_POSITION,
    PROVINCE,
    SIGNED_IN,
    ExpectedResponse,
)
from tests.support.security.permissions import PermissionSite
from tests.support.web_areas import ROUTES

LINES = [line for route in ROUTES for line in route.lines]


def all_pages(permission_site: PermissionSite, who: str, url: str) -> list[str]:
    pages = [permission_site.ask(who, "GET", url).text]
    while following := re.search(r'rel="next" href="([^"]+)"', pages[-1]):
        pages.append(permission_site.ask(who, "GET", unescape(following[1])).text)
    return pages


def test_no_page_of_the_table_is_large(permission_site: PermissionSite) -> None:
    assert max(len(page.encode()) for page in all_pages(permission_site, "home-auditor", "/rights")) < 500_000


def test_each_heading_has_a_link_to_the_page_where_it_starts(permission_site: PermissionSite) -> None:
    pages = all_pages(permission_site, "home-auditor", "/rights?who=governor")
    starts: dict[str, int] = {}
    for number, page in enumerate(pages, start=1):
        for anchor in re.findall(r'<h2 id="(room-[^"]+)"', page):
            starts.setdefault(anchor, number)

    links = re.findall(r'href="([^"]+#room-[^"]+)"', unescape(pages[-1]))

    assert len(links) > 1
    assert links == [f"/rights?who=governor&page={number}#{anchor}" for anchor, number in starts.items()]


def answers_on(page: str) -> list[str]:
    return re.findall(r'class="rights-(\w+)"', page)


@pytest.mark.parametrize("who", ["home-auditor", "home-system_admin", "acting-system_admin"])
def test_auditors_and_administrators_read_every_address_and_every_line(
    permission_site: PermissionSite, who: str
) -> None:
    page = unescape("".join(all_pages(permission_site, who, "/rights")))

    for rule in permission_site.product.app.url_map.iter_rules():
        for method in (rule.methods or set()) - {"HEAD", "OPTIONS"}:
            assert f"{method} {rule.rule}<" in page
    assert page.count("<td data-head=") == 2 * len(LINES)
    assert f"{len(ROUTES):,} รายการ {len(LINES):,} กรณี" in page


@pytest.mark.parametrize("who", ["governor", "auditor", "elsewhere", "no_position", "anonymous"])
def test_cut_to_one_role_the_page_says_what_the_table_answers_it(permission_site: PermissionSite, who: str) -> None:
    page = "".join(all_pages(permission_site, "home-auditor", f"/rights?who={who}"))

    assert answers_on(page) == [line.answer(who).value for line in LINES]


def test_a_role_that_there_is_not_counts_as_not_said(permission_site: PermissionSite) -> None:
    page = "".join(all_pages(permission_site, "home-auditor", "/rights?who=%3Cscript%3E"))

    assert "<script>" not in page.split("<main")[1]
    assert len(answers_on(page)) > len(LINES)


def test_everybody_is_told_once_on_each_line(permission_site: PermissionSite) -> None:
    with permission_site.product.app.test_request_context("/"):
        for line in LINES:
            groups = {answer: {who for who in EVERYBODY if line.answer(who) is answer} for answer in ExpectedResponse}
            assert sum(map(len, groups.values())) == len(EVERYBODY)
            assert all(describe_user_categories(members) for members in groups.values() if members)


def test_sets_of_roles_are_told_by_the_name_of_their_group(permission_site: PermissionSite) -> None:
    with permission_site.product.app.test_request_context("/"):
        known = user_category_labels()

        assert describe_user_categories(EVERYBODY) == "ทุกคน"
        assert describe_user_categories(SIGNED_IN) == "ทุกคนที่เข้าสู่ระบบแล้ว"
        assert describe_user_categories(IN_OFFICE) == "ทุกบทบาท"
        assert describe_user_categories(PROVINCE | {"nesdc"}) == f"จังหวัด, {known['nesdc']}"
        assert describe_user_categories(NATION - {"system_admin"}) == f"หน่วยงานระดับชาติยกเว้น{known['system_admin']}"
        assert describe_user_categories({NO_POSITION}) == known[NO_POSITION]


def test_every_term_of_the_table_has_words() -> None:
    assert {line.target for line in LINES} <= TARGET_LABELS.keys()
    assert set(ExpectedResponse) == RESPONSE_LABELS.keys()
    assert {route.heading for route in ROUTES} == HEADINGS.keys()


def test_the_page_has_its_place_among_the_administration(permission_site: PermissionSite) -> None:
    assert 'href="/rights"' in permission_site.ask("home-auditor", "GET", "/tasks").text
    assert 'href="/rights"' not in permission_site.ask("home-governor", "GET", "/tasks").text
