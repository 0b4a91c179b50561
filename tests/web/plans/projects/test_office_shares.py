"""An office changes only what it was given, while it is open."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

import pytest

from saanphaen.engine import NotAuthorized, TaskFilter
from saanphaen.workflows.plans.content.assignments.assign_parts import assign, assignable_offices
from saanphaen.workflows.plans.content.errors import PartHandedIn, PartOfOtherOffice, ProjectOutsideShare
from saanphaen.workflows.plans.content.objects.kinds import (
    Activity,
    Guideline,
    Indicator,
    Issue,
    Project,
    ProjectSet,
    Section,
)
from saanphaen.workflows.plans.content.objects.project_issues import issue_ids_of
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Party
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy_or_share
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import agency, take, upload
from tests.support.pages.page_text import texts_at
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.writing import DESK
from tests.support.plans.writing_pages import AGRI, PROJECTS, plan, writer_browser

OURS = (Party(name="เกษตร", unit="TH-52-AGRI"),)
UNREGISTERED = (Party(name="สำนักงานที่ไม่มีในทะเบียน"),)
WATER, ROADS = Link(kind=Kind.ISSUE, uid="water"), Link(kind=Kind.ISSUE, uid="roads")
STORING = Link(kind=Kind.GUIDELINE, uid="storing")


@pytest.fixture
def written(drafting):
    agency(drafting)
    plan(
        drafting,
        Item(uid="1", body=Section(name="บทนำ")),
        Item(uid="1.1", parent="1", body=Section(name="สภาพทั่วไป")),
        Item(uid="1.1.1", parent="1.1", body=Section(name="ข้อมูลอำเภอ")),
        Item(uid="1.1.2", parent="1.1", body=Section(name="ข้อมูลจังหวัด")),
        Item(uid="water", body=Issue(name="น้ำ")),
        Item(uid="storing", parent="water", body=Guideline(name="เก็บน้ำ")),
        Item(uid="volume", parent="water", body=Indicator(name="ปริมาณน้ำ")),
        Item(uid="roads", body=Issue(name="ถนน")),
        Item(uid="set", body=ProjectSet(name="ชุดเกษตร")),
        Item(uid="led", body=Project(name="ฝาย", links=(WATER,), parties=OURS)),
        Item(uid="unled", body=Project(name="สระ", links=(WATER,))),
        Item(uid="inner", body=Project(name="อ่าง", links=(WATER, STORING))),
        Item(uid="unregistered", body=Project(name="คลอง", links=(WATER,), parties=UNREGISTERED)),
        Item(uid="by_activity", body=Project(name="ท่อ", links=(WATER,))),
        Item(uid="laying", parent="by_activity", body=Activity(name="วางท่อ", parties=UNREGISTERED)),
        Item(uid="led_elsewhere", body=Project(name="ทางเกษตร", links=(ROADS,), parties=OURS)),
        Item(uid="measured", body=Project(name="ท่อลอด", links=(ROADS, Link(kind=Kind.INDICATOR, uid="volume")))),
        Item(uid="in_set", parent="set", body=Project(name="ลำไย")),
        Item(uid="foreign_in_set", parent="set", body=Project(name="ข้าว", parties=UNREGISTERED)),
    )
    return drafting


def give(product, ours=(), theirs=()):
    with product.engine.unit_of_work() as uow:
        other = next(position for position in assignable_offices(uow.session, "TH-52", uow.now) if position != AGRI)
        for position, uids in ((AGRI, ours), (other, theirs)):
            for uid in uids:
                assign(uow, PLAN, uid, position=position, due=dt.date(2030, 1, 1))


def as_office(product, edit):
    with product.engine.unit_of_work(product.holder(AGRI).actor) as uow, edit_working_copy_or_share(uow, PLAN) as copy:
        return edit(copy)


def editable(product):
    uids = plan(product).items
    return as_office(product, lambda copy: set(filter(copy.can_edit, uids)))


@pytest.mark.parametrize(
    ("ours", "theirs", "expected"),
    [
        (["1"], [], {"1", "1.1", "1.1.1", "1.1.2"}),
        (["1"], ["1.1.1"], {"1", "1.1", "1.1.2"}),
        (["1", "1.1.1"], ["1.1"], {"1", "1.1.1"}),
        (["water"], [], {"water", "storing", "volume", "led", "unled", "inner"}),
        (["water"], ["storing"], {"water", "volume", "led", "unled"}),
        (["storing"], ["water"], {"storing", "inner"}),
        (["volume"], [], {"volume"}),
        (["set"], [], {"set", "in_set"}),
    ],
)
def test_the_nearest_assignment_and_the_lead_office_decide(written, ours, theirs, expected):
    give(written, ours, theirs)

    assert editable(written) == expected


def test_an_outer_office_only_reads_an_inner_part(written):
    give(written, ["1"], ["1.1.1"])
    before = plan(written).items

    for edit in (
        lambda copy: copy.change("1.1.1", Section(name="ของเรา")),
        lambda copy: copy.add(Item(uid="new", parent="1.1.1", body=Section())),
        lambda copy: copy.move("1.1.2", "1.1.1"),
        lambda copy: copy.remove("1.1.1"),
        lambda copy: copy.remove("1.1"),
    ):
        with pytest.raises(PartOfOtherOffice):
            as_office(written, edit)

    assert plan(written).items == before
    office = writer_browser(written, AGRI)
    assert "หน่วยงานอื่น" in office.get(f"{DESK}/1.1.1").text
    can_remove = [bool(texts_at(office.get(f"{DESK}/{uid}"), "//*[@id='writing-going']")) for uid in ("1.1", "1.1.2")]
    assert can_remove == [False, True]
    as_office(written, lambda copy: copy.move("1.1.2", "1.1", before="1.1.1"))
    assert [section.uid for section in plan(written).parts("1.1", Section)] == ["1.1.2", "1.1.1"]


def test_a_submitted_part_is_closed_inside_an_open_one(written):
    give(written, ["1", "1.1.1"])
    with written.engine.reading() as read:
        tasks = [read.tasks.get(task.id) for task in read.tasks.find(TaskFilter(process_id="plan-part"))]
    with written.engine.unit_of_work(written.holder(AGRI).actor) as uow:
        uow.tasks.complete(next(task.id for task in tasks if task.variables["part"] == "1.1.1"), {})

    with pytest.raises(PartHandedIn):
        as_office(written, lambda copy: copy.remove("1.1"))
    assert editable(written) == {"1", "1.1", "1.1.2"}


def test_a_chapter_gives_no_right_to_projects(written):
    give(written, ["1"])
    office = writer_browser(written, AGRI)
    before = plan(written).items

    with pytest.raises(NotAuthorized):
        as_office(written, lambda copy: copy.add(Item(uid="new", body=Project(name="บ่อ"))))
    assert not texts_at(office.get(PROJECTS), "//*[@data-row-link] | //*[@id='add-project']")
    take(office, upload(office, workbook(("ชื่อโครงการ", "ปี 2571"), ("ฝาย", 900_000))).location)

    assert plan(written).items == before


def test_an_office_keeps_its_projects_under_its_parts(written):
    give(written, ["water"])
    led = plan(written).items["led"].body

    for edit in (
        lambda copy: copy.change("led", replace(led, links=(ROADS,))),
        lambda copy: copy.add(Item(uid="new", body=Project(name="สะพาน", links=(ROADS,)))),
    ):
        with pytest.raises(ProjectOutsideShare):
            as_office(written, edit)
    office = writer_browser(written, AGRI)
    heads = ("ชื่อโครงการ", "ประเด็นการพัฒนา", "หน่วยงานรับผิดชอบ", "ปี 2571")
    rows = (("สะพาน", "ถนน", None, 500_000), ("คลอง", "น้ำ", UNREGISTERED[0].name, 150_000), ("บ่อ", None, None, 90_000))
    before = plan(written).items
    take(office, upload(office, workbook(heads, *rows)).location)

    after = plan(written)
    assert [(new.body.name, issue_ids_of(after, new)) for new in after.every(Project) if new.uid not in before] == [
        ("บ่อ", ["water"])
    ]
    assert after.money() == {2028: 90_000_00}


def test_the_assignment_form_prints_the_share(written):
    give(written, theirs=["1.1.1", "storing"])
    planner = writer_browser(written)

    chapter, issue = (texts_at(planner.get(f"{DESK}/{uid}"), "//*[@data-offered-share]//li") for uid in ("1", "water"))

    assert ("2" in chapter[0], "ข้อมูลอำเภอ" in chapter[1], "ไม่ให้สิทธิ" in chapter[2]) == (True, True, True)
    assert ("เก็บน้ำ" in issue[1], "ขณะนี้ 1 " in issue[2], issue[3].endswith(": 1")) == (True, True, True)
