"""Deadline exports have Thai headings and real dates, and prevent formula injection."""

from __future__ import annotations

import csv
import datetime as dt
import io
from collections.abc import Iterator

import pytest
from flask import Flask
from openpyxl import load_workbook

from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value
from tests.support.product import Product
from tests.support.web import Browser

EVIL = ['=HYPERLINK("http://x")', "+1", "-1+2", "@SUM(A1)", "\t=1", "＝1+1", "ปกติ", 'a"b,\nc', "\x00\x07x"]


@pytest.fixture(scope="module")
def browser(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    folder = tmp_path_factory.mktemp("files")
    product = Product(f"sqlite:///{folder / 'product.db'}", folder)
    product.open_cycle(["TH-52"])
    product.clock.advance(days=21)
    browser = Browser(product.app.test_client())
    browser.post("/demo/switch", {"person": "demo-th52-head"})
    yield browser
    product.close()


def sheet(rows: list[list[Value]]) -> ExportSheet:
    return ExportSheet("กำหนดเวลา", ["งาน", "ครบกำหนด"], rows)


def test_text_is_never_a_formula_in_csv() -> None:
    with Flask("x").test_request_context():
        data = download_sheet(sheet([[text, None] for text in EVIL]), "csv").get_data()

    assert data.startswith(b"\xef\xbb\xbf")
    rows = list(csv.reader(io.StringIO(data.decode("utf-8-sig"), newline="")))
    assert rows[0] == ["งาน", "ครบกำหนด"]
    assert not [row[0] for row in rows[1:] if row[0].startswith(("=", "+", "-", "@", "\t", "＝"))]
    assert rows[8][0] == 'a"b,\nc'


def test_text_is_never_a_formula_in_xlsx_and_dates_are_dates() -> None:
    with Flask("x").test_request_context():
        data = download_sheet(sheet([[text, dt.date(2026, 3, 9)] for text in EVIL]), "xlsx").get_data()

    page = load_workbook(io.BytesIO(data)).active
    assert page is not None
    cells = list(page.iter_rows(min_row=2))
    assert {row[0].data_type for row in cells} == {"s"}
    assert cells[0][0].value == EVIL[0]
    assert {row[1].value for row in cells} == {dt.datetime(2026, 3, 9)}  # noqa: DTZ001 (a day, as spreadsheets keep it)


@pytest.mark.parametrize("part", ["late", "calendar", "map", "rates", "causes"])
def test_every_part_is_a_file_of_both_kinds(browser: Browser, part: str) -> None:
    query = "?month=2026-03&show=all"

    text = browser.get(f"/deadlines/{part}.csv{query}")
    book = browser.get(f"/deadlines/{part}.xlsx{query}")

    rows = list(csv.reader(io.StringIO(text.get_data().decode("utf-8-sig"), newline="")))
    page = load_workbook(io.BytesIO(book.get_data())).active
    assert page is not None
    assert len(rows) > 1
    assert page.max_row == len(rows)
    assert [cell.value for cell in page[1]] == rows[0]
    assert "filename*=UTF-8''%E0" in text.headers["Content-Disposition"]


def test_a_file_holds_what_its_page_shows(browser: Browser) -> None:
    rows = list(csv.DictReader(io.StringIO(browser.get("/deadlines/late.csv").get_data().decode("utf-8-sig"))))

    assert [(row["ขั้นตอน"], row["ครบกำหนด"], row["เกินกำหนด (วันทำการ)"]) for row in rows] == [
        ("วางแผนงาน", "2026-03-09", "10")
    ]
    assert [(row["คาดว่าเสร็จภายใน"], row["จำนวนกรณีที่ผ่านมา"]) for row in rows] == [("", "0")], "the forecast, too"
    assert browser.get("/deadlines/late.pdf").status_code == 404
