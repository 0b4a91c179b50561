"""Collects the access table, which states the response that each kind of user should get from each route.

Each view declares its label and expectation with `@describe_route`. The route guards never read them, so the tests in
tests/security/access/test_access_table.py, which request every line as every user, are an independent check.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Final, TypeVar

from flask import Blueprint, Flask, current_app
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_lines import Expectation
from saanphaen.web.core.permissions.access_terms import Route

_View = TypeVar("_View", bound=Callable[..., object])
_EXTENSION: Final = "saanphaen.access_expectations"
_DESCRIPTION: Final = "saanphaen_description"
_HEADING: Final = "saanphaen_access_heading"
# Flask provides this view, so it has no decorator.
_STATIC_FILES: Final = Route(
    "GET", "static", _l("Scripts, styles and fonts"), expect.PUBLIC_RECORD.lines, heading="everybody"
)


@dataclass(frozen=True, slots=True)
class _Description:
    label: LazyString
    expected: Expectation
    post_label: LazyString
    post: Expectation
    trace: LazyString | None
    heading: str


def describe_route(
    label: LazyString,
    expected: Expectation,
    *,
    post: Expectation | None = None,
    post_label: LazyString | None = None,
    trace: LazyString | None = None,
    heading: str = "",
) -> Callable[[_View], _View]:
    """Give a view its rows in the access table. This decorator enforces nothing.

    Args:
        label: The name of the page or action, for the access table, the search and the reference.
        expected: Who should be able to use the view, usually a constant of `expect`.
        post: The expectation for POST, if it differs from that for GET.
        post_label: The label for POST, if it differs from that for GET.
        trace: What the application records about a GET request, which otherwise may write only the hash of a
            printed file.
        heading: The heading in the access table, if it differs from that of the blueprint.
    """
    description = _Description(
        label, expected, label if post_label is None else post_label, post or expected, trace, heading
    )

    def decorate(view: _View) -> _View:
        setattr(view, _DESCRIPTION, description)
        return view

    return decorate


def set_access_heading(blueprint: Blueprint, heading: str) -> None:
    """List the routes of a blueprint, and of those nested in it, under a heading of the access table."""
    setattr(blueprint, _HEADING, heading)


def described_routes(app: Flask) -> Iterator[Route]:
    """Yield a route for each method of each described view, sorted by endpoint."""
    yield _STATIC_FILES
    for endpoint, view in sorted(app.view_functions.items()):
        description: _Description | None = getattr(view, _DESCRIPTION, None)
        if description is None:
            continue
        blueprint = app.blueprints.get(endpoint.partition(".")[0])
        heading = description.heading or str(getattr(blueprint, _HEADING, ""))
        methods = {method for rule in app.url_map.iter_rules(endpoint) for method in rule.methods or ()}
        for method in sorted(methods - {"HEAD", "OPTIONS"}):
            label = description.post_label if method == "POST" else description.label
            expected = description.post if method == "POST" else description.expected
            yield Route(method, endpoint, label, expected.lines, description.trace, heading)


def install_access_expectations(app: Flask) -> None:
    """Collect the access table of an application, after all its pages are registered."""
    app.extensions[_EXTENSION] = tuple(described_routes(app))


def expected_routes() -> Sequence[Route]:
    """Return the expectations of the current application."""
    routes: Sequence[Route] = current_app.extensions[_EXTENSION]
    return routes


def routes_by_key(routes: Iterable[Route]) -> dict[tuple[str, str], Route]:
    """Return the routes by method and endpoint."""
    return {(route.method, route.endpoint): route for route in routes}
