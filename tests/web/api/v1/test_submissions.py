"""Other systems submit drafts, and only a planner's confirmation records them."""

import datetime as dt

import pytest
from lxml import html

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.administration.exchange.submissions import MAX_WAITING
from saanphaen.workflows.administration.service_accounts.commands import revoke
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.data.models import Batch
from tests.support.api.client import send_submission
from tests.support.budget.progress import report


@pytest.fixture
def agency(office):
    return office.api.client("TH-55-A1", ["submit"])


def numbers(office):
    return [one["number"] for one in office.items(f"measures/{office.rice}/values")]


@pytest.mark.both_databases
def test_values_count_once_a_planner_confirms_them(office, agency):
    sent = send_submission(agency, office.values())
    assert (sent.status_code, sent.json["state"]) == (202, "waiting")
    assert numbers(office) == ["10.5"]
    page, planner = f"/confirmations/{sent.json['id']}", office.browser("planner")
    for person in ("admin", "governor", "agency"):
        with pytest.raises(NotAuthorized):
            office.confirm(int(sent.json["id"]), by=person)
    assert page not in office.browser("governor").get("/tasks").text
    assert page in planner.get("/tasks").text
    assert "มีข้อมูลจาก records-TH-55-A1" in planner.get("/notifications").text
    shown = planner.get(page).text
    assert "1,200.25" in shown
    assert "ต่างจาก 10.5 เกินสิบเท่า" in shown
    assert planner.get(planner.post(f"{page}/confirm").location).status_code == 200
    assert send_submission(agency, office.values()).json["state"] == "approved"
    assert numbers(office) == ["10.5", "1200.25"]
    assert len(office.items(f"measures/{office.rice}/series")) == 1
    assert [one.recorded_by for one in office.rows(Batch, Batch.channel == "api")] == ["planner"]


def test_progress_is_returned_corrected_and_confirmed(office, agency):
    planner, projects = office.browser("planner"), f"budget-years/{office.year.id}/projects"
    first = send_submission(agency, office.progress(obstacles="<b>ฝนตก")).json["id"]
    assert "&lt;b&gt;ฝนตก" in planner.get(f"/confirmations/{first}").text
    planner.post(f"/confirmations/{first}/refuse", {"note": "ระบุร้อยละ"})
    assert [one["note"] for one in agency.get("/api/v1/submissions?state=refused").json["items"]] == ["ระบุร้อยละ"]
    second = send_submission(agency, office.progress(percent=55), "second").json["id"]
    assert office.items(projects)[0]["progress"] is None
    assert planner.get(planner.post(f"/confirmations/{second}/confirm").location).status_code == 200
    assert office.items(projects)[0]["progress"].items() >= {"percent": 55, "asOf": "2026-11-20"}.items()
    assert (
        "went back" in send_submission(agency, office.progress(milestone="started", note=" "), "third").json["detail"]
    )


def test_a_lapsed_project_accepts_progress_but_an_unfunded_one_does_not(office):
    office.clock.set("2027-10-04T09:00:00+07:00")
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        settle_year(uow, office.year.id, unknown_is_zero=True)
    road, *_, unfunded = office.items(f"budget-years/{office.year.id}/projects")
    assert road["satang"]["lapsed"] == road["satang"]["budget"]
    assert (road["acceptsProgress"], unfunded["acceptsProgress"]) == (True, False)
    client = office.api.client("TH-55")
    assert "no budget" in send_submission(client, office.progress(projectId=unfunded["id"])).json["detail"]
    office.confirm(int(send_submission(client, office.progress(percent=55)).json["id"]), by="planner")
    assert progress(office)[0]["percent"] == 55


def confirmation_form(page):
    return {"seen": html.fromstring(page.text).xpath("//input[@name='seen']/@value")[0]}


def test_a_confirmation_does_not_replace_a_value_that_its_page_did_not_show(office, agency):
    first, second = (
        send_submission(agency, office.values(number=number), number).json["id"] for number in ("23.5", "21")
    )
    planner, url = office.browser("planner"), f"/confirmations/{second}"
    opened = planner.get(url)
    office.confirm(int(first), by="planner")
    refused = planner.post(f"{url}/confirm", confirmation_form(opened))
    assert (refused.status_code, numbers(office)) == (409, ["10.5", "23.5"])
    assert "จะแทนที่ค่า 23.5" in refused.text
    assert planner.post(f"{url}/confirm", confirmation_form(refused)).status_code == 303
    assert numbers(office) == ["10.5", "21"]


def test_a_confirmation_does_not_replace_progress_that_its_page_did_not_show(office, agency):
    first, second = (
        send_submission(agency, office.progress(percent=percent), str(percent)).json["id"] for percent in (55, 60)
    )
    planner, url = office.browser("planner"), f"/confirmations/{second}"
    opened = planner.get(url)
    office.confirm(int(first), by="planner")
    refused = planner.post(f"{url}/confirm", confirmation_form(opened))
    assert (refused.status_code, progress(office)[0]["percent"]) == (409, 55)
    assert planner.post(f"{url}/confirm", confirmation_form(refused)).status_code == 303
    assert progress(office)[0]["percent"] == 60


def test_a_key_names_one_submission_of_one_account_and_few_may_wait(office, agency):
    first = send_submission(agency, office.values()).json
    assert send_submission(agency, office.values(), "").json["code"] == "idempotency_key_required"
    for other in (office.values(number="3"), office.progress()):
        assert send_submission(agency, other).json.items() >= {"status": 409, "code": "submission_key_reused"}.items()
    assert send_submission(office.api.client("TH-55"), office.values()).json["id"] != first["id"]
    answers = [send_submission(agency, office.values(), str(key)).status_code for key in range(MAX_WAITING)]
    assert answers == [202] * (MAX_WAITING - 1) + [409]
    assert send_submission(agency, office.values()).json == first
    assert agency.post(f"/api/v1/submissions/{first['id']}/withdrawal").json["state"] == "withdrawn"
    assert send_submission(agency, office.values(), "last").status_code == 202


def test_an_invalid_draft_is_refused_with_its_cause(office, agency):
    two_numbers = office.values()["entries"] + office.values(number="2")["entries"]
    for body, status, cause in (
        (office.values(period="2568"), 400, "Common Era"),
        (office.values(period="2025-03"), 400, "entries.0.period"),
        (office.values(number="1,200"), 400, "entries.0.number"),
        (office.values() | {"entries": two_numbers}, 400, "another number"),
        (office.values() | {"entries": [{}] * 201}, 400, "at most 200"),
        (office.values(measureId=str(office.coffee)), 404, "entries.0: This account can read no measure"),
        (office.values(seriesId="9" * 18), 404, "no series"),
        (office.progress(projectId=str(office.year.projects["water"])), 404, "entries.0.projectId"),
        (office.progress(percent=49), 400, "below 50"),
        (office.progress(expectedEnd="2570-06-30"), 400, "Common Era"),
        (office.values(period="2027"), 400, "future period"),
        (office.progress(milestone="stopped", note="น้ำท่วม"), 400, "Leave out"),
        (office.progress(milestone="not_started", percent=5), 400, "not started"),
        (office.progress(percent=100), 400, "100 percent"),
        (office.progress() | {"asOf": "2026-11-25"}, 400, "asOf"),
        (office.progress() | {"entries": office.progress()["entries"] * 2}, 400, "twice"),
    ):
        problem = send_submission(agency, body).json
        assert problem["status"] == status, body
        assert cause in problem["detail"]
    assert agency.get("/api/v1/submissions").json["items"] == []
    assert send_submission(agency, office.values(period="2027", status="estimate")).status_code == 202


def test_the_draft_of_a_revoked_account_cannot_be_confirmed(office, agency):
    number, (account,) = send_submission(agency, office.values()).json["id"], office.rows(ServiceAccount)
    with office.engine.unit_of_work(office.actor("admin")) as uow:
        revoke(uow, account.id)
    assert office.browser("planner").post(f"/confirmations/{number}/confirm").status_code == 409
    assert numbers(office) == ["10.5"]


def progress(office):
    return [one["progress"] for one in office.items(f"budget-years/{office.year.id}/projects")]


def test_a_confirmed_correction_closes_the_older_draft_of_the_same_day(office, agency):
    bodies = office.progress(percent=50) | {"asOf": "2026-11-19"}, *(office.progress(percent=n) for n in (60, 75, 80))
    other_day, old, new, newest = (
        send_submission(agency, body, str(key)).json["id"] for key, body in enumerate(bodies)
    )
    planner = office.browser("planner")
    for number in (new, old, other_day):
        planner.post(f"/confirmations/{number}/confirm")
    states = [one["state"] for one in agency.get("/api/v1/submissions").json["items"]]
    assert states == ["approved", "outdated", "approved", "waiting"]
    assert progress(office)[0]["percent"] == 75
    assert "มีฉบับแก้ไขแทนแล้ว" in planner.get("/confirmations").text
    assert "75% ณ วันที่ 20 พ.ย." in planner.get(f"/confirmations/{newest}").text
    office.confirm(int(newest), by="planner")
    assert progress(office)[0]["percent"] == 80


def test_the_uncorrected_reports_of_an_older_draft_are_still_recorded(office, agency):
    both = office.progress(milestone="started", percent=20)
    both["entries"] += office.progress(projectId=str(office.year.projects["water"]), percent=55)["entries"]
    old = send_submission(office.api.client("TH-55"), both).json["id"]
    office.confirm(int(send_submission(agency, office.progress(percent=75)).json["id"]), by="planner")
    assert "ระบบจะข้ามรายการต่อไปนี้" in office.browser("planner").get(f"/confirmations/{old}").text
    office.confirm(int(old), by="planner")
    assert [one["percent"] for one in progress(office)[:2]] == [75, 55]


def test_an_older_value_does_not_replace_its_correction(office, agency):
    (series,) = office.items(f"measures/{office.rice}/series")
    both = office.values(number="60")
    both["entries"] += office.values(period="2023", number="9")["entries"]
    bodies = office.values() | {"source": "อบจ."}, both, office.values(number="75", seriesId=series["id"])
    other_source, old, new = (
        int(send_submission(agency, body, str(key)).json["id"]) for key, body in enumerate(bodies)
    )
    office.confirm(new, by="planner")
    assert "ตัวเลขที่ยืนยันแล้ว" not in office.browser("planner").get(f"/confirmations/{old}").text
    office.confirm(old, by="planner")
    assert numbers(office) == ["9", "10.5", "75"]
    assert agency.get(f"/api/v1/submissions/{other_source}").json["state"] == "waiting"


def test_a_later_sheet_below_half_replaces_the_milestone(office, agency):
    office.confirm(int(send_submission(agency, office.progress(percent=60)).json["id"]), by="planner")
    for said, expected in (
        ({"percent": 50}, ("half", 50)),
        ({"percent": 38}, ("started", 38)),
        ({"milestone": "half"}, ("half", None)),
        ({"percent": 0}, (None, 0)),
    ):
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            report(uow, office.year, "road", dt.date(2026, 11, 21), **said)
        status = progress(office)[0]
        assert (status["milestone"], status["percent"]) == expected
