"""A planner subscribes to datasets, imports one and declines another."""

from playwright.sync_api import expect

from saanphaen.web.data.subscriptions.transport import CheckedTransport
from saanphaen.workflows.data.subscriptions.job import SubscriptionRefresher
from tests.support.pages.browser import assert_accessible, served, sign_in
from tests.support.product import Product
from tests.support.servers.ckan import LOOPBACK, ckan_site

TABLE = "จังหวัด,ปี,จำนวน,หน่วย\nลำปาง,2564,120,แห่ง\nลำปาง,2565,130,แห่ง\n"


def test_from_the_address_to_the_imported_values(sqlite_url, tmp_path, phone, request):
    page, product = phone, Product(sqlite_url, tmp_path, ckan_hosts=LOOPBACK)
    request.addfinalizer(product.close)
    with ckan_site() as site, served(product.app) as address:
        site.publish("hotels", site.resource("โรงแรม.csv", TABLE), title="จำนวนโรงแรม")
        files = site.resource("วัด.csv", TABLE), site.resource("เก่า.csv", "<html>"), site.resource("รายงาน.pdf")
        site.publish("temples", *files, title="จำนวนวัด")
        sign_in(page, address, person=product.holder("province_strategy@TH-52").actor.id)
        page.goto(f"{address}/data/subscriptions")
        page.fill("#address", site.url)
        page.keyboard.press("Enter")
        page.get_by_role("button", name="เลือกทุกชุดข้อมูลในหน้านี้").click()
        expect(page.locator("[name=dataset]:checked")).to_have_count(2)
        assert_accessible(page, "subscriptions-pick")
        page.click("[name=subscribe]")
        expect(page.get_by_text("รอระบบตรวจ")).to_have_count(2)

        SubscriptionRefresher(product.engine, CheckedTransport(LOOPBACK)).run_due()
        page.wait_for_selector("#review-all")
        assert_accessible(page, "subscriptions-list")
        page.click("#review-2")
        page.click("[name=decline]")
        expect(page.get_by_text("ไม่รับข้อมูลครั้งล่าสุด")).to_be_visible()
        assert_accessible(page, "subscriptions-show")

        page.goto(f"{address}/data")
        page.get_by_text("ชุดข้อมูลที่ติดตาม 1 ชุด").click()
        page.click("#review-1")
        page.click("[data-import] .btn-primary")
        page.locator("[data-imported]").get_by_text("จำนวนโรงแรม").click()
        expect(page.locator(f"a[href='{site.url}/dataset/hotels']").first).to_be_visible()
