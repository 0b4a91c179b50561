"""An invented report in the Comptroller General's layout, and a registered plan with indicators."""

from __future__ import annotations

import io
from decimal import Decimal

from lxml import html

from saanphaen.workflows.budget.monitoring.national.imports import read_report
from saanphaen.workflows.core.places.province_table import province_rows
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.plans.content.objects.kinds import Guideline, Indicator, Issue
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.tree import Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Baseline, YearValue
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.registration.lists import ListReport, Lists
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from tests.support.imports.list_files import delimited_text
from tests.support.plans.paper_records import ago

NAMES = {row["iso_code"]: f"จังหวัด{row['province_th']}" for row in province_rows()}
NAMES |= {row["cluster_code"]: row["cluster_th"] for row in province_rows()}
UNITS = sorted(NAMES, key=lambda code: (code != "TH-55", code != "TH-52", code))
OWN_BUDGETS = "ของจังหวัดที่ได้รับจัดสรรเงินงบประมาณ"


def report_rows(day="6 มีนาคม 2569", paid="40", title=OWN_BUDGETS, count=94):
    """Each unit has 250 million baht. Nan comes first, and each further unit has paid one million more."""
    body = []
    for index, code in enumerate(UNITS[:count]):
        current = [50, Decimal("1.00000007"), 10, 0]
        capital = [200, 60, Decimal(paid) + index, 0]
        total = [a + b for a, b in zip(current, capital, strict=True)]
        body.append([index + 1, NAMES[code], *current, *capital, *total, "70153" if code == "TH-52" else None])
    gap = [None] * 3
    return [
        [f"รายงานผลการเบิกจ่ายเงินงบประมาณประจำปี พ.ศ. 2569 {title}"],
        [f"ตั้งแต่ต้นปีงบประมาณ จนถึงวันที่ {day}"],
        ["หน่วย: ล้านบาท"],
        ["ลำดับที่", "จังหวัด", "รายจ่ายประจำ", *gap, "รายจ่ายลงทุน", *gap, "รวม", *gap, "รหัสกรมจังหวัด"],
        [None, None, *["วงเงินงบประมาณหลังโอนเปลี่ยนแปลง", "PO+สำรองเงินมีหนี้", "เบิกจ่าย", "ร้อยละเบิกจ่าย"] * 3],
        *body,
        ["รวม", None, *(sum(row[column] for row in body) for column in range(2, 14))],
        ["3. เป้าหมายการใช้จ่ายเดือนมีนาคม 2569 ภาพรวม ร้อยละ 61.50"],
        ["วันที่เรียกรายงาน 30 มีนาคม 2569"],
    ]


def report_file(**options):
    return delimited_text(*report_rows(**options)).encode()


def previewed_report(uow, scope):
    parsed = read_report(report_file(day="3 ตุลาคม 2561", count=3).replace(b"2569", b"2562"), scope, uow.now)
    return add_import(uow, ImportKind.SPENDING, scope, "report.csv", parsed).id


def submit(browser, url, values=None):
    (form,) = html.fromstring(browser.get(url).text).xpath("//main//form[@method='post']")
    return browser.post(form.action or url, dict(form.form_values()) | (values or {}))


def upload(browser, content, **options):
    file = {"file": (io.BytesIO(content), "report.csv")}
    return browser.post("/spending/import", file | options, content_type="multipart/form-data")


def import_report(browser, **options):
    """Import a report and return the URL of the result."""
    return submit(browser, upload(browser, report_file(**options)).location).location


def register_indicators(office, *more, **fields):
    """Register a plan for 2566-2570 whose indicator `income` is to rise from 100 by 10 a year."""
    values = tuple(YearValue(year=2022 + step, target=Decimal(100 + 10 * step)) for step in range(1, 6))
    baseline = Baseline(value=Decimal(100), year=2022)
    income = Indicator(name="รายได้เกษตรกร", unit="พันบาท", baseline=baseline, values=values, **fields)
    items = [
        Item(uid="background", body=Indicator(name="ประชากร")),
        Item(uid="issue", body=Issue(name="เกษตรมูลค่าสูง")),
        Item(uid="farms", parent="issue", body=Indicator(name="แปลงเกษตรอินทรีย์")),
        Item(uid="guideline", parent="issue", body=Guideline(name="เพิ่มรายได้")),
        Item(uid="income", parent="guideline", body=income),
        *more,
    ]
    frame = PlanFrame(plan="", unit=office.unit, level="province", first_year=2023, last_year=2027, fiscal_year=2023)
    lists = Lists((ListReport("indicators", "list.xlsx", "0" * 64, 1, ()),), file_of_items(frame, items).decode())
    command = RegisterPlan(
        unit=office.unit,
        period=FiscalYearRange(2566, 2570),
        approved_on=ago(1400),
        letter="นร 1112/9",
        scan=office.file(),
        lists=lists,
    )
    office.confirm(office.submit(command, by="admin"), by="planner")
