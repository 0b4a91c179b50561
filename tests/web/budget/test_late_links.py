"""Offices and development issues are linked in every order of set-up, and sealed editions stay as they are."""

import datetime as dt
from contextlib import closing

import pytest
from sqlalchemy import event
from sqlalchemy.dialects import postgresql

from saanphaen.web.organization.staffing.staff_import.command import ImportStaffList
from saanphaen.web.organization.staffing.staff_import.store import StaffReader
from saanphaen.workflows.budget.action_plans.proposals.copy_projects import propose_from_plan
from saanphaen.workflows.budget.ledger.corrections import ProjectDetails, correct_project
from saanphaen.workflows.budget.ledger.models import YearEvent, YearProject
from saanphaen.workflows.budget.ledger.states import LedgerAction
from saanphaen.workflows.budget.ledger.years import ProjectRow, open_year
from saanphaen.workflows.core.places.geography import cluster_of
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.office_listener import announce_offices
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.participation.stakeholders import commands as stakeholders
from saanphaen.workflows.plans.content.imports.lines import ListKind
from saanphaen.workflows.plans.content.linking.source_editions import source_for_year
from saanphaen.workflows.plans.content.named_offices import offices_in_plans
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Issue, Project
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.projects.project_search import ProjectFilter, ProjectSearch, SearchSource
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.registration.lists import ListFile, read_lists
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.delivery import register_sheet
from tests.support.imports.list_files import HEADS, workbook
from tests.support.imports.undo import undo

HIGHWAYS = "แขวงทางหลวงน่านที่ 1"
FARMING = "1. เกษตรปลอดภัย"
TRANSPORT = "2. การคมนาคม"
PROJECTS = (
    ("ชื่อโครงการ", "ประเด็นการพัฒนา", "หน่วยงานรับผิดชอบ", "งบประมาณ 2570"),
    ("ก่อสร้างถนน", TRANSPORT, HIGHWAYS, 3_000_000),
    ("ส่งเสริมทุเรียน", FARMING, "สำนักงานเกษตรจังหวัดน่าน", 1_000_000),
)
INDICATORS = (
    ("ประเด็นการพัฒนา", "ตัวชี้วัด", "หน่วย", 2564, 2570),
    (FARMING, "แปลง GAP", "แปลง", 2000, 3000),
    (None, "พื้นที่อินทรีย์", "ไร่", 10, 30),
    ("ประเด็นที่ 2", "ถนนที่ได้มาตรฐาน", "กม.", 100, 150),
)


def register_plan(office, projects=PROJECTS, supersedes=""):
    period = FiscalYearRange(2566, 2570)
    tables = {ListKind.PROJECTS: projects, ListKind.INDICATORS: INDICATORS}
    files = {kind: ListFile("list.xlsx", workbook(*rows)) for kind, rows in tables.items()}
    with office.engine.reading() as read:
        lists = read_lists(read.session, office.unit, period, files)
    assert [finding for report in lists.reports for finding in report.findings if "ประเด็น" in str(finding)] == []
    command = RegisterPlan(
        unit=office.unit,
        period=period,
        approved_on=dt.date(2022, 9, 1),
        letter="นร 1112/1",
        scan=office.file(),
        lists=lists,
        supersedes=supersedes,
    )
    office.confirm(office.submit(command, by="admin"), by="planner")


def add_highways(office):
    sealed = [edition.hash for edition in office.rows(Edition, Edition.state != "draft")]
    with office.engine.unit_of_work() as uow:
        office.highways = add_office(uow.session, office.unit, kind=UnitKind.AGENCY, name_th=HIGHWAYS).code
        announce_offices(uow, office.unit)
        assert office.highways not in offices_in_plans(uow.session, office.unit)
    assert [edition.hash for edition in office.rows(Edition, Edition.state != "draft")] == sealed


def register_year(office):
    with office.engine.unit_of_work() as uow:
        open_year(uow, office.unit, 2569, [ProjectRow("sheet-1", "โครงการก่อสร้างถนน", [])])
    office.engine.run_due()


def propose(office):
    office.open_action_plan(2570)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        source = source_for_year(uow.session, office.unit, 2570).content(uow.session)
        propose_from_plan(uow, office.key, [project.uid for project in source.every(Project)])


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("steps", "seals_issues"),
    [
        ((register_year, register_plan, propose, add_highways), True),
        ((add_highways, register_year, register_plan, propose), True),
        ((register_plan, add_highways, propose, register_year), False),
    ],
)
def test_every_order_gives_the_same_links(database_url, tmp_path, monkeypatch, steps, seals_issues):
    if not seals_issues:  # Earlier releases sealed only the typed names.
        monkeypatch.setattr("saanphaen.workflows.plans.registration.lists.with_derived_issues", lambda content: content)
        monkeypatch.setattr("saanphaen.workflows.plans.registration.lists.unlinked_issue_names", lambda _items: ())
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as office:
        for step in steps:
            step(office)
        with office.engine.unit_of_work() as uow:
            plan = working_copy(uow, office.key)
        (recorded,) = office.rows(YearProject)
        office.employ("engineer", f"agency@{office.highways}")
        found = office.browser("engineer").get("/projects").text

    road = plan.every(Project)[0]
    assert [issue.body.name for issue in plan.every(Issue)] == [FARMING, TRANSPORT]
    assert [plan.parent_of(item).body.name for item in plan.every(Indicator)] == [FARMING, FARMING, TRANSPORT]
    assert [party.unit for party in road.body.parties] == [office.highways]
    assert (recorded.owner, recorded.issue_name) == (office.highways, TRANSPORT)
    assert recorded.issue_uid == issues_of(plan, road)[0].uid
    assert ("ก่อสร้างถนน" in found, "ส่งเสริมทุเรียน" in found) == (True, False)


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        yield made


def road_owners(office):
    """Return the office's code in the draft and in the ledger."""
    with office.engine.unit_of_work() as uow:
        (party,) = working_copy(uow, office.key).every(Project)[0].body.parties
    return party.unit, office.rows(YearProject)[0].owner


def test_links_follow_an_undone_import_and_the_stakeholder_register(office):
    for step in (register_year, register_plan, propose):
        step(office)
    file = workbook(HEADS, (1, "นายก้อง สมมติ", "นักวิเคราะห์นโยบายและแผน", HIGHWAYS, None, None, None))
    with office.engine.unit_of_work(office.actor("admin")) as uow:
        parsed = read_table(uow.session, StaffReader(office.unit, "staff.xlsx"), open_file(file), {})
        number = add_import(uow, ImportKind.STAFF, office.unit, "staff.xlsx", parsed).id
        changes.submit(uow, ImportStaffList(office.unit, number))
    assert all(road_owners(office))
    undo(office.engine, number)
    assert road_owners(office) == (None, "")

    with office.engine.unit_of_work(office.actor("planner")) as uow:
        code = stakeholders.find_or_add(uow, office.unit, HIGHWAYS).code
    assert road_owners(office) == (code, code)


def test_a_renamed_office_keeps_its_links_unless_the_name_was_a_mistake(office):
    def rename(name):
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            stakeholders.edit(uow, office.unit, code, {"name": name})
        return road_owners(office)

    for step in (register_year, register_plan, propose):
        step(office)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        code = stakeholders.find_or_add(uow, office.unit, "แขวงทางหลวงน่านที่ 2").code
    assert rename(HIGHWAYS) == (code, code)
    assert rename("แขวงทางหลวงน่านที่ 2") == (None, "")
    rename(HIGHWAYS)
    assert rename("แขวงทางหลวงน่านเหนือ") == (code, code)
    add_highways(office)
    assert road_owners(office) == (office.highways, office.highways)


def test_a_corrected_registration_replaces_only_what_came_from_the_plan(office):
    def import_year(fiscal_year, owner=None):
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            rows = [["โครงการ", "หน่วยงาน", "งบประมาณ", "เบิกจ่าย"], ["ก่อสร้างถนน", owner, 900_000, 100_000]]
            register_sheet(uow, office.unit, fiscal_year, rows)

    add_highways(office)
    register_year(office)
    register_plan(office)
    import_year(2568)
    import_year(2567, HIGHWAYS)
    assert {project.owner for project in office.rows(YearProject)} == {office.highways}
    (mistaken,) = office.rows(Document, Document.state == "announced")

    register_plan(office, (PROJECTS[0], ("ก่อสร้างถนน", FARMING, "แขวงอื่น", 3_000_000)), mistaken.plan_key)

    projects = sorted(office.rows(YearProject), key=lambda project: project.id)
    assert [project.owner for project in projects] == ["", "", office.highways]
    assert [project.owner_name for project in projects] == ["แขวงอื่น", "แขวงอื่น", HIGHWAYS]
    assert {project.issue_name for project in projects} == {FARMING}


def test_spellings_of_an_issue_are_one_issue_and_unclear_cells_are_reported(office):
    unclear = ["1, 2", "1 และ 2", "ประเด็นที่ 2"]
    issues = ["1. เกษตร", "2. เมือง 4.0", "2. การค้า"]
    names = [*issues, "1.เกษตร", "1 เกษตร", "๑) เกษตร", "เกษตร", "ประเด็นที่ 1", *unclear]
    rows = [(f"ถนนสาย {number}", name, HIGHWAYS, 1_000_000) for number, name in enumerate(names)]
    files = {ListKind.PROJECTS: ListFile("list.xlsx", workbook(PROJECTS[0], *rows))}
    with office.engine.reading() as read:
        lists = read_lists(read.session, office.unit, FiscalYearRange(2566, 2570), files)
    assert [issue.body.name for issue in read_file(lists.content.encode()).every(Issue)] == issues
    assert [finding.text for finding in lists.reports[0].findings if finding.field == "issue"] == unclear


@pytest.mark.both_databases
def test_the_office_filter_reads_names_only_in_the_plans_of_its_province_and_cluster(office):
    register_plan(office)
    add_highways(office)
    with office.engine.reading() as read:
        sha256 = source_for_year(read.session, office.unit, 2570).sha256
        for unit, count in ((office.unit, 1), (cluster_of(office.unit), 1), ("TH-52", 0)):
            search = ProjectSearch(
                read.session, {sha256: SearchSource(Document(unit=unit), 1, 1)}, ProjectFilter(office=office.highways)
            )
            assert search.total().projects == count


@pytest.mark.both_databases
def test_linking_locks_no_unchanged_plan_and_takes_years_in_the_order_of_their_ids(office):
    office.open_action_plan(2570)
    statements = []
    with office.engine.unit_of_work() as uow:
        rows = [ProjectRow("road", "ถนน", [], owner_name=HIGHWAYS)]
        year_ids = [open_year(uow, unit, 2569, rows).id for unit in (cluster_of(office.unit), office.unit)]
        add_office(uow.session, office.unit, kind=UnitKind.AGENCY, name_th=HIGHWAYS)
        event.listen(uow.session, "do_orm_execute", lambda execution: statements.append(execution.statement))
        announce_offices(uow, office.unit)
        texts = [str(statement.compile(dialect=postgresql.dialect())) for statement in statements]
    assert [text for text in texts if "FOR UPDATE" in text] == []
    events = office.rows(YearEvent, YearEvent.action == LedgerAction.PROJECT_CORRECTED)
    assert [change.year_id for change in sorted(events, key=lambda change: change.id)] == year_ids


@pytest.mark.both_databases
def test_a_new_name_spreads_and_can_be_taken_back(office):
    for step in (register_year, register_plan, propose):
        step(office)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        code = stakeholders.find_or_add(uow, office.unit, HIGHWAYS).code
    planner = office.browser("planner")
    for name in ("แขวงทางหลวงน่านเหนือ", HIGHWAYS):
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            stakeholders.edit(uow, office.unit, code, {"name": name})
        with office.engine.unit_of_work() as uow:
            source = source_for_year(uow.session, office.unit, 2570).content(uow.session)
            for content in (source, working_copy(uow, office.key)):
                assert [(party.name, party.unit) for party in content.every(Project)[0].body.parties] == [(name, code)]
        assert name in planner.get("/budget/1/projects/1").text
        assert office.rows(YearProject, YearProject.owner_name == name)[0].typed_owner == HIGHWAYS


def test_a_typed_name_returns_when_a_wrong_office_is_cleared(office):
    with office.engine.unit_of_work() as uow:
        open_year(uow, office.unit, 2569, [ProjectRow("road", "ถนน", [], owner_name=HIGHWAYS)])
    for code, typed, shown in (("TH-55-A1", "", "สำนักงานเกษตรจังหวัดน่าน"), ("", "", HIGHWAYS), ("", "สมาคม", "สมาคม")):
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            correct_project(uow, 1, 1, ProjectDetails(code, "", "", {}, typed))
        assert office.rows(YearProject)[0].owner_name == shown
