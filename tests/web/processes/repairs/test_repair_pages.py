"""A repair is previewed, then applied with a reason or sent to a second administrator for approval."""

from __future__ import annotations

import re
from typing import Any

import pytest
from sqlalchemy import text

from saanphaen.engine import SYSTEM, InstanceState, Task
from tests.support.core.conversions import run_conversion
from tests.support.engine.bpmn import process
from tests.support.processes.repairs import (
    WHY,
    hidden_preview_fields,
    open_steps,
    preview_and_repair,
    repair_form,
    require_two_person_approval,
)
from tests.support.web import PLANNERS, Browser, Office


def test_what_would_happen_is_told_and_nothing_is_changed(office: Office, admin: Browser, decided: Task) -> None:
    run = decided.instance_id
    before = office.engine.history(run)

    undecided = admin.post(
        f"/processes/instances/{run}/repair", {**repair_form(office, run, "repeat", to="draft"), "do": "preview"}
    )
    kept = repair_form(office, run, "repeat", to="draft") | {"time:draft": "keep"}
    page = admin.post(f"/processes/instances/{run}/repair", {**kept, "do": "preview"}).text

    assert undecided.status_code == 422
    assert "เลือกว่ากำหนดเวลาของ “ยกร่างแผน” จะเป็นอย่างไร" in undecided.text
    assert "พิจารณาแผน (งาน) · ผู้ว่าราชการจังหวัดลำปาง" in page
    assert "ยกร่างแผน (งาน) · กลุ่มงานยุทธศาสตร์ฯ จังหวัดลำปาง" in page
    assert "ยกร่างแผน: 1 ธ.ค. 69 ตามเดิม" in page
    assert office.engine.history(run) == before
    assert open_steps(office, run) == ["decide"]


def test_a_plan_goes_back_a_step_and_its_history_tells_who_why_and_what(
    office: Office, admin: Browser, decided: Task
) -> None:
    run = decided.instance_id

    answer = preview_and_repair(admin, office, run, "repeat", to="draft", **{"time:draft": "keep"})

    assert answer.status_code == 303
    assert open_steps(office, run) == ["draft"]
    page = admin.get(answer.location).text
    assert "ผู้ดูแลระบบแก้ไขขั้นตอน" in page
    assert f"“{WHY}”" in page
    assert "ย้อนจาก “พิจารณาแผน” กลับไปทำ “ยกร่างแผน” ใหม่" in page
    assert "พิจารณาแผน (งาน)" in page


def test_each_act_does_what_it_says(office: Office, admin: Browser) -> None:
    run = office.start().instance_id

    preview_and_repair(admin, office, run, "skip", name="title", kind="text", value="แผน")
    assert open_steps(office, run) == ["decide"]
    assert office.engine.instance(run).variables["title"] == "แผน"
    preview_and_repair(admin, office, run, "set", name="budget", kind="number", value="5")
    assert office.engine.instance(run).variables["budget"] == 5
    preview_and_repair(admin, office, run, "move", to="draft")
    assert open_steps(office, run) == ["draft"]
    preview_and_repair(admin, office, run, "end")
    assert office.engine.instance(run).state is InstanceState.CANCELLED


def test_whoever_skips_a_step_answers_its_form_in_words(office: Office, admin: Browser, decided: Task) -> None:
    run = decided.instance_id
    address = f"/processes/instances/{run}/repair"

    asked = admin.get(address).text
    outcome = re.search(r'<label for="([^"]+)">ผล[^<]*<.*?<select[^>]* name="([^"]+)".*?</select>', asked, re.DOTALL)
    assert outcome is not None
    assert '<option value="approve">เห็นชอบ</option>' in outcome[0]
    answer = {outcome[2]: "approve"}
    seen = admin.post(address, {**repair_form(office, run, "skip"), **answer, "do": "preview"}).text
    preview_and_repair(admin, office, run, "skip", **answer)

    assert re.search(r"ผล[^<:]*: เห็นชอบ", seen)
    assert office.engine.instance(run).variables["outcome"] == "approve"


def test_where_a_skipped_step_has_no_form_one_chooses_the_way_behind_it(office: Office, admin: Browser) -> None:
    ways = (
        process("ways", "ตรวจเอกสาร")
        .start()
        .user_task("check", name="ตรวจเอกสาร", groups=PLANNERS)
        .exclusive("complete")
        .flow_if("= complete = true")
        .user_task("sign", name="ลงนาม", groups=PLANNERS)
        .end()
        .at("complete")
        .otherwise()
        .user_task("amend", name="แก้เอกสาร", groups=PLANNERS)
        .end("amended")
    )
    office.engine.deploy(ways.file())

    for step, element in (("ลงนาม", "sign"), ("แก้เอกสาร", "amend")):
        run = office.engine.start("ways").id
        page = admin.get(f"/processes/instances/{run}/repair").text
        name = re.search(r'<select[^>]* name="(v:[^"]+)"', page)
        way = re.search(rf'<option value="([^"]+)">ไปที่ “{step}”', page)
        assert name is not None
        assert way is not None
        preview_and_repair(admin, office, run, "skip", **{name[1]: way[1]})
        assert open_steps(office, run) == [element]


def test_a_corrected_entry_is_told_beside_what_it_is_now(office: Office, admin: Browser) -> None:
    run = office.start(due="2026-12-01T16:30:00+07:00").instance_id
    address = f"/processes/instances/{run}/repair"

    known = {"act": "set", "name": "unit_name", "kind": "text", "value": "จังหวัดแพร่", "do": "preview"}
    assert "unit_name: “จังหวัดแพร่” แทน “จังหวัดลำปาง”" in admin.post(address, known).text
    mistyped = admin.post(address, {**known, "name": "unit_nmae"}).text
    assert "unit_nmae: “จังหวัดแพร่” ซึ่งเรื่องนี้ยังไม่มีรายการนี้" in mistyped

    require_two_person_approval(admin, "set_variables")
    form = {**known, **hidden_preview_fields(admin.post(address, known).text), "reason": WHY, "do": "repair"}
    asked = admin.post(address, form, follow_redirects=True).text
    assert "unit_name: “จังหวัดแพร่” แทน “จังหวัดลำปาง”" in asked


def test_of_two_steps_with_one_name_each_is_picked_by_the_step_before_it(office: Office, admin: Browser) -> None:
    twice = process("twice", "ลงมติสองครั้ง").start().user_task("first", name="ประชุม").user_task("one", name="บันทึกมติ")
    twice.user_task("second", name="ประชุมอีกครั้ง").user_task("two", name="บันทึกมติ").end()
    office.engine.deploy(twice.file())
    page = admin.get(f"/processes/instances/{office.engine.start('twice').id}/repair").text
    assert "บันทึกมติ (ระหว่าง ประชุม กับ ประชุมอีกครั้ง)" in page
    assert "บันทึกมติ (ต่อจาก ประชุมอีกครั้ง)" in page


def test_of_a_step_done_for_each_of_several_one_picks_asks_approves_and_reads_for_whom(
    office: Office, admin: Browser, second: Browser
) -> None:
    asked = '= [{name: "หอการค้าจังหวัดลำปาง"}, {unit: "TH-51"}]'
    each = process("each", "ถามความเห็น").start()
    each.user_task("ask", name="ให้ความเห็น", each=asked, item="party", groups=PLANNERS).end()
    office.engine.deploy(each.file())
    run = office.engine.start("each").id
    address = f"/processes/instances/{run}/repair"
    token = next(one for one in office.engine.tokens(run) if one.items == ("หอการค้าจังหวัดลำปาง",))

    page = admin.get(address).text
    assert re.findall(r'for="token-\d">([^<]+?) *<', page) == [
        "ให้ความเห็น (ทั้งหมด)",
        "ให้ความเห็น: หอการค้าจังหวัดลำปาง",
        "ให้ความเห็น: ลำพูน",
    ]
    assert "กลุ่มงานยุทธศาสตร์ฯ จังหวัดลำปาง (ว่าง) · ตั้งแต่ 24 พ.ย. 69" in page

    require_two_person_approval(admin, "repair")
    form = {"act": "skip", "token": token.id, "do": "preview"}
    seen = admin.post(address, form).text
    assert "ให้ความเห็น: หอการค้าจังหวัดลำปาง (งาน)" in seen
    request = admin.post(address, {**form, **hidden_preview_fields(seen), "reason": WHY, "do": "repair"}).location
    words = "ข้ามขั้นตอน “ให้ความเห็น: หอการค้าจังหวัดลำปาง”"
    assert words in admin.get(request).text
    again = admin.get(f"{address}?again={request.rpartition('/')[2]}").text
    assert re.findall(r'name="token"[^>]* value="([^"]+)"[^>]* checked', again) == [token.id]

    with office.engine.unit_of_work(SYSTEM) as uow:  # as it was written before items were
        uow.session.execute(text("UPDATE repair_request SET places = :old"), {"old": f'{{"{token.id}": "ask"}}'})
    run_conversion(office.engine, "repair_places")
    assert "ข้ามขั้นตอน “ให้ความเห็น”" in admin.get(request).text

    second.post(f"{request}/approved", hidden_preview_fields(second.get(request).text))
    history = admin.get(f"/processes/instances/{run}").text
    assert words in history
    assert "ให้ความเห็น: หอการค้าจังหวัดลำปาง (งาน)" in history


def test_of_several_that_have_failed_each_says_for_whom(office: Office, admin: Browser) -> None:
    asked = '= [{name: "หอการค้า"}, {name: "สภาเกษตรกร"}]'
    each = process("each", "ถามความเห็น").start()
    each.user_task("ask", name="ให้ความเห็น", each=asked, item="party", due="= 5").end()
    office.engine.deploy(each.file())
    page = admin.get(f"/processes/instances/{office.engine.start('each').id}/repair").text
    assert re.findall(r'for="incident-\d">([^:]+: [^:]+):', page) == ["ให้ความเห็น: สภาเกษตรกร", "ให้ความเห็น: หอการค้า"]


def test_failed_work_is_tried_again_from_the_same_page(office: Office, admin: Browser, stuck: tuple[str, int]) -> None:
    run, case = stuck
    page = admin.get(f"/processes/instances/{run}/repair?incident={case}").text
    answer = preview_and_repair(admin, office, run, "retry", incident=str(case))

    assert "สูตรในแผนภาพคำนวณไม่ได้" in page
    assert answer.status_code == 303
    assert [one.id for one in office.engine.incidents(instance_id=run)] != [case]


@pytest.mark.parametrize(
    ("wrong", "words"),
    [
        ({"act": ""}, "เลือกว่าจะทำอะไร"),
        ({"token": []}, "เลือกขั้นตอนที่เรื่องอยู่ในขณะนี้"),
        ({"to": ""}, "เลือกขั้นตอนที่จะให้ดำเนินการต่อ"),
        ({"to": "decide"}, "เรื่องไม่เคยผ่าน “พิจารณาแผน”"),
        ({"to": "nowhere"}, "เลือกขั้นตอนที่จะให้ดำเนินการต่อ"),
        ({"act": "set", "name": "budget", "kind": "number", "value": "มาก"}, "กรอกจำนวนเป็นตัวเลข"),
        ({"act": "drop"}, "จะไม่เหลืองานใดในเรื่องนี้"),
    ],
)
def test_what_cannot_be_done_is_told_in_words_and_loses_nothing(
    office: Office, admin: Browser, wrong: dict[str, Any], words: str
) -> None:
    run = office.start().instance_id
    typed = {**repair_form(office, run, "repeat", to="draft", value="ที่พิมพ์ไว้", reason=WHY), **wrong}

    answer = admin.post(f"/processes/instances/{run}/repair", {**typed, "do": "preview"})

    assert answer.status_code == 422
    assert words in answer.text
    assert typed["value"] in answer.text
    assert WHY in answer.text
    assert open_steps(office, run) == ["draft"]


def test_what_was_not_seen_is_not_done(office: Office, admin: Browser, decided: Task) -> None:
    run = decided.instance_id
    address, form = f"/processes/instances/{run}/repair", repair_form(office, run, "skip")
    seen = hidden_preview_fields(admin.post(address, {**form, "do": "preview"}).text)

    other = admin.post(address, {**form, **seen, "act": "end", "reason": WHY, "do": "repair"})
    office.engine.claim(decided.id, "wichai")
    moved = admin.post(address, {**form, **seen, "reason": WHY, "do": "repair"})

    assert (other.status_code, moved.status_code) == (422, 422)
    assert "ท่านเปลี่ยนสิ่งที่เลือกไว้" in other.text
    assert "เรื่องดำเนินการต่อไปแล้วตั้งแต่ท่านเปิดหน้านี้" in moved.text
    assert open_steps(office, run) == ["decide"]


def test_without_a_reason_nothing_is_done_and_the_preview_stays(office: Office, admin: Browser, decided: Task) -> None:
    address, form = (
        f"/processes/instances/{decided.instance_id}/repair",
        repair_form(office, decided.instance_id, "skip"),
    )
    seen = hidden_preview_fields(admin.post(address, {**form, "do": "preview"}).text)

    answer = admin.post(address, {**form, **seen, "reason": " ", "do": "repair"})

    assert answer.status_code == 422
    assert "กรอกเหตุผล" in answer.text
    assert "พิจารณาแผน (งาน)" in answer.text
    assert open_steps(office, decided.instance_id) == ["decide"]


def test_a_repair_that_is_sent_twice_is_done_once(office: Office, admin: Browser, decided: Task) -> None:
    run = decided.instance_id
    address, form = (
        f"/processes/instances/{run}/repair",
        repair_form(office, run, "repeat", to="draft") | {"time:draft": "keep"},
    )
    seen = hidden_preview_fields(admin.post(address, {**form, "do": "preview"}).text)
    sent = {**form, **seen, "reason": WHY, "do": "repair", "form_token": "of one page"}

    answers = [admin.post(address, sent) for _time in range(2)]

    assert [answer.status_code for answer in answers] == [303, 303]
    assert sum(line.kind == "instance_repaired" for line in office.engine.history(run)) == 1
