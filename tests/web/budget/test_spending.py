"""The control total, the national targets and the plan's indicators, as a province uses them."""

import datetime as dt
from contextlib import closing
from decimal import Decimal

import pytest
from lxml import html

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.monitoring.indicators import IndicatorPoint, IndicatorStatus, indicators_for
from saanphaen.workflows.budget.monitoring.national.commands import record_report, set_targets
from saanphaen.workflows.budget.monitoring.national.figures import (
    SpendingFigures,
    latest_reports,
    national_spending_history,
)
from saanphaen.workflows.budget.monitoring.national.targets import load_spending_targets
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.observations import Observation, ObservationOrigin
from saanphaen.workflows.data.recording import record
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.values import Baseline, MeasureLink, YearValue
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.spending import import_report, register_indicators, report_file, submit, upload
from tests.support.data.catalogue import months, record_values
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value

DAY = dt.date(2026, 3, 6)
TARGETS = "/spending/targets?fiscal_year=2569"
INCOME = "/budget/1/indicators/values?uid=income"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        yield made


def query(office, function, scope="TH-55", year=2569):
    with office.engine.reading() as read:
        return function(read.session, scope, year)


def paid(office, unit="TH-55"):
    return [one.paid // MILLION for one in query(office, national_spending_history, unit).values()]


def open_year(office):
    with office.engine.unit_of_work() as uow:
        funded_year(uow, office.unit, 2569)
        record_statement(
            uow, 1, NewStatement(StatementKind.SPENDING, dt.date(2026, 2, 1), [NewLine("a", 900, paid=100)])
        )


def cells(page, path):
    return [one.text_content().split()[0] for one in html.fromstring(page.text).xpath(f"{path}/td")]


def test_a_report_imported_before_the_year_is_its_control_total(office):
    planner = office.browser("planner")
    assert "/budget/register" in planner.get(import_report(planner)).text
    assert planner.get("/spending?fiscal_year=2569").text.count("data-unit=") == 94
    assert "TH-55,2026-03-06" in planner.get("/spending/units.csv?fiscal_year=2569").text
    open_year(office)
    page = office.browser("governor").get("/budget/1/spending")
    assert cells(page, "//tr[@data-amount='paid']") == ["1", "50,000,000", "-49,999,999"]
    assert cells(page, "//tr[@data-amount='uncommitted']") == ["–", "138,999,999.93", "–"]
    share, target, _median, rank = cells(page, "(//*[@data-measure='used']//table)[1]/tbody/tr[1]")
    assert (share, target, rank) == ("44.4%", "61.5%", "76/76")
    assert "data-dates" in page.text


@pytest.mark.both_databases
def test_repeated_older_corrected_and_undone_imports(office):
    planner = office.browser("planner")
    first = import_report(planner)
    import_report(planner)
    older = import_report(planner, day="6 กุมภาพันธ์ 2569", paid="5")
    corrected = import_report(planner, paid="41")
    for url, before in ((corrected, [15, 51]), (first, [15, 50]), (older, [15])):
        assert paid(office) == before
        assert "data-figures" in planner.get(f"{url}/undo").text
        submit(planner, f"{url}/undo", {"reason": "ผิดไฟล์"})
    assert (paid(office), query(office, load_spending_targets).at(DAY).percent) == ([], 87)
    assert upload(planner, report_file(day="6 มีนาคม 2590")).status_code == 422


def test_only_a_national_office_changes_what_other_units_see(office):
    planner = office.browser("planner")
    import_report(planner)
    assert set(query(office, latest_reports, ["TH-55", "TH-52", "TH"])) == {"TH-55"}
    assert query(office, load_spending_targets, "TH-52").at(DAY).percent == 87
    for scope in ("TH", "TH-52"):
        with pytest.raises(NotAuthorized), office.engine.unit_of_work(office.actor("planner")) as uow:
            record_report(uow, scope, 2569, DAY, {"TH-52": SpendingFigures(1, 0, 0)})
        with pytest.raises(NotAuthorized), office.engine.unit_of_work(office.actor("planner")) as uow:
            set_targets(uow, scope, 2569, {}, "")
    with office.engine.unit_of_work() as uow:
        figures = {
            f"TH-5{n}": SpendingFigures(100 * MILLION, 0, share * MILLION)
            for n, share in ((1, 1), (2, 7), (3, 2), (5, 7))
        }
        record_report(uow, "TH", 2569, DAY, figures)
    import_report(planner, paid="99")
    assert paid(office) == paid(office, "TH-52") == [7]
    standing = query(office, latest_reports, ["TH-55"])["TH-55"].rank_among_peers("TH-55")
    assert (standing.rank, standing.count, standing.median) == (1, 4, Decimal("4.5"))


def test_targets_are_revised_but_never_interpolated(office):
    planner = office.browser("planner")
    for wrong in ("88", "101", "ครึ่ง"):
        refused = submit(planner, TARGETS, {"used_all_9": wrong, "source": "ว 1"})
        assert (refused.status_code, html.fromstring(refused.text).get_element_by_id("used_all_9").value) == (
            422,
            wrong,
        )
    assert submit(planner, TARGETS, {"used_all_9": "80"}).status_code == 422
    submit(planner, TARGETS, {"used_all_3": "๓๗.๕ %", "used_all_9": "80", "used_all_10": "", "source": "ว 1"})
    targets = query(office, load_spending_targets)
    assert targets.at(DAY) == (80, dt.date(2026, 6, 30), "ว 1")
    assert targets.last_due(DAY) == (Decimal("37.5"), dt.date(2025, 12, 31), "ว 1")
    assert (targets.at(dt.date(2026, 7, 1)), targets.at(DAY, "paid")) == (None, None)


def test_an_older_targets_form_keeps_a_colleagues_target(office):
    planner = office.browser("planner")
    assert_keeps_a_colleagues_value(planner, TARGETS, "used_all_9", "80", "81", also={"source": "ว 1"})


def test_an_actual_value_does_not_replace_a_colleagues_unseen(office):
    open_year(office)
    register_indicators(office)
    planner, entry = office.browser("planner"), {"v:year": "2025", "v:number": "112", "v:source": "สศก."}
    older = OpenForm(planner, INCOME, "v:number")
    assert submit(planner, INCOME, entry).status_code == 303
    refused = older.send(entry | {"v:number": "115"})
    assert (refused.status_code, "112" in refused.text, income(office).actual.value) == (409, True, 112)
    assert OpenForm(planner, refused, "v:number").send().status_code == 303
    assert income(office).actual.value == 115


def test_an_actual_value_is_read_in_the_indicators_unit(office):
    open_year(office)
    register_indicators(office)
    planner = office.browser("planner")
    entry = {"v:year": "2025", "v:source": "สศก."}
    refused = submit(planner, INCOME, entry | {"v:number": "112 คน"})
    assert refused.status_code == 422
    assert "112 คน" in refused.text
    assert submit(planner, INCOME, entry | {"v:number": "112 พันบาท"}).status_code == 303
    assert income(office).actual.value == 112


def income(office):
    return query(office, indicators_for, ["TH-55"])["TH-55"].rows[-1]


def test_a_planner_records_values_for_a_registered_plan(office):
    open_year(office)
    planner = office.browser("planner")
    assert "data-gap" in planner.get("/budget/1/evaluation").text
    register_indicators(office)
    assert html.fromstring(planner.get("/budget/1/evaluation").text).xpath("//tr/@data-state") == [
        "no_target",
        "no_actual",
    ]
    entry = {"v:year": "2025", "v:number": "112", "v:source": "สศก."}
    for url in (INCOME, INCOME.replace("income", "farms")):
        assert submit(planner, url, entry).status_code == 303
    row = income(office)
    assert (row.state, row.achieved_pace, row.needed_pace, row.off_pace, row.issue_uid) == (
        "behind",
        4,
        19,
        True,
        "issue",
    )
    jump = submit(planner, INCOME, entry | {"v:number": "1,300.5", "v:source": "สสช."})
    assert (jump.status_code, income(office).actual.value) == (422, 112)
    (form,) = html.fromstring(jump.text).xpath("//main//form")
    planner.post(form.action, dict(form.form_values()))
    assert income(office).actual == IndicatorPoint(2025, Decimal("1300.5"), "สสช.")


def test_an_indicators_pace_starts_after_a_change_of_method(office):
    open_year(office)
    with office.engine.unit_of_work() as uow:
        numbers = {"2024": 125, "2025": 127}
        values = [Observation(year, Decimal(numbers[year]), "รายได้", "พันบาท", "TH-55", fiscal=True) for year in numbers]
        record(uow.session, "TH-55", values, ObservationOrigin(Channel.IMPORT), actor=uow.actor, now=uow.now)
    register_indicators(office, measure=MeasureLink(catalogue="TH-55", id=1, series=1, name="รายได้"))

    for since, pace in ((dt.date(2023, 10, 1), 2), (dt.date(2024, 1, 1), None), (dt.date(2025, 10, 1), 9)):
        with office.engine.unit_of_work() as uow:
            uow.session.get(Measure, 1).method_since = since
        assert income(office).achieved_pace == pace


def test_a_linked_indicator_follows_and_extends_its_series(office):
    open_year(office)
    with office.engine.unit_of_work() as uow:
        value = Observation("2024", Decimal(125), "รายได้เฉลี่ย", "พันบาท", "TH-55", fiscal=True)
        record(uow.session, "TH-55", [value], ObservationOrigin(Channel.IMPORT), actor=uow.actor, now=uow.now)
    register_indicators(office, measure=MeasureLink(catalogue="TH-55", id=1, series=1, name="รายได้เฉลี่ย"))
    submit(office.browser("planner"), INCOME, {"v:year": "2025", "v:number": "131", "v:source": "สศก."})
    row = income(office)
    assert ([one.value for one in row.actuals], row.series_id, row.state) == ([125, 131], 1, "on_track")


@pytest.mark.parametrize(
    ("baseline", "targets", "actual", "state"),
    [
        (10, {2025: 8, 2027: 5}, (2025, 7), "on_track"),
        (10, {2025: 8, 2027: 5}, (2025, 9), "behind"),
        (10, {2027: 20}, (2025, 16), "on_track"),
        (10, {2027: 20}, (2025, 15), "behind"),
        (10, {2027: 20}, (2023, 19), "outdated"),
        (10, {2027: 20}, (2022, 10), "no_actual"),
        (10, {2025: 5, 2027: 5}, (2025, 4), "no_direction"),
        (None, {2026: 5, 2027: 6}, (2025, 4), "no_baseline"),
    ],
)
def test_an_indicator_has_a_result_or_a_named_gap(baseline, targets, actual, state):
    values = tuple(YearValue(year=year, target=Decimal(value)) for year, value in targets.items())
    body = Indicator(name="a", baseline=baseline and Baseline(value=Decimal(baseline), year=2022), values=values)
    assert (
        IndicatorStatus("a", body, "", "", 2023, 2026, [IndicatorPoint(actual[0], Decimal(actual[1]))]).state == state
    )


@pytest.mark.parametrize("name", ["รายได้เกษตรกร", "รายได้รายเดือน"])
def test_a_monthly_series_is_summarized_until_a_yearly_value_is_recorded(office, name):
    open_year(office)
    with office.engine.unit_of_work() as uow:
        values = [Observation(f"2025-0{month}", Decimal(10 + month), name, "พันบาท", "TH-55") for month in range(1, 10)]
        record(uow.session, "TH-55", values, ObservationOrigin(Channel.IMPORT), actor=uow.actor, now=uow.now)
    register_indicators(office, measure=MeasureLink(catalogue="TH-55", id=1, series=1, name=name))
    planner = office.browser("planner")

    def listed(show):
        return html.fromstring(planner.get(f"/budget/1/evaluation?show={show}").text).xpath("//tr/@data-state")

    assert (sorted(listed("gaps")), listed("on_track")) == (["no_target", "not_yearly"], [])
    summary = html.fromstring(planner.get(INCOME).text).xpath("//*[@data-summaries]//td/text()")
    assert summary == ["9 / 12", "135", "15.00", "19"]
    assert submit(planner, INCOME, {"v:year": "2025", "v:number": "135", "v:source": "สศก."}).status_code == 303
    assert (listed("gaps"), listed("on_track")) == (["no_target"], ["on_track"])


def test_an_indicator_follows_the_complete_years_of_its_calculation(office):
    with office.engine.unit_of_work() as uow:
        series = record_values(uow.session, months(2025, 11) | {"2026-01": 9}, catalogue="TH-55", now=uow.now)
    link = MeasureLink(
        catalogue="TH-55", id=series.measure_id, series=series.id, name="ผลรวม", calculation="year.sum.value.0"
    )
    register_indicators(office, measure=link)
    with office.engine.reading() as read:
        rows = indicators_for(read.session, ["TH-55"], 2569)["TH-55"].rows
    assert [row.actual[:2] for row in rows if row.body.measure] == [(2025, 132)]


def test_the_preview_cites_its_cells_and_uses_a_typed_date(office):
    planner = office.browser("planner")

    page = planner.get(upload(planner, report_file(day=""), as_of="2/3/2569").location)

    (sources,) = html.fromstring(page.text).xpath("//form//dl")
    assert sources[1].text.startswith("2 ")
    assert all(cell in sources.text_content() for cell in ("A1", "A3", "B4", "M5"))
