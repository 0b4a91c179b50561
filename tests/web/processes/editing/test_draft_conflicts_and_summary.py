"""Two administrators at one draft lose nothing to each other, and the approver reads what changed in plain words."""

from __future__ import annotations

import json
import re
from html import unescape

import pytest
from lxml import html

from saanphaen.engine import SYSTEM, DecisionGrids, DiagramSteps
from saanphaen.web.processes.text.expressions.known_values import known_values_of_draft
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.lost_results import lost_results
from tests.support.engine.bpmn import process
from tests.support.web import DECIDE_FILE, GOVERNOR, PLANNERS, Browser, Office
from tests.unit.engine.decisions.models import decision, dmn

BY_ITSELF = {"HX-Request": "true"}
DEPUTY, HEAD = "รองผู้ว่าราชการจังหวัด", "ผู้ว่าราชการจังหวัด"


def _plan() -> dict[str, bytes]:
    """A form asks for the budget, a table says who signs."""
    plan = process("signing", "ลงนาม").start()
    plan.user_task("ask", name="ตรวจงบ", groups=PLANNERS, form="ผลตรวจงบประมาณ", due="working-days:7")
    plan.decide("level", decision="_who", result="signer")
    plan.user_task("sign", name="ลงนาม", groups=GOVERNOR, form="decide").end()
    columns = "<input id='i' label='วงเงิน'><inputExpression typeRef='number'><text>budget</text></inputExpression></input><output id='o' name='signer' label='ผู้ลงนาม' typeRef='string'/>"
    rules = "".join(
        f"<rule id='{key}'><inputEntry><text>{test}</text></inputEntry><outputEntry><text>\"{who}\"</text></outputEntry></rule>"
        for key, test, who in (("big", "> 100", HEAD), ("small", "-", DEPUTY))
    )
    table = dmn(decision("who", f"<decisionTable hitPolicy='FIRST'>{columns}{rules}</decisionTable>"))
    form = {"id": "ผลตรวจงบประมาณ", "components": [{"id": "f", "type": "number", "key": "budget", "label": "วงเงิน"}]}
    return {**plan.file(), "who.dmn": table, "ask.form": json.dumps(form).encode(), DECIDE_FILE[0]: DECIDE_FILE[1]}


@pytest.fixture
def draft(admin: Browser, office: Office) -> str:
    """The address of a draft of that process."""
    version = office.engine.deploy(_plan()).definitions[0]
    return admin.post("/processes/drafts", {"definition": version.id}).location.removesuffix("/edit")


def _files(office: Office) -> dict[str, bytes]:
    with office.engine.reading() as read:
        return read.drafts.files(read.drafts.find()[0].id)


def _inputs(page: str, form: str) -> dict[str, str]:
    """Return what a browser sends of a form in which nothing was typed."""
    found = html.fromstring(page).get_element_by_id(form).form_values()
    return {name: value for name, value in found if name != "csrf_token"}


def _began(answer: str) -> dict[str, str]:
    return {"began": re.findall(r'name="began" value="([^"]*)"', answer)[0]}


def _both(page: str) -> list[tuple[str, str]]:
    return [
        (unescape(a), unescape(b))
        for a, b in re.findall(r'class="difference">.*?<br>(.*?)</div>.*?<br>(.*?)</div>', page)
    ]


def test_the_last_who_could_approve_is_warned_wherever_one_edits(
    admin: Browser, second: Browser, draft: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    administrators = {"admin", "wanida"}  # this office has a directory of its own, without positions
    monkeypatch.setattr(
        "saanphaen.workflows.processes.drafts.approvers.approvers", lambda _session, _now: administrators
    )

    def warned(browser: Browser, place: str) -> bool:
        answer = browser.get(draft + place)
        assert answer.status_code == 200
        return "ท่านเป็นคนเดียวที่ยังอนุมัติร่างนี้ได้" in answer.text

    assert not warned(second, "/steps")  # to begin a draft is not to edit it
    assert admin.post(f"{draft}/steps/arrange", {"revision": 1}).status_code == 303

    places = ("", "/edit", "/steps", "/step", "/forms", "/form", "/decisions", "/decision")
    assert [place for place in places if not warned(second, place)] == []
    assert "ท่านเป็นคนเดียว" in second.post(f"{draft}/present").text
    assert not warned(admin, "/steps")
    administrators.add("pim")
    assert not warned(second, "/steps")


def test_a_step_keeps_what_she_did_not_touch_and_shows_both_where_both_did(
    admin: Browser, office: Office, draft: str
) -> None:
    def step() -> tuple[str, str]:
        found = next(one for one in DiagramSteps(_files(office)["signing.bpmn"]).steps() if one.id == "ask")
        return found.settings["documentation"], re.findall(r"\d+", found.settings["due"])[0]

    opened = _inputs(admin.get(f"{draft}/step?step=ask").text, "step-form")
    admin.post(f"{draft}/step", opened | {"v:due_days": "๑๐"})

    assert admin.post(f"{draft}/step", opened | {"v:documentation": "ของเธอ"}).status_code == 303
    assert step() == ("ของเธอ", "10")

    refused = admin.post(f"{draft}/step", opened | {"v:due_days": "12"})
    assert (refused.status_code, _both(refused.text), step()) == (409, [("12", "10")], ("ของเธอ", "10"))
    admin.post(f"{draft}/step", _inputs(refused.text, "step-form"))
    assert step() == ("ของเธอ", "12")


def test_a_field_keeps_the_others_change_through_every_later_save(admin: Browser, office: Office, draft: str) -> None:
    address = f"{draft}/form"
    hers = _inputs(admin.get(f"{address}?form=ผลตรวจงบประมาณ&field=f").text, "form-editor")
    admin.post(address, hers | {"v:unit": "บาท"})

    for label in ("วงเงินที่", "วงเงินที่ขอ"):
        answer = admin.post(address, hers | {"v:label": label}, headers=BY_ITSELF).text
        hers |= {"v:label": label} | _began(answer)
    refused = admin.post(address, hers | {"v:unit": "ล้านบาท"}, headers=BY_ITSELF).text

    (field,) = json.loads(_files(office)["ask.form"])["components"]
    assert (field["label"], field["appearance"]) == ("วงเงินที่ขอ", {"suffixAdorner": "บาท"})
    assert ": บาท</span>" in answer
    assert _both(refused) == [("ล้านบาท", "บาท")]


def test_a_table_is_put_together_cell_by_cell(admin: Browser, office: Office, draft: str) -> None:
    def cells() -> list[str]:
        (grid,) = DecisionGrids(_files(office)["who.dmn"]).grids()
        return [grid.rules[0].inputs[0], *(rule.remark for rule in grid.rules)]

    address = f"{draft}/decision"
    opened = _inputs(admin.get(address).text, "grid-editor")
    admin.post(address, opened | {"cell:big:i": "มากกว่า ๕๐ ล้านบาท"})
    hers = opened | {"cell:small:remark": "ก"}
    hers |= _began(admin.post(address, hers, headers=BY_ITSELF).text) | {"cell:small:remark": "กข"}
    assert admin.post(address, hers).status_code == 303
    assert cells() == ["> 50000000", "", "กข"]

    refused = admin.post(address, opened | {"cell:big:i": "> 7", "cell:big:remark": "ค"})
    again = _inputs(refused.text, "grid-editor")
    assert _both(refused.text) == [("> 7", "> 50000000")]
    assert admin.post(address, again).status_code == 409
    admin.post(address, again | {"over": re.findall(r'name="over" value="(\w+)"', refused.text)[0]})
    assert cells() == ["> 7", "ค", "กข"]


def test_a_role_from_a_table_reaches_whom_the_table_names(admin: Browser, office: Office, draft: str) -> None:
    page = admin.get(f"{draft}/step?step=sign").text
    admin.post(f"{draft}/step", _inputs(page, "step-form") | {"v:role": "result:signer"})
    files = _files(office)
    files["signing.bpmn"] = re.sub(rb"<zeebe:taskSchedule[^>]*/>", b"", files["signing.bpmn"])  # here is no calendar
    version = office.engine.deploy(files).definitions[0].id

    reached = []
    for budget in (101, 100):
        run = office.engine.start("signing", variables={"unit": "TH-52"})
        office.engine.complete(office.engine.tasks(instance_id=run.id)[0].id, variables={"budget": budget})
        reached += office.engine.tasks(instance_id=run.id)[0].candidate_groups

    assert reached == ["governor@TH-52", "deputy_governor@TH-52"]
    assert f"ตามที่ผลระบุ: {HEAD}, {DEPUTY}" in admin.get(f"/processes/{version}/compare").text
    assert not re.search(r'(ใครทำ|แบบฟอร์ม) <span class="optional"', page)


def test_one_added_field_is_one_line_under_the_name_of_its_form(admin: Browser, office: Office) -> None:
    files = _plan()
    passes = b'<zeebe:ioMapping><zeebe:output source="=budget" target="budget"/></zeebe:ioMapping><zeebe:formDefinition'
    files["signing.bpmn"] = files["signing.bpmn"].replace(b"<zeebe:formDefinition", passes, 1)
    version = office.engine.deploy(files).definitions[0]
    draft = admin.post("/processes/drafts", {"definition": version.id}).location.removesuffix("/edit")
    admin.post(f"{draft}/form", {"form": "ผลตรวจงบประมาณ", "act": "add", "new_kind": "number", "new_label": "ส่วนเกิน"})

    changed = _files(office)
    page = admin.get(f"/processes/{office.engine.deploy(changed).definitions[0].id}/compare").text

    assert 'target="ส่วนเกิน"' in changed["signing.bpmn"].decode()
    (line,) = re.findall(r'<li><span class="chip.*?</li>', page, re.DOTALL)
    assert "แบบฟอร์ม “ผลตรวจงบประมาณ” เพิ่มรายการ ส่วนเกิน" in line


def test_what_reads_the_result_of_a_step_that_is_gone_is_told(office: Office) -> None:
    def lost(files: dict[str, bytes], file: str, step: str) -> set[tuple[str, str, str]]:
        steps = DiagramSteps(files[file])
        steps.remove(step)
        with office.engine.unit_of_work(SYSTEM) as uow:
            key = uow.drafts.create(files).id
            (old,), (new,) = (uow.drafts.bundles(key, instead=one) for one in ({}, {file: steps.written()}))
        assert lost_results(file, (old.process, files), (old.process, files)) == []
        found = lost_results(file, (new.process, files), (old.process, files))
        return {(one.facts["place"], one.facts["value"], one.facts["name"]) for one in found}

    assert lost(_plan(), "signing.bpmn", "ask") == {("called decision", "budget", "ตรวจงบ")}
    assert lost(dict(bundle("provincial-plan")), "provincial-plan.bpmn", "committee_resolution") == {
        (place, "committee", "บันทึกมติ ก.บ.จ.") for place in ("condition", "input mapping to decision")
    }


def test_the_values_of_the_shipped_plans_have_thai_names(office: Office) -> None:
    for name in ("provincial-plan", "cluster-plan"):
        with office.engine.unit_of_work(SYSTEM) as uow, office.app.test_request_context():
            values = known_values_of_draft(uow, uow.drafts.create(bundle(name)).id).of_all_steps()
        assert [value.label for value in values if value.label.startswith(value.name)] == []
