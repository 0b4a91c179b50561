"""Sample staff lists, and the steps that import them through the pages."""

from __future__ import annotations

import io
from collections.abc import Sequence
from typing import Any

from openpyxl import Workbook
from sqlalchemy import func, select

from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.capacities import holders_of
from tests.support.product import Product
from tests.support.web import Browser

SECRETARY = (8, "นายเลข ประชุมดี", "เลขานุการ ก.บ.จ.", "สำนักงานจังหวัดน่าน")
GOOD = (
    (1, "นายก้อง สมมติ", "นักวิชาการเกษตร", "สนง.เกษตร จ.น่าน", "kong@nan.example", "1/10/2567", None),
    (2, "นางสาวบุญ สมมติ", "นักวิเคราะห์นโยบายและแผน", "กลุ่มงานยุทธศาสตร์ฯ", None, "1/10/2567", "30/9/2570"),
)
NAN = "/people/import/TH-55"
HEADS = ("ลำดับ", "ชื่อ - สกุล", "ตำแหน่ง", "สังกัด", "อีเมล", "ตั้งแต่วันที่", "ถึงวันที่")
DRIVER = (3, "นายรถ สมมติ", "พนักงานขับรถยนต์", "สนง.เกษตร จ.น่าน", None, None, None)
CLERK = (4, "นายสาร สมมติ", "เจ้าพนักงานธุรการ", "สนง.เกษตร จ.น่าน", None, None, None)
HEAD = (5, "นายใหญ่ สมมติ", "หัวหน้าสำนักงานจังหวัด", "สำนักงานจังหวัดน่าน", None, None, None)
UNCLEAR = (3, "นายกล้า สมมติ", "=หัวหน้าหน่วย", "หน่วยเฉพาะกิจ", None, "1/10/2567", None)


def officers(count):
    names = [f"นาย{a}า{b}ี {b}ู{a}ะทดลอง" for a in "กขคงจชดตทนบ" for b in "ปพฟมยรลวสหอ"]
    return [(10 + at, name, *GOOD[0][2:4], f"p{at}@nan.example") for at, name in enumerate(names[:count])]


def fields(page: str) -> dict[str, Any]:
    """Return what the page's form would send as it stands."""
    import lxml.html

    (form,) = lxml.html.fromstring(page).xpath("//form[.//input[@name='seen']]")
    found: dict[str, list[str]] = {}
    for name, value in form.form_values():
        found.setdefault(name, []).append(value)
    return found


def send(browser: Browser, content: bytes, name: str = "บุคลากร.xlsx", address: str = NAN) -> Any:
    return browser.post(address, {"file": (io.BytesIO(content), name)}, content_type="multipart/form-data")


def workbook(*rows: Sequence[object], heads: Sequence[object] = HEADS) -> bytes:
    """Write a list; what begins like a formula is a text."""
    book = Workbook()
    page = book.active
    assert page is not None
    for row in (heads, *rows):
        page.append(row)
    for cell in (cell for row in page.iter_rows() for cell in row if cell.data_type == "f"):
        cell.data_type = "s"
    written = io.BytesIO()
    book.save(written)
    return written.getvalue()


def request_import(browser, *rows):
    address = send(browser, workbook(*rows)).location
    asked = browser.post(address, {**fields(browser.get(address).text), "act": "take"}).location
    assert asked.startswith("/approvals/")
    return asked


def people(product: Product) -> int:
    with product.engine.reading() as read:
        return read.session.scalar(select(func.count()).select_from(Person)) or 0


def names(product: Product, position: str) -> list[str]:
    with product.engine.reading() as read:
        return [holder.name for holder in holders_of(read.session, position, read.now)]
