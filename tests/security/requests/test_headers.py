"""Every response has security and cache headers, and exports prevent spreadsheet formula injection.

Here over https; test_access_table.py checks the same of all that it is answered over http.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask

from tests.support.plans.drafting import LAMPANG, open_drafting, prepare_drafting
from tests.support.product import Product
from tests.support.security.headers import check_headers
from tests.support.security.route_urls import addresses
from tests.support.speedups.sampling import sample_cases
from tests.support.web import Browser

SECURE = "https://localhost"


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
