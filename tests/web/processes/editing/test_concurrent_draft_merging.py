"""Concurrent edits to a draft are merged unless they affect the same step, and undo reports what it reverted."""

from __future__ import annotations

import io
import re

from werkzeug.test import TestResponse

from saanphaen.engine import SYSTEM, DiagramSteps
from tests.support.web import Browser, Office


def _begun(office: Office) -> tuple[str, bytes]:
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("plan").id, title="ร่าง")
        return f"/processes/drafts/{draft.id}", uow.drafts.files(draft.id)["plan.bpmn"]


def _send(client: Browser, address: str, before: bytes, names: dict[str, str], **more: object) -> TestResponse:
    steps = DiagramSteps(before)
    for step, name in names.items():
        steps.rename(step, name)
    files = {"files": (io.BytesIO(steps.written()), "plan.bpmn"), "before": (io.BytesIO(before), "plan.bpmn")}
    return client.post(address, {"revision": 1, "file": "plan.bpmn", **files, **more})


def _names(office: Office) -> list[str]:
    with office.engine.reading() as read:
        steps = DiagramSteps(read.drafts.files(read.drafts.find()[0].id)["plan.bpmn"]).steps()
    return [step.name for step in steps if step.id in ("draft", "decide")]


def test_the_same_step_asks_and_the_answer_counts_only_for_what_was_seen(admin: Browser, office: Office) -> None:
    draft, xml = _begun(office)
    _send(admin, f"{draft}/save", xml, {"draft": "ของเขา"})
    own = {"draft": "ของฉัน", "decide": "ตัดสินใหม่"}

    asked = _send(admin, f"{draft}/save", xml, own)
    shown = _send(admin, f"{draft}/meanwhile", xml, own).text
    outdated = _send(admin, f"{draft}/save", xml, own, winner="own", seen=1)
    kept = _send(admin, f"{draft}/save", xml, own, winner="theirs", seen=asked.json["revision"])

    assert (asked.status_code, outdated.status_code, kept.status_code) == (409, 409, 200)
    assert "“ยกร่างแผน”" in asked.json["same"]
    assert re.findall(r"เป็น (\S+)\s+<button", shown) == ["ของเขา", "ของฉัน", "ตัดสินใหม่"]
    assert _names(office) == ["ของเขา", "ตัดสินใหม่"]
    assert "ของเขา" in kept.json["merged"]


def test_the_list_keeps_a_step_that_nobody_else_changed_and_undo_names_it(admin: Browser, office: Office) -> None:
    draft, xml = _begun(office)
    seen = {
        step: re.findall(r'name="seen" value="(\w+)"', admin.get(f"{draft}/step?step={step}").text)[0]
        for step in ("draft", "decide")
    }
    _send(admin, f"{draft}/save", xml, {"draft": "ของเขา"})

    same, other = (
        admin.post(f"{draft}/step", {"revision": 1, "step": step, "seen": seal, "v:name": "ของฉัน", "v:law": ":none"})
        for step, seal in seen.items()
    )
    assert (same.status_code, other.status_code, _names(office)) == (409, 303, ["ของเขา", "ของฉัน"])

    undone = admin.post(f"{draft}/undo", {"revision": 3}, follow_redirects=True)
    assert re.search("เลิกทำแล้ว: “ของฉัน”[^<]*เป็น ของฉัน", undone.text)


def test_undo_on_a_form_says_what_it_undid_and_stays_there(admin: Browser, office: Office) -> None:
    draft, _xml = _begun(office)
    with office.engine.unit_of_work(SYSTEM) as uow:
        key = uow.drafts.find()[0].id
        form = uow.drafts.files(key)["decide.form"]
        more = form.replace(
            b'"components": [', '"components": [{"type":"number","key":"n","label":"วงเงิน"},'.encode(), 1
        )
        uow.drafts.save(key, {"decide.form": more}, revision=1, undoable=True)

    undone = admin.post(f"{draft}/undo", {"revision": 2, "place": "forms", "key": "decide"}, follow_redirects=True)

    assert undone.request.args["form"] == "decide"
    assert re.search("เลิกทำแล้ว: [^<]*วงเงิน", undone.text)


def test_undo_of_a_table_names_it(admin: Browser, office: Office) -> None:
    draft, _xml = _begun(office)
    admin.post(f"{draft}/decisions", {"v:name": "ระดับวงเงิน", "v:asks": "outcome", "v:answers": "ระดับ"})

    undone = admin.post(f"{draft}/undo", {"revision": 2, "place": "decisions"}, follow_redirects=True)

    assert re.search("เลิกทำแล้ว: [^<]*“ระดับวงเงิน”", undone.text)
