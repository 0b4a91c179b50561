"""A registered development plan from which an action plan's proposals are picked."""

from __future__ import annotations

from saanphaen.workflows.plans.content.objects.kinds import Activity, Guideline, Issue, Project, ProjectSet, Section
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.tree import Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Code, Kind, Link, Money, Party
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.registration.lists import ListReport, Lists
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from tests.support.plans.paper_records import ago

FARMING = Party(name="สำนักงานเกษตรจังหวัดน่าน", unit="TH-55-A1")
HIGHWAYS = Party(name="แขวงทางหลวงน่าน", unit="TH-55-A2")
WEIR = "ก่อสร้างฝายบ้านน้ำพาง"


def _activity(uid, parent, *amounts, **more):
    money = tuple(Money(year=year, satang=satang, source=source) for year, satang, source in amounts)
    return Item(uid=uid, parent=parent, body=Activity(name="ดำเนินงาน", money=money, **more))


def register_plan(office, issue="เกษตรมูลค่าสูง", supersedes="", issue_uid="issue"):
    """Register four projects, of which only `later` asks for nothing in FY2571."""
    weir = Project(name=WEIR, reason="ขาดน้ำ", stated_total=1, codes=(Code(scheme="emenscr", value="71-1"),))
    items = [
        Item(uid="chapter", body=Section(name="บทนำ")),
        Item(uid=issue_uid, body=Issue(name=issue)),
        Item(uid="water", parent=issue_uid, body=Guideline(name="พัฒนาแหล่งน้ำ")),
        Item(uid="set", body=ProjectSet(name="น้ำ", links=(Link(kind=Kind.GUIDELINE, uid="water"),))),
        Item(uid="canal", parent="set", body=Project(name="ขุดลอกคลองส่งน้ำ")),
        _activity("dig", "canal", (2028, 9_000_000_00, "กรมชลประทาน")),
        Item(uid="weir", parent="set", body=weir),
        _activity(
            "build", "weir", (2028, 2_000_000_25, ""), (2028, 500_000_00, "อปท."), (2029, 1, ""), parties=(FARMING,)
        ),
        _activity("repair", "weir", (2030, 100_000_00, "")),
        Item(uid="road", body=Project(name="ปรับปรุงถนนสายปัว", parties=(HIGHWAYS,))),
        _activity("pave", "road", (2028, 7_000_000_00, "งบจังหวัด")),
        Item(uid="later", body=Project(name="อบรมผู้ปลูกกาแฟ", parties=(FARMING,))),
        _activity("train", "later", (2030, 300_000_00, "")),
    ]
    frame = PlanFrame(plan="", unit=office.unit, level="province", first_year=2028, last_year=2032, fiscal_year=2028)
    report = ListReport("projects", "list.xlsx", "0" * 64, 1, ())
    command = RegisterPlan(
        unit=office.unit,
        period=FiscalYearRange(2571, 2575),
        approved_on=ago(30),
        letter="นร 1112/9",
        scan=office.file(),
        lists=Lists((report,), file_of_items(frame, items).decode()),
        supersedes=supersedes,
    )
    office.confirm(office.submit(command, by="admin"), by="planner")
