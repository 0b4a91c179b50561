"""Repair forms use field labels, Buddhist Era dates and yes/no values, and offer a choice of due date."""

from __future__ import annotations

import datetime as dt
import re
from decimal import Decimal

from saanphaen.engine import SYSTEM, Task
from saanphaen.web.core.task_forms import Field, FieldType
from saanphaen.web.core.task_forms.values import value_to_inputs
from tests.support.processes.repairs import WHY, preview_and_repair, repair_form
from tests.support.web import Browser, Office


def _day(day: dt.date) -> dict[str, list[str]]:
    return value_to_inputs(Field(index=0, type=FieldType.DATETIME, key="new:meeting"), day)


def test_values_are_picked_by_their_labels_and_told_in_words(office: Office, admin: Browser, decided: Task) -> None:
    run = decided.instance_id
    address = f"/processes/instances/{run}/repair"
    with office.engine.unit_of_work(SYSTEM) as uow:
        uow.instances.set_variables(run, {"meeting": dt.date(2026, 11, 25), "changed": False}, reason=WHY)

    page = admin.get(address).text
    later = {"entry": "meeting", **_day(dt.date(2026, 12, 3))}
    seen = admin.post(address, {**repair_form(office, run, "set"), **later, "do": "preview"}).text
    wrong = admin.post(address, repair_form(office, run, "set", entry="budget", **{"v:new%3Abudget": "มาก"}))
    preview_and_repair(admin, office, run, "set", **later)
    preview_and_repair(admin, office, run, "set", entry="budget", **{"v:new%3Abudget": "๑,๕๐๐"})
    done = preview_and_repair(admin, office, run, "set", entry="changed", **{"v:new%3Achanged": "true"})

    assert re.search(r"วันประชุม \(ยกร่างแผน\) <span[^>]*>ขณะนี้: 25 พฤศจิกายน 2569", page)
    assert re.search(r"สาระสำคัญเปลี่ยน \(ยกร่างแผน\) <span[^>]*>ขณะนี้: ไม่", page)
    assert re.search(r"วันประชุม \(ยกร่างแผน\): [^<]*3 ธันวาคม 2569", seen)
    assert (wrong.status_code, 'value="มาก"' in wrong.text) == (422, True)
    now = office.engine.instance(run).variables
    assert (now["meeting"], now["budget"], now["changed"]) == (dt.date(2026, 12, 3), Decimal(1500), True)
    assert "สาระสำคัญเปลี่ยน (ยกร่างแผน) = ใช่" in admin.get(done.location).text


def test_the_due_date_is_chosen_from_the_beginning(office: Office, admin: Browser, decided: Task) -> None:
    run = decided.instance_id

    assert 'name="times" id="times-keep"' in admin.get(f"/processes/instances/{run}/repair").text
    assert preview_and_repair(admin, office, run, "repeat", to="draft", times="keep").status_code == 303

    (task,) = office.engine.tasks(instance_id=run)
    assert (task.element_id, task.due_at) == ("draft", dt.datetime.fromisoformat("2026-12-01T16:30:00+07:00"))


def test_a_stuck_case_takes_a_date_of_the_buddhist_era_by_name(
    office: Office, admin: Browser, stuck: tuple[str, int]
) -> None:
    run, case = stuck

    for name, kind, value in (("day", "date", "๒๕ พ.ย. ๒๕๖๙"), ("sure", "yes_no", "ไม่ใช่")):
        admin.post(f"/operations/{case}/repair", {"name": name, "kind": kind, "value": value, "reason": WHY})
    far = {"entry": "day", "v:new%3Aday:day": "25", "v:new%3Aday:month": "11", "v:new%3Aday:year": "2659"}
    assert "วันสุดท้ายที่ระบุได้คือ" in admin.post(f"/operations/{case}/repair", far | {"reason": WHY}).text
    admin.post(f"/operations/{case}/repair", {"entry": "sure", "v:new%3Asure": "true", "reason": WHY})

    now = office.engine.instance(run).variables
    assert (now["day"], now["sure"]) == (dt.date(2026, 11, 25), True)
