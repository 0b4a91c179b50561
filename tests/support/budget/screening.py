"""A submitted action plan with three ranked projects and a request to a ministry."""

from saanphaen.workflows.budget.action_plans.process.opening import open_action_plans
from saanphaen.workflows.budget.action_plans.screening.imports import ScreeningReader
from saanphaen.workflows.budget.action_plans.screening.results import edition_results
from saanphaen.workflows.budget.action_plans.screening.submission import find_submission, get_submission
from saanphaen.workflows.budget.ledger.models import YearActivity
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.plans.content.objects.annual_values import Request
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.rule_facts import Facts, Works
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions import lifecycle
from saanphaen.workflows.plans.models import Document

MILLION = 1_000_000_00
PROJECTS = {
    "road": ("โครงการพัฒนาเส้นทางท่องเที่ยว", {"paving": ("ลาดยางถนน", 6), "lights": ("ติดตั้งไฟส่องสว่าง", 2)}),
    "water": ("โครงการแหล่งน้ำชุมชน", {"weir": ("สร้างฝาย", 4)}),
    "market": ("โครงการตลาดเกษตรกร", {"fair": ("จัดงานแสดงสินค้า", 1)}),
    "bridge": ("โครงการสะพานข้ามแม่น้ำ", {"span": ("สร้างสะพาน", 90)}),
}


def add_projects(copy):
    for uid, (name, activities) in PROJECTS.items():
        request = Request(facts=Facts(works=Works.OTHER), ministry="กระทรวงคมนาคม" if uid == "bridge" else "")
        copy.add(Item(uid=uid, body=Project(name=name, request=request)))
        for part, (title, millions) in activities.items():
            money = (Money(year=copy.frame.fiscal_year, satang=millions * MILLION),)
            copy.add(Item(uid=part, parent=uid, body=Activity(name=title, money=money)))


def submit_projects(office, until="record_letter"):
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        add_projects(copy)
    office.play_to(until)


def screened(office):
    """Return each activity's outcome and satang, after checking that the budget year agrees."""
    with office.engine.reading() as read:
        submission = find_submission(read.session, read.session.get_one(Document, office.document_id))
        results = edition_results(read.session, submission.edition) if submission else {}
    outcomes = {uid: (result.outcome, result.satang) for uid, result in results.items()}
    assert outcomes == {
        activity.uid: (activity.outcome, activity.supported)
        for activity in office.rows(YearActivity)
        if activity.outcome
    }
    return outcomes


def plan_with_preview(uow, year, unit):
    """Store a submitted plan without running its steps, and a previewed file of results. Return both ids."""
    cycle = open_action_plans(uow, year, units_for_cycle(uow.session, [unit], uow.now), envelopes={})
    with edit_working_copy(uow, f"{cycle}/{unit}") as copy:
        add_projects(copy)
    session = uow.session
    document = copy.document
    lifecycle.submit(session, document, lifecycle.last_edition(session, document), {}, now=uow.now)
    file = open_file("โครงการ,Y1,Y2\nตลาดเกษตรกร,900000,".encode())
    parsed = read_table(session, ScreeningReader(get_submission(session, document)), file, {})
    return document.id, add_import(uow, ImportKind.SCREENING, str(document.id), "a.csv", parsed).id
