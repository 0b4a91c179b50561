"""The ledger's projects are traced to their plan, and their results shape the next plan."""

import datetime as dt
from contextlib import closing
from dataclasses import replace
from decimal import Decimal
from unittest.mock import Mock

import pytest
from lxml import html

from saanphaen.workflows.budget.evaluation import queries
from saanphaen.workflows.budget.evaluation.carried_results import is_contracted_one_off, is_finished_one_off
from saanphaen.workflows.budget.evaluation.figures import DeliveryResult, ProjectResult, ProjectYear
from saanphaen.workflows.budget.evaluation.planned_results import PlanOutline
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.origins import find_project_origin, match_projects
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.monitoring.actuals import record_actual
from saanphaen.workflows.budget.monitoring.indicators import IndicatorPoint
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress, unpublish_year_progress
from saanphaen.workflows.budget.monitoring.releases.plan_progress import ReleasedProgress
from saanphaen.workflows.budget.monitoring.schedule import Schedule, set_schedule
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.new_plan.default_chapters import chapters_for, numbered_chapters
from saanphaen.workflows.plans.content.new_plan.previous_results import results_chapter
from saanphaen.workflows.plans.content.objects.kinds import Issue, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind, Link
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from tests.support.budget.evaluation import PLAN, register_old_plan, reported_year
from tests.support.budget.ledger import MILLION, funded_year, project_rows
from tests.support.budget.progress import report
from tests.support.pages.flashed import DONE_THEN_NOT, tones_of_two_tabs
from tests.support.plans.paper_records import LoneOffice

NEXT = "/plans/FY2571-NEW/TH-55"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as made:
        made.year = reported_year(made)
        register_old_plan(made)
        yield made


def test_a_project_is_traced_to_its_plan_by_uid_or_name(office):
    projects = office.rows(YearProject)
    with office.engine.reading() as read:
        plans = {project.uid: find_project_origin(read.session, project).plan for project in projects}
    assert {uid: plan.uid for uid, plan in plans.items() if plan} == {"road": "road", "water": "same-name"}
    assert plans["road"].announced_on.year == 2022


def test_an_ambiguous_name_matches_nothing():
    assert match_projects({"a": "ถนน"}, {"x": "ถนน", "y": "ถนน"}) == {}
    assert match_projects({"a": "ถนน", "b": "ถนน"}, {"x": "ถนน"}) == {}


def draft_of(office):
    with office.engine.unit_of_work() as uow:
        return working_copy(uow, office.key)


def test_the_next_plan_leaves_out_finished_works_and_moves_baselines(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        point = IndicatorPoint(2026, Decimal(2450), "รายงานประจำปี")
        assert [record_actual(uow, office.unit, 2569, "income1", point) for _time in range(2)] == [True, False]
    planner = office.browser("planner")
    url = f"{NEXT}/previous/projects"
    assert url in planner.get(f"{NEXT}/content").text
    page = html.fromstring(planner.get(url).text)
    assert set(page.xpath("//input[@name='uid'][@checked]/@value")) == {"same-name", "never", "early"}
    assert page.xpath("//*[@data-offer='never']//@data-result") == ["not_funded"]

    assert planner.post(url, {"uid": ["same-name", "never"]}).status_code == 303

    draft = draft_of(office)
    assert draft.money() == {2031: 20 * MILLION}
    assert {number: chapter.body.name for number, chapter in numbered_chapters(draft)} == chapters_for(draft.frame)
    assert results_chapter(draft).body.blocks
    typed, cited = (draft.items[uid].body.baseline for uid in ("income0", "income1"))
    assert (typed.year, typed.value) == (2026, Decimal("980.5"))
    assert (cited.year, cited.value, cited.citation.source) == (2026, 2450, "รายงานประจำปี")


def test_a_finished_work_can_be_added_later_and_shows_its_result(office):
    planner = office.browser("planner")
    planner.post(f"{NEXT}/content/begin", {"from": "last_year"})
    assert {project.uid for project in draft_of(office).every(Project)} == {"same-name", "never", "early"}
    assert planner.post(f"{NEXT}/previous/projects", {}).status_code == 422

    assert tones_of_two_tabs(planner, f"{NEXT}/previous/projects", "uid", {"uid": "road"}) == DONE_THEN_NOT

    assert draft_of(office).money("road") == {2031: 10 * MILLION}
    (road,) = office.rows(YearProject, YearProject.uid == "road")
    assert html.fromstring(planner.get(f"{NEXT}/projects?q=ถนน").text).xpath("//@data-result") == []
    for url in (f"{NEXT}/projects/road/overview", f"{NEXT}/projects/road"):
        page = html.fromstring(planner.get(url).text)
        assert page.xpath("//@data-result") == ["finished"]
        assert page.xpath("//*[@data-ledger-link]/@href")[0].endswith(f"/{road.year_id}/projects/{road.id}")


@pytest.mark.parametrize(
    ("name", "planned", "stays_out"),
    [
        ("โครงการก่อสร้างสะพาน", [2568, 2569], True),
        ("โครงการก่อสร้างสะพาน", [2569, 2570], False),
        ("งานเทศกาลทุเรียน", [2568, 2569], False),
        ("งานฉลอง 100 ปี", [2569], True),
        ("งานฉลอง 100 ปี", [2568], True),
        ("โครงการก่อสร้างสะพาน", [2570], False),
    ],
)
def test_recurring_projects_and_unbuilt_stages_continue(name, planned, stays_out):
    years = [ProjectYear(2569, 1, 1, DeliveryResult.FINISHED, None, "")]
    assert (
        is_finished_one_off(ProjectResult("a", name, DeliveryResult.FINISHED, planned_years=planned, years=years))
        is stays_out
    )


@pytest.mark.parametrize("first_stage", [DeliveryResult.DROPPED, DeliveryResult.NOT_FUNDED, None])
def test_a_road_with_an_unbuilt_earlier_stage_continues(first_stage):
    stages = {2568: first_stage, 2569: DeliveryResult.FINISHED}
    road = ProjectResult("a", "ก่อสร้างถนน", DeliveryResult.FINISHED, planned_years=list(stages))
    road.years = [ProjectYear(year, 1, 1, result, None, "") for year, result in stages.items() if result]
    road.unlisted_years = [year for year, result in stages.items() if result is None]
    assert not is_finished_one_off(road)


def test_the_evaluation_matches_names_as_the_ledger_does():
    outline = PlanOutline()
    for uid, name in {"north": "ก่อสร้างถนน", "south": "ก่อสร้างถนน", "weir": "ก่อสร้างฝาย"}.items():
        outline.add(ProjectResult(uid, name), outline.issue("", ""))
    assert outline.match({"a": "ก่อสร้างถนน", "b": "1. ก่อสร้างฝาย"}) == {"b": outline.projects["weir"]}


def test_one_result_agrees_with_the_evaluation_and_reads_only_its_years(office, monkeypatch):
    positions = Mock(wraps=queries.load_year_positions)
    monkeypatch.setattr(queries, "load_year_positions", positions)
    with office.engine.reading() as read:
        today = day_of(read.now)
        evaluated = {project.key: project for project in queries.gather_figures(read.session, PLAN, today).projects}
        for uid in ("road", "same-name", "never", "early"):
            (project,) = queries.planned_project_results(read.session, PLAN, today, {uid}).values()
            assert project.outcome == evaluated[uid].outcome
            assert project.unlisted_years == ([2569] if uid == "never" else [])
            assert list(positions.call_args.args[1]) == ([] if uid == "early" else [office.year.id])


def test_a_broken_seal_of_the_previous_plan_only_hides_the_result(office, monkeypatch):
    planner = office.browser("planner")
    planner.post(f"{NEXT}/content/begin", {"from": "last_year"})
    monkeypatch.setattr(
        "saanphaen.workflows.budget.evaluation.planned_results.sealed_bytes", Mock(side_effect=SealBroken)
    )
    for url in (f"{NEXT}/projects", f"{NEXT}/projects/never"):
        response = planner.get(url)
        assert response.status_code == 200
        assert html.fromstring(response.text).xpath("//@data-result") == []


@pytest.mark.parametrize(
    ("status", "committed", "end", "planned", "stays_out"),
    [
        ("late", 90, dt.date(2027, 9, 30), [2569], True),
        ("late", 90, dt.date(2027, 10, 1), [2569], False),
        ("late", 90, None, [2569, 2570], False),
        ("late", 10, None, [2569], False),
        ("stopped", 90, None, [2569], False),
    ],
)
def test_a_contract_must_complete_the_work_before_the_new_period(status, committed, end, planned, stays_out):
    year = ProjectYear(2569, 1, 1, DeliveryResult.LATE, None, "", expected_end=end, status=ProjectStatus(status))
    bridge = ProjectResult(
        "a", "ก่อสร้างสะพาน", DeliveryResult.LATE, {"budget": 100, "committed": committed}, planned, [year]
    )
    assert is_contracted_one_off(bridge, 2571) is stays_out


def test_a_contracted_work_is_offered_but_stays_out(office):
    with office.engine.unit_of_work() as uow:
        line = NewLine(
            "ฝาย", 4 * MILLION, paid=0, committed=4 * MILLION, shares={office.year.activities["weir"]: 4 * MILLION}
        )
        record_statement(uow, office.year.id, NewStatement(StatementKind.SPENDING, dt.date(2026, 7, 1), [line]))
    planner = office.browser("planner")
    (offer,) = html.fromstring(planner.get(f"{NEXT}/previous/projects").text).xpath("//*[@data-offer='same-name']")
    assert not offer.xpath(".//@checked")
    assert offer.xpath("*[@data-years]/text()") == ["2574"]
    planner.post(f"{NEXT}/content/begin", {"from": "last_year"})
    assert {project.uid for project in draft_of(office).every(Project)} == {"never", "early"}


def test_the_public_plan_follows_only_released_progress(office):
    def links(url="/p/TH-55/FY2566-REG1/projects"):
        response = office.app.test_client().get(url)
        assert response.status_code == 200
        page = html.fromstring(response.text)
        offers = page.xpath("//@href[contains(., '/support/project/')]")
        return page.xpath("//*[@data-progress-link]/@href"), {offer.rpartition("/")[2] for offer in offers}

    with office.engine.unit_of_work(office.actor("planner")) as uow:
        publish_year_progress(uow, office.year.id)
        report(uow, office.year, "water", milestone="finished")
    pages = [f"/p/TH-55/delivery/2569/projects/{office.year.projects[uid]}" for uid in ("road", "water")]
    assert links() == (pages, {"same-name", "never", "early"})
    assert [links(page)[1] for page in pages] == [set(), {"water#offer"}]
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        unpublish_year_progress(uow, office.year.id)
    assert links() == ([], {"road", "same-name", "never", "early"})


def test_a_project_with_a_later_planned_year_is_not_finished():
    assert not ReleasedProgress([2569, 2570], {2569: Mock(status=ProjectStatus.FINISHED)}).is_finished


def test_a_namesake_is_not_copied_and_a_copy_follows_a_matched_issue_name(office):
    matched = Link(kind=Kind.ISSUE, uid="economy", typed="การท่องเที่ยวและเศรษฐกิจชุมชน")
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        copy.add(Item(uid="economy", body=Issue(name="เศรษฐกิจสร้างสรรค์")))
        copy.add(Item(uid="imported", body=Project(name="ถนนท่องเที่ยว", links=(matched,))))
    planner = office.browser("planner")
    url = f"{NEXT}/previous/projects"
    assert set(html.fromstring(planner.get(url).text).xpath("//@data-offer")) == {"same-name", "never", "early"}

    planner.post(url, {"uid": ["road", "never"]})

    draft = draft_of(office)
    assert {project.uid for project in draft.every(Project)} == {"imported", "never"}
    assert [link.uid for link in draft.items["never"].body.links] == ["economy"]


def test_a_new_stage_does_not_hide_the_finished_one(office):
    (road,) = office.rows(YearProject, YearProject.uid == "road")
    with office.engine.unit_of_work() as uow:
        later = funded_year(uow, office.unit, 2570, rows=[replace(project_rows()[0], uid="second", name="ระยะที่ 2")])
        set_schedule(uow, later.id, later.projects["second"], Schedule(continues_id=road.id))
        report(uow, later, "second", milestone="not_started")
    page = html.fromstring(office.browser("planner").get(f"{NEXT}/previous/projects").text)
    assert page.xpath("//*[@data-offer='road']//@data-result") == ["finished", "no_contract"]
