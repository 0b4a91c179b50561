"""An installation for one province or cluster shows only that unit, whose planner runs its cycles."""

from __future__ import annotations

import pytest
from lxml import html

from saanphaen.engine import SYSTEM, NotAuthorized
from saanphaen.workflows import install
from saanphaen.workflows.organization.directory.vacancies import count_vacancies
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.errors import CalendarRefused, CycleRefused
from saanphaen.workflows.plans.process.join_open_cycle import join_cycle
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from tests.support.administration.installation import set_scope
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.page_text import fetch_texts
from tests.support.product import Product

PLANNER, ADMIN, CYCLE = "province_strategy@TH-52", "system_admin@TH", "FY2571-NEW"


@pytest.fixture
def product(sqlite_url, tmp_path):
    opened = Product(sqlite_url, tmp_path)
    yield opened
    opened.close()


def browser_of(product, position):
    return product.browser(product.holder(position).actor.id)


def open_as(product, position, unit, **more):
    with product.engine.unit_of_work(product.holder(position).actor) as uow:
        units = install.units_for_cycle(uow.session, [unit], uow.now)
        years = {"fiscal_year": 2571, "plan_from": 2571, "plan_to": 2575}
        commands.open_cycle(uow, NewCycle(kind=CycleKind.NEW_PLAN, units=units, **years, **more))


def record_circular(product, without=""):
    task = product.task(CYCLE, "adopt_criteria")
    with product.engine.reading() as read:
        proposed = read.tasks.get(task.id).variables["calendar"]
    rows = [row for row in proposed if row["step"] != without]
    product.act(
        CYCLE, "adopt_criteria", {"document_number": "ว 1", "document_date": product.day(-120), "calendar": rows}
    )
    return [row["step"] for row in rows]


def reschedule_as(product, position):
    with product.engine.unit_of_work(product.holder(position).actor) as uow:
        return commands.reschedule_due_date(
            uow, CYCLE, step="work_plan", due=product.day(30), reason="ขยาย", order_ref="ว 2"
        ).actor


@pytest.mark.parametrize(
    ("scope", "position", "unit", "error"),
    [
        ("TH", PLANNER, "TH-52", NotAuthorized),
        ("NU1", PLANNER, "TH-52", NotAuthorized),
        ("TH-52", "province_strategy@TH-50", "TH-52", NotAuthorized),
        ("TH-52", "governor@TH-52", "TH-52", NotAuthorized),
        ("TH-52", PLANNER, "TH-50", CycleRefused),
        ("TH-52", ADMIN, "NU1", CycleRefused),
    ],
)
def test_opening_is_refused(product, scope, position, unit, error):
    set_scope(product, scope)
    with pytest.raises(error):
        open_as(product, position, unit)


def test_the_planner_opens_a_cycle_and_reschedules_its_dates(product):
    set_scope(product, "TH-52")
    open_as(product, PLANNER, "TH-52")
    assert list(product.task(CYCLE, "adopt_criteria").candidate_groups) == [PLANNER]
    record_circular(product)

    assert reschedule_as(product, PLANNER) == product.holder(PLANNER).actor.id
    assert product.task(f"{CYCLE}/TH-52", "work_plan").due_at.date() == product.day(30)
    with pytest.raises(NotAuthorized):
        reschedule_as(product, "governor@TH-52")
    planner = browser_of(product, PLANNER)
    for path in (f"/cycles/{CYCLE}/calendar/reissue", f"/cycles/{CYCLE}", f"/plans/{CYCLE}/TH-52", "/p/TH-52"):
        assert planner.get(path).status_code == 200


def test_a_late_start_needs_only_the_remaining_dates_even_after_a_change_of_scope(product):
    set_scope(product, "TH-52")
    open_as(product, PLANNER, "TH-52", first_step="committee")
    set_scope(product, "TH")

    with pytest.raises(CalendarRefused):
        record_circular(product, without="submission")
    assert record_circular(product) == ["cluster_inputs", "committee", "submission", "notification", "announcement"]
    assert "work_plan" in product.open(f"{CYCLE}/TH-52")


def test_a_late_start_is_confirmed_and_leads_to_the_record_of_earlier_work(product):
    set_scope(product, "TH-52")
    planner = browser_of(product, PLANNER)
    form = OpenForm(planner, "/cycles/new", "v:fiscal_year")
    assert "“ยกร่างแผนจังหวัด”" in form.send({"v:first_step": "draft"}).text
    open_as(product, PLANNER, "TH-52", first_step="draft")
    draft_due = product.day(14)
    product.clock.advance(days=7)
    record_circular(product)

    task = product.task(f"{CYCLE}/TH-52", "work_plan")
    assert task.due_at.date() == draft_due
    page = f"/tasks/{task.id}"
    assert "btn-primary" in fetch_texts(browser_of(product, PLANNER), page, "//*[@data-from-paper]/@class")[0]


def test_a_cluster_adds_members_but_no_external_unit(product):
    set_scope(product, "NU1")
    open_as(product, "cluster_office@NU1", "NU1")
    record_circular(product)

    def join(unit):
        with product.engine.unit_of_work(product.holder("cluster_office@NU1").actor) as uow:
            join_cycle(uow, CYCLE, install.units_for_cycle(uow.session, [unit], uow.now), usual_calendar(product.day()))

    with pytest.raises(CycleRefused):
        join("TH-55")
    join("TH-52")
    assert "work_plan" in product.open(f"{CYCLE}/TH-52")


def test_a_change_of_scope_leaves_open_tasks_reachable_and_is_audited(product):
    product.open_cycle(["TH-50", "TH-52"])
    task = product.task(f"{CYCLE}/TH-50", "work_plan")
    set_scope(product, "TH-52")

    assert product.task(f"{CYCLE}/TH-50", "work_plan") == task
    assert browser_of(product, "province_strategy@TH-50").get(f"/tasks/{task.id}").status_code == 200
    assert "เชียงใหม่" in browser_of(product, ADMIN).get("/deadlines").text
    product.engine.claim(task.id, product.holder("province_strategy@TH-50").actor)
    with pytest.raises(NotAuthorized):
        reschedule_as(product, PLANNER)
    audit = html.fromstring(browser_of(product, "auditor@TH").get("/audit/authority").text)
    latest = audit.xpath("string(//*[@data-found]/li)")
    assert "(TH-52)" in latest
    assert "somchai" in latest


def test_pages_offer_no_external_unit_from_the_moment_of_the_change(product):
    admin = browser_of(product, ADMIN)
    paths = [
        "/first-steps",
        "/cycles/new",
        "/holidays",
        "/holidays/new",
        "/offices/TH/vacancies",
        "/positions",
        "/p",
    ]
    assert [path for path in paths if "สงขลา" not in admin.get(path).text] == []
    set_scope(product, "TH-55")

    assert admin.get("/p").location == "/p/TH-55"
    for path in [*paths, "/deadlines"]:
        page = admin.get(path, follow_redirects=True)
        assert (page.status_code, "สงขลา" in page.text, "NU2" in page.text.split('"')) == (200, False, False), path
    assert "/p/NU2" not in admin.get("/p/TH-55").text


def test_a_cluster_staffs_its_members_whose_vacancies_count_once_they_plan_here(product):
    set_scope(product, "NU2")
    assert 'href="/offices/TH-55"' in browser_of(product, ADMIN).get("/offices/NU2").text
    with product.engine.unit_of_work() as uow:
        assert set(count_vacancies(uow.session, None, uow.now)) == {"NU2"}
        person = register_person(uow.session, "นางแผน ดีงาม")
        appoint(uow.session, person.id, "province_strategy@TH-55", start=uow.now, actor=SYSTEM, now=uow.now)
        assert set(count_vacancies(uow.session, None, uow.now)) == {"NU2", "TH-55"}
