"""S4: every change needs the session's CSRF token, and read-only requests do not change the database."""

from __future__ import annotations

import io
from collections.abc import Iterator
from typing import Any, Final

import pytest
from flask import Flask
from werkzeug.test import TestResponse

from saanphaen.web.core.http.csrf_tokens import token_signer
from saanphaen.web.core.permissions.access_terms import AccessTarget, Route
from saanphaen.workflows.plans.documents.models import PrintedFile
from saanphaen.workflows.plans.models import FileRead
from tests.support.files.word_files import document, p
from tests.support.security.permission_requests import form_of
from tests.support.security.permissions import LAMPANG, PermissionSite
from tests.support.security.route_requests import WRITES, able, addressed, methods_at, name_of
from tests.support.speedups.sampling import sample_cases
from tests.support.web_areas import ROUTES

READS: Final = [route for route in ROUTES if route.method == "GET"]
WITH_A_TRACE: Final = [route for route in READS if route.trace is not None]
"""That the others write nothing at all is seen by test_access_table.py, whoever asks."""
LEFT_BY_READING: Final = {
    # When a session was last used: it ends after a while without use. Once a minute at most, in a row of its own.
    ("web_session", "last_seen_at"),
}
LEFT_BY_FOLLOWING: Final = {("note_notification", "read_at")}  # Route.trace says so on the auditors' page
LEFT_BY_DOWNLOADING: Final = {("plan_file_read", column.name) for column in FileRead.__table__.columns}
LEFT_BY_PRINTING: Final = {("paper_printed_file", column.name) for column in PrintedFile.__table__.columns}
LEFT_BY_ANALYTICS: Final = {
    (name, column.name)
    for name, table in FileRead.metadata.tables.items()
    if name.startswith("analytics_")
    for column in table.columns
}
LEFT_BY: Final = {
    **dict.fromkeys(("analytics.index", "analytics.cases", "analytics.export"), LEFT_BY_ANALYTICS),
    "notifications.follow": LEFT_BY_FOLLOWING,
    "findings.pins": LEFT_BY_DOWNLOADING,
    "ranking.sealed": LEFT_BY_DOWNLOADING,
    "confirmations.download": LEFT_BY_DOWNLOADING,
    "committees.pack": LEFT_BY_DOWNLOADING,
    "proposals.evidence_file": LEFT_BY_DOWNLOADING,
    "findings.summary": LEFT_BY_DOWNLOADING,
    "findings.compare": LEFT_BY_DOWNLOADING,
    "documents.download": LEFT_BY_DOWNLOADING,
    "documents.letter": LEFT_BY_DOWNLOADING,  # of a draft; that of a finished task is kept, too
    "plan_exchange.download_file": LEFT_BY_DOWNLOADING,
    "plans.content.show": LEFT_BY_DOWNLOADING,
    "plans.files.download": LEFT_BY_DOWNLOADING,
    "plans.publication.download": LEFT_BY_DOWNLOADING,
    "plans.returns.download": LEFT_BY_DOWNLOADING,
    "feeds.feed": {("note_address", "used_at")},
}
WITHOUT_PREPARED_RECORD: Final = {
    "ranking.sealed",
    "imports.show",
    "imports.rejected",
    "imports.confirm_undo",
    "opinions.list_show",
    "public.answer",
    "public.generated_book",
    "public.image",
    "public.plan_image",
    "public.read_plan",
    "public.report_file",
    "paper_records.record",
    "plan_exchange.download_file",
    "plan_exchange.edition",
    "projects.overview",
    "projects.show",
    "projects.remove_form",
    "projects.list_show",
    "projects.list_returned",
    "projects.text_show",
    "projects.show_offer",
}
"""The fixture has no object for these routes, so they answer 404. A test below reads a project, a list and an offer."""
NOTHING_TO_SHOW: Final = {"findings.pins": 409, "processes.step_dialog": 422}
"""Refused, as the access table says: the fixture has no national decision on content, and the URL names no step."""


def forged(permission_site: PermissionSite, who: str) -> dict[str, str | None]:
    """Return tokens that are none of the own session; None is not sent at all."""
    elsewhere = Flask("elsewhere")
    elsewhere.secret_key = "another secret of forty characters, at least"
    signed = token_signer(elsewhere).dumps("x")
    assert isinstance(signed, str)
    return {
        "without": None,
        "empty": "",
        "foreign": permission_site.tokens["home-cabinet"],
        "of a visitor": permission_site.tokens["anonymous" if who != "anonymous" else "no-position"],
        "old": permission_site.old_tokens[who],
        "cut": permission_site.tokens[who][:-1],
        "signed elsewhere": signed,
    }


@pytest.mark.parametrize("route", WRITES, ids=name_of)
def test_nothing_is_done_without_the_token_of_the_own_session(permission_site: PermissionSite, route: Route) -> None:
    who, address, _form = addressed(permission_site, route)
    answers = {}

    without, *others = forged(permission_site, who.name).items()
    for name, token in (without, *sample_cases(others, route.endpoint, every=3)):  # one guard reads them for all views
        typed = form_of(permission_site, who, route.endpoint, able(route)[1])  # anew each time: files are read once
        answers[name] = permission_site.send(who.name, "POST", address, {**typed, "csrf_token": token}).status_code
    in_address = f"{address}?csrf_token={permission_site.tokens[who.name]}"
    answers["in the address"] = permission_site.send(who.name, "POST", in_address, {}).status_code
    foreign = {"X-CSRFToken": permission_site.tokens["home-cabinet"]}
    answers["foreign, as a header"] = permission_site.send(who.name, "POST", address, {}, headers=foreign).status_code

    assert set(answers.values()) == {400}, answers
    assert not permission_site.has_changed()


def test_the_token_counts_over_https_only_from_a_page_of_our_own(permission_site: PermissionSite) -> None:
    secure = {"base_url": "https://plans.example", "headers": {"Referer": "https://evil.example/tasks"}}
    ours = {"base_url": "https://plans.example", "headers": {"Referer": "https://plans.example/tasks"}}

    assert permission_site.ask("home-governor", "POST", "/preferences/shortcuts", {}, **secure).status_code == 400
    assert permission_site.ask("home-governor", "POST", "/preferences/shortcuts", {}, **ours).status_code == 303
    for status, headers in (
        (303, {"Origin": "https://plans.example"}),
        (303, {"Origin": "null", "Sec-Fetch-Site": "same-origin"}),
        (400, {"Origin": "https://other.example", "Sec-Fetch-Site": "same-origin"}),
        (400, {"Origin": "null", "Sec-Fetch-Site": "same-site"}),
        (400, {}),
    ):
        without_referer = secure | {"headers": headers}
        assert (
            permission_site.ask("home-governor", "POST", "/preferences/shortcuts", {}, **without_referer).status_code
            == status
        )


@pytest.mark.parametrize(
    ("route", "method"),
    [
        pytest.param(route, method, id=f"{method}-{route.endpoint}")
        for method, routes in (
            ("GET", WITH_A_TRACE),
            ("HEAD", sample_cases(READS, "HEAD", every=6)),
        )  # one view answers both
        for route in routes
    ],
)
def test_reading_leaves_the_database_as_it_was(permission_site: PermissionSite, route: Route, method: str) -> None:
    who, address, _form = addressed(permission_site, route)
    allowed = LEFT_BY_READING | (LEFT_BY[route.endpoint] if route.trace is not None else set())
    permission_site.product.clock.advance(minutes=3)
    before = permission_site.dump()

    answer = permission_site.ask(who.name, method, address)
    if method == "GET" and "Content-Disposition" in answer.headers:
        allowed = allowed | LEFT_BY_PRINTING  # the file's hash, which names no reader
    permission_site.product.clock.advance(minutes=-3)

    is_there = {line.target for line in route.lines} != {
        AccessTarget.UNKNOWN
    }  # of what this installation has not set up
    is_there = is_there and route.endpoint not in WITHOUT_PREPARED_RECORD
    refusal = NOTHING_TO_SHOW.get(route.endpoint)
    expected = {refusal} if refusal else {200, 204, 303} if is_there else {404}
    assert answer.status_code in expected
    assert method == "GET" or answer.text == ""
    assert set(differences(permission_site, before)) <= allowed


def test_reading_a_project_a_list_or_an_offer_leaves_the_database_as_it_was(permission_site: PermissionSite) -> None:
    who, plan = "home-province_strategy", f"/plans/{LAMPANG}"
    project = permission_site.ask(who, "POST", f"{plan}/projects", {"name": "ฝาย"}).location
    file = io.BytesIO(permission_site.ask(who, "GET", f"{plan}/export").data)
    sent = permission_site.ask(who, "POST", f"{plan}/import", {"file": (file, "a.xlsx")}).location
    listed = io.BytesIO("ชื่อโครงการ,งบประมาณ 2571\nสระ,500000\n".encode())
    theirs = permission_site.ask(who, "POST", f"{plan}/import", {"file": (listed, "b.csv")}).location
    text = permission_site.ask(
        who, "POST", f"{plan}/import/text", {"file": (io.BytesIO(document(p("ก"))), "c.docx")}
    ).location
    permission_site.ask(who, "POST", f"{plan}/offers", {"uid": project.rpartition("/")[2], "note": "น้ำ"})
    before = permission_site.dump()
    (offer,) = (row[permission_site.columns("content_offer").index("id")] for row in before["content_offer"])

    for reader, its in ((who, plan), ("home-cluster_office", plan.replace("TH-52", "NU1"))):
        for address in (f"{its}/offers", f"{its}/offers/{offer}"):
            shown = permission_site.ask(reader, "GET", address)
            assert (shown.status_code, "ฝาย" in shown.text) == (200, True), address
    for address in (project, f"{project}/remove", text, sent, f"{sent}/returned"):
        assert permission_site.ask(who, "GET", address).status_code == 200, address
    assert permission_site.ask(who, "GET", theirs).status_code == 200
    assert set(differences(permission_site, before)) <= LEFT_BY_READING


@pytest.mark.parametrize(
    "route", sample_cases(ROUTES, "methods", every=12), ids=name_of
)  # the router is the same for all
def test_no_other_method_and_no_header_makes_an_address_do_more(permission_site: PermissionSite, route: Route) -> None:
    who, address, _form = addressed(permission_site, route)
    rules = list(permission_site.product.app.url_map.iter_rules())
    matched = {method for rule in rules if rule.endpoint == route.endpoint for method in rule.methods or ()}
    shared = {"POST", "GET"} if {"GET", "POST"} <= methods_at(permission_site, address) else matched

    others = sorted({"PUT", "PATCH", "DELETE", "TRACE", "PROPFIND", "GET", "POST"} - shared - matched)
    assert not methods_at(permission_site, address).intersection(others)
    turn = others[
        ROUTES.index(route) % len(others)
    ]  # the router refuses all of them alike: each address is asked with one
    assert permission_site.ask(who.name, turn, address).status_code == 405, turn
    asked = permission_site.ask(who.name, "OPTIONS", address)
    assert asked.status_code == 200
    assert asked.text == ""
    plain = permission_site.ask(who.name, "GET", address)
    overridden = dict.fromkeys(("X-HTTP-Method-Override", "X-HTTP-Method", "X-Method-Override"), route.method)
    in_address = f"{address}?_method={route.method}&csrf_token={permission_site.tokens[who.name]}"
    tricked = permission_site.ask(who.name, "GET", in_address, headers=overridden)  # by whichever of them
    assert tricked.status_code == plain.status_code
    if route.trace is None:
        assert not permission_site.has_changed() or permission_site.kept_only_a_hash(plain)


def differences(permission_site: PermissionSite, before: dict[str, list[tuple[Any, ...]]]) -> Iterator[tuple[str, str]]:
    """Yield the columns in which rows differ; a new or missing row differs in all of its columns."""
    after = permission_site.dump()
    for table, rows in after.items():
        if rows == before[table]:
            continue
        columns = permission_site.columns(table)
        if len(rows) != len(before[table]):
            yield from ((table, column) for column in columns)
            continue
        for old, new in zip(before[table], rows, strict=True):
            yield from ((table, column) for column, one, other in zip(columns, old, new, strict=True) if one != other)


def test_the_comparison_of_databases_finds_a_changed_cell_and_a_new_row(permission_site: PermissionSite) -> None:
    before = permission_site.dump()

    answer: TestResponse = permission_site.ask("home-governor", "POST", "/notifications/read", {})

    assert answer.status_code == 303
    assert set(differences(permission_site, before)) == LEFT_BY_FOLLOWING
    permission_site.ask("anonymous", "POST", "/sign-in", {"login": "nobody", "password": "x"})
    assert {table for table, _column in differences(permission_site, before)} > {"note_notification"}
