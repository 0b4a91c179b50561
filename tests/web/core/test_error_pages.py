"""Error pages explain what happened and what to do, and every response has the standard headers."""

from __future__ import annotations

import pytest

import saanphaen.web.core.composition
from saanphaen.engine import DatabaseUnavailable
from saanphaen.web.core.permissions.route_guards import UndeclaredAccess, declared_access
from tests.support.web import Browser, Office


def test_an_unknown_page_is_told_in_thai(office: Office) -> None:
    answer = office.browser("somchai").get("/nowhere")

    assert answer.status_code == 404
    assert "ไม่พบหน้านี้" in answer.text
    assert "สิ่งที่ควรทำ" in answer.text


def test_a_database_that_is_away_is_a_503_that_says_when_to_try_again(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    def away(*_arguments: object, **_options: object) -> None:
        raise DatabaseUnavailable

    browser = office.browser("somchai")
    monkeypatch.setattr(office.engine, "reading", away)

    answer = browser.get("/tasks")

    assert answer.status_code == 503
    assert answer.headers["Retry-After"] == "10"
    assert "ระบบฐานข้อมูลขัดข้อง" in answer.text


@pytest.mark.parametrize(
    ("reason", "said"), [("disk_full", "เนื้อที่จัดเก็บข้อมูลเต็ม"), ("read_only", "ขณะนี้อ่านข้อมูลได้ แต่บันทึกไม่ได้")]
)
def test_a_disk_that_takes_nothing_is_told_as_that(
    office: Office, monkeypatch: pytest.MonkeyPatch, reason: str, said: str
) -> None:
    def full(*_arguments: object, **_options: object) -> None:
        raise DatabaseUnavailable(reason=reason)

    task = office.taken()
    browser = office.browser("somchai")
    monkeypatch.setattr(office.engine, "unit_of_work", full)

    answer = browser.post(f"/tasks/{task.id}/release")

    assert answer.status_code == 503
    assert answer.headers["Retry-After"] == "10"
    assert said in answer.text


def test_an_accident_shows_a_reference_and_no_trace(office: Office, monkeypatch: pytest.MonkeyPatch) -> None:
    def broken(*_arguments: object, **_options: object) -> None:
        raise RuntimeError("secret detail")

    monkeypatch.setattr("saanphaen.web.processes.tasks.views.read_inbox", broken)

    answer = office.browser("somchai").get("/tasks", headers={"X-Request-ID": "reference-1"})

    assert answer.status_code == 500
    assert "reference-1" in answer.text
    assert "secret detail" not in answer.text
    assert "Traceback" not in answer.text


@pytest.mark.parametrize("address", ["/processes/{}", "/processes/drafts?after={}", "/processes/repairs?before={}"])
def test_a_number_larger_than_any_is_that_of_nothing(admin: Browser, address: str) -> None:
    assert admin.get(address.format("9" * 25)).status_code == 404


def test_a_machine_is_told_as_a_problem_document(office: Office) -> None:
    answer = office.browser("somchai").get("/nowhere", headers={"Accept": "application/json"})

    assert answer.mimetype == "application/problem+json"
    assert answer.json is not None
    assert answer.json["status"] == 404


def test_every_answer_has_the_strict_headers(office: Office) -> None:
    for path in ("/sign-in", "/nowhere", "/healthz"):
        headers = office.browser().get(path).headers
        assert "script-src 'self'" in headers["Content-Security-Policy"]
        assert "unsafe" not in headers["Content-Security-Policy"]
        assert headers["X-Content-Type-Options"] == "nosniff"
        assert headers["Referrer-Policy"] == "same-origin"
        assert headers["Cache-Control"] == "no-store"


def test_every_route_of_the_application_declares_its_access(office: Office) -> None:
    rules = {rule.endpoint for rule in office.app.url_map.iter_rules()}

    assert {declared_access(office.app, endpoint).kind for endpoint in rules} <= {"public", "signed_in", "role"}
    assert issubclass(UndeclaredAccess, Exception)


def test_health_follows_the_database(office: Office) -> None:
    assert office.browser().get("/healthz").status_code == 200


def test_a_form_that_cannot_be_evaluated_answers_null(office: Office) -> None:
    with office.app.app_context():
        assert saanphaen.web.core.composition.evaluate("1 +", {}) is None


def test_the_sign_of_nothing_in_an_address_says_nothing(database_url: str) -> None:
    office = Office(database_url)

    browser = office.browser("somchai")

    for path, status in (
        ("/tasks?q=%00", 200),
        ("/tasks?page=1&page=a%00b", 200),
        ("/plans?cycle=%00", 200),
        ("/%00", 404),
        ("/static/%00.js", 404),
        ("/plans/%00", 404),
    ):
        assert browser.get(path).status_code == status, path

    office.close()


@pytest.mark.both_databases
def test_what_is_pasted_with_the_sign_of_nothing_is_kept_without_it(database_url: str) -> None:
    office = Office(database_url)
    task = office.taken()

    answer = office.browser("somchai").post(f"/tasks/{task.id}/complete", {"v:title": "แ\0ผน\0", "outcome": "submit"})

    variables = office.engine.variables(task.instance_id)
    office.close()
    assert answer.status_code == 303
    assert variables["title"] == "แผน"


@pytest.mark.both_databases
def test_a_number_larger_than_any_is_answered_as_one_that_nobody_has(database_url: str) -> None:
    office = Office(database_url)

    browser = office.browser("admin")

    for path in ("/tasks/{}", "/processes/{}", "/processes?after={}", "/operations?after={}"):
        assert browser.get(path.format(10**22)).status_code == 404, path

    office.close()


def test_an_entry_of_more_digits_than_any_number_has_names_nothing(office: Office) -> None:
    answer = office.browser("somchai").post("/sessions/end", {"session": "9" * 5000})

    assert answer.status_code == 404
