"""A page runs no more statements when there are more offices, projects, units, cycles or years."""

from __future__ import annotations

from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Target
from saanphaen.workflows.plans.schedule.cycles import UnitOfCycle
from saanphaen.workflows.plans.states import PlanLevel
from tests.acceptance.story import LETTER, MEETING
from tests.support.pages.crawl import Visitor, traced_statements
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.reviewing_bodies import story_after
from tests.support.plans.working_copy import write_plan

PLANNER, SECRETARIAT = "demo-th52-planner", "demo-th-nesdc"


def counts(product, person, urls):
    with traced_statements() as statements:
        visitor = Visitor(product.app, statements, person)
        found = [visitor.cost(url).statements for url in urls]
    assert all(found)
    return found


def add_offices(product, numbers):
    with product.engine.unit_of_work() as uow:
        for number in numbers:
            add_office(uow.session, "TH-52", kind=UnitKind.AGENCY, name_th=f"สำนักงานที่ {number}", owes_data=True)


def collection_pages(product, unit, fiscal_year):
    key = f"{product.open_cycle([unit], fiscal_year=fiscal_year)}/{unit}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    task = product.task(key, "close_collection")
    return [f"/plans/{key}", f"/plans/{key}?tab=data", f"/tasks/{task.id}"]


def test_more_offices_and_years_add_no_statements_to_a_plan_or_its_task(product):
    add_offices(product, range(27))  # A vacancy, and a list that the engine stores apart, each add statements once.
    product.open_cycle(["TH-52"], fiscal_year=2571)
    few = counts(product, PLANNER, collection_pages(product, "TH-52", 2576))
    add_offices(product, range(27, 40))

    many = counts(product, PLANNER, collection_pages(product, "TH-52", 2581))

    assert product.open("FY2581-NEW/TH-52").count("return_data") >= 40
    assert many == few


def test_more_cycles_and_units_add_no_statements_to_their_lists(product):
    code = product.open_cycle(["TH-52"])
    few = counts(product, SECRETARIAT, ["/plans", f"/cycles/{code}"])
    product.open_cycle(["TH-52"], fiscal_year=2576)
    code = product.open_cycle(["TH-50", "TH-51", "TH-52", "TH-58"], fiscal_year=2581)

    assert counts(product, SECRETARIAT, ["/plans", f"/cycles/{code}"]) == few
    assert max(few) <= 40


def test_more_projects_add_no_statements_to_a_plan_or_its_draft_task(drafting):
    urls = [f"/plans/{LAMPANG}", f"/tasks/{drafting.task(LAMPANG, 'draft').id}"]
    write_plan(drafting)
    few = counts(drafting, PLANNER, urls)
    for _more in range(5):
        write_plan(drafting)

    assert counts(drafting, PLANNER, urls) == few


def screen_written_plan(bodies, unit):
    bodies.to_draft(unit)
    with bodies.engine.unit_of_work(bodies.actor(bodies.task("draft", unit))) as uow:
        commands.add(uow, bodies.key(unit), Target(name=f"เมืองน่าอยู่ {unit}"))
    bodies.do("draft", {"edition": bodies.upload(unit), "substance_changed": False}, unit=unit)
    bodies.do("committee_resolution", MEETING, "approve", unit=unit)
    bodies.do("sign_submission", LETTER, "sign", unit=unit)
    bodies.do("screen", {}, "approve", plan=unit)


def agenda_counts(bodies, units, year):
    bodies.open_cycle(*units, year=year)
    for unit in units:
        screen_written_plan(bodies, unit)
    task = bodies.task("regional_review")
    with traced_statements() as statements:
        visitor = Visitor(bodies.product.app, statements, bodies.actor(task).id)
        costs = [visitor.cost(f"/tasks/{task.id}", detail=detail) for detail in ("", "documents", "comparison")]
    assert costs[1].text.count("data-projects") == len(units)
    return [cost.statements for cost in costs]


def test_more_plans_add_no_statements_to_a_national_agenda(sqlite_url, tmp_path, monkeypatch):
    provinces = ["TH-50", "TH-51", "TH-52", "TH-58"]
    units = [UnitOfCycle(code, PlanLevel.PROVINCE, code, "NORTH", "NU1") for code in provinces]
    monkeypatch.setattr("tests.support.plans.reviewing_bodies.UNITS", units)
    with story_after(sqlite_url, tmp_path) as bodies:
        few = agenda_counts(bodies, provinces[:2], 2569)
        many = agenda_counts(bodies, provinces, 2570)

    assert many == [count + 1 for count in few]  # The engine stores longer lists apart, and reads them all at once.
