"""S1: every URL, method and object in the access table responds to every role as the table specifies.

Each answer has its headers, and nothing is written by a refusal or by reading.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import TypeVar
from urllib.parse import urlsplit

import pytest
from lxml import html
from werkzeug.test import TestResponse

from saanphaen.web.core.permissions.access_terms import (
    CYCLE_DESK,
    GUESTS,
    NATION,
    OVERSEERS,
    REGION,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
)
from saanphaen.web.core.permissions.route_guards import AccessLevel, declared_access
from tests.support.pages.edit_forms import STATE_VERSION
from tests.support.security.headers import check_headers
from tests.support.security.identities import ANONYMOUS, NO_POSITION, Identity, identities
from tests.support.security.permission_requests import address_of, form_of
from tests.support.security.permissions import PermissionSite
from tests.support.security.route_requests import rule_of
from tests.support.speedups.sampling import IN_FULL, counts, one_of_each, sample_cases
from tests.support.web_areas import ROUTES

ANSWERS = {
    401: ExpectedResponse.SIGN_IN,
    403: ExpectedResponse.FORBIDDEN,
    404: ExpectedResponse.UNKNOWN,
    409: ExpectedResponse.CONFLICT,
    422: ExpectedResponse.CHECKED,
}
CIRCLES = dict.fromkeys(GUESTS, "partners") | dict.fromkeys((NATION | REGION) - OVERSEERS - CYCLE_DESK, "bodies")
"""Roles that take turns where they are answered alike; every other standing is a circle of its own."""
NOT_THERE = {AccessTarget.UNKNOWN, AccessTarget.UNKNOWN_PLAN}
LET_IN = {ExpectedResponse.YES, ExpectedResponse.CHECKED}
_Case = TypeVar("_Case")
FEW = 6  # where no more are let in to the first object, each of them is asked
_ASKED = re.compile(r"(?<![\w-])[\w-]*(?:TH-\d\d|NU1|FY\d{4}-NEW)[\w-]*|\b\d+\b")
_REFERENCE = re.compile(r"\b[0-9a-f]{16}\b")
_TOKEN = re.compile(r'((?:csrf|form)[-_]token" (?:content|value)=")[^"]+')


def answered(route: Route, answer: TestResponse) -> ExpectedResponse | int:
    """Return what was answered, as a word of the table; a status that has none as it is."""
    if answer.status_code in {200, 204}:
        return ExpectedResponse.YES
    if answer.status_code == 303:
        led_away = "/sign-in" in answer.location and route.endpoint != "accounts.sign_out"
        return ExpectedResponse.SIGN_IN if led_away else ExpectedResponse.YES
    return ANSWERS.get(answer.status_code, answer.status_code)


def told(answer: TestResponse) -> tuple[str, tuple[tuple[str, str], ...]]:
    """Return body and headers without what was asked for and without what is new with every request."""
    headers = [(name, _REFERENCE.sub("*", value)) for name, value in answer.headers if name != "Content-Length"]
    page = _without_what_was_asked(_TOKEN.sub(r"\1*", _REFERENCE.sub("*", answer.text)))
    return page, tuple(sorted((name, value) for name, value in headers if name != "Set-Cookie"))


@lru_cache(maxsize=200)  # thousands of refusals are the very same page
def _without_what_was_asked(page: str) -> str:
    return _ASKED.sub("*", page)


def is_kept_out(permission_site: PermissionSite, route: Route, who: Identity) -> bool:
    """Tell whether the view's declaration names other roles: it refuses before anybody looks at what is asked for."""
    access = declared_access(permission_site.product.app, route.endpoint)
    return access.kind is AccessLevel.ROLE and who.standing != ANONYMOUS and role_now(who) not in access.roles


def standing_at(permission_site: PermissionSite, route: Route, thing: AccessTarget, who: Identity) -> str:
    """A page that asks for a role and names no record answers that role alike in every unit."""
    by_role = (
        thing is AccessTarget.NOTHING
        and declared_access(permission_site.product.app, route.endpoint).kind is AccessLevel.ROLE
    )
    return who.role if by_role and who.far else who.standing


def role_now(who: Identity) -> str:
    """Return the role in which somebody acts, wherever they do; nothing where they have no position."""
    return "" if who.standing == NO_POSITION else who.role


def taking_part(route: Route) -> list[Identity]:
    """Return somebody of each circle for each row of answers; of outsiders one for each answer to their role at home."""

    def kind(who: Identity) -> tuple[object, ...]:
        answers = (line.answer(who.standing) for line in route.lines)
        return CIRCLES.get(who.standing, who.standing), route.lines[0].answer(who.role), *answers

    return one_of_each(identities(), route.method + route.endpoint, kind=kind)


def speakers(permission_site: PermissionSite, route: Route, line: AccessLine, chosen: list[Identity]) -> list[Identity]:
    """Return for each answer one who is let in to the first object, and one who is not; in full all."""
    rule, first = rule_of(permission_site.product.app, route), route.lines[0]
    return one_of_each(
        (who for who in chosen if address_of(permission_site, who, rule, line.target)),
        route.endpoint + route.method,
        kind=lambda who: (
            line.answer(who.standing),
            first.answer(who.standing) in LET_IN,
            is_kept_out(permission_site, route, who),
        ),
    )


def asking(permission_site: PermissionSite, route: Route) -> Iterator[tuple[AccessLine, Identity]]:
    """Yield who asks for what. In short: for the first object each circle that is refused, for the others speakers."""
    chosen, first = taking_part(route), route.lines[0]
    let_in = [who for who in chosen if first.answer(who.standing) is ExpectedResponse.YES]
    resting = resting_of(let_in, route.endpoint + first.target, every=8) if len(let_in) > FEW else set()
    told_nothing: set[Identity] = set()
    for line in sorted(route.lines, key=lambda line: line.target in NOT_THERE):
        wanted = set(speakers(permission_site, route, line, chosen))
        if line is first:
            wanted |= set(chosen) - resting
        if line.target in NOT_THERE:  # what they were told of the others is compared with this
            wanted |= told_nothing
        else:
            told_nothing |= {who for who in wanted if line.answer(who.standing) is ExpectedResponse.UNKNOWN}
        yield from ((line, who) for who in chosen if who in wanted)


def resting_of(cases: list[_Case], name: str, *, every: int) -> set[_Case]:
    """Return those whose turn it is not."""
    return set(cases) - set(sample_cases(cases, name, every=every)) if cases else set()


def ask(permission_site: PermissionSite, route: Route, line: AccessLine, who: Identity) -> TestResponse | None:
    """Send a line's request as somebody; None where they have no such object."""
    address = address_of(permission_site, who, rule_of(permission_site.product.app, route), line.target)
    if address is None:
        return None
    form = form_of(permission_site, who, route.endpoint, line.target) if route.method == "POST" else None
    answer = permission_site.ask(who.name, route.method, address, form)
    if form is None or not (versions := offered_versions(answer, address, form.get("act"))):
        return answer
    form = form_of(permission_site, who, route.endpoint, line.target)  # The first request has read its files.
    second_answer = permission_site.ask(who.name, route.method, address, {**form, **versions})
    # Whoever is kept out must not have been shown the form first.
    return answer if second_answer.status_code in {403, 404} else second_answer


def offered_versions(answer: TestResponse, address: str, act: str | None) -> dict[str, str]:
    """Return the versions of the edit form that came back because it was sent without them."""
    if answer.status_code not in {409, 422} or STATE_VERSION not in answer.text:
        return {}
    for form in html.fromstring(answer.text).forms:
        inputs = dict(form.form_values())
        is_same_form = urlsplit(form.action or address).path == urlsplit(address).path and inputs.get("act", act) == act
        if is_same_form and STATE_VERSION in inputs:
            return {name: value for name, value in inputs.items() if name.startswith("version:")}
    return {}


@pytest.mark.parametrize("route", ROUTES, ids=lambda route: f"{route.method}-{route.endpoint}")
def test_the_answers_are_those_of_the_table(permission_site: PermissionSite, route: Route) -> None:
    kept_out = [who for who in identities() if is_kept_out(permission_site, route, who)]
    wrong = [
        f"{line.target} as {who.name}: {line.answer(who.standing)}, but none of them is let in"
        for line in route.lines
        for who in kept_out
        if line.answer(who.standing) is not ExpectedResponse.FORBIDDEN
    ]
    unknown: dict[str, object] = {}
    foreign: list[tuple[Identity, AccessTarget, object]] = []
    asked = list(asking(permission_site, route))
    # A declaration refuses roles whatever they ask for, wherever they are: those of these who ask take turns.
    refused = resting_of(sorted({role_now(who) for _, who in asked if who in kept_out}), route.endpoint, every=6)
    rule = rule_of(permission_site.product.app, route)
    counts["matrix"] += sum(
        bool(address_of(permission_site, who, rule, line.target)) for line in route.lines for who in identities()
    )
    for line, who in asked:
        if who in kept_out and role_now(who) in refused and not IN_FULL:
            continue
        answer = ask(permission_site, route, line, who)
        if answer is None:
            continue
        counts["matrix_checked"] += 1
        check_headers(answer, secure=False)
        got, expected = answered(route, answer), line.answer(standing_at(permission_site, route, line.target, who))
        if got is ExpectedResponse.FORBIDDEN:
            refused.add(role_now(who))
        if got != expected:
            wrong.append(f"{line.target} as {who.name}: {got} ({answer.status_code}) instead of {expected}")
        if permission_site.has_changed():
            must_only_read = route.method == "GET" and route.trace is None
            kept_a_hash = must_only_read and permission_site.kept_only_a_hash(answer)
            permission_site.restore()
            if (must_only_read and not kept_a_hash) or got not in LET_IN:
                takes_answers = route.endpoint in {"tasks.complete", "tasks.draft"}
                keeps_what_was_typed = takes_answers and got is ExpectedResponse.CONFLICT
                if not keeps_what_was_typed:
                    wrong.append(f"{line.target} as {who.name}: {got}, and yet something was written")
        if got is ExpectedResponse.UNKNOWN and line.target in NOT_THERE:
            unknown[who.name] = told(answer)
        elif got is ExpectedResponse.UNKNOWN:
            foreign.append((who, line.target, told(answer)))

    for who, thing, page in foreign:
        if page != unknown.get(who.name):
            wrong.append(f"{thing} as {who.name}: not told as what does not exist")
    assert wrong == [], "\n".join(wrong)
