"""The access table has a row for every route, and its rows are consistent."""

from __future__ import annotations

import re

from flask import Flask

from tests.support.security.permissions import PermissionSite
from tests.support.security.route_requests import rule_of
from tests.support.web_areas import ROUTES, routes_by_key
from web.core.permissions.access_terms import (
    EVERYBODY,
    VISIBLE_TO,
    AccessTarget,
    ExpectedResponse,
)


def methods_of(app: Flask) -> set[tuple[str, str]]:
    """Return every method of every rule; HEAD is answered as GET, OPTIONS by the framework."""
    return {
        (method, rule.endpoint)
        for rule in app.url_map.iter_rules()
        for method in (rule.methods or set()) - {"HEAD", "OPTIONS"}
    }


def test_every_method_of_every_address_stands_in_the_table(permission_site: PermissionSite) -> None:
    known = methods_of(permission_site.product.app)

    assert {f"{method} {endpoint}" for method, endpoint in known - routes_by_key().keys()} == set(), "without a row"
    assert {f"{method} {endpoint}" for method, endpoint in routes_by_key().keys() - known} == set(), "no such address"


def test_the_table_contradicts_itself_nowhere() -> None:
    assert len(routes_by_key()) == len(ROUTES), "a route stands there twice"
    for route in ROUTES:
        things = [line.target for line in route.lines]
        assert len(set(things)) == len(things) > 0, route.endpoint
        for line in route.lines:
            named = [standing for who in line.answers.values() for standing in who]
            assert len(set(named)) == len(named), (route.endpoint, line.target)
            assert set(named) <= EVERYBODY, (route.endpoint, line.target)


def test_what_stands_in_an_address_has_a_line_for_what_is_unknown(permission_site: PermissionSite) -> None:
    for route in ROUTES:
        named = re.sub(
            r"<any\(.*?\):\w+>", "", rule_of(permission_site.product.app, route)
        )  # one of some words names no record
        if "<" in named:
            assert AccessTarget.UNKNOWN in {line.target for line in route.lines}, route.endpoint


def test_the_table_says_of_plans_what_it_says_of_their_lists() -> None:
    seen = routes_by_key()["GET", "plans.plan"]

    assert {line.target: line.answers[ExpectedResponse.YES] for line in seen.lines if line.target in VISIBLE_TO} == {
        line.target: VISIBLE_TO[line.target] for line in seen.lines if line.target in VISIBLE_TO
    }
