"""When a command is rejected unexpectedly, the page explains the error and keeps the form's input."""

from __future__ import annotations

from functools import wraps

import pytest
from flask import request
from lxml import html

from saanphaen.web.core.http.submitted_forms import SENT_FROM
from saanphaen.web.core.permissions.access_terms import Route
from saanphaen.workflows.plans.errors import PlanClosed
from tests.support.security.identities import identities
from tests.support.security.permission_requests import address_of
from tests.support.security.permissions import PermissionSite
from tests.support.security.route_requests import rule_of, sender
from tests.support.speedups.sampling import one_of_each
from tests.support.web_areas import ROUTES

TYPED = "บรรทัดแรก <b>\nบรรทัดที่สอง"
WITH_SECRETS = (
    "accounts",
    "with_provider",
    "beginning",
    "forgotten",
    "own_sessions",
    "own_password",
    "own_identities",
    "own_factor",
)  # of their forms nothing is shown again


def somebody(permission_site: PermissionSite, route: Route) -> tuple[str, str]:
    """Return who is let in, and where; for what nobody can do in this world an administrator, at an unknown record."""
    if found := sender(permission_site, route):
        return found[0].name, found[1]
    admin = next(who for who in identities() if who.standing == "system_admin")
    rule = rule_of(permission_site.product.app, route)
    return admin.name, address_of(permission_site, admin, rule, route.lines[0].target) or ""


def test_no_refused_command_ends_on_the_page_of_errors(
    permission_site: PermissionSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    views, wrong = permission_site.product.app.view_functions, {}
    # The public site has no session; test_sending_opinions asks how its forms come back.
    commands = (one for one in ROUTES if one.method == "POST" and not one.endpoint.startswith("public."))
    for route in one_of_each(commands, "refused", kind=lambda one: one.endpoint.rpartition(".")[0]):  # of each room
        who, address = somebody(permission_site, route)

        @wraps(views[route.endpoint])
        def refuses(_view: object = views[route.endpoint], **arguments: object) -> object:
            if request.method == "POST":
                raise PlanClosed
            return _view(**arguments)  # type: ignore[operator]

        monkeypatch.setitem(views, route.endpoint, refuses)
        # The worst case: no `Referer`, and the form names an address that may be none that can be opened.
        answer = permission_site.ask(who, "POST", address, {"typed": TYPED, SENT_FROM: address})
        told = html.fromstring(answer.text).xpath("string(//*[@data-refused])")
        is_kept = (TYPED in told) != route.endpoint.startswith(WITH_SECRETS)
        if answer.status_code != 409 or "การจัดทำแผนนี้สิ้นสุดแล้ว" not in told or not is_kept:
            wrong[route.endpoint] = (answer.status_code, " ".join(told.split()))
        if permission_site.has_changed():
            wrong[route.endpoint] = (answer.status_code, "something was written")
            permission_site.restore()

    assert wrong == {}
