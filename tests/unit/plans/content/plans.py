"""A small, complete plan as an in-memory value for tests."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from decimal import Decimal

from saanphaen.workflows.plans.content.objects import kinds, values
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money

FRAME = PlanFrame(
    plan="FY2571-NEW/TH-52", unit="TH-52", level="province", first_year=2028, last_year=2029, fiscal_year=2028
)
OFFICE = "สำนักงานเกษตรจังหวัดลำปาง"
WHOLE = (
    Item(
        uid="chapter",
        body=kinds.Section(name="บทที่ 1", blocks=(values.Block(id="a", runs=(values.Run(text="ก", bold=True),)),)),
    ),
    Item(
        uid="need",
        body=kinds.Need(
            name="ราคาข้าวตกต่ำ", urgency=1, source=values.NeedSource.VILLAGE, links=(Link(kind=Kind.ISSUE, uid="issue"),)
        ),
    ),
    Item(uid="target", body=kinds.Target(name="เมืองน่าอยู่", horizon=values.Horizon.TWENTY_YEARS)),
    Item(uid="programme", parent="target", body=kinds.Programme(name="แผนงานเกษตรปลอดภัย")),
    Item(
        uid="issue",
        body=kinds.Issue(name="ยกระดับเกษตรปลอดภัย", alignments=(values.Alignment(tree="region", node="N1"),)),
    ),
    Item(uid="guideline", parent="issue", body=kinds.Guideline(name="ส่งเสริมการผลิตข้าวอินทรีย์ครบวงจร")),
    Item(
        uid="indicator",
        parent="guideline",
        body=kinds.Indicator(
            name="ผลผลิตข้าวอินทรีย์เพิ่มขึ้นร้อยละ 6",
            unit="ร้อยละ",
            source="สศก.",
            baseline=values.Baseline(value=Decimal(0)),
            values=(
                values.YearValue(year=2028, target=Decimal("2.50")),
                values.YearValue(year=2029, target=Decimal(6)),
            ),
        ),
    ),
    Item(uid="set", body=kinds.ProjectSet(name="ชุดโครงการข้าว")),
    Item(
        uid="project",
        parent="set",
        body=kinds.Project(
            reason="ราคาตก",
            objectives="เพิ่มรายได้",
            output="แปลงอินทรีย์",
            outcome="รายได้เพิ่ม",
            name="ปลูกข้าวอินทรีย์",
            links=(Link(kind=Kind.INDICATOR, uid="indicator"),),
            places=(values.Place(text="อำเภอแจ้ห่ม", area="5206", latitude=Decimal("18.7")),),
            parties=(values.Party(name=OFFICE, unit="TH-52-AGRI"),),
            codes=(values.Code(scheme="emenscr", value="A1", since=dt.date(2027, 10, 1)),),
        ),
    ),
    Item(
        uid="activity",
        parent="project",
        body=kinds.Activity(
            name="อบรม",
            money=(
                Money(year=2028, satang=100_000_050, source="งบจังหวัด"),
                Money(year=2028, satang=7, stage=values.Stage.SPENT),
            ),
        ),
    ),
)


def plan(*more: Item, without: str = "", frame: PlanFrame = FRAME, **changed: dict) -> Content:
    """Return it with further objects, without some, and with other fields in those that are named."""
    kept = (item for item in WHOLE if item.uid not in without.split())
    return Content(frame, [*(replace(one, body=replace(one.body, **changed.get(one.uid, {}))) for one in kept), *more])
