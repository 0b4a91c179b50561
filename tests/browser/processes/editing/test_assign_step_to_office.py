"""Both the canvas and the list editor assign a step to an office by its name."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from tests.support.pages.browser import assert_accessible, flaws, open_editor, select_element, sign_in
from tests.support.plans.signing_files import LAMPANG
from tests.support.processes.drafts import ADMIN, FILE
from tests.support.product import Product

pytestmark = pytest.mark.browser
JUSTICE, PRISON = "สำนักงานยุติธรรมจังหวัดลำปาง", "เรือนจำกลางลำปาง"


def test_both_editors_find_an_office(product: Product, address: str, desk: Page) -> None:
    admin = product.holder(ADMIN).actor
    with product.engine.unit_of_work(admin) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("provincial-plan").id, title="ร่าง")
        _justice, prison = (
            add_office(uow.session, LAMPANG, kind=UnitKind.AGENCY, name_th=name).code for name in (JUSTICE, PRISON)
        )
    sign_in(desk, address, person=admin.id)
    open_editor(desk, address, draft.id)
    select_element(desk, "analysis")
    desk.locator("[data-entry-id=role] select").select_option("agency")
    desk.get_by_label("ค้นหาหน่วยงานตามชื่อ").fill("ยุติธรรม ลำปาง")
    expect(desk.locator(".own-hit")).to_have_count(1)
    assert_accessible(desk, "office-on-canvas")
    desk.locator(".own-hit").click()
    expect(desk.locator("[data-entry-id=unit] option:checked")).to_have_text(JUSTICE)
    expect(desk.locator(".finding").filter(has_text="หากตั้งใจเช่นนั้น").first).to_be_attached()
    expect(desk.locator(".finding.is-refusing")).to_have_count(0)

    desk.goto(f"{address}/processes/drafts/{draft.id}/step?step=analysis")
    search = desk.get_by_role("combobox", name="ค้นหาหน่วยงานตามชื่อ")
    expect(search).to_have_value(JUSTICE)
    desk.locator("[name='v:role']").select_option("governor")
    expect(search).to_be_hidden()
    desk.locator("[name='v:role']").select_option("agency")
    expect(desk.locator("[name='v:unit']")).to_be_hidden()
    desk.set_viewport_size({"width": 360, "height": 740})
    search.fill("เรือนจำกลาง")
    desk.get_by_role("option", name=PRISON).click()
    assert flaws(desk) == []
    desk.locator("#step-form .btn-primary").click()
    expect(desk.get_by_text(f"({PRISON})")).to_be_visible()
    with product.engine.reading() as read:
        assert f"agency@{prison}".encode() in read.drafts.files(draft.id)[FILE]
