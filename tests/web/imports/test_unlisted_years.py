"""A list that changes a project's budget says what becomes of its money in the years that the list lacks."""

import json

import pytest

from saanphaen.web.core.composition import EXTENSION
from saanphaen.workflows.plans.content.objects.kinds import Project
from tests.support.command import Command
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import HEADINGS, take, upload
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import find_elements, texts_at
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.writing import content_of

LATER = ("ชื่อโครงการ", "ปี 2572 (บาท)")
MOVED = workbook(LATER, ("ขุดสระ", 500_000), ("สร้างตลาด", 310_000), ("ซ่อมถนน", 0))
KEPT = {
    "ขุดสระ": {2028: 500_000, 2029: 500_000},
    "สร้างตลาด": {2028: 300_000, 2029: 310_000},
    "ซ่อมถนน": {2028: 70_000, 2029: 0},
}
CLEARED = {"ขุดสระ": {2029: 500_000}, "สร้างตลาด": {2029: 310_000}, "ซ่อมถนน": {2028: 70_000, 2029: 0}}
QUESTION = "//*[@data-figure-question]"


@pytest.fixture
def plan(drafting):
    planner = drafting.browser(PLANNER)
    first = workbook(HEADINGS, ("ขุดสระ", 500_000), ("สร้างตลาด", 300_000), ("ซ่อมถนน", 70_000))
    take(planner, upload(planner, first).location)
    return drafting


def money(product):
    content = content_of(product)
    return {
        project.body.name: {year: satang // 100 for year, satang in content.money(project.uid).items()}
        for project in content.every(Project)
    }


@pytest.mark.parametrize(("answer", "expected"), [("keep", KEPT), ("clear", CLEARED)])
def test_the_preview_asks_once_for_all_changed_projects(plan, answer, expected):
    planner, before = plan.browser(PLANNER), money(plan)
    url = upload(planner, MOVED).location

    page = take(planner, url)

    assert money(plan) == before
    first, second = texts_at(page, f"{QUESTION}//li")
    assert ("ขุดสระ" in first, "500,000" in first, "300,000" in second) == (True, True, True)
    assert not find_elements(page, f"{QUESTION}//*[@checked]")
    name = find_elements(page, f"{QUESTION}//@name")[0]
    take(planner, url, "answer", **{name: answer})
    take(planner, url)
    assert money(plan) == expected


def test_an_amount_with_an_extra_zero_waits_for_an_answer_too(plan):
    planner, before = plan.browser(PLANNER), money(plan)
    url = upload(planner, workbook(HEADINGS, ("ขุดสระ", 5_000_000))).location

    page = take(planner, url)

    (doubt,) = texts_at(page, f"{QUESTION}//li")
    assert ("500,000 · 5,000,000" in doubt, money(plan)) == (True, before)
    (answer,) = find_elements(page, f"{QUESTION}//input")
    take(planner, url, "answer", **{answer.get("name"): answer.get("value")})
    take(planner, url)
    assert money(plan)["ขุดสระ"] == {2028: 5_000_000}


def test_a_list_of_another_province_waits_for_an_answer(plan):
    planner, before = plan.browser(PLANNER), money(plan)
    url = upload(planner, workbook(("บัญชีโครงการจังหวัดร้อยเอ็ด",), HEADINGS, ("สร้างฝาย", 90_000))).location

    page = take(planner, url)

    (doubt,) = texts_at(page, f"{QUESTION}//li")
    assert ("ร้อยเอ็ด" in doubt, money(plan)) == (True, before)
    (answer,) = find_elements(page, f"{QUESTION}//input")
    take(planner, url, "answer", **{answer.get("name"): answer.get("value")})
    take(planner, url)
    assert money(plan)["สร้างฝาย"] == {2028: 90_000}


def test_the_command_stores_nothing_until_its_printed_option_answers(plan, tmp_path):
    command = Command(plan.app.extensions[EXTENSION].settings.database_url, tmp_path)
    file, before = tmp_path / "list.xlsx", money(plan)
    file.write_bytes(MOVED)
    arguments = ("content", "import", str(file), "--plan", PLAN)

    stopped = command(*arguments, "--json")

    result = json.loads(stopped.stdout)
    (question,) = result["open_pairs"]
    option = list(question["options"])[1]
    assert (stopped.exit_code, result["done"], option in stopped.stderr, money(plan)) == (1, False, True, before)
    assert command(*arguments, *option.split()).exit_code == 0
    assert money(plan) == CLEARED
