"""Shows the access table, grouped by heading, either in full or for one role.

The table documents the permissions: for each route and kind of object, it lists the response that each role gets.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby

from flask import Blueprint, current_app, render_template
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.administration.access_table.labels import (
    HEADINGS,
    RESPONSE_LABELS,
    TARGET_LABELS,
    describe_user_categories,
    user_category_labels,
)
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, expected_routes, set_access_heading
from saanphaen.web.core.permissions.access_terms import ANONYMOUS, EVERYBODY, AccessLine, ExpectedResponse, Route
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor
from saanphaen.workflows.organization.authority import may_perform

METHODS = ("GET", "POST", "PUT", "PATCH", "DELETE")
ROUTES_PER_PAGE = 25

blueprint = Blueprint("rights", __name__)
set_access_heading(blueprint, "administration")


class AccessQuery(Query):
    """The role for which the table is shown."""

    role = Code(name="who")


@dataclass(frozen=True, slots=True)
class ResponseView:
    """A response of a route, and a description of the users who get it."""

    answer: ExpectedResponse
    text: LazyString
    audience: str


@dataclass(frozen=True, slots=True)
class AccessRuleView:
    """The responses that a route gives for one kind of object."""

    target_label: LazyString
    responses: Sequence[ResponseView]


@dataclass(frozen=True, slots=True)
class RouteView:
    """One URL and HTTP method in the access table, with its rules."""

    method: str
    url_pattern: str
    description: LazyString
    # what the application records about the request, if anything
    trace: LazyString | None
    lines: Sequence[AccessRuleView]


@dataclass(frozen=True, slots=True)
class RouteSection:
    """The routes under one heading."""

    code: str
    name: LazyString
    routes: Sequence[RouteView]


def url_patterns() -> dict[tuple[str, str], str]:
    """Return the application's URL patterns by HTTP method and endpoint."""
    return {
        (method, rule.endpoint): rule.rule
        for rule in current_app.url_map.iter_rules()
        for method in rule.methods or ()
        if method in METHODS
    }


def sorted_by_heading(routes: Sequence[Route]) -> tuple[Route, ...]:
    """Return the routes in the order of the page's headings."""
    return tuple(route for heading in HEADINGS for route in routes if route.heading == heading)


def group_by_heading(routes: Sequence[Route], urls: Mapping[tuple[str, str], str], role: str) -> list[RouteSection]:
    """Group sorted routes by heading. If `role` is given, show only the responses for that role."""
    return [
        RouteSection(code, HEADINGS[code], [_route_view(route, urls, role) for route in section_routes])
        for code, section_routes in groupby(routes, lambda route: route.heading)
    ]


def first_pages(routes: Sequence[Route]) -> dict[str, int]:
    """Return the number of the page on which each heading of the sorted routes starts."""
    pages: dict[str, int] = {}
    for index, route in enumerate(routes):
        pages.setdefault(route.heading, index // ROUTES_PER_PAGE + 1)
    return pages


def _route_view(route: Route, urls: Mapping[tuple[str, str], str], role: str) -> RouteView:
    return RouteView(
        route.method,
        urls.get((route.method, route.endpoint), ""),
        route.description,
        route.trace,
        [AccessRuleView(TARGET_LABELS[rule.target], _response_views(rule, role)) for rule in route.lines],
    )


def _response_views(rule: AccessLine, role: str) -> list[ResponseView]:
    if role:
        answer = rule.answer(role)
        return [ResponseView(answer, RESPONSE_LABELS[answer], "")]
    categories_by_answer: dict[ExpectedResponse, set[str]] = {}
    for category in EVERYBODY:
        categories_by_answer.setdefault(rule.answer(category), set()).add(category)
    # Responses that only anonymous users get are omitted, because a note above the table covers them.
    return [
        ResponseView(answer, RESPONSE_LABELS[answer], describe_user_categories(categories_by_answer[answer]))
        for answer in ExpectedResponse
        if answer in categories_by_answer and categories_by_answer[answer] != {ANONYMOUS}
    ]


@blueprint.get("/rights")
@requires_admin_or_auditor
@describe_route(_l("This page"), expect.ADMINS_AND_AUDITORS)
def index() -> str:
    """Show one page of the table, for all roles or for the one that the query names."""
    categories = user_category_labels()
    requested_category = AccessQuery().role
    role = requested_category if requested_category in categories else ""
    routes = sorted_by_heading(expected_routes())
    page = offset_page("page", len(routes), size=ROUTES_PER_PAGE)
    return render_template(
        "rights/index.html",
        sections=group_by_heading(page.slice(routes), url_patterns(), role),
        pagination=page,
        headings=HEADINGS,
        first_pages=first_pages(routes),
        category_labels=categories,
        selected_role=role,
        may_appoint=may_perform("appoint", current_user.actor.groups),
        route_count=len(routes),
        lines=sum(len(route.lines) for route in routes),
    )
