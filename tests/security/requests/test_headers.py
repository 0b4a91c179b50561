"""Every response has security and cache headers, and exports prevent spreadsheet formula injection.

Here over https; test_access_table.py checks the same of all that it is answered over http.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask
from werkzeug.test import TestResponse

from tests.support.plans.drafting import LAMPANG, open_drafting, prepare_drafting
from tests.support.product import Product
from tests.support.security.route_urls import addresses
from tests.support.speedups.sampling import sample_cases
from tests.support.web import Browser

SECURE = "https://localhost"
FORBIDDEN_IN_POLICY = (
    "unsafe-inline",
    "unsafe-eval",
    "unsafe-hashes",
    "*",
    "http:",
    "https:",
    "blob:",
    "strict-dynamic",
)
OF_A_DOWNLOAD = {"default-src": "'none'", "frame-ancestors": "'none'", "sandbox": ""}
FEATURES = ("camera=()", "geolocation=()", "microphone=()")


@pytest.fixture(scope="module")
def product(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Product]:
    """The plan of Lampang at its draft."""
    folder = tmp_path_factory.mktemp("headers")
    product = open_drafting(prepare_drafting(sqlite_template, folder), folder)
    yield product
    product.close()


def _signed_in(product: Product, office: str) -> Browser:
    return product.browser(product.holder(office).actor.id)


def _addresses(app: Flask) -> Iterator[tuple[str, str]]:
    """Yield method and address of everything that can be asked, with ids that may exist or not."""
    cycle, unit = LAMPANG.split("/")
    usual = {"cycle": cycle, "code": cycle, "unit": unit, "filename": "mark.svg", "name": "x.form"}
    for _rule, address in addresses(app, usual):
        for method in ("GET", "POST", *sample_cases(("HEAD", "PUT", "DELETE", "OPTIONS"), address, every=4)):
            yield method, address
    yield from (("GET", address) for address in ("/nowhere", "/static/nowhere.js", "/plans/a/b/files/1/../x", "/%00"))


def _policy(answer: TestResponse) -> dict[str, str]:
    parts = [part.strip().partition(" ") for part in answer.headers["Content-Security-Policy"].split(";")]
    return {name: value for name, _, value in parts}


def check_headers(answer: TestResponse, *, secure: bool) -> None:
    headers, what = answer.headers, f"{answer.request.method} {answer.request.path}"
    policy = _policy(answer)
    assert policy.get("frame-ancestors") == "'none'", what
    assert policy.get("object-src", policy.get("default-src")) == "'none'", what
    assert policy.get("script-src", policy.get("default-src")) in {"'self'", "'none'"}, what
    if policy != OF_A_DOWNLOAD:
        assert policy.get("base-uri") in {"'self'", "'none'"}, what
        assert policy.get("form-action") in {"'self'", "'none'"}, what
    loosened = policy.pop("style-src-attr", "")  # the editor of diagrams aligns its menus so; never a style sheet
    assert not loosened or (loosened == "'unsafe-inline'" and re.search(r"/processes/drafts/\d+/edit", what)), what
    assert not [word for value in policy.values() for word in value.split() if word in FORBIDDEN_IN_POLICY], what
    assert headers["X-Content-Type-Options"] == "nosniff", what
    assert headers["Referrer-Policy"] in {"same-origin", "no-referrer"}, what
    is_check_in = answer.status_code == 200 and answer.request.path.endswith("/door")  # it scans QR codes
    features = ("camera=(self)", *FEATURES[1:]) if is_check_in else FEATURES
    assert all(feature in headers["Permissions-Policy"] for feature in features), what
    assert headers["Cross-Origin-Opener-Policy"] == "same-origin", what
    assert headers["Cross-Origin-Resource-Policy"] == "same-origin", what
    assert ("Strict-Transport-Security" in headers) is secure, what
    assert "Access-Control-Allow-Origin" not in headers, what
    assert "Server" not in headers or "Python" not in headers["Server"], what
    if "public" in headers.get("Cache-Control", ""):
        is_for_all = answer.request.path.startswith("/p/") and headers["Cache-Control"] == "public, max-age=60"
        assert is_for_all or answer.request.path == "/static/mark.svg", "caches keep built files and public pages"
        assert answer.status_code in {200, 304}, what
        assert "Set-Cookie" not in headers, f"{what}: a cache would hand the cookie to others"
        assert b"csrf" not in answer.data, what
    elif answer.mimetype == "text/calendar" and answer.request.path.startswith("/feeds/"):
        assert headers["Cache-Control"] == "private, max-age=900", what
    else:
        assert headers["Cache-Control"] == "no-store", what
    for cookie in headers.getlist("Set-Cookie"):
        assert "HttpOnly" in cookie, what
        assert "SameSite=Lax" in cookie or "SameSite=Strict" in cookie, what
        assert ("Secure" in cookie) or not secure, what


def test_every_answer_to_a_visitor_has_its_headers(product: Product) -> None:
    client, asked = product.app.test_client(), list(_addresses(product.app))

    statuses, kept = set(), set()
    for method, address in asked:
        with client.open(address, method=method, base_url=SECURE) as answer:
            statuses.add(answer.status_code)
            check_headers(answer, secure=True)
            kept |= {address} if "public" in answer.headers["Cache-Control"] else set()

    assert {one for one in kept if not one.startswith("/p/")} == {"/static/mark.svg"}
    assert len(asked) > 300
    assert {200, 404, 405} <= statuses
    assert max(statuses) < 500


def test_what_was_deployed_is_saved_and_never_shown(product: Product) -> None:
    admin = _signed_in(product, "system_admin@TH")
    with product.engine.reading() as read:
        definition = read.deployments.latest("provincial-plan")
        names = read.deployments.resources(definition.id)

    for name in names:
        answer = admin.get(f"/processes/{definition.id}/files/{name}")
        assert answer.status_code == 200
        assert answer.headers["Content-Disposition"].startswith("attachment")
    assert names


def test_every_page_has_its_headers_and_tables_come_from_where_cells_are_made_harmless(product: Product) -> None:
    """An export that is new here must use `workflows.core.spreadsheets` (C5, 1.2.10)."""
    admin = _signed_in(product, "system_admin@TH")
    wanted = {"Accept": "text/csv, application/vnd.ms-excel, */*;q=0.1"}
    kinds: dict[str, set[str]] = {}
    for method, address in _addresses(product.app):
        if method == "GET":
            with admin.client.get(address, base_url=SECURE, headers=wanted) as answer:
                assert answer.status_code < 500, address
                check_headers(answer, secure=True)
                kinds.setdefault(answer.mimetype, set()).add(address)

    tables = {kind: found for kind, found in kinds.items() if "csv" in kind or "excel" in kind or "spreadsheet" in kind}
    assert {address.split("/")[1] for found in tables.values() for address in found} <= {"deadlines", "holidays"}
    assert "text/html" in kinds
