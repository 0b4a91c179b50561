"""Auditors see permission changes and the documents behind decisions on pages, in Excel and in the export."""

from __future__ import annotations

import csv
import datetime as dt
import io
import zipfile
from pathlib import Path

from lxml import html
from openpyxl import load_workbook
from sqlalchemy import delete, select

from saanphaen.engine import SYSTEM, Actor
from saanphaen.web.administration.audit import views
from saanphaen.workflows.organization.models import ActingOrder, Person, RegisterCorrection
from saanphaen.workflows.organization.positions.acting_orders import withdraw_order
from saanphaen.workflows.organization.positions.corrections import FOR_AUDITORS
from saanphaen.workflows.organization.positions.term_history import record_import_operator
from saanphaen.workflows.plans.models import PlanFile
from tests.acceptance.story import LETTER, MEETING
from tests.support.administration.audit import found, search
from tests.support.core.task_forms import date_fields
from tests.support.organization.appointments import FIRST_DAY, POSITION, SLIP, kept, name, order, placed, term
from tests.support.organization.approvals import waiting
from tests.support.organization.demo_people import AUDITOR, DEPUTY, GOVERNOR, HEAD
from tests.support.organization.staffing_forms import send_staffing_form, undoing
from tests.support.pages.page_text import words
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import Product
from tests.support.web import Browser
from tests.web.organization.approvals.conftest import FIRST, SECOND

UNIT = "TH-52"


def test_an_order_and_what_was_signed_by_it_stand_with_all_names(sqlite_url: str, tmp_path: Path, monkeypatch) -> None:
    product = Product(sqlite_url, tmp_path)
    story = ReviewStory(product, tmp_path / "files")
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
    monkeypatch.setattr(views, "_BATCH_SIZE", 7)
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
    heading = report.xpath("string(//*[@id='decisions-title']/../ol/li[last()]/strong)")
    assert heading == "รองผู้ว่าราชการจังหวัด รักษาราชการแทน ผู้ว่าราชการจังหวัดลำปาง"
    assert "ผู้ปฏิบัติหน้าที่แทน" not in parts["decisions-title"]
    letters = report.xpath(f"//*[@id='letters-title']/../ul/li/span[contains(., '{deputy}')]")
    assert {"รักษาราชการแทน" in line.text_content() for line in letters} == {True}
    assert not report.xpath('//*[@id="differences"]')
    assert book.sha256 in parts["files-title"]
    assert name(product, GOVERNOR) in parts["readers-title"]
    assert auditor.get("/audit/plans/none/TH-52").status_code == 404
    product.close()


def test_each_change_of_a_term_is_a_line_and_the_entry_stays_as_it_was(two: Product, second: Browser) -> None:
    (page, holding), head = placed(two), two.browser(HEAD)
    person, why = page.split("/")[-1], {"v:reason": "ย้าย"}
    with two.engine.unit_of_work() as uow:
        record_import_operator(uow.session, UNIT, "somchai", actor=SYSTEM, now=uow.now)
    for address, form in (
        (page, term(holding, FIRST_DAY, dt.date(2026, 9, 30))),
        (page, {"act": "leave", **date_fields("end", dt.date(2026, 4, 30)), **why}),
        (page, {"act": "return"}),
        undoing(holding),
    ):
        two.clock.advance(minutes=1)
        send_staffing_form(head, address, form)
        for number in waiting(two):
            second.post(f"/approvals/{number}/approved")
    asker, approver = name(two, HEAD), name(two, SECOND)
    two.clock.advance(minutes=1)
    send_staffing_form(head, f"/people/{HEAD}", {"act": "correct", "v:name": "นางชื่อใหม่ สมมติ"})
    auditor, then = two.browser(AUDITOR), f"{asker} (ปัจจุบันชื่อ นางชื่อใหม่ สมมติ)"

    lines = search(auditor, "/authority", person=person)[::-1]

    june, september, april = (f"2 มี.ค. 69 – 30 {month} 69" for month in ("มิ.ย.", "ก.ย.", "เม.ย."))
    both = f"ผู้ขอ: {then} · ผู้อนุมัติ: {approver}"
    expected = [
        (f"สมมติ {june}", "somchai"),
        (f"{june} → {september}", both),
        (f"{september} → {april}", both, "ดำเนินการหรือขอในฐานะ: หัวหน้าสำนักงานจังหวัดลำปาง"),
        (f"{april} → {september}", both),
        (f"{september} → ไม่เคยมีผล", both),
    ]
    for line, parts in zip(lines, expected, strict=True):
        assert all(part in line for part in parts), line
    for other in (page, "/approvals?all=1"):
        assert then in words(auditor.get(other).text), other
    with auditor.post("/audit/export") as answer, zipfile.ZipFile(io.BytesIO(answer.data)) as packed:
        rows = list(csv.DictReader(packed.read("authority.csv").decode("utf-8-sig").splitlines()))
    assert [
        (one["change"], one["until_before"][5:10], one["until"][5:10], one["asked_by"], one["approved_by"])
        for one in rows
        if one["person"] == person
    ] == [
        ("", "", "06-30", SYSTEM.id, ""),
        ("other_days", "06-30", "09-30", HEAD, SECOND),
        ("left_service", "09-30", "04-30", HEAD, SECOND),
        ("end_taken_back", "04-30", "09-30", HEAD, SECOND),
        ("called_off", "09-30", "03-01", HEAD, SECOND),
    ]
    assert {one["changed_as"] for one in rows if one["change"]} == {"province_office_head@TH-52"}

    with two.engine.unit_of_work() as uow:  # as an earlier release has kept it
        uow.session.execute(delete(RegisterCorrection).where(RegisterCorrection.what.startswith(FOR_AUDITORS)))
    entry, longer, back = search(auditor, "/authority", person=person)[::-1]
    assert f"สมมติ {june}" in entry
    assert f"{june} → {september}" in longer
    assert f"{april} → {september}" in back


def test_invitations_are_on_record(two: Product, first: Browser) -> None:
    with two.engine.unit_of_work() as uow:
        uow.session.add(Person(id="new", name="นางอรทัย ใจดี"))
    assert first.post("/users/invite", {**SLIP, "person": "new"}).status_code == 200

    (line,) = found(two.browser(AUDITOR).get("/audit/accounts"))

    assert all(part in line for part in ("เชิญเข้าใช้งานด้วยใบแจ้งลิงก์", "นางอรทัย ใจดี", name(two, FIRST)))


def _sheet(auditor: Browser, address: str) -> list[tuple]:
    sheet = load_workbook(io.BytesIO(auditor.get(f"{address}?sheet=1").data)).active
    return list(sheet.iter_rows(min_row=2, values_only=True))
