"""A corrected project list changes the projects that its first version made."""

import random
from dataclasses import replace
from pathlib import Path

import pytest

from saanphaen.workflows.plans.content.imports.preview import propose_list_import
from saanphaen.workflows.plans.content.imports.reading import read_list
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content
from tests.support.imports.list_files import workbook
from tests.support.imports.second_versions import corrected, import_again
from tests.support.plans.content_files import AROUND, proposal_lines
from tests.unit.plans.content.plans import FRAME, OFFICE, plan

HEADS = ("ชื่อโครงการ", "หน่วยงาน", "พื้นที่", "ปี 2571", "ปี 2572")
SHED = ("พัฒนาโรงคัดแยกผลผลิต หมู่ที่ 2", OFFICE, "อ.งาว", 500_000, 600_000)
INPUTS = Path(__file__).parents[3] / "fixtures" / "interface" / "inputs"


def listed(*rows, heads=HEADS):
    return read_list(workbook(heads, *rows), FRAME)


def first_version(*rows, heads=HEADS):
    return propose_list_import(Content(FRAME, []), listed(*rows, heads=heads), AROUND)


def answered(parsed, uid):
    return replace(parsed, lines=[replace(parsed.lines[0], same_as=uid)])


@pytest.mark.parametrize(
    ("row", "is_asked"),
    [
        ((f"{SHED[0]} (ระยะที่ 1)", *SHED[1:]), True),
        ((SHED[0].replace("2", "3"), OFFICE, "อ.เถิน", *SHED[3:]), True),
        (("Young Smart Farmer", *SHED[1:]), True),
        ((SHED[0], OFFICE, "อ.เถิน", 700_000, 800_000), True),
        ((SHED[0], "ชมรมชาวนา", "อ.เถิน", 700_000, 800_000), False),
        ((SHED[0].replace("2", "3"), OFFICE, "อ.เถิน", 700_000, 800_000), False),
        (("Young Smart Farmer", *SHED[1:3], 700_000, 600_000), False),
    ],
)
def test_a_row_like_a_project_that_the_list_lacks_is_asked_about(row, is_asked):
    assert bool(import_again(first_version(SHED), listed(row)).open_pairs()) == is_asked


def test_a_project_that_the_list_still_has_is_not_asked_about():
    both = import_again(first_version(SHED), listed((f"{SHED[0]} (ระยะที่ 1)", *SHED[1:]), SHED))

    assert [line.pair for line in both.lines] == [None, None]


def test_every_changed_value_of_a_paired_row_is_applied():
    first = first_version(SHED)
    second = listed(("พัฒนาโรงคัดแยกผลผลิต หมู่ที่ 3", OFFICE, "อ.เถิน", 500_000, 600_000))
    assert proposal_lines(import_again(first, second))[0][1]["name"] == "renamed"

    after = import_again(first, answered(second, first.lines[0].uid)).after

    (project,), (activity,) = after.every(Project), after.every(Activity)
    assert (project.uid, project.body.places[0].text) == (first.lines[0].uid, "อ.เถิน")
    assert project.body.name == activity.body.name == "พัฒนาโรงคัดแยกผลผลิต หมู่ที่ 3"
    assert after.money() == {2028: 50_000_000, 2029: 60_000_000}
    assert len(import_again(first, answered(second, "")).after.every(Project)) == 2


def test_an_area_that_came_from_the_name_follows_the_corrected_name():
    heads = ("ชื่อโครงการ", "ปี 2571")
    first = first_version(("ขุดสระเก็บน้ำ อำเภองาว", 500_000), heads=heads)
    second = answered(listed(("ขุดสระเก็บน้ำ อำเภอเถิน", 500_000), heads=heads), first.lines[0].uid)

    assert [place.area for place in import_again(first, second).after.every(Project)[0].body.places] == ["5208"]


def long_list():
    """Return a list whose names, offices, places and round amounts repeat, as those of real lists do."""
    chance = random.Random(1)
    works = ("ก่อสร้างถนนคอนกรีต", "ขุดลอกลำห้วย", "ก่อสร้างฝายน้ำล้น", "อบรมเกษตรกร")
    rows = [
        (
            f"{chance.choice(works)} หมู่ที่ {village}",
            chance.choice((OFFICE, "แขวงทางหลวงลำปาง")),
            chance.choice(("อ.งาว", "อ.เถิน", None)),
            chance.randint(1, 9) * 100_000,
            chance.choice((None, 500_000)),
        )
        for village in range(1, 16)
    ]
    return workbook(HEADS, *rows)


@pytest.mark.parametrize("sample", ["projects.csv", "approved-projects.csv", "long"])
def test_a_second_import_never_adds_a_project_unasked_after_one_or_two_cells_changed(sample):
    file = long_list() if sample == "long" else (INPUTS / sample).read_bytes()
    parsed = read_list(file.replace(b" 2566", b" 2571").replace(b" 2567", b" 2572") if "csv" in sample else file, FRAME)
    first = propose_list_import(plan(), parsed, AROUND)
    chance = random.Random(sample)
    asked = 0
    for _trial in range(60):
        number, second = corrected(parsed, chance)

        lines = import_again(first, second).lines

        added = [(index, line.pair and line.pair.gone) for index, line in enumerate(lines) if line.state == "new"]
        assert added in ([], [(number, first.lines[number].uid)]), second.lines[number].cells
        asked += len(added)
    assert asked > 5


@pytest.mark.parametrize(
    ("amounts", "shares"),
    [((1_000_000, None), {2028: (750_000, 250_000)}), ((None, 500_000), {2029: (375_000, 125_000)})],
)
def test_a_divided_budget_stays_unless_the_user_lets_the_row_share_its_amount(amounts, shares):
    first = first_version((*SHED[:3], 400_000, None))
    (project,), (whole,) = first.after.every(Project), first.after.every(Activity)
    parts = [
        replace(whole, uid=uid, body=replace(whole.body, money=(replace(whole.body.money[0], satang=baht * 100),)))
        for uid, baht in (("a", 300_000), ("b", 100_000))
    ]
    content, second = Content(FRAME, [project, *parts]), listed((*SHED[:3], *amounts))
    kept = propose_list_import(content, second, AROUND)
    assert (proposal_lines(kept)[0][1]["money.2028"], kept.items) == ("divided", [])

    shared = propose_list_import(content, second, AROUND, overriding=[second.lines[0].at])

    ((year, (a, b)),) = shares.items()
    assert [shared.after.money(uid) for uid in "ab"] == [{year: a * 100}, {year: b * 100}]
    assert shared.is_whole


def test_a_renamed_indicator_is_asked_about_and_another_one_is_not():
    heads = ("ตัวชี้วัด", "หน่วย", "2564", "2565", "2566")
    first = first_version(("จำนวนนักท่องเที่ยว", "คน", 48_500, 92_300, 97_100), heads=heads)
    second = listed(("ผู้มาเยือนจังหวัด", "คน", 48_500, 92_300, 97_100), heads=heads)
    assert import_again(first, second).open_pairs()
    assert not import_again(first, listed(("จำนวนนักเรียน", "คน", 7_100, 7_250, 7_300), heads=heads)).open_pairs()

    after = import_again(first, answered(second, first.lines[0].uid)).after

    assert [(uid, item.body.name) for uid, item in after.items.items()] == [(first.lines[0].uid, "ผู้มาเยือนจังหวัด")]
