"""What a service account reads through /api/v1."""

import datetime as dt
from contextlib import closing
from decimal import Decimal

import pytest
from sqlalchemy import text, update

from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.data.observations import Observation, ObservationOrigin
from saanphaen.workflows.data.recording import record
from saanphaen.workflows.data.states import Channel
from saanphaen.workflows.plans.content.models import ContentFile
from saanphaen.workflows.plans.models import FileRead
from tests.support.api.client import Api
from tests.support.budget.ledger import MILLION
from tests.support.budget.spending import register_indicators, report_file, submit, upload
from tests.support.participation.opinions import open_hearing
from tests.support.plans.seal_checks import alarmed


def test_an_edition_opens_to_each_unit_at_the_same_stage_as_on_the_pages(office):
    editions = f"plans/{office.document_id}/editions"

    def readers():
        units = ("TH-55", "NU2", "NORTH", "TH", "TH-52", "TH-55-A1")
        found = [unit for unit in units if office.get(f"{editions}/1/projects", unit).status_code == 200]
        assert found == [unit for unit in units if office.items(f"projects?cycle={office.cycle}", unit)]
        assert found == [unit for unit in units if office.get(editions, unit).json.get("items")]
        return found

    office.play_to("committee_resolution")
    assert readers() == []
    office.play_to("sign_submission")
    assert readers() == ["TH-55"]
    office.play_to("record_letter")
    assert readers() == ["TH-55", "NU2", "NORTH", "TH"]
    assert office.api.client().head(f"/api/v1/{editions}/1/projects").status_code == 200
    assert len(office.rows(FileRead)) == 5
    assert "records-NORTH (API)" in office.browser("planner").get(f"/plans/{office.key}/files/readers").text
    (project,) = office.items(f"{editions}/1/projects")
    assert project["requestedSatang"] == 5 * MILLION
    assert project["activities"][0]["years"] == [{"year": 2028, "yearBe": 2571, "satang": 5 * MILLION}]


def test_indicators_keep_exact_numbers_and_every_list_pages(office):
    register_indicators(office)
    office.play_to("propose")
    (plan,) = (one for one in office.items("plans") if one["kind"] != "action_plan")
    indicators = f"plans/{plan['id']}/editions/1/indicators"
    income = office.items(indicators)[-1]
    assert income["baseline"] == {"year": 2022, "yearBe": 2565, "value": "100", "provisional": False}
    assert [one["target"] for one in income["years"]] == ["110", "120", "130", "140", "150"]
    assert office.get(f"plans/{plan['id']}/progress").status_code == 200
    for path in (indicators, "plans", "measures", "deadlines", f"budget-years/{office.year.id}/projects"):
        pages = [office.get(f"{path}?limit=1").json]
        while after := pages[-1]["next"]:
            pages.append(office.get(f"{path}?limit=1&after={after}").json)
        assert len(pages) > 1, path
        assert [page["items"][0] for page in pages] == office.items(path)
    assert {one["unit"] for one in office.items("deadlines", "TH-55-A1")} == {"TH-55-A1"}
    assert office.items("deadlines?unit=TH-52", "TH-55-A1") == []


def test_an_office_reads_only_what_it_owns(office):
    year = f"budget-years/{office.year.id}"
    assert office.get(year).json["satang"]["act"] == 12 * MILLION
    own = office.get(year, "TH-55-A1").json
    assert (own["wholeUnit"], own["satang"]["act"], own["satang"]["uncommitted"]) == (False, 8 * MILLION, None)
    assert [one["fiscalYearBe"] for one in office.items("budget-years?fiscalYear=2027", "TH-55-A1")] == [2570]
    (road,) = office.items(f"{year}/projects", "TH-55-A1")
    assert (road["satang"]["budget"], road["satang"]["paid"], road["progress"]) == (8 * MILLION, None, None)
    assert [one["name"] for one in office.items("measures", "TH-55-A1")] == ["ข้าว"]
    assert office.get(f"measures/{office.coffee}/values", "TH-55-A1").status_code == 404


def test_a_partner_does_not_learn_which_offices_are_consulted(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as product:

        def consulted(unit):
            items = Api(product).client(unit).get("/api/v1/deadlines?unit=TH-52").json["items"]
            return {one["unit"] for one in items if one["elementId"] == "give_opinion"}

        invited = max(consulted("TH-52"))
        assert invited.startswith("TH-52-")
        assert consulted("TH") == consulted("TH-52")
        assert consulted(invited) == {invited}
        assert consulted("NU1") == {"TH-52"}
        assert Api(product).client("NU1").get(f"/api/v1/deadlines?unit={invited}").status_code == 400


@pytest.mark.both_databases
def test_a_damaged_edition_is_refused_and_reported(office):
    office.play_to("sign_submission")
    with office.engine.unit_of_work() as uow:
        is_sqlite = uow.session.connection().dialect.name == "sqlite"
        unprotect = (
            "DROP TRIGGER content_file_no_update" if is_sqlite else "ALTER TABLE content_file DISABLE TRIGGER USER"
        )
        uow.session.execute(text(unprotect))
        uow.session.execute(update(ContentFile).values(body="{}"))
    problem = office.get(f"plans/{office.document_id}/editions/1/projects").json
    assert (problem["status"], problem["code"]) == (409, "seal_broken")
    assert alarmed(office) == ["admin"]


def test_an_etag_holds_until_the_answer_changes(office):
    known = {"If-None-Match": office.get("plans").headers["ETag"]}
    unchanged = office.get("plans", headers=known)
    assert (unchanged.status_code, unchanged.data) == (304, b"")
    office.open_action_plan(2572)
    assert office.get("plans", headers=known).status_code == 200


def test_a_bad_parameter_is_named(office):
    for query in ("colour=red", "limit=0", "limit=1&limit=2", "after=x", f"after={2**70}", "state=lost", "unit=%00"):
        response = office.get(f"plans?{query}")
        assert (response.status_code, response.mimetype) == (400, "application/problem+json")
        assert query.partition("=")[0] in response.json["detail"] or "NUL" in response.json["detail"]


def test_a_year_has_the_figures_of_the_monitoring_summary(office):
    year, planner = f"budget-years/{office.year.id}", office.browser("planner")
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        shares = {min(office.year.activities.values()): 6 * MILLION}
        line = NewLine("ถนน", 6 * MILLION, paid=MILLION, committed=MILLION, shares=shares)
        record_statement(uow, office.year.id, NewStatement(StatementKind.SPENDING, dt.date(2026, 11, 1), [line]))
    totals = office.get(year).json
    assert (totals["satang"]["uncommitted"], totals["satang"]["unreported"]) == (4 * MILLION, 6 * MILLION)
    assert totals["breakdown"].items() <= totals["satang"].items()
    assert (totals["leadingSource"], totals["comptrollerGeneral"]) == ("ledger", None)
    content = report_file(day="6 พฤศจิกายน 2569").replace(b"2569", b"2570", 1)
    submit(planner, upload(planner, content).location)
    satang = {
        "budget": 250 * MILLION,
        "paid": 50 * MILLION,
        "committed": 61 * MILLION + 7,
        "uncommitted": 139 * MILLION - 7,
    }
    added = {"leadingSource": "comptroller_general", "comptrollerGeneral": {"asOf": "2026-11-06", "satang": satang}}
    assert office.get(year).json == totals | added
    own = office.get(year, "TH-55-A1").json
    assert (own["satang"]["unreported"], own["comptrollerGeneral"]) == (2 * MILLION, None)


def test_a_value_without_a_source_names_its_file_in_readable_thai(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        value = Observation("2025", Decimal(11), "ข้าว", "ตัน", office.unit)
        origin = ObservationOrigin(channel=Channel.IMPORT, file_name="ข้าว.xlsx")
        record(uow.session, office.unit, [value], origin, actor=uow.actor, now=uow.now)
    assert '"source":"ข้าว.xlsx"' in office.get(f"measures/{office.rice}/values").text
