"""Two administrators create a service account, and one revokes it."""

from playwright.sync_api import expect

from tests.support.imports.import_cases import ADMIN, SECOND
from tests.support.pages.browser import assert_accessible, overflow, served, sign_in
from tests.support.product import Product


def test_from_the_request_to_the_revocation(sqlite_url, tmp_path, phone, desk, request):
    product = Product(sqlite_url, tmp_path)
    request.addfinalizer(product.close)
    with served(product.app) as address:
        sign_in(phone, address, person=ADMIN)
        phone.goto(f"{address}/service-accounts")
        phone.click("main .btn-primary")
        phone.fill("[name='v:name']", "ระบบสารบรรณ")
        phone.fill("[name='v:responsible']", "กลุ่มงานสารสนเทศ")
        phone.select_option("[name='v:unit']", "TH-52")
        phone.get_by_label("อ่านข้อมูลแผน").check()
        assert_accessible(phone, "service-account-new")
        with phone.expect_navigation():
            phone.click("main .btn-primary")

        sign_in(desk, address, person=SECOND)
        desk.goto(f"{address}/approvals")
        desk.get_by_role("link", name="ระบบสารบรรณ").click()
        expect(desk.get_by_text("อ่านข้อมูลแผน (plans)")).to_be_visible()
        assert_accessible(desk, "service-account-approval")
        with desk.expect_navigation():
            desk.click("main button.btn-primary")

        phone.goto(f"{address}/service-accounts")
        assert overflow(phone) <= 0
        phone.get_by_role("button", name="สร้างโทเค็น").click()
        headers = {"Authorization": f"Bearer {phone.inner_text('main code')}"}
        assert_accessible(phone, "service-account-token")
        assert phone.request.get(f"{address}/api/v1/plans", headers=headers).status == 200

        desk.goto(f"{address}/service-accounts")
        desk.click("main summary")
        assert_accessible(desk, "service-accounts")
        desk.get_by_role("button", name="ยกเลิกบัญชีทันที").click()
        expect(desk.get_by_text("ยกเลิกบัญชีแล้ว")).to_be_visible()
        assert phone.request.get(f"{address}/api/v1/plans", headers=headers).status == 401
