"""Finds an identity and an address with which a route accepts a request."""

from __future__ import annotations

from typing import Any, Final

from flask import Flask

from saanphaen.web.core.permissions.access_terms import AccessTarget, ExpectedResponse, Route
from tests.support.security.identities import ANONYMOUS, Identity, identities
from tests.support.security.permission_requests import address_of, form_of
from tests.support.security.permissions import PermissionSite
from tests.support.web_areas import ROUTES

MOST_ABLE: Final = (
    "province_strategy",
    "system_admin",
    "nesdc",
    "cluster_office",
    "auditor",
    "governor",
    "central_team",
)
SIGNED_OTHERWISE: Final = {
    "own_addresses.line_events",
    "public.send",
    "public.offer_support",
    "public.send_survey",
    "public.send_invited_survey",
    "public.open_receipt",
    "public.change",
    "public.answer_invitation",
}
"""Without a session: machines sign each request (tests/web/notifications/test_own_addresses.py), and the public has tickets and
receipts (tests/web/participation/opinions/test_sending_opinions.py)."""
WRITES: Final = [route for route in ROUTES if route.method != "GET" and route.endpoint not in SIGNED_OTHERWISE]


def rule_of(app: Flask, route: Route) -> str:
    return next(rule.rule for rule in app.url_map.iter_rules(route.endpoint) if route.method in (rule.methods or set()))


def name_of(route: Route) -> str:
    return f"{route.method}-{route.endpoint}"


def able(route: Route) -> tuple[Identity, AccessTarget]:
    """Return somebody who is let in, and the object: nothing but the token stands in the way."""
    known = {who.name: who for who in identities()}
    conflicts = {ExpectedResponse.CONFLICT} if route.method == "POST" else set()
    for answers in ({ExpectedResponse.YES, ExpectedResponse.CHECKED}, conflicts):
        for line in route.lines:
            for role in MOST_ABLE:
                if line.answer(role) in answers:
                    return known[f"home-{role}"], line.target
    return known[f"home-{MOST_ABLE[0]}"], route.lines[0].target  # who is signed in, and told that there is nothing


def addressed(permission_site: PermissionSite, route: Route) -> tuple[Identity, str, dict[str, Any]]:
    who, thing = able(route)
    rules = permission_site.product.app.url_map.iter_rules(route.endpoint)
    rule = next(rule.rule for rule in rules if route.method in (rule.methods or set()))
    address = address_of(permission_site, who, rule, thing)
    assert address is not None
    return who, address, dict(form_of(permission_site, who, route.endpoint, thing)) if route.method == "POST" else {}


def methods_at(permission_site: PermissionSite, address: str) -> set[str]:
    """Return what an address takes, of whatever endpoint."""
    adapter = permission_site.product.app.url_map.bind("localhost")
    return set(adapter.allowed_methods(address.split("?", maxsplit=1)[0]))


def sender(permission_site: PermissionSite, route: Route) -> tuple[Identity, str, str] | None:
    """Return somebody whom the table lets in, with the address and what it is about."""
    for wanted in (ExpectedResponse.YES, ExpectedResponse.CHECKED):
        for line in route.lines:
            for who in identities():
                if who.standing != ANONYMOUS and line.answer(who.standing) is wanted:
                    address = address_of(permission_site, who, rule_of(permission_site.product.app, route), line.target)
                    if address is not None:
                        return who, address, line.target
    return None
