"""The pages show a sheet's row for a whole project undivided, and the upgrade takes back an earlier division."""

from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import func, select

from saanphaen.workflows.budget.ledger.command_support import audit_columns
from saanphaen.workflows.budget.ledger.models import Share, StatementLine
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from tests.support.budget.ledger import MILLION
from tests.support.budget.project_rows import BUDGETS, CLOSE, Road
from tests.support.budget.year_end import YearEndOffice
from tests.support.core.conversions import run_conversion
from tests.support.pages.form_users import send_drawn_form
from tests.upgrades.schema import downgrade_schema, upgrade_schema


@pytest.fixture
def office(database_url, tmp_path):
    with closing(YearEndOffice(database_url, tmp_path)) as opened:
        yield opened


def play(office, *documents):
    """Record documents, and return the road's paid and committed millions."""
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        return Road(uow, office.year).play(*documents).money("paid", "committed")


def texts(office, url, path):
    page = html.fromstring(office.browser("planner").get(url).text)
    return [" ".join(element.text_content().split()) for element in page.xpath(path)]


def divide_as_before(office):
    """Give the only spending line the shares that version 1.1.0 stored for it."""
    with office.engine.unit_of_work() as uow:
        line = uow.session.scalars(select(StatementLine).where(StatementLine.paid.is_not(None))).one()
        version = uow.session.scalar(select(func.max(Share.version))) + 1
        for uid, budget in BUDGETS.items():
            parts = {name: getattr(line, name) * budget // line.amount for name in ("amount", "committed", "paid")}
            ids = {"line_id": line.id, "activity_id": office.year.activities[uid], "version": version}
            uow.session.add(Share(**audit_columns(uow, office.year_id), **ids, **parts))


def test_the_project_shows_what_no_activity_explains(office):
    play(office, ("contract", 10, "paving", 4), ("row", 100, 1, 5.5))
    url = f"/budget/{office.year_id}/projects/1"
    assert texts(office, url, "//*[@data-undivided-used or @data-undivided-paid]") == ["1,500,000", "1,000,000"]

    play(office, ("report", 110, "paving", 1, 4), ("report", 110, "lights", 0, 1.5))

    assert texts(office, url, "//*[@data-undivided or @data-disagreement]") == []


def test_the_year_end_asks_which_activity_of_a_projects_line_returns_money(office):
    play(office, ("row", CLOSE, 3, 4))
    planner, url = office.browser("planner"), f"/budget/{office.year_id}/year-end"
    answers = {"returned-1": "1,000,000", "reason-1": "ส่งคืน", "unknown_is_zero": True}
    assert len(texts(office, url, "//tr[@data-row]")) == 2  # The road and the weir.

    refused = send_drawn_form(planner, url, "/year-end", **answers)
    assert html.fromstring(refused.text).xpath("//*[@aria-invalid]/@name") == ["returner-1"]

    assert send_drawn_form(planner, refused, "/year-end", **{"returner-1": "2"}).status_code == 303
    assert office.money("returned") == {"lights": MILLION}


@pytest.mark.both_databases
def test_the_upgrade_lists_the_changed_figures_and_the_reports_that_repeat_a_divided_payment(office):
    play(office, ("contract", 10, "paving", 6), ("row", 100, 2, 6))
    divide_as_before(office)
    assert play(office, ("report", 110, "lights", 0.5, None)) == (2, 5.5)
    stored_count = len(office.rows(Share))

    for _repetition in range(2):
        run_conversion(office.engine, "project_rows")

    assert len(office.rows(Share)) == stored_count + len(BUDGETS)
    assert play(office) == (2, 4.5)  # The report still claims a payment beside the contract.
    (task,) = (task for task in office.engine.tasks(process_id="budget-reentry") if "amounts" in task.element_id)
    url = f"/tasks/{task.id}"
    assert texts(office, url, "//*[@data-changed-amounts]//td[contains(., ',000')]") == ["5,500,000", "4,500,000"]
    assert texts(office, url, "//*[@data-repeated-payments]//td") == ["500,000"]


def test_a_recorded_year_end_keeps_its_division_until_the_row_is_imported_again(office):
    play(office, ("row", CLOSE, 2, 6))
    divide_as_before(office)
    office.run(settle_year, unknown_is_zero=True)

    run_conversion(office.engine, "project_rows")

    assert office.money("carried") == {"paving": 3 * MILLION, "lights": MILLION}
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        road = Road(uow, office.year).play(("row", 400, 3, 6))
        assert road.money("paid", "carried", "still_carried", "lapsed") == (3, 4, 3, 2)


@pytest.mark.both_databases
def test_a_downgrade_divides_a_row_so_that_its_project_keeps_the_money(office, database_url):
    play(office, ("row", 100, 2, 6))

    downgrade_schema(database_url, "20270105_1510")
    upgrade_schema(database_url)

    assert office.money("paid") == {"paving": 1.5 * MILLION, "lights": 0.5 * MILLION}
    assert play(office) == (2, 4)
