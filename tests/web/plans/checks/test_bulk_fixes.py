"""Fixing all findings of a cause with one form."""

from __future__ import annotations

from dataclasses import replace
from decimal import Decimal

import pytest
from lxml import html
from sqlalchemy import func, select

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.checks.findings import list_open_findings
from saanphaen.workflows.plans.content.checks.fixes.command import apply_bulk_fix
from saanphaen.workflows.plans.content.history import undo
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.kinds import Activity, Guideline, Issue, Project, ProjectSet
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Baseline, Kind, Link, Money, Party, Place, Typed, YearValue
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Observation
from saanphaen.workflows.plans.queries.remarks import remarks_for_plans
from saanphaen.workflows.plans.states import CarriedBy
from saanphaen.workflows.plans.tracking.carried_remarks import CONSULTATION_PROMISE_BODY, carry_over_open_remarks
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG, send
from tests.support.plans.working_copy import FINDINGS, WRITER, do, fill, projects
from tests.unit.plans.content.plans import plan


def open_form(browser, cause: str):
    url = f"{FINDINGS}/fix?cause={cause}"
    (seen,) = fetch_texts(browser, url, "//*[@name='seen']/@value")
    return lambda values: browser.post(url, {"seen": seen, **values})


def test_one_value_fixes_all_pages_and_is_undone_in_one_step(drafting) -> None:
    fill(drafting, before := projects(60, stated_total=100_000_301, typed=(Typed(field="source", text="งบกรม"),)))
    planner = drafting.browser(PLANNER)
    with drafting.engine.reading() as read:
        last = read.session.scalar(select(func.max(ContentChange.id)))
    causes = fetch_texts(planner, FINDINGS, "//@data-cause")
    assert (causes[0], {"no_money", "project_without_activity"} & {*causes}) == ("sum_mismatch.no_years", set())

    saved = open_form(planner, causes[0])({"all": "on", "shared:correction": "spread", "p0:correction": "2029"})

    content = do(drafting, queries.working_copy)
    assert (saved.status_code, content.money("p0")) == (303, {2029: 100_000_301})
    assert list(content.money("p59").values()) == [20_000_301, *[20_000_000] * 4]
    assert {one.source for item in content.every(Activity) for one in item.body.money} == {"งบกรม"}
    assert do(drafting, undo.undo, last + 1, 10**6) is True
    assert [one.body for one in do(drafting, queries.working_copy).items.values()] == [one.body for one in before]


def test_an_invalid_value_saves_nothing_and_keeps_the_input(drafting) -> None:
    fill(drafting, projects(3))
    planner = drafting.browser(PLANNER)
    save = open_form(planner, "no_money")

    refused = save({"p0:money.2028": "2 ล้าน", "p1:money.2028": "<b>", "row": "p2", "shared:money.2029": "2.5"})

    page = html.fromstring(refused.text).xpath
    assert (refused.status_code, page("//*[@aria-invalid]/@value")) == (422, ["2.5", "<b>"])
    assert page("//*[@name='p0:money.2028' or (@name='row' and @checked)]/@value") == ["2 ล้าน", "p2"]
    assert [save(one).status_code for one in ({}, {"shared:money.2028": "5000"}, {"x:y.z": "1"})] == [422, 422, 422]
    assert 'data-code="invalid_choice"' in open_form(planner, "no_place")({"p0:place": "5001"}).text
    assert do(drafting, queries.working_copy).money() == {}
    with pytest.raises(NotAuthorized), drafting.engine.unit_of_work(drafting.holder("governor@TH-52").actor) as uow:
        apply_bulk_fix(uow, PLAN, "no_money", {}, seen_versions=())


def test_a_colleagues_edits_are_never_overwritten(drafting) -> None:
    fill(drafting, items := projects(3))
    save = open_form(drafting.browser(PLANNER), "brief_incomplete")
    do(drafting, commands.change, "p0", replace(items[0].body, reason="ของเพื่อน"), revision=1)
    do(drafting, commands.change, "p1", replace(items[1].body, name="ชื่อใหม่"), revision=1)

    stale = save({"p0:reason": "ของฉัน", "p2:reason": "ยังไม่บันทึก"})
    assert (stale.status_code, "ของฉัน" in stale.text, "ยังไม่บันทึก" in stale.text) == (409, True, True)
    assert save({"row": "p1", "shared:reason": "แล้ง"}).status_code == 303

    saved = [(one.body.name, one.body.reason) for one in do(drafting, queries.working_copy).every(Project)]
    assert saved == [("งาน 0", "ของเพื่อน"), ("ชื่อใหม่", "แล้ง"), ("งาน 2", "")]


def test_an_amount_that_a_colleague_has_changed_is_not_removed(drafting) -> None:
    activity = Item(uid="work", parent="p0", body=Activity(name="งาน", money=(Money(year=2040, satang=10**8),)))
    fill(drafting, [*projects(1), activity])
    save = open_form(drafting.browser(PLANNER), "year_outside")
    do(drafting, commands.change, "work", replace(activity.body, money=(Money(year=2040, satang=10**9),)), revision=1)

    stale = save({"p0:money.2040": "remove"})

    assert (stale.status_code, "10,000,000" in stale.text) == (409, True)
    assert do(drafting, queries.working_copy).money("p0") == {2040: 10**9}


def test_one_project_cannot_fill_two_sets(drafting) -> None:
    fill(drafting, [*projects(1), *(Item(uid=uid, body=ProjectSet(name=uid)) for uid in "ab")])
    save = open_form(drafting.browser(PLANNER), "set_without_project")

    assert save({"a:project": "p0", "b:project": "p0"}).status_code == 422
    assert save({"a:project": "p0"}).status_code == 303


def test_each_table_repairs_its_cause(drafting) -> None:
    links = (
        Link(kind=Kind.ISSUE, uid="water"),
        Link(kind=Kind.GUIDELINE, uid="guideline"),
        Link(kind=Kind.PROGRAMME, uid="gone"),
    )
    point = Place(area="5206", latitude=Decimal("99.5"), longitude=Decimal("18.7"))
    targets = tuple(YearValue(year=year, target=Decimal(year)) for year in (2028, 2029, 2040))
    content = plan(
        Item(uid="water", body=Issue()),
        Item(uid="empty", body=ProjectSet(name="ชุดน้ำ")),
        Item(
            uid="weir", body=Project(name="สร้างฝาย", parties=(Party(name="ชมรม"),)).with_typed_text("money.2028", "รอ")
        ),
        Item(uid="twin", body=Project(name="สร้างฝาย")),
        indicator={
            "source": "",
            "baseline": None,
            "values": targets,
            "typed": (Typed(field="baseline_year", text="2568"),),
        },
        project={"links": links, "places": (point,), "first_year": 2030, "last_year": 2029, "stated_total": 7},
        activity={"money": (Money(year=2028, satang=250), Money(year=2040, satang=10**8))},
    )
    fill(drafting, content.items.values())
    planner = drafting.browser(PLANNER)
    answers = {
        "no_name": "น้ำ",
        "unreadable": "1 ล้าน",
        "small_amount": "2.5 ล้าน",
        "year_outside": "2030 remove",
        "sum_mismatch": "use_sum",
        "period_reversed": "swap",
        "point_swapped": "swap",
        "link_broken": "remove",
        "guideline_of_other_issue": "follow_guideline",
        "no_source": "สศก.",
        "no_baseline": "3,000",
        "target_surpassed": "3,500",
        "no_target": "4,000",
        "issue_without_need": "need",
        "no_place": "5205",
        "issue_without_guideline": "เก็บน้ำ",
        "no_office": "TH-52-AGRI",
        "set_without_project": "weir",
        "project_without_issue": "issue",
        "project_without_guideline": "guideline",
        "no_money": "5,000",
        "indicator_without_project": "project",
        "project_without_indicator": "indicator",
        "duplicate": "different",
        "unmatched.unit": "ไม่ใช่หน่วยงานของรัฐ",
    }

    for cause, answer in answers.items():
        url = f"{FINDINGS}/fix?cause={cause}"
        page = html.fromstring(planner.get(url).text).xpath
        values = dict.fromkeys(page("//*[@data-row]//input[@type='text']/@name"), answer)
        for choice in page("//*[@data-row]//select"):
            values[choice.name] = next(one for one in answer.split() if one in choice.value_options)
        assert planner.post(url, {"seen": page("//*[@name='seen']/@value"), **values}).status_code == 303, cause

    fixed = do(drafting, queries.working_copy)
    assert {one.cause for one in list_open_findings(fixed)} & answers.keys() == set()
    assert fixed.money("project") == {2028: 250_000_000, 2030: 10**8}
    assert {one.uid for one in fixed.items["project"].body.links} == {"issue", "guideline", "indicator"}
    assert fixed.items["indicator"].body.baseline == Baseline(value=Decimal(3000), year=2025)


def test_all_unknown_names_are_added_with_guidelines_under_their_projects_issue(drafting) -> None:
    for issue, guideline in (("น้ำ", "ฝาย"), ("น้ำ", "ปลูก"), ("ป่า", "ปลูก"), ("ป่า", "ปลูก")):
        links = (Link(kind=Kind.ISSUE, typed=issue), Link(kind=Kind.GUIDELINE, typed=guideline))
        do(drafting, commands.add, Project(name="งาน", links=links))
    planner = drafting.browser(PLANNER)

    for field in ("issue", "guideline"):
        (url,) = fetch_texts(planner, FINDINGS, f"//*[@data-cause='unmatched.{field}']/*[@data-fix]/@href")
        planner.post(url, {"add_rest": fetch_texts(planner, url, "//*[@name='add_rest']/@value")})

    content = do(drafting, queries.working_copy)
    assert {one.body.name: content.parent_of(one).body.name for one in content.every(Guideline)} == {
        "ฝาย": "น้ำ",
        "ปลูก": "ป่า",
    }
    assert fetch_texts(planner, FINDINGS, "//*[@data-cause='guideline_of_other_issue']//*[@data-count]") == ["(1)"]


def test_a_promise_causes_a_warning_only_once_it_is_due(drafting) -> None:
    fill(drafting, projects(1))
    send(planner := drafting.browser(PLANNER))
    drafting.act(PLAN, "draft", {"edition": 1})
    with drafting.engine.unit_of_work() as uow:
        document = get_document(uow.session, PLAN).id
        uow.session.add_all(
            Observation(
                document_id=document,
                unit="TH-52",
                body=CONSULTATION_PROMISE_BODY,
                owner=WRITER,
                text=f"สัญญา{year}",
                about="p0",
                due_fiscal_year=year,
                state="open",
                raised_at=uow.now,
                raised_on=1,
                proof="",
            )
            for year in (2571, 2572)
        )
    do(drafting, commands.add, Project(name="ฝาย"))
    with drafting.engine.reading() as read:
        file = queries.content_file(read, PLAN, 2)[1].id

    for page in ("content", "projects/p0", f"files/{file}/content/summary"):
        text = planner.get(f"{LAMPANG}/{page}").text
        assert ("สัญญา2571" in text, "สัญญา2572" in text) == (True, False), page
    with drafting.engine.unit_of_work() as uow:
        announced = get_document(uow.session, PLAN)
        carry_over_open_remarks(uow.session, announced, CarriedBy.ANNOUNCEMENT, reason="", actor=uow.actor, now=uow.now)
        promise = remarks_for_plans(uow.session, [PLAN])[0].remarks[-1]
    assert (promise.remark.text, promise.status, promise.was_open_at_announcement, promise.remark.carried) == (
        "สัญญา2572",
        "new",
        False,
        (),
    )


def test_an_implausible_amount_is_confirmed_first(drafting) -> None:
    fill(drafting, projects(1))
    planner = drafting.browser(PLANNER)
    question = OpenForm(planner, open_form(planner, "no_money")({"p0:money.2028": "2000000000"}), "sure")

    assert OpenForm(planner, question.send({"effects_leave": "1"}), "seen")["p0:money.2028"] == "2000000000"
    assert do(drafting, queries.working_copy).money() == {}
    assert question.send().status_code == 303
    assert do(drafting, queries.working_copy).money() == {2028: 200_000_000_000}
