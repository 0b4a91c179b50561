"""The auditor reads who changed who may, and what was decided on which papers: on pages, in Excel and in the export."""

from __future__ import annotations

import csv
import io
import zipfile
from pathlib import Path

from lxml import html
from openpyxl import load_workbook
from sqlalchemy import select

from engine import Actor
from tests.acceptance.story import LETTER, MEETING
from tests.support.bodies import Bodies
from tests.support.product import Product
from tests.support.web import Browser
from tests.web.for_two.conftest import FIRST, SECOND
from tests.web.for_two.test_authority_for_two import AUDITOR, DEPUTY, GOVERNOR, POSITION, SLIP, kept, name, order
from tests.web.test_audit_page import found, search
from tests.web.test_plan_pages import words
from web.audit import views
from workflows.organization.acting import withdraw_order
from workflows.organization.models import ActingOrder, Person
from workflows.plans.models import PlanFile

UNIT = "TH-52"


def test_an_order_and_what_was_signed_by_it_stand_with_all_names(sqlite_url: str, tmp_path: Path, monkeypatch) -> None:
    product = Product(sqlite_url, tmp_path)
    story = Bodies(product, tmp_path / "files")
    story.open_cycle(UNIT)
    story.to_committee(UNIT)
    story.do("committee_resolution", MEETING, "approve", unit=UNIT)
    product.for_two()
    with product.engine.unit_of_work() as uow:
        orders = select(ActingOrder.id).where(ActingOrder.position == f"governor@{UNIT}")
        for earlier in uow.session.scalars(orders).all():
            withdraw_order(uow.session, earlier, end=uow.now, reason="กลับมาแล้ว", actor=uow.actor)
    story.pass_days(1)
    today = product.day()
    dates = {
        f"v:{field}:{part}": str(value)
        for field in ("dated", "start")
        for part, value in (("day", today.day), ("month", today.month), ("year", today.year + 543))
    }
    asked = product.browser(FIRST).post(POSITION, order(DEPUTY) | dates | {"v:kind": "in_place"})
    assert asked.status_code == 303, html.fromstring(asked.text).xpath('string(//*[@class="error-summary"])')
    product.browser(SECOND).post(f"{asked.location}/approved")
    (number,) = kept(product, select(ActingOrder.id).where(ActingOrder.number == "77/2569"))
    capacity, key = f"governor@{UNIT}#{number}", story.key(UNIT)
    task = story.task("sign_submission", UNIT)
    product.engine.complete(task.id, LETTER | {"outcome": "sign"}, Actor(DEPUTY, capacity), outcome="sign")
    book = kept(product, select(PlanFile).order_by(PlanFile.id))[0]
    product.browser(GOVERNOR).get(f"/plans/{key}/files/{book.id}").close()
    auditor = product.browser(AUDITOR)
    asker, approver, deputy = (name(product, one) for one in (FIRST, SECOND, DEPUTY))

    (line,) = search(auditor, "/authority", act="acting_order", person=SECOND)
    assert all(part in line for part in (deputy, "77/2569", f"{asker} · ผู้อนุมัติ: {approver}", capacity))
    whole = [row[2:] for row in _sheet(auditor, "/audit/authority")]
    monkeypatch.setattr(views, "_AT_ONCE", 7)
    assert [row[2:] for row in _sheet(auditor, "/audit/authority")] == whole, "no line is lost between pages"

    signed = next(row for row in _sheet(auditor, "/audit") if deputy in row[6] and row[7])
    assert f"{asker} ผู้อนุมัติ: {approver}" in signed[6]
    assert all(part in signed[7] for part in ("ฉบับที่ 1", book.name, book.sha256))
    for page in (f"/cycles/{story.cycle}/decisions", f"/plans/{key}?tab=documents"):
        told = words(auditor.get(page).text)
        assert f"{deputy} รองผู้ว่าราชการจังหวัด รักษาราชการแทน ผู้ว่าราชการจังหวัดลำปาง" in told, page
        assert "77/2569" in told, page

    with auditor.post("/audit/export") as answer, zipfile.ZipFile(io.BytesIO(answer.data)) as packed:
        terms = list(csv.DictReader(packed.read("authority.csv").decode("utf-8-sig").splitlines()))
        people = packed.read("people.csv").decode("utf-8-sig")
    (told,) = (one for one in terms if one["capacity"] == capacity)
    assert [told[one] for one in ("person", "number", "asked_by", "approved_by")] == [DEPUTY, "77/2569", FIRST, SECOND]
    assert approver in people

    auditor.post("/audit/check")
    report = html.fromstring(auditor.get(f"/audit/plans/{key}").text)
    parts = {one.get("aria-labelledby"): one.text_content() for one in report.xpath("//main//section")}
    assert deputy in parts["decisions-title"]
    assert not report.xpath('//*[@id="differences"]')
    assert book.sha256 in parts["files-title"]
    assert name(product, GOVERNOR) in parts["readers-title"]
    assert auditor.get("/audit/plans/none/TH-52").status_code == 404
    product.close()


def test_invitations_are_on_record(two: Product, first: Browser) -> None:
    with two.engine.unit_of_work() as uow:
        uow.session.add(Person(id="new", name="นางอรทัย ใจดี"))
    assert first.post("/users/invite", {**SLIP, "person": "new"}).status_code == 200

    (line,) = found(two.browser(AUDITOR).get("/audit/accounts"))

    assert all(part in line for part in ("เชิญเข้าใช้งานด้วยใบแจ้งลิงก์", "นางอรทัย ใจดี", name(two, FIRST)))


def _sheet(auditor: Browser, address: str) -> list[tuple]:
    sheet = load_workbook(io.BytesIO(auditor.get(f"{address}?sheet=1").data)).active
    return list(sheet.iter_rows(min_row=2, values_only=True))
