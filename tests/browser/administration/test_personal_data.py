"""The personal data pages are accessible and fit two screen sizes."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect
from sqlalchemy import update

from saanphaen.workflows.organization.models import PositionAppointment
from tests.support.pages.browser import ConsoleErrors, flaws, served, sign_in
from tests.support.plans.drafting import open_drafting
from tests.support.product import Product

pytestmark = pytest.mark.browser

ADMINISTRATOR = "ผู้ดูแลระบบ"
LEFT = "demo-th51-planner"


@pytest.fixture
def product(prepared: Path, tmp_path: Path) -> Iterator[Product]:
    product = open_drafting(prepared, tmp_path)
    with product.engine.unit_of_work() as uow:
        ended = update(PositionAppointment).where(PositionAppointment.person_id == LEFT)
        uow.session.execute(ended.values(valid_to=uow.now, ended_by="x", end_reason="ย้าย"))
    product.clock.advance(minutes=1)
    yield product
    product.close()


@pytest.fixture
def site(product: Product) -> Iterator[str]:
    with served(product.app) as url:
        yield url


def test_pages_of_personal_data_are_accessible_and_within_the_width(site: str, phone: Page) -> None:
    complaints, found = ConsoleErrors(phone), []
    sign_in(phone, site, ADMINISTRATOR)

    for address in ("/my-data", "/privacy", "/privacy-requests", "/privacy/demo-th52-planner", f"/privacy/{LEFT}"):
        phone.goto(f"{site}{address}")
        found += [f"{address}: {told}" for told in flaws(phone)]
    phone.get_by_role("button", name="ลบชื่อบุคคลนี้ออก").click()
    expect(phone.get_by_text("ข้อผิดพลาด: โปรดระบุเหตุผล")).to_be_visible()
    found += [f"refused: {told}" for told in flaws(phone)]

    assert found == []
    assert complaints.serious() == []
