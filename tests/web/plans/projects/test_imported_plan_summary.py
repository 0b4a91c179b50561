"""An imported list keeps its sums and wording from the preview to the edition summary."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.workflows.plans.content import queries
from saanphaen.workflows.plans.content.objects.kinds import Guideline, Indicator, Issue, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.project_issues import issue_ids_of
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.unmatched_names import list_unmatched_names
from saanphaen.workflows.plans.content.objects.values import Answer, Kind, Link
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import answer_questions, take, upload
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.plan_pages import LAMPANG
from tests.support.plans.working_copy import FINDINGS, WRITER, do, fill

FRAME = PlanFrame(
    plan="FY2571-NEW/TH-52", unit="TH-52", level="province", first_year=2028, last_year=2032, fiscal_year=2028
)
INCOME = "รายได้เพิ่มขึ้นร้อยละ {}"
VISITORS = "ผู้มาเยือนเพิ่มขึ้นร้อยละ 7 (ปี 2569) และร้อยละ 8 (ปี {})"


def summary_url(product):
    return f"{LAMPANG}/files/{do(product, queries.content_file)[1].id}/content/summary"


def test_adding_every_name_keeps_totals_by_issue_and_the_wording_of_indicators(drafting) -> None:
    planner, names = drafting.browser(PLANNER), f"{LAMPANG}/names"
    file = workbook(
        ("ชื่อโครงการ", "ปี 2571", "ประเด็นการพัฒนา", "แนวทางการพัฒนา", "ตัวชี้วัด"),
        ("ฝาย", 100_000, "เกษตร", "สร้างอาชีพ", INCOME.format(5)),
        ("สระ", 200_000, "เกษตร", "สร้างอาชีพ", INCOME.format(4)),
        ("ตลาด", 400_000, "ท่องเที่ยว", "สร้างอาชีพ", INCOME.format(4)),
        ("ถนน", 800_000, "ท่องเที่ยว", "เชื่อมเส้นทาง", VISITORS.format(2570)),
    )
    take(planner, upload(planner, file).location)
    for _round in ("issues", "items under issues"):
        planner.post(names, {"add_rest": fetch_texts(planner, names, "//*[@name='add_rest']/@value")})

    summary, content = summary_url(drafting), do(drafting, queries.working_copy)
    assert fetch_texts(planner, summary, "//*[@id='by_issue']//tbody/tr") == [
        "1. เกษตร 300,000",
        "2. ท่องเที่ยว 1,200,000",
    ]
    assert fetch_texts(planner, f"{FINDINGS}/above", "//main")[0].count("โครงการ 2") == 2
    assert [one.body.name for one in content.every(Indicator)] == [INCOME.format(4), VISITORS.format(2570)]
    own = [link.typed for one in content.every(Project) for link in one.body.links if link.uid is None]
    assert own == [INCOME.format(5)]
    assert fetch_texts(planner, summary, "//*[@id='changes'] | //*[@id='indicators']/*[not(self::h2)]") == [
        "ตัวชี้วัดที่ยังไม่ระบุค่าเป้าหมายรายปี 2 ตัว"
    ]


@pytest.mark.parametrize(
    ("linked", "parent", "expected"),
    [("iga", "set", "a"), ("iab", None, "ab"), ("ig", "set", "b"), ("ig", None, "c"), ("i", None, "d"), ("", None, "")],
)
def test_the_most_direct_link_decides_the_issue(linked, parent, expected) -> None:
    items = {uid: Item(uid=uid, body=Issue()) for uid in "abcd"}
    items["g"] = Item(uid="g", parent="c", body=Guideline())
    items["i"] = Item(uid="i", parent="d", body=Indicator())
    items["set"] = Item(uid="set", body=ProjectSet(links=(Link(kind=Kind.ISSUE, uid="b"),)))
    links = tuple(Link(kind=items[uid].body.kind, uid=uid) for uid in linked)
    project = Item(uid="p", parent=parent, body=Project(links=links))

    assert issue_ids_of(Content(FRAME, [*items.values(), project]), project) == list(expected)


@pytest.mark.parametrize(
    "wording", [VISITORS, "ลดลงร้อยละ 10 จากค่าเฉลี่ย {} ปีย้อนหลัง", "ผลผลิต (รุ่น {})", "ปลอดโรคภายในปี {}"]
)
def test_a_final_number_that_is_not_the_figure_stays_in_the_name(wording) -> None:
    texts = [wording.format(number) for number in (3, 5)]
    items = [Item(uid=text, body=Project(links=(Link(kind=Kind.INDICATOR, typed=text),))) for text in texts]

    assert [one.text for one in list_unmatched_names(Content(FRAME, items))] == texts


def test_dismissed_findings_are_grouped_by_cause_and_reason(drafting) -> None:
    dismissed = [("no_place", "place", "รอสำรวจ")] * 8 + [("no_office", "unit", "รอสำรวจ")] * 2
    dismissed += [("no_place", "place", f"เหตุที่ {n}") for n in range(6)]
    writer = drafting.holder(WRITER).actor.id
    for n, (code, field, reason) in enumerate(dismissed):
        answer = Answer(code=code, field=field, reason=reason, by=writer, on=dt.date(2026, 3, 1 + n % 2))
        fill(drafting, [Item(uid=f"p{n}", body=Project(name=f"งาน {n}", answers=(answer,)))])
    planner, summary = drafting.browser(PLANNER), summary_url(drafting)

    assert sorted(fetch_texts(planner, summary, "//*[@data-set-aside]//summary/strong")) == ["(2)", "(8)"]
    paths = ("//*[@data-set-aside]/li", "//*[@id='aside']/ul/li", "//*[@data-set-aside]//details//li")
    assert [len(fetch_texts(planner, summary, path)) for path in paths] == [8, 6, 10]
    assert fetch_texts(planner, summary, "//*[@data-answer]")[0].endswith("1 มีนาคม 2569, 2 มีนาคม 2569")


def test_the_preview_states_the_sum_of_rows_with_a_total_but_no_year(drafting) -> None:
    planner = drafting.browser(PLANNER)
    dated, undated = [("ฝาย", 100_000, 150_000)], [("สระ", None, 200_000), ("ถนน", 0, 400_000), ("บ่อ", None, None)]

    for rows, expected in ((dated + undated, [True, True]), (dated, [True, False]), (undated, [False, True])):
        numbered = [(number, *row) for number, row in enumerate(rows, 1)]
        url = upload(planner, workbook(("ที่", "ชื่อโครงการ", "ปี 2571", "รวม"), *numbered)).location
        if rows is undated:
            answer_questions(planner, url, "none")
        (sentence,) = fetch_texts(planner, url, "//*[@data-read]")
        assert ["100,000 บาท" in sentence, "ยังไม่นับรวม 600,000 บาท จาก 2 แถว" in sentence] == expected
