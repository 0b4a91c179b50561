"""A list's activities stay separate in the plan, whether they are numbered or repeat their project's name."""

import pytest

from saanphaen.workflows.imports.readers.kinds.projects import read_projects
from saanphaen.workflows.plans.content.imports.preview import propose_list_import
from saanphaen.workflows.plans.content.imports.reading import read_list
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content
from tests.support.plans.content_files import AROUND, proposal_lines
from tests.unit.plans.content.plans import FRAME

HEADER = "ที่,ชื่อโครงการ,ปี 2571,ปี 2572"
NUMBERED = f"{HEADER}|1,โครงการฝาย,40000,9000|1.1,สำรวจ,10000,|1.2,ก่อสร้าง,30000,9000|2,โครงการสระ,70000,"
WEIR = [("สำรวจ", {2028: 10_000}), ("ก่อสร้าง", {2028: 30_000, 2029: 9_000})]


def propose(text, content=None):
    choices = {"name_column": "A" if text.startswith("โครงการ") else "B"}  # for lists whose activities all differ
    parsed = read_list(text.replace("|", "\n").encode(), FRAME, choices=choices)
    return propose_list_import(content or Content(FRAME, []), parsed, AROUND)


def activities(content):
    return [
        (item.body.name, {money.year: money.satang // 100 for money in item.body.money})
        for item in content.parts(content.every(Project)[0].uid, Activity)
    ]


@pytest.mark.parametrize(
    "text",
    [
        NUMBERED,
        NUMBERED.replace("โครงการฝาย,40000,9000", "โครงการฝาย,,"),
        NUMBERED.replace("1.1,", ",1.1 ").replace("1.2,", ",1.2 "),
        NUMBERED.replace("|2,", "|1.2.1,หิน,20000,9000|1.2.2,ปูน,10000,|2,"),
        NUMBERED.replace("|2,", "|,- หิน,20000,9000|,- ปูน,10000,|2,"),
        "ที่,โครงการ,กิจกรรม,ปี 2571,ปี 2572|1,โครงการฝาย,สำรวจ,10000,|,,ก่อสร้าง,30000,9000|2,โครงการสระ,ขุด,70000,",
        "ที่,โครงการ,กิจกรรม,ปี 2571,ปี 2572|1,โครงการฝาย,สำรวจ,10000,|2,โครงการฝาย,ก่อสร้าง,30000,9000|3,สระ,ขุด,70000,",
        (
            "โครงการ,กิจกรรม,ปีงบประมาณ,งบประมาณ (บาท)|โครงการฝาย,สำรวจ,2571,10000|โครงการฝาย,ก่อสร้าง,2571,30000"
            "|โครงการฝาย,ก่อสร้าง,2572,9000|โครงการสระ,ขุด,2571,70000"
        ),
    ],
)
def test_activities_stay_separate_and_a_second_import_changes_nothing(text):
    first = propose(text)
    assert activities(first.after) == WEIR
    assert proposal_lines(first) == [("new", {}), ("new", {})]

    second = propose(text, first.after)
    assert (second.items, second.removed, proposal_lines(second)) == ([], [], [("unchanged", {})] * 2)


def test_a_second_version_corrects_adds_and_removes_activities():
    content = propose(NUMBERED).after
    survey, works = content.parts(content.every(Project)[0].uid, Activity)

    corrected = propose(NUMBERED.replace("40000", "45000").replace("สำรวจ,10000", "สำรวจพื้นที่,15000"), content)
    assert activities(corrected.after) == [("สำรวจพื้นที่", {2028: 15_000}), WEIR[1]]
    assert [item.uid for item in corrected.items] == [survey.uid]
    changed = {cell.field for cell in corrected.lines[0].cells if cell.state == "changed"}
    assert changed == {"activities", "money.2028"}

    longer = propose(NUMBERED.replace("40000", "46000").replace("|2,", "|1.3,อบรม,6000,|2,"), content)
    assert activities(longer.after) == [*WEIR, ("อบรม", {2028: 6_000})]

    shorter = propose(NUMBERED.replace("40000", "30000").replace("1.1,สำรวจ,10000,|1.2", "1.1"), content)
    assert (activities(shorter.after), shorter.removed) == (WEIR[1:], [survey.uid])
    assert works.uid in shorter.after.items


def test_a_budget_that_was_imported_whole_is_divided_and_counted_once():
    whole = propose(f"{HEADER}|1,โครงการฝาย,40000,9000").after
    assert activities(propose(NUMBERED, whole).after) == WEIR


def test_money_that_no_activity_has_stays_with_the_project():
    text = f"{HEADER}|1,โครงการฝาย,40000,|1.1,สำรวจ,,|1.2,ก่อสร้าง,,|2,โครงการสระ,70000,"
    assert activities(propose(text).after) == [("สำรวจ", {}), ("ก่อสร้าง", {}), ("โครงการฝาย", {2028: 40_000})]


def test_activities_that_exceed_their_project_do_not_raise_its_budget():
    assert activities(propose(NUMBERED.replace("10000", "25000")).after) == [
        ("โครงการฝาย", {2028: 40_000, 2029: 9_000})
    ]


BY_DISTRICT = "ที่,โครงการ,กิจกรรม,อำเภอ,หน่วยงาน,ปี 2571"
ROWS = ("ปลูกไผ่,อบรม,งาว,เกษตร,20000", "ปลูกไผ่,อบรม,เถิน,เกษตร,30000", "เลี้ยงผึ้ง,จัดหารัง,งาว,ปศุสัตว์,70000")


def numbered(rows, header=BY_DISTRICT):
    return "\n".join([header, *(f"{number},{row}" for number, row in enumerate(rows, 1))])


def budgets(text, **choices):
    reading = read_projects(text.encode(), province="TH-52", choices=choices)
    asked = [question.reason for question in reading.interpretation.questions]
    return [(line.name, line.satang // 100) for line in reading.lines], asked


def test_a_name_beside_each_activity_is_one_project_in_all_their_places():
    assert budgets(numbered(ROWS)) == ([("ปลูกไผ่", 50_000), ("เลี้ยงผึ้ง", 70_000)], [])
    assert len(budgets(numbered(ROWS), repeated_names="projects")[0]) == 3

    content = propose(numbered(ROWS)).after
    project = content.every(Project)[0]
    assert [place.area for place in project.body.places] == ["5205", "5208"]
    assert [item.body.places[0].area for item in content.parts(project.uid, Activity)] == ["5205", "5208"]
    assert not propose(numbered(ROWS), content).items


@pytest.mark.parametrize(
    "rows", [(ROWS[0], ROWS[2], ROWS[1]), (ROWS[0], ROWS[1].replace("เกษตร", "อบต.แม่วะ"), ROWS[2])]
)
def test_namesakes_that_are_apart_or_of_other_offices_are_asked_about(rows):
    projects, asked = budgets(numbered(rows))
    assert (len(projects), asked) == (3, ["repeated_names"])
    assert budgets(numbered(rows), repeated_names="activities") == ([("ปลูกไผ่", 50_000), ("เลี้ยงผึ้ง", 70_000)], [])


def test_a_stated_count_tells_what_the_namesakes_are():
    assert len(budgets(f"{numbered(ROWS)}\n,รวม 3 โครงการ,,,,120000")[0]) == 3
    assert len(budgets(f"{numbered(ROWS)}\n,รวม 2 โครงการ,,,,120000")[0]) == 2


def test_an_inserted_or_replacing_activity_takes_nothing_from_another():
    content = propose(NUMBERED).after
    survey, works = content.parts(content.every(Project)[0].uid, Activity)

    inserted = propose(NUMBERED.replace("40000", "46000").replace("|1.2,", "|1.2,อบรม,6000,|1.3,"), content)
    assert [inserted.after.items[item.uid] for item in (survey, works)] == [survey, works]
    assert ("อบรม", {2028: 6_000}) in activities(inserted.after)

    replaced = propose(NUMBERED.replace("สำรวจ", "อบรม"), content)
    assert replaced.removed == [survey.uid]
    assert activities(replaced.after) == [WEIR[1], ("อบรม", {2028: 10_000})]
