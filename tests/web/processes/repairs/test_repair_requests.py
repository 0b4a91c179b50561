"""Under two-person approval, repair requests are approved, rejected or withdrawn, and their history is kept."""

from __future__ import annotations

import re

from sqlalchemy import text

from saanphaen.engine import InstanceState, Task
from saanphaen.workflows.organization.safeguards.two_person_rule import TWO_PERSON_DEFAULTS
from saanphaen.workflows.processes.repairs import list_repair_requests
from tests.support.pages.edit_forms import OpenForm, send_edit_form
from tests.support.pages.flashed import DONE, NOT_DONE, tones
from tests.support.processes.repairs import (
    WHY,
    hidden_preview_fields,
    open_steps,
    preview_and_repair,
    require_two_person_approval,
)
from tests.support.web import Browser, Office


def test_a_second_administrator_approves_and_the_history_names_both(
    office: Office, admin: Browser, second: Browser, decided: Task
) -> None:
    run = decided.instance_id
    require_two_person_approval(admin, "repair")

    asked = preview_and_repair(admin, office, run, "repeat", to="draft", **{"time:draft": "keep"}).location
    own = admin.get(asked).text
    alone = admin.post(f"{asked}/approved", hidden_preview_fields(own))
    assert open_steps(office, run) == ["decide"], "nothing is changed until another has approved it"
    page = second.get(asked).text
    done = second.post(f"{asked}/approved", hidden_preview_fields(page))

    assert "อนุมัติและดำเนินการ</button>" not in own
    assert alone.status_code == 403
    assert WHY in page
    assert "ผู้ดูแล ระบบ" in page
    assert done.status_code == 303
    assert open_steps(office, run) == ["draft"]
    history = admin.get(f"/processes/instances/{run}").text
    assert re.search(r"<dt>ผู้ขอ</dt>\s*<dd[^>]*>\s*<span[^>]*>ผู้ดูแล ระบบ</span>", history)
    assert "วนิดา พรหมมา" in history
    assert "อนุมัติและดำเนินการแล้ว" in admin.get("/processes/repairs?all=1").text


def test_a_request_that_fits_no_longer_is_told_kept_and_can_be_made_anew(
    office: Office, admin: Browser, second: Browser, decided: Task
) -> None:
    run = decided.instance_id
    require_two_person_approval(admin, "repair")
    asked = preview_and_repair(admin, office, run, "repeat", to="draft", **{"time:draft": "keep"}).location
    seen = hidden_preview_fields(second.get(asked).text)
    other = preview_and_repair(admin, office, run, "repeat", to=decided.element_id, times="keep").location
    second.post(f"{other}/approved", hidden_preview_fields(second.get(other).text))
    with office.engine.reading() as read:
        assert list_repair_requests(read.session, waiting=True) == []

    page = second.get(second.post(f"{asked}/approved", seen).location).text

    assert "ใช้ไม่ได้แล้ว" in page
    again = re.search(r'href="(/processes/instances/\d+/repair\?again=\d+)"', page)
    assert again is not None
    anew = admin.get(again[1]).text
    assert WHY in anew
    assert re.search(r'value="draft" selected', anew)


def test_a_request_whose_case_a_colleague_finished_changes_nothing(
    office: Office, admin: Browser, second: Browser, decided: Task
) -> None:
    require_two_person_approval(admin, "repair")
    asked = preview_and_repair(admin, office, decided.instance_id, "repeat", to="draft", times="keep").location
    seen = hidden_preview_fields(second.get(asked).text)
    office.engine.claim(decided.id, "wichai")
    office.engine.complete(decided.id, {}, "wichai")

    page = second.get(second.post(f"{asked}/approved", seen).location).text

    assert "เรื่องนี้สิ้นสุดแล้ว" in page
    assert "ใช้ไม่ได้แล้ว" in page
    assert "?again=" not in page


def test_who_approves_sees_what_would_happen_now(
    office: Office, admin: Browser, second: Browser, decided: Task
) -> None:
    run = decided.instance_id
    require_two_person_approval(admin, "repair")
    asked = preview_and_repair(admin, office, run, "skip").location
    seen = hidden_preview_fields(second.get(asked).text)
    office.engine.claim(decided.id, "wichai")

    late = second.post(f"{asked}/approved", seen)

    assert late.status_code == 409
    assert "เรื่องดำเนินการต่อไปแล้วตั้งแต่ท่านเปิดหน้านี้" in late.text
    assert second.post(f"{asked}/approved", hidden_preview_fields(late.text)).status_code == 303
    assert office.engine.instance(run).state is InstanceState.COMPLETED


def test_refused_and_withdrawn_requests_are_kept(
    office: Office, admin: Browser, second: Browser, decided: Task
) -> None:
    require_two_person_approval(admin, "repair")
    first = preview_and_repair(admin, office, decided.instance_id, "skip").location
    without_words = second.post(f"{first}/refused", {"note": " "})
    second.post(f"{first}/refused", {"note": "ขั้นตอนนี้จำเป็นตามระเบียบ"})
    other = preview_and_repair(admin, office, decided.instance_id, "skip").location
    not_own = second.post(f"{other}/withdrawn")
    admin.post(f"{other}/withdrawn")

    assert (without_words.status_code, not_own.status_code) == (422, 403)
    assert "ขั้นตอนนี้จำเป็นตามระเบียบ" in admin.get(first).text
    every = admin.get("/processes/repairs?all=1").text
    assert ">ไม่อนุมัติ</span>" in every
    assert ">ถอนคำขอแล้ว</span>" in every
    assert "ไม่มีคำขอที่รออนุมัติ" in admin.get("/processes/repairs").text


def test_no_other_page_is_a_way_around_the_second_person(office: Office, admin: Browser, decided: Task) -> None:
    require_two_person_approval(admin, *TWO_PERSON_DEFAULTS)
    run = decided.instance_id

    ended = admin.post(f"/processes/instances/{run}/cancel", {"reason": WHY})

    assert ended.location.startswith("/processes/repairs/")
    assert office.engine.instance(run).state is InstanceState.ACTIVE


def test_what_is_stuck_is_repaired_with_a_second_person_too(
    office: Office, admin: Browser, second: Browser, stuck: tuple[str, int]
) -> None:
    run, case = stuck
    require_two_person_approval(admin, "retry_incident")

    again = admin.post(f"/operations/{case}/retry").location
    typed = {"name": "budget", "kind": "number", "value": "5", "reason": WHY, "then": "retry"}
    asked = admin.post(f"/operations/{case}/repair", typed).location

    assert again == f"/processes/instances/{run}/repair?incident={case}"
    assert office.engine.instance(run).variables["budget"] is None
    second.post(f"{asked}/approved", hidden_preview_fields(second.get(asked).text))
    assert office.engine.incidents(instance_id=run) == []
    assert open_steps(office, run) == ["sign"]


def test_the_rule_needs_a_reason_and_keeps_what_was_before(office: Office, admin: Browser) -> None:
    refused = send_edit_form(admin, "/processes/repairs", {"act": ["cancel"], "reason": ""})
    require_two_person_approval(admin, "cancel")
    require_two_person_approval(admin, "repair", "cancel")

    assert refused.status_code == 422
    assert 'value="cancel" checked' in refused.text
    page = admin.get("/processes/repairs").text
    assert page.count("ระเบียบของสำนักงาน") == 2
    with office.engine.reading() as read:
        assert read.session.execute(text("SELECT acts FROM org_second_person_rule ORDER BY id")).scalars().all() == [
            "cancel",
            "repair cancel",
        ]


def test_an_installation_with_one_administrator_says_so_in_the_history(sqlite_url: str) -> None:
    office = Office(sqlite_url, single_administrator=True)
    admin, run = office.browser("admin"), office.start().instance_id
    require_two_person_approval(admin, "repair")

    preview_and_repair(admin, office, run, "skip")

    assert open_steps(office, run) == ["decide"]
    assert "ดำเนินการคนเดียว ไม่มีผู้อนุมัติคนที่สอง" in admin.get(f"/processes/instances/{run}").text
    office.close()


def test_an_unchanged_rule_is_not_confirmed_as_saved(admin: Browser) -> None:
    entries = {"act": ["cancel"], "reason": WHY}

    assert [tones(OpenForm(admin, "/processes/repairs", "act"), entries) for _save in range(2)] == [[DONE], [NOT_DONE]]


def test_an_older_rule_form_does_not_drop_what_a_colleague_has_added(admin: Browser, second: Browser) -> None:
    older = OpenForm(admin, "/processes/repairs", "act")
    require_two_person_approval(second, "cancel")

    refused = older.send({"act": ["repair"], "reason": WHY})

    assert refused.status_code == 409
    assert "cancel" in OpenForm(admin, "/processes/repairs", "act").values["act"]
    again = OpenForm(admin, refused, "act")
    assert (again.values["act"], again["reason"]) == (["repair"], WHY)
    assert again.send().status_code == 303
