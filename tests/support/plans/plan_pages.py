"""The addresses of the sample plans, and the steps that upload files and take tasks on their pages."""

from __future__ import annotations

import io
from collections.abc import Sequence

from sqlalchemy import select
from werkzeug.test import TestResponse

from saanphaen.workflows.plans.models import PlanFile
from tests.support.product import Product
from tests.support.web import Browser

A_PDF = b"%PDF-1.7\n1 0 obj\n<<>>\nendobj\ntrailer\n<<>>\n%%EOF\n"
CYCLE = "FY2571-NEW"
LAMPANG = f"/plans/{CYCLE}/TH-52"
LAMPHUN = f"/plans/{CYCLE}/TH-51"
DRAFT_FORMS = "ask:provincial-plan/draft:forms"


def taken(product: Product, key: str, element: str) -> tuple[Browser, str]:
    task = product.task(key, element)
    holder = product.holder(task.candidate_groups[0]).actor
    browser = product.browser(holder.id, holder.capacity)
    browser.post(f"/tasks/{task.id}/claim")
    return browser, task.id


def send(
    browser: Browser,
    content: bytes = A_PDF,
    name: str = "เล่มแผน.pdf",
    *,
    address: str = LAMPANG,
    headers: dict[str, str] | None = None,
    **fields: str,
) -> TestResponse:
    data = {"file": (io.BytesIO(content), name), "role": "plan", **fields}
    return browser.post(f"{address}/files", data, content_type="multipart/form-data", headers=headers)


def files_of(product: Product) -> Sequence[PlanFile]:
    with product.engine.reading() as read:
        found = read.session.scalars(select(PlanFile).order_by(PlanFile.id)).all()
        read.session.expunge_all()
        return found


def fetch(browser: Browser, file: PlanFile, address: str = LAMPANG, query: str = "") -> TestResponse:
    """Download a file, wholly read and closed."""
    return browser.get(f"{address}/files/{file.id}{query}", buffered=True)


def upload(browser: Browser, address: str = LAMPANG, **fields: str) -> None:
    data = {"file": (io.BytesIO(A_PDF), "เล่มแผน.pdf"), "role": "plan", **fields}
    assert browser.post(f"{address}/files", data, content_type="multipart/form-data").status_code == 303
