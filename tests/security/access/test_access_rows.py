"""The access table has a row for every route, and its rows are consistent."""

from __future__ import annotations

import re

from flask import Blueprint, Flask

from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, described_routes, set_access_heading
from saanphaen.web.core.permissions.access_terms import (
    EVERYBODY,
    VISIBLE_TO,
    AccessTarget,
    ExpectedResponse,
)
from saanphaen.web.core.permissions.route_guards import AccessLevel, declared_access
from tests.support.security.permissions import PermissionSite
from tests.support.security.route_requests import rule_of
from tests.support.web_areas import ROUTES, routes_by_key


def methods_of(app: Flask) -> set[tuple[str, str]]:
    """Return every method of every rule; HEAD is answered as GET, OPTIONS by the framework."""
    return {
        (method, rule.endpoint)
        for rule in app.url_map.iter_rules()
        for method in (rule.methods or set()) - {"HEAD", "OPTIONS"}
    }


def test_every_method_of_every_address_stands_in_the_table(permission_site: PermissionSite) -> None:
    known = methods_of(permission_site.product.app)

    assert {f"{method} {endpoint}" for method, endpoint in known - routes_by_key().keys()} == set(), (
        "needs @describe_route and a heading"
    )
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


def test_a_description_gives_a_row_for_each_method_and_grants_no_access() -> None:
    blueprint = Blueprint("notes", __name__)
    set_access_heading(blueprint, "plans")

    @blueprint.route("/notes", methods=["GET", "POST"])
    @describe_route("Notes", expect.ANYONE, post=expect.ANYONE.checked, post_label="Save a note")
    def edit():
        return ""

    app = Flask(__name__)
    app.register_blueprint(blueprint)

    rows = [
        (route.method, route.description, route.heading, route.lines[0].answer("governor"))
        for route in described_routes(app)
        if route.endpoint == "notes.edit"
    ]

    assert rows == [
        ("GET", "Notes", "plans", ExpectedResponse.YES),
        ("POST", "Save a note", "plans", ExpectedResponse.CHECKED),
    ]
    assert declared_access(app, "notes.edit").kind is AccessLevel.CLOSED
