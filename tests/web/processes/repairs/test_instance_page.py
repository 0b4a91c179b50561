"""The administrators' instance page shows state, variables and history, and suspends or cancels with a reason."""

from __future__ import annotations

import datetime as dt
import json
import re
from html import unescape

import pytest

from saanphaen.engine import InstanceState, StateConflict
from tests.support.engine.bpmn import process
from tests.support.web import GOVERNOR, PLANNERS, Browser, Office

ADMIN = "system_admin@TH"


def test_a_run_shows_where_it_stands_its_data_and_its_history(office: Office, admin: Browser) -> None:
    task = office.taken("somchai")
    office.engine.complete(task.id, {"title": "แผน", "budget": 5}, "somchai", comment="ครบถ้วน")

    page = admin.get(f"/processes/instances/{task.instance_id}").text

    assert "กำลังรอ: พิจารณาแผน" in page
    assert "ครบถ้วน" in page
    assert "สมชาย ใจดี" in page
    assert "ผู้ว่าราชการจังหวัดลำปาง" in page  # who has it now
    every = admin.get(f"/processes/instances/{task.instance_id}?lines=all").text
    assert every.count('<li value="') > page.count('<li value="')


def test_the_details_of_a_line_are_told_as_people_were_asked_for_them(office: Office, admin: Browser) -> None:
    task = office.taken("somchai", due="2026-12-01T16:30:00+07:00")
    office.engine.complete(task.id, {"title": "แผนลำปาง", "meeting": dt.date(2026, 11, 25), "extra": 1}, "somchai")

    page = admin.get(f"/processes/instances/{task.instance_id}").text
    lines = page[page.index('class="timeline"') : page.index('id="data-title"')].split('<li value="')
    told = [re.sub(r"\s+", " ", re.sub(r"<[^>]+>", " ", line)) for line in lines]

    assert any("ส่งงานถึงผู้รับผิดชอบ: ยกร่างแผน" in line and "วันครบกำหนด 1 ธ.ค. 69 16:30 น." in line for line in told)
    (done,) = [line for line in told if "เสร็จแล้ว: ยกร่างแผน" in line]
    words, _fold, technical = done.partition("ข้อมูลทางเทคนิค")
    assert "ชื่อแผน แผนลำปาง" in words
    assert "วันประชุม 25 พฤศจิกายน 2569" in words
    assert "extra" in technical


def test_lines_of_steps_done_side_by_side_say_whose_they_are(office: Office, admin: Browser) -> None:
    asked = (
        process("each")
        .start()
        .user_task("ask", name="ให้ความเห็น", groups="= g", each=f'= ["{PLANNERS}", "{GOVERNOR}"]', item="g")
    )
    office.engine.deploy(asked.end().file())

    page = admin.get(f"/processes/instances/{office.engine.start('each').id}").text

    for title in ("กลุ่มงานยุทธศาสตร์ฯ จังหวัดลำปาง", "ผู้ว่าราชการจังหวัดลำปาง"):
        assert f"ส่งงานถึงผู้รับผิดชอบ: ให้ความเห็น · {title}" in page
    marks = re.search(r'data-tokens="([^"]+)"', page)
    assert marks
    assert json.loads(unescape(marks[1])) == [{"element": "ask", "count": 2, "late": False}], "as many as are asked"


def test_data_stand_under_the_labels_of_the_forms_and_the_rest_is_folded(office: Office, admin: Browser) -> None:
    people = {
        "type": "dynamiclist",
        "path": "people",
        "label": "ผู้เข้าร่วม",
        "components": [{"type": "textfield", "key": "name", "label": "ชื่อ"}],
    }
    sector = {"type": "select", "key": "sector", "label": "ภาคส่วน", "values": [{"label": "เอกชน", "value": "business"}]}
    day = {"type": "datetime", "subtype": "date", "key": "day", "dateLabel": "วันประชุม"}
    ready = {"type": "checkbox", "key": "ready", "label": "พร้อมแล้ว"}
    form = {"type": "default", "id": "meet", "components": [people, sector, day, ready]}
    drawn = process("meeting").start().user_task("meet", name="ประชุม", form="meet").user_task("after").end().file()
    office.engine.deploy({**drawn, "meet.form": json.dumps(form).encode()})
    answers = {"people": [{"name": "สมชาย"}, {"name": "วิภา"}], "sector": "business", "ready": True}
    run = office.engine.start("meeting", answers | {"day": dt.date(2026, 11, 25), "plan_key": "TH-52"})

    page = admin.get(f"/processes/instances/{run.id}").text
    told, _fold, technical = page[page.index('id="data-title"') :].partition("ข้อมูลทางเทคนิค")

    words = re.sub(r"\s+", " ", re.sub(r"<[^>]+>", " ", told))
    assert "ผู้เข้าร่วม (ประชุม) ชื่อ: สมชาย ชื่อ: วิภา" in words
    assert "ภาคส่วน (ประชุม) เอกชน" in words
    assert "วันประชุม (ประชุม) 25 พฤศจิกายน 2569" in words
    assert "พร้อมแล้ว (ประชุม) ใช่" in words
    assert "plan_key" not in told
    assert "plan_key" in technical
    assert page.index('id="history-title"') < page.index('id="data-title"')


def test_a_long_history_comes_by_pages(office: Office, admin: Browser) -> None:
    task = office.start()
    for _round in range(30):
        office.engine.claim(task.id, "somchai")
        office.engine.release(task.id, "somchai")

    first = admin.get(f"/processes/instances/{task.instance_id}").text
    second = admin.get(re.search(r'rel="next" href="([^"#]+)', first)[1].replace("&amp;", "&")).text  # type: ignore[index]

    assert first.count('<li value="') == 50
    assert 0 < second.count('<li value="') < 50
    assert not set(re.findall(r'<li value="(\d+)"', first)) & set(re.findall(r'<li value="(\d+)"', second))


def test_pausing_and_going_on_are_done_for_a_reason_and_kept_with_person_and_capacity(
    office: Office, admin: Browser
) -> None:
    task = office.taken("somchai")
    address = f"/processes/instances/{task.instance_id}"

    assert admin.confirm(f"{address}/suspend", {"reason": "รอคำสั่งศาล"}).status_code == 303
    assert "หยุดชั่วคราว" in admin.get(address).text
    with pytest.raises(StateConflict):
        office.engine.complete(task.id, {"title": "x"}, "somchai")
    assert admin.post(f"{address}/resume").status_code == 303
    office.engine.complete(task.id, {"title": "x"}, "somchai")

    lines = {line.kind: line for line in office.engine.history(task.instance_id)}
    paused = lines["instance_suspended"]
    assert (paused.actor, paused.capacity, paused.details["reason"]) == ("admin", ADMIN, "รอคำสั่งศาล")
    assert lines["instance_resumed"].actor == "admin"


def test_ending_a_run_takes_its_tasks_away_and_needs_a_reason(office: Office, admin: Browser) -> None:
    task = office.start()
    address = f"/processes/instances/{task.instance_id}"

    refused = admin.confirm(f"{address}/cancel", {"reason": "  "})
    assert refused.status_code == 422
    assert "กรอกเหตุผล" in refused.text
    assert office.engine.instance(task.instance_id).state is InstanceState.ACTIVE

    assert admin.confirm(f"{address}/cancel", {"reason": "เปิดซ้ำ"}).status_code == 303
    assert office.engine.instance(task.instance_id).state is InstanceState.CANCELLED
    assert office.engine.tasks(instance_id=task.instance_id) == []
    assert admin.confirm(f"{address}/cancel", {"reason": "อีกครั้ง"}).status_code == 409


def test_a_reason_that_is_too_long_is_kept_as_typed(office: Office, admin: Browser) -> None:
    run = office.start().instance_id

    answer = admin.confirm(f"/processes/instances/{run}/suspend", {"reason": "ย" * 5_001})

    assert answer.status_code == 422
    assert "ย" * 5_001 in answer.text


def test_a_part_of_another_run_leads_to_the_whole(office: Office, admin: Browser) -> None:
    office.engine.deploy(process("whole", "ทั้งหมด").start().call("inner", "plan", propagate_all=True).end().file())
    whole = office.engine.start("whole", {"unit_name": "x", "due": None, "who": PLANNERS}, "plan:TH-52")
    (part,) = office.engine.instances(parent_id=whole.id)

    page = admin.get(f"/processes/instances/{part.id}").text

    assert f"/processes/instances/{whole.id}" in page
    assert "โปรดยุติที่กระบวนการหลัก" in page
    assert 'data-dialog="cancel-run"' not in page
    assert (
        f'/processes/instances/{part.id}">จัดทำแผน · plan:TH-52</a>'
        in admin.get(f"/processes/instances/{whole.id}").text
    )
    assert admin.confirm(f"/processes/instances/{part.id}/cancel", {"reason": "ไม่ใช้แล้ว"}).status_code == 409


def test_optional_work_is_begun_on_the_page_once_for_each_time_it_is_shown(office: Office, admin: Browser) -> None:
    builder = process("survey").start()
    inside = builder.inner().user_task("visit", name="ลงพื้นที่")
    office.engine.deploy(builder.ad_hoc("field", inside, until="= enough").user_task("after").end().file())
    run = office.engine.start("survey", {"enough": False})
    address = f"/processes/instances/{run.id}"

    def form() -> dict[str, str]:
        page = admin.get(address).text
        assert "เริ่ม “ลงพื้นที่”" in page
        hidden = {name: re.search(rf'name="{name}" value="([^"]*)"', page) for name in ("ad_hoc", "form_token")}
        return {name: found[1] for name, found in hidden.items() if found} | {"element": "visit"}

    first = form()
    for _sent in range(2):
        assert admin.post(f"{address}/choose", first).status_code == 303
    assert len(office.engine.tasks(instance_id=run.id)) == 1
    admin.post(f"{address}/choose", form())
    assert len(office.engine.tasks(instance_id=run.id)) == 2
    lines = [line for line in office.engine.history(run.id) if line.kind == "elements_chosen"]
    assert [(line.actor, line.capacity, line.element_id) for line in lines] == [("admin", ADMIN, "field")] * 2

    admin.post(f"{address}/choose", first | {"element": "after"})
    assert "งานนี้เลือกไม่ได้แล้ว" in admin.get(address).text
    assert office.browser("somchai").post(f"{address}/choose", first).status_code == 403


def test_somebody_says_on_the_page_that_optional_work_is_done(office: Office, admin: Browser) -> None:
    builder = process("survey").start()
    builder.ad_hoc("field", builder.inner().user_task("visit", name="ลงพื้นที่")).user_task("after").end()
    office.engine.deploy(builder.file())
    run = office.engine.start("survey")
    address = f"/processes/instances/{run.id}"
    assert "งานส่วนนี้เสร็จแล้ว" in admin.get(address).text

    admin.post(f"{address}/choose", {"ad_hoc": "field", "element": ""})

    assert [task.element_id for task in office.engine.tasks(instance_id=run.id)] == ["after"]
    assert "งานส่วนนี้เสร็จแล้ว" not in admin.get(address).text
