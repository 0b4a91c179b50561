"""Activities in the exported workbook."""

from __future__ import annotations

import io
from dataclasses import replace

import pytest
from openpyxl import load_workbook

from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Money, Typed
from tests.support.plans.content_files import exported, lay, proposal_lines
from tests.unit.plans.content.plans import FRAME, OFFICE


def activity(uid, parent, *satang, **more):
    money = tuple(Money(year=2028, satang=one, source="งบจังหวัด", expense="งบลงทุน") for one in satang)
    return Item(uid=uid, parent=parent, body=Activity(name=f"งาน {uid}", money=money, **more))


PLAN = Content(
    FRAME,
    [
        Item(uid="p", body=Project(name="ฝาย")),
        activity("a", "p", 10_000_001),
        activity("b", "p", 20_000_000),
        Item(uid="q", body=Project(name="ถนน")),
        activity("c", "q", 30_000_000),
        Item(uid="r", body=Project(name="ถนน")),
        activity("d", "r", 500_000, 600_000, typed=(Typed(field="money.2029", text="1.5"),)),
    ],
)


def edited(activities, projects=None, *, copy=0):
    """Edit an export. The year 2571 is in column G of the activities and column I of the projects."""
    book = load_workbook(io.BytesIO(exported(PLAN, *(projects or {}).items())))
    sheet = book["กิจกรรม"]
    if copy:
        sheet.append([cell.value for cell in sheet[copy]])
    if activities is None:
        book.remove(sheet)
    for cell, value in (activities or {}).items():
        sheet[cell] = value
    book.save(file := io.BytesIO())
    return file.getvalue()


def test_an_unchanged_workbook_changes_nothing():
    found = lay(PLAN, edited({}))
    assert (found.items, found.removed, found.findings, found.is_whole) == ([], [], [], True)


def test_a_workbook_without_the_activity_sheet_imports():
    found = lay(PLAN, edited(None, {"I3": 5000}))
    assert [(one.uid, one.body.money[0].satang) for one in found.items] == [("c", 500_000)]


@pytest.mark.parametrize("projects", [{}, {"I2": 90_000.5}])
def test_activities_are_edited_removed_and_added(projects):
    cells = {"G2": "๙๐,๐๐๐.๕๐", "C2": OFFICE, "F2": "งบดำเนินงาน", "I3": "ลบ", "A6": "ฝาย", "B6": "อบรม", "H6": 7000}
    found = lay(PLAN, edited(cells, projects))
    first, new = (one.body for one in found.after.parts("p", Activity))
    assert (found.after.money("p"), found.is_whole) == ({2028: 9_000_050, 2029: 700_000}, True)
    assert (first.parties[0].unit, first.money[0].expense, new.name) == ("TH-52-AGRI", "งบดำเนินงาน", "อบรม")


def test_a_copied_row_tells_projects_of_one_name_apart():
    found = lay(PLAN, edited({"B6": "ไฟทาง", "A7": "ถนน", "B7": "ป้าย"}, copy=4))
    assert [(one.parent, one.body.name) for one in found.items] == [("q", "ไฟทาง")]
    assert proposal_lines(found)[-1][1]["project"] == "no_project"


def test_an_activity_follows_a_renamed_project_or_moves_to_it():
    found = lay(PLAN, edited({"A2": "อ่าง", "A4": "อ่าง"}, {"B2": "อ่าง"}))
    assert ([one.uid for one in found.after.parts("p", Activity)], found.is_whole) == (["a", "b", "c"], True)


@pytest.mark.parametrize(("stated", "parts"), [(None, [4000]), (4000, [4000]), (9000, [4000, 5000])])
def test_a_new_project_does_not_count_its_activities_twice(stated, parts):
    after = lay(PLAN, edited({"A6": "สระ", "B6": "ขุด", "G6": 4000}, {"B5": "สระ", "I5": stated})).after
    assert [one.body.money[0].satang // 100 for one in after.parts(after.every(Project)[-1].uid, Activity)] == parts


@pytest.mark.parametrize(("project", "row"), [(2, 2), (3, 4)])
def test_sheets_that_disagree_are_reported(project, row):
    found = lay(PLAN, edited({f"G{row}": 4000}, {f"I{project}": 5000}))
    assert proposal_lines(found)[project - 2][1]["money.2028"] in {"other_sheet", "divided"}
    assert [one.body.money[0].satang for one in found.items] == [400_000]


def test_changes_since_the_export_are_merged_by_cell():
    renamed = replace(PLAN.items["b"], body=replace(PLAN.items["b"].body, name="ชื่อใหม่"))
    found = lay(PLAN.with_replaced({"a": activity("a", "p", 700_000), "b": renamed}), edited({"G2": 4000, "G3": 5000}))
    assert ("conflict", {"money.2028": "conflict"}) in proposal_lines(found)
    assert (found.after.money("p"), found.after.items["b"].body.name) == ({2028: 1_200_000}, "ชื่อใหม่")
