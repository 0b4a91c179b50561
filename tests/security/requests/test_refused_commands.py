"""Invalid input to any command shows an explanation and does not truncate what was typed."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import pytest
from lxml import html
from werkzeug.test import TestResponse

from saanphaen.web.core.permissions.access_terms import ExpectedResponse, Route
from tests.support.security.identities import ANONYMOUS
from tests.support.security.permission_requests import form_of
from tests.support.security.permissions import PermissionSite
from tests.support.security.route_requests import SIGNED_OTHERWISE, methods_at, sender
from tests.support.speedups.sampling import is_sampled, sample_cases
from tests.support.web_areas import ROUTES

WITHOUT_A_FORM = {
    "picking.search",  # asked by a page's script
    "beginning.go_on",  # without its link the page's heading says that none was found
}
COMMANDS = [route for route in ROUTES if route.method == "POST" and route.endpoint not in WITHOUT_A_FORM]
WRITTEN = ("reason", "note", "answer", "basis", "title", "name", "new_label", "order_ref", "number")
USUAL = ("reason", "note", "v:reason", "v:note")  # sent to every command
BEGINNING, END = "ต้นข้อความ", "ท้ายข้อความ"
TOO_LONG = f"{BEGINNING} {'x' * 60_000} {END}"
SAYS_WHAT = "//*[@data-error-summary or contains(@class, 'field-error') or (@role='alert' and not(@hidden))]"


def is_written(name: str) -> bool:
    return name.removeprefix("v:") in WRITTEN


def wrong_forms(honest: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    """Return a form as people get it wrong: texts left out, too long, and dates that cannot be."""
    wrong = {
        "empty": {name: "" if is_written(name) or name.startswith("v:") else said for name, said in honest.items()},
        "too long": {**honest, **dict.fromkeys([*filter(is_written, honest), *USUAL], TOO_LONG)},
        "far off": {name: "2699" if name.endswith("year") else said for name, said in honest.items()},
    }
    return {how: form for how, form in wrong.items() if how == "empty" or form != honest}


def fault_of(permission_site: PermissionSite, answer: TestResponse, address: str, how: str) -> str:
    if answer.status_code >= 500:
        return "an accident"
    if how == "too long" and permission_site.has_changed():
        kept = repr(permission_site.dump())
        if kept.count(BEGINNING) != kept.count(END):
            return "cut in silence"
    if answer.status_code not in {400, 413, 422} or answer.mimetype != "text/html":
        return ""
    page = html.fromstring(answer.text)
    if not page.xpath("//*[@data-error-message] | //form[@action=$address]", address=address):
        return ""  # a page of the room itself, which offers no such form as things stand
    if not page.xpath(SAYS_WHAT):
        return "nothing is marked"
    asks = not set(USUAL).isdisjoint(page.xpath("//form[@action=$address]//@name", address=address))
    return "the text is not shown again" if how == "too long" and asks and TOO_LONG not in answer.text else ""


@pytest.mark.parametrize("route", sample_cases(COMMANDS, "invalid input", every=3), ids=lambda route: route.endpoint)
def test_no_command_ends_on_a_bare_page_or_cuts_what_was_typed(permission_site: PermissionSite, route: Route) -> None:
    found = sender(permission_site, route)
    if found is None:
        assert not any(line.answers.get(ExpectedResponse.YES, set()) - {ANONYMOUS} for line in route.lines), (
            "nobody was found"
        )
        return
    who, address, thing = found
    faults = {}
    page = {"proof_from": address} if "GET" in methods_at(permission_site, address) else {}  # as a browser names it
    if route.endpoint in {"surveys.delete", "stakeholders.remove"}:
        page = {"proof_from": address.rpartition("/")[0]}
    if route.endpoint == "invitations.walk_in":
        page = {"proof_from": address.replace("/walk-ins", "/door")}
    if not page and address.startswith("/partnerships/"):
        page = {"proof_from": "/partnerships/1"}
    if not page and any(part in address for part in ("/topics/", "/confirmations/", "/checks/")):  # on the parent page
        page = {"proof_from": address.rpartition("/")[0]}
    for how in wrong_forms(form_of(permission_site, who, route.endpoint, thing)):
        form = wrong_forms(form_of(permission_site, who, route.endpoint, thing))[how]  # files are read once
        answer = permission_site.ask(who.name, "POST", address, {**form, **page})
        if fault := fault_of(permission_site, answer, address, how):
            faults[how] = f"{answer.status_code}: {fault}"
        if permission_site.has_changed():
            permission_site.restore()
    if route.endpoint not in SIGNED_OTHERWISE and is_sampled(route.endpoint, every=4):  # refused before any view
        stale = {
            **form_of(permission_site, who, route.endpoint, thing),
            "csrf_token": permission_site.old_tokens[who.name],
        }
        answer = permission_site.send(who.name, "POST", address, stale, headers={"Referer": "http://localhost/tasks"})
        if answer.status_code != 400 or "data-error-message" in answer.text or permission_site.has_changed():
            faults["stale token"] = str(answer.status_code)

    assert faults == {}
