"""A draft whose saved test scenario has a changed outcome cannot be proposed until it is fixed or accepted."""

from __future__ import annotations

import datetime as dt
import io
import re

from flask_babel import force_locale
from werkzeug.test import TestResponse

from saanphaen.web.processes.test_runs.scenario_labels import difference_sentences
from saanphaen.workflows.simulation.test_runs.outcomes import DifferenceKind, OutcomeDifference
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.flashed import NOT_DONE, button, open_form, tones
from tests.support.processes.drafts import BEGINNING, DraftTester
from tests.support.web import Browser, Office

EARLIER_AGAIN = "“ยกร่างแผน” ครบกำหนดวันที่ 22 เมษายน 2569 เดิมวันที่ 28 เมษายน 2569"


def _kept(admin: Browser, office: Office) -> str:
    """Keep a trial that goes to its end as a scenario; return the address of its draft."""
    test_run = DraftTester(admin, office.engine, "plan")
    admin.post(test_run.address, BEGINNING)
    test_run.act("/go_on")
    told = test_run.act("/keep", name="อนุมัติตามปกติ")
    assert "ผลตามที่ยอมรับไว้" in told.text
    return test_run.address.removesuffix("/try")


def _change(office: Office, draft: str, old: bytes, new: bytes) -> None:
    key = int(draft.rpartition("/")[2])
    with office.engine.unit_of_work() as uow:
        files = uow.drafts.files(key)
        assert old in files["plan.bpmn"]
        changes = {"plan.bpmn": files["plan.bpmn"].replace(old, new)}
        uow.drafts.save(key, changes, revision=uow.drafts.get(key).revision)


def _send(browser: Browser, office: Office, draft: str, act: str, **typed: str) -> TestResponse:
    with office.engine.reading() as read:
        revision = read.drafts.get(int(draft.rpartition("/")[2])).revision
    return browser.post(f"{draft}/{act}", {"revision": revision, **typed}, follow_redirects=True)


def test_a_changed_outcome_is_told_and_must_be_accepted(admin: Browser, office: Office) -> None:
    office.hire("second", "ผู้ดูแล คนที่สอง", "system_admin@TH")
    draft = _kept(admin, office)
    _change(office, draft, b'dueDate="=due"', b'dueDate="working-days:9"')

    refused = _send(admin, office, draft, "propose", **{"v:note": "เพิ่มเวลา"})
    assert refused.status_code == 422
    assert "โปรดแก้ไขร่าง หรือยอมรับผลใหม่" in refused.text
    assert "“ยกร่างแผน” ครบกำหนดวันที่ 28 เมษายน 2569 เดิมวันที่ 22 เมษายน 2569" in refused.text
    assert "กระบวนการสิ้นสุดวันที่ 28 เมษายน 2569 เดิมวันที่ 22 เมษายน 2569" in refused.text

    number = re.search(r'name="scenario" value="(\d+)"', refused.text)
    assert number is not None
    admin.post(f"{draft}/scenarios/accept", {"scenario": number[1]})
    assert _send(admin, office, draft, "propose", **{"v:note": "เพิ่มเวลา"}).status_code == 200
    approved = _send(office.browser("second"), office, draft, "approve")

    assert "เรื่องใหม่ใช้" in approved.text or approved.status_code == 200
    with office.engine.reading() as read:
        assert read.deployments.latest("plan").version == 2


def _later_version(admin: Browser, office: Office) -> None:
    """Put a second version in force that gives more time, with a scenario that has come through it."""
    draft = _kept(admin, office)
    _change(office, draft, b'dueDate="=due"', b'dueDate="working-days:9"')
    _send(admin, office, draft, "propose", **{"v:note": "เพิ่มเวลา"})
    _accept(admin, draft)
    _send(admin, office, draft, "propose", **{"v:note": "เพิ่มเวลา"})
    _send(office.browser("second"), office, draft, "approve")
    assert _newest(office) == 2


def _accept(browser: Browser, draft: str) -> None:
    number = re.search(r'name="scenario" value="(\d+)"', browser.get(draft).text)
    assert number is not None
    browser.post(f"{draft}/scenarios/accept", {"scenario": number[1]})


def _newest(office: Office) -> int:
    with office.engine.reading() as read:
        return read.deployments.latest("plan").version


def _definition(office: Office, version: int) -> int:
    with office.engine.reading() as read:
        return next(one.id for one in read.deployments.find(process_id="plan") if one.version == version)


def _put_back(browser: Browser, office: Office, version: int) -> str:
    """Propose to go back to a version; return the address of the draft."""
    address: str = browser.post(
        f"/processes/{_definition(office, version)}/put-back", {"reason": "กลับไปใช้ของเดิม"}
    ).location
    return address


def _undone(browser: Browser, office: Office, version: int) -> str:
    """Return what the page of a version says that going back to it undoes."""
    told = browser.get(f"/processes/{_definition(office, version)}/put-back").text
    return told[told.index('id="undone"') :]


def test_going_back_is_one_step_and_sets_aside_the_scenarios_that_it_undoes(admin: Browser, office: Office) -> None:
    office.hire("second", "ผู้ดูแล คนที่สอง", "system_admin@TH")
    _later_version(admin, office)
    second = office.browser("second")
    with office.engine.reading() as read:
        assert "อนุมัติตามปกติ" in second.get(f"/processes/{read.deployments.latest('plan').id}/history").text

    before = _undone(admin, office, 1)  # nothing is proposed yet
    assert "อนุมัติตามปกติ" in before
    assert EARLIER_AGAIN in before
    assert "“ยกร่างแผน”: เปลี่ยนวันครบกำหนด" in before

    back = _put_back(admin, office, 1)
    proposed = second.get(back).text
    assert EARLIER_AGAIN in proposed
    assert "ระหว่างนั้นมีรุ่นที่" not in proposed  # that is just what it goes back from
    assert "ยอมรับผลใหม่" not in proposed  # there is nothing to accept one by one
    approved = _send(second, office, back, "approve")
    assert (approved.status_code, _newest(office)) == (200, 3)
    with office.engine.reading() as read:
        events = [(event.kind, event.note) for event in read.drafts.events(int(back.rpartition("/")[2]))]
    assert ("set_aside", "อนุมัติตามปกติ") in events
    assert "พักสถานการณ์ทดสอบไว้" in approved.text

    begun = admin.post("/processes/drafts", {"definition": _definition(office, 3)}).location.removesuffix("/edit")
    assert "อนุมัติตามปกติ" not in admin.get(begun).text  # it asks nothing of later changes

    again = _put_back(admin, office, 2)  # it counts again with the version for which it was kept
    assert "อนุมัติตามปกติ" in second.get(again).text
    assert _send(second, office, again, "approve").status_code == 200
    assert _newest(office) == 4
    assert "อนุมัติตามปกติ" in second.get(f"/processes/{_definition(office, 4)}/history").text


def test_a_way_back_that_is_edited_is_a_change_like_any_other(admin: Browser, office: Office) -> None:
    office.hire("second", "ผู้ดูแล คนที่สอง", "system_admin@TH")
    _later_version(admin, office)
    back = _put_back(admin, office, 1)
    _send(admin, office, back, "withdraw")

    _change(office, back, "ยกร่างแผน".encode(), "ร่างแผน".encode())

    assert _send(admin, office, back, "propose", **{"v:note": "กลับไปใช้ของเดิม"}).status_code == 422
    assert _newest(office) == 2


def test_one_administrator_goes_back_with_one_button(sqlite_url: str) -> None:
    office = Office(sqlite_url, single_administrator=True)
    office.hire("second", "ผู้ดูแล คนที่สอง", "system_admin@TH")
    admin = office.browser("admin")
    _later_version(admin, office)

    back = _put_back(admin, office, 1)

    assert _newest(office) == 3
    assert "พักสถานการณ์ทดสอบไว้" in admin.get(back).text
    office.close()


def test_a_test_run_that_has_changed_elsewhere_is_looked_at_before_it_is_kept(admin: Browser, office: Office) -> None:
    test_run = DraftTester(admin, office.engine, "plan")
    admin.post(test_run.address, BEGINNING)

    told = admin.post(f"{test_run.address}/keep", {"name": "อนุมัติตามปกติ", "mark": "old"}, follow_redirects=True)

    assert "การทดลองนี้เปลี่ยนไปแล้วในหน้าต่างอื่น" in told.text
    assert "อนุมัติตามปกติ</textarea>" in told.text


def test_the_next_draft_of_a_process_has_the_scenarios_of_its_version(admin: Browser, office: Office) -> None:
    office.hire("second", "ผู้ดูแล คนที่สอง", "system_admin@TH")
    draft = _kept(admin, office)
    _change(office, draft, "ยกร่างแผน".encode(), "ยกร่างแผนใหม่".encode())
    _send(admin, office, draft, "propose", **{"v:note": "เปลี่ยนชื่อ"})
    _send(office.browser("second"), office, draft, "approve")
    with office.engine.reading() as read:
        version = read.deployments.latest("plan")
        files = read.drafts.files(int(draft.rpartition("/")[2]))
    uploads = [(io.BytesIO(content), name) for name, content in files.items()]

    begun = [admin.post("/processes/drafts", source) for source in ({"definition": version.id}, {"files": uploads})]

    assert version.version == 2
    for response in begun:
        assert "อนุมัติตามปกติ" in admin.get(response.location.removesuffix("/edit")).text


def test_a_scenario_can_be_looked_at_and_taken_out(admin: Browser, office: Office) -> None:
    draft = _kept(admin, office)
    number = re.search(r'name="scenario" value="(\d+)"', admin.get(draft).text)
    assert number is not None

    opened = admin.post(f"{draft}/scenarios/open", {"scenario": number[1]}, follow_redirects=True)
    left = admin.post(f"{draft}/scenarios/remove", {"scenario": number[1]}, follow_redirects=True)

    assert "กระบวนการสิ้นสุดใน" in opened.text
    assert "อนุมัติตามปกติ" not in left.text


def test_what_has_changed_is_told_in_thai_the_end_first_and_steps_together(office: Office) -> None:
    found = [
        OutcomeDifference(DifferenceKind.UNDONE, count=21),
        OutcomeDifference(DifferenceKind.LEFT_OUT, "มติ ก.บ.จ."),
        OutcomeDifference(DifferenceKind.LEFT_OUT, "ลงนามส่งแผน"),
        OutcomeDifference(DifferenceKind.ENDS_NOT, before=dt.date(2027, 8, 4)),
    ]

    with office.app.test_request_context(), force_locale("th"):
        told = difference_sentences(found)

    assert told == [
        "กระบวนการไม่สิ้นสุด เดิมสิ้นสุดวันที่ 4 สิงหาคม 2570",
        "ไม่ผ่านขั้นตอนเหล่านี้อีกต่อไป: มติ ก.บ.จ., ลงนามส่งแผน",
        "ทำไม่ได้ 21 ขั้นตอน",
    ]


def test_a_colleagues_scenario_is_not_replaced_by_its_name(admin: Browser, office: Office) -> None:
    office.hire("second", "ผู้ดูแล คนที่สอง", "system_admin@TH")
    second = office.browser("second")
    draft = _kept(admin, office)
    result = OpenForm(admin, draft, "scenario", containing="open")["seen"]
    second.post(f"{draft}/try", BEGINNING)

    answer = second.post(
        f"{draft}/try/keep",
        {"mark": OpenForm(second, f"{draft}/try", "mark")["mark"], "name": "อนุมัติตามปกติ"},
        follow_redirects=True,
    )

    assert "โปรดใช้ชื่ออื่น" in answer.text
    assert OpenForm(admin, draft, "scenario", containing="open")["seen"] == result


def test_only_the_result_that_the_page_showed_is_accepted(admin: Browser, office: Office) -> None:
    draft = _kept(admin, office)
    _change(office, draft, b'dueDate="=due"', b'dueDate="working-days:9"')
    admin.post(f"{draft}/scenarios/play")
    chosen = {"scenario": re.findall(r'name="scenario" value="(\d+)"', admin.get(draft).text)[0]}
    older = OpenForm(admin, draft, "scenario", containing="accept")
    _change(office, draft, b"working-days:9", b"working-days:12")
    admin.post(f"{draft}/scenarios/play")

    older.send(chosen)

    assert "scenarios/accept" in admin.get(draft).text
    OpenForm(admin, draft, "scenario", containing="accept").send(chosen)
    assert "scenarios/accept" not in admin.get(draft).text


def test_a_scenario_that_a_colleague_has_removed_is_reported(admin: Browser, office: Office) -> None:
    draft = _kept(admin, office)
    first, second = (open_form(admin, draft, "/scenarios/remove") for _window in range(2))

    scenario = button(admin, draft, "scenario")

    assert [tones(first, scenario), tones(second, scenario)] == [[], [NOT_DONE]]
