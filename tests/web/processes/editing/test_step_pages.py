"""The list editor: steps of a draft are added, changed, connected and taken out by forms alone; nothing typed is lost."""

from __future__ import annotations

import html
import json
import re

import pytest
from werkzeug.test import TestResponse

from saanphaen.engine import SYSTEM, DiagramSteps, Step
from tests.support.engine.bpmn import process
from tests.support.pages.edit_forms import OpenForm
from tests.support.web import Browser, Office


@pytest.fixture
def draft(admin: Browser, office: Office) -> str:
    """The address of a draft of the plan: start → draft → decide → end."""
    with office.engine.reading() as read:
        version = read.deployments.latest("plan")
    return admin.post("/processes/drafts", {"definition": version.id}).location.removesuffix("/edit")


@pytest.fixture
def in_a_cycle(monkeypatch):
    monkeypatch.setattr("saanphaen.web.processes.text.choices.PLANNING_PROCESSES", {"plan"})


def test_an_own_process_is_offered_no_cycle_dates(admin, draft):
    assert 'value="cycle"' not in _page(admin, draft)


def _revision(office: Office) -> int:
    with office.engine.reading() as read:
        return read.drafts.find()[0].revision


def _order(office: Office) -> list[str]:
    """Return what the draft says now: names of steps in their order."""
    with office.engine.reading() as read:
        files = read.drafts.files(read.drafts.find()[0].id)
    return [step.name or step.kind.value for step in DiagramSteps(files["plan.bpmn"]).steps()]


def _steps(office: Office) -> dict[str, Step]:
    """Return what the draft says now: steps by their id."""
    with office.engine.reading() as read:
        files = read.drafts.files(read.drafts.find()[0].id)
    return {step.id: step for step in DiagramSteps(files["plan.bpmn"]).steps()}


def _way(page: TestResponse, text: str) -> str:
    """Return the value of an option with this text."""
    found = re.search(rf'<option value="([^"]*)"[^>]*>[^<]*{re.escape(text)}', page.text)
    assert found is not None, text
    return found[1]


def _chosen(page: str) -> list[str]:
    """Return the words of the radio buttons that are chosen."""
    chosen = re.findall(r'type="radio" id="([^"]+)"[^>]* checked', page)
    return [html.unescape(words) for one in chosen for words in re.findall(rf'<label[^>]*for="{one}">([^<]*)', page)]


def _send(admin: Browser, office: Office, address: str, **sent: str) -> TestResponse:
    return admin.post(address, {"revision": _revision(office), "file": "plan.bpmn", **sent})


def test_a_step_is_added_given_to_somebody_and_undone(admin: Browser, office: Office, draft: str) -> None:
    place = _way(admin.get(f"{draft}/step?step=draft"), "ก่อน “3. พิจารณาแผน”")

    added = _send(admin, office, f"{draft}/steps/add", step="draft", piece="task", name="ตรวจร่าง", place=place)
    step = added.location.partition("step=")[2]
    kept = _send(
        admin,
        office,
        f"{draft}/step",
        step=step,
        **{"v:name": "ตรวจร่างแผน", "v:role": "governor", "v:due_kind": "working-days", "v:due_days": "๕"},
    )
    page = admin.get(kept.location).text

    assert (added.status_code, kept.status_code) == (303, 303)
    assert _order(office) == ["startEvent", "ยกร่างแผน", "ตรวจร่างแผน", "พิจารณาแผน", "endEvent"]
    assert "ผู้ว่าราชการจังหวัด" in page
    assert "5 วันทำการ" in page
    for _change in range(2):
        _send(admin, office, f"{draft}/undo")
    assert _order(office) == ["startEvent", "ยกร่างแผน", "พิจารณาแผน", "endEvent"]
    assert "เลิกทำการแก้ไขล่าสุด" not in admin.get(f"{draft}/steps").text


def test_a_ready_piece_brings_its_forms_and_is_undone_with_them(admin: Browser, office: Office, draft: str) -> None:
    place = _way(admin.get(f"{draft}/step?step=draft"), "ก่อน “3. พิจารณาแผน”")

    _send(admin, office, f"{draft}/steps/add", step="draft", piece="committee-resolution", place=place)
    listed = admin.get(f"{draft}/steps").text
    with office.engine.reading() as read:
        brought = set(read.drafts.files(read.drafts.find()[0].id))
    _send(admin, office, f"{draft}/undo")

    assert "ต้องแก้ไข" not in listed
    assert "แก้ไขตามมติ" in listed
    with office.engine.reading() as read:
        assert brought - set(read.drafts.files(read.drafts.find()[0].id)) == {
            "piece-amend.form",
            "piece-resolution.form",
        }


def test_a_statutory_period_is_made_longer_and_stays_one(admin: Browser, office: Office, draft: str) -> None:
    place = _way(admin.get(f"{draft}/step?step=draft"), "ก่อน “3. พิจารณาแผน”")
    added = _send(admin, office, f"{draft}/steps/add", step="draft", piece="statutory-period", place=place)
    step = added.location.partition("step=")[2]

    _send(admin, office, f"{draft}/step", step=step, **{"v:name": "รอครบ 45 วัน", "v:time": "45", "v:whole": "1"})

    assert "45 วัน ไม่สิ้นสุดในวันหยุด" in admin.get(f"{draft}/steps").text
    assert re.search(r'type="checkbox"[^>]* checked', admin.get(added.location).text)


def test_what_the_check_finds_stands_at_its_step(admin: Browser, office: Office, draft: str) -> None:
    place = _way(admin.get(f"{draft}/step?step=draft"), "ก่อน “3. พิจารณาแผน”")

    added = _send(admin, office, f"{draft}/steps/add", step="draft", piece="call", name="ส่งต่อ", place=place)

    listed = admin.get(f"{draft}/steps").text.split('<li class="panel"')
    (line,) = [part for part in listed if "ส่งต่อ</a>" in part]
    assert "ต้องแก้ไข" in line
    assert "ต้องแก้ไข" in admin.get(added.location).text


def test_steps_move_part_connect_and_go(admin: Browser, office: Office, draft: str) -> None:
    between = _way(admin.get(f"{draft}/step?step=draft"), "ระหว่าง “3. พิจารณาแผน” กับ “4. จุดจบ”")
    moved = _send(admin, office, f"{draft}/steps/move", step="draft", place=between)
    assert _order(office) == ["startEvent", "พิจารณาแผน", "ยกร่างแผน", "endEvent"]

    page = admin.get(f"{draft}/step?step=draft").text
    way = re.findall(r'name="way" value="([^"]+)"', page)[0]
    parted = _send(admin, office, f"{draft}/steps/part", step="draft", way=way)
    joined = _send(admin, office, f"{draft}/steps/connect", step="draft", target="end")
    removed = _send(admin, office, f"{draft}/steps/remove", step="decide")

    assert {answer.status_code for answer in (moved, parted, joined, removed)} == {303}
    assert _order(office) == ["startEvent", "ยกร่างแผน", "endEvent"]


@pytest.mark.parametrize(
    ("typed", "shown"),
    [
        ({}, []),
        ({"v:due_kind": "working-days"}, ["กี่วัน", "นับตามวันหยุดของ"]),
        ({"v:due_kind": "cycle"}, ["ขั้นตอนในปฏิทิน", "ก่อนหรือหลังขั้นตอนนั้น"]),
        ({"v:due_kind": "cycle", "v:due_side": "after:calendar-days"}, ["ขั้นตอนในปฏิทิน", "ก่อนหรือหลังขั้นตอนนั้น", "กี่วัน"]),
        ({"v:due_kind": "other"}, ["สูตร"]),
        ({"v:law": ":other"}, ["ฐานกฎหมายอื่น"]),
    ],
)
@pytest.mark.usefixtures("in_a_cycle")
def test_a_step_asks_only_for_what_goes_with_what_was_chosen(
    admin: Browser, office: Office, draft: str, typed: dict[str, str], shown: list[str]
) -> None:
    boxes = dict(
        re.findall(r'<div id="([^"]+)" data-conditional.*?<label[^>]*>([^<]+?)\s*<', _page(admin, draft), re.DOTALL)
    )

    told = admin.post(
        f"{draft}/step",
        {"revision": _revision(office), "file": "plan.bpmn", "step": "draft", "v:name": "ยกร่าง", **typed},
        headers={"HX-Request": "true"},
    )

    hidden = json.loads(told.headers["HX-Trigger"])["draft-saved"]["hidden"]
    assert [label for box, label in boxes.items() if box not in hidden] == ["ของหน่วยงานใด", *shown]
    assert _steps(office)["draft"].name != "ยกร่าง", "nothing is kept before it is sent"


def _page(admin: Browser, draft: str) -> str:
    return admin.get(f"{draft}/step?step=draft").text


@pytest.mark.usefixtures("in_a_cycle")
def test_days_are_read_with_the_unit_that_was_chosen(admin: Browser, office: Office, draft: str) -> None:
    def send(kind: str, days: str) -> tuple[int, str]:
        said = {"v:name": "ยกร่าง", "v:role": "governor", "v:due_kind": kind, "v:due_days": days}
        cycle = {"v:due_step": "submission", "v:due_side": "before:working-days"}
        answer = _send(admin, office, f"{draft}/step", step="draft", **said, **cycle)
        return answer.status_code, _steps(office)["draft"].settings["due"] if answer.location else answer.text

    assert send("working-days", "๗ วันทำการ") == (303, '="working-days:7"')
    assert send("calendar-days", "8วันปฏิทิน") == (303, '="calendar-days:8"')
    assert send("cycle", "๙ วันทำการ") == (303, '="cycle:submission:working-days:-9"')
    for kind, days, words in [
        ("calendar-days", "๗ วันทำการ", "เลือกนับเป็นวันปฏิทิน แต่พิมพ์ว่า “วันทำการ”"),
        ("working-days", "7 วันปฏิทิน", "เลือกนับเป็นวันทำการ แต่พิมพ์ว่า “วันปฏิทิน”"),
        ("cycle", "2 สัปดาห์", "เลือกนับเป็นวันทำการ แต่พิมพ์ว่า “สัปดาห์”"),
    ]:
        status, page = send(kind, days)
        assert (status, words in page, f'value="{days}"' in page, "โปรดกรอกเป็นตัวเลข" in page) == (
            422,
            True,
            True,
            False,
        )
    assert 'value="auditor"' not in _page(admin, draft)


@pytest.mark.usefixtures("in_a_cycle")
def test_a_step_says_of_which_unit_and_by_which_dates(admin: Browser, office: Office, draft: str) -> None:
    said = {
        "v:name": "ยกร่าง",
        "v:role": "governor",
        "v:unit": "TH-52",
        "v:documentation": "ทำให้ครบ",
        "v:due_kind": "cycle",
        "v:due_step": "submission",
        "v:due_side": "before:working-days",
        "v:due_days": "5",
    }

    kept = _send(admin, office, f"{draft}/step", step="draft", **said)
    elsewhere = _send(admin, office, f"{draft}/step", step="draft", **{**said, "v:unit": "NU1"})
    half = _send(admin, office, f"{draft}/step", step="draft", **{**said, "v:due_days": ""})

    settings = _steps(office)["draft"].settings
    listed = admin.get(kept.location).text
    assert settings["role"] == '="governor@TH-52"'
    assert settings["due"] == '="cycle:submission:working-days:-5"'
    assert settings["documentation"] == "ทำให้ครบ"
    assert "ผู้ว่าราชการจังหวัด (ลำปาง)" in listed
    assert "5 วันทำการก่อน “ส่งแผนถึง สศช.”" in listed
    assert (elsewhere.status_code, half.status_code) == (422, 422)
    assert "หน่วยงานนี้ไม่มีบทบาทดังกล่าว" in elsewhere.text


def test_the_list_says_what_a_form_asks_for_and_not_how_it_is_stored(admin: Browser, draft: str) -> None:
    listed = admin.get(f"{draft}/steps").text

    assert "แบบฟอร์ม: ชื่อแผน, งบประมาณ, วันประชุม และอีก 2 ช่อง" in listed
    assert "แบบฟอร์ม: เหตุผล, ผลการพิจารณา" in listed


def test_a_legal_basis_is_chosen_and_one_that_was_written_can_be_chosen_at_every_step(
    admin: Browser, office: Office, draft: str
) -> None:
    shipped, own = "พ.ร.ฎ. ว่าด้วยการบริหารงานเชิงพื้นที่แบบบูรณาการ พ.ศ. 2565", "ระเบียบสำนักนายกรัฐมนตรี ข้อ 12"

    first = admin.get(f"{draft}/step?step=draft").text
    missing = _send(admin, office, f"{draft}/step", step="draft", **{"v:law": ":other"})
    _send(admin, office, f"{draft}/step", step="draft", **{"v:law": ":other", "v:other_law": own})
    _send(admin, office, f"{draft}/step", step="decide", **{"v:law": shipped, "v:other_law": "ไม่ใช้แล้ว"})

    assert _chosen(first) == ["ไม่ได้ระบุ"]
    assert shipped in first
    assert (missing.status_code, "กรอก “ฐานกฎหมายอื่น”" in missing.text) == (422, True)
    assert [_steps(office)[step].settings["law"] for step in ("draft", "decide")] == [own, shipped]
    assert _chosen(admin.get(f"{draft}/step?step=draft").text) == [own]
    assert own in admin.get(f"{draft}/step?step=decide").text

    _send(admin, office, f"{draft}/step", step="decide", **{"v:law": ":none"})
    assert "law" not in _steps(office)["decide"].settings


def test_the_legal_basis_of_a_version_in_force_can_be_chosen_in_another_process(
    admin: Browser, office: Office, draft: str
) -> None:
    own = "ประกาศ ก.น.บ. เรื่องหลักเกณฑ์"
    other = DiagramSteps(process("other").start().user_task("ask", groups="planner").end().xml(), "other.bpmn")
    other.assign("ask", "law", own)
    office.engine.deploy({"other.bpmn": other.written()})

    assert own in admin.get(f"{draft}/step?step=draft").text


def test_a_condition_is_clicked_together_with_the_control_that_fits_each_value(
    admin: Browser, office: Office, draft: str
) -> None:
    place = _way(admin.get(f"{draft}/step?step=decide"), "ก่อน “4. จุดจบ”")
    added = _send(admin, office, f"{draft}/steps/add", step="decide", piece="choice", name="เห็นชอบหรือไม่", place=place)
    choice = added.location.partition("step=")[2]
    _send(admin, office, f"{draft}/steps/connect", step=choice, target="draft")
    end, back = (way.id for way in _steps(office)[choice].ways)
    asked = {"step": choice, "condition": back}
    address = f"{draft}/condition"

    _send(admin, office, address, step=choice, condition=end, **{"v:when": "default"})
    onward = _send(admin, office, address, **asked, **{"v:when": "always", "v:more": "outcome"})
    page = admin.get(onward.location).text
    clause = {"v:when": "simple", "v:comparison1": "=", "v:value1": "return"}
    _send(admin, office, address, **asked, **clause, **{"v:more": "meeting"})
    day = {"v:value2:day": "๓๑", "v:value2:month": "1", "v:value2:year": "2570"}
    kept = _send(
        admin, office, address, **asked, **clause, **{"v:comparison2": "<", "v:joint": "or", "v:name": "แก้ไข"}, **day
    )
    without = _send(admin, office, address, **asked, **clause, **{"v:comparison2": "<", "v:joint": "or"})

    assert "ส่งกลับแก้ไข</option>" in page  # the choices of the form that the decision is made with
    assert _steps(office)[choice].ways[1].condition == '=outcome = "return" or meeting < date("2027-01-31")'
    assert "ระบุค่าที่ใช้เทียบ" in without.text
    far = {**clause, **day, "v:comparison2": "<", "v:joint": "or", "v:value2:year": "2670"}
    assert "วันสุดท้ายที่ระบุได้คือ" in _send(admin, office, address, **asked, **far).text
    listed = admin.get(f"{draft}/steps").text
    assert "แก้ไข (ผลการพิจารณา (พิจารณาแผน) คือ “ส่งกลับแก้ไข” หรือ วันประชุม (ยกร่างแผน) น้อยกว่า" in listed
    assert "(เมื่อไม่เข้าเงื่อนไขอื่น)" in listed
    assert "ต้องแก้ไข" not in listed
    assert kept.location.endswith(f"step={choice}")
    gone = {"v:comparison2": "<", "v:joint": "or", "v:value2:day": "วัน", "v:gone2": "true"}  # and is not checked
    assert _send(admin, office, address, **asked, **clause, **gone).status_code == 303


def test_an_expression_that_cannot_be_clicked_together_is_left_alone(
    admin: Browser, office: Office, draft: str
) -> None:
    place = _way(admin.get(f"{draft}/step?step=decide"), "ก่อน “4. จุดจบ”")
    added = _send(admin, office, f"{draft}/steps/add", step="decide", piece="choice", place=place)
    choice = added.location.partition("step=")[2]
    (way,) = _steps(office)[choice].ways
    asked = {"step": choice, "condition": way.id}
    written = {"v:when": "other", "v:expression": "count(plans) = 0"}

    _send(admin, office, f"{draft}/condition", **asked, **written)
    page = admin.get(f"{draft}/condition?step={choice}&condition={way.id}").text
    _send(admin, office, f"{draft}/condition", **asked, **written, **{"v:name": "ไม่มีแผน"})
    empty = _send(admin, office, f"{draft}/condition", **asked, **{"v:when": "simple"})

    assert 'value="=count(plans) = 0"' in page
    assert (_steps(office)[choice].ways[0].condition, _steps(office)[choice].ways[0].name) == (
        "=count(plans) = 0",
        "ไม่มีแผน",
    )
    assert empty.status_code == 422
    assert admin.get(f"{draft}/condition?step={choice}&condition=gone").location.endswith(f"step={choice}")
    gone = _send(admin, office, f"{draft}/condition", step=choice, condition="gone", **written)
    assert "notice-late" in admin.get(gone.location).text.partition("<h1")[0]


def test_parts_messages_and_deadlines_at_a_step_are_added_without_drawing(
    admin: Browser, office: Office, draft: str
) -> None:
    place = _way(admin.get(f"{draft}/step?step=draft"), "ก่อน “3. พิจารณาแผน”")
    part = _send(admin, office, f"{draft}/steps/add", step="draft", piece="part", name="เตรียมการ", place=place)
    outer = part.location.partition("step=")[2]
    inner = next(step for step in _steps(office).values() if step.scope == outer and step.kind == "startEvent")
    inside = _way(admin.get(f"{draft}/step?step={inner.id}"), "ก่อน “")
    told = _send(admin, office, f"{draft}/steps/add", step=inner.id, piece="receive", name="รอผล", place=inside)
    message = {"v:name": "รอผล", "v:message": "review-outcome", "v:key": "=plan_key"}
    _send(admin, office, f"{draft}/step", step=told.location.partition("step=")[2], **message)

    late = _send(admin, office, f"{draft}/steps/attach", step="draft", event="timer", then="goes-on", target="")
    event = late.location.partition("step=")[2]
    _send(admin, office, f"{draft}/step", step=event, **{"v:name": "ช้า", "v:time": "3", "v:at_due": "1"})
    nowhere = _send(admin, office, f"{draft}/steps/attach", step="end", event="timer", then="stops")

    found = _steps(office)
    assert found[event].settings == {"at": "due"}
    assert (found[event].attached_to, found[found[event].ways[0].target].kind) == ("draft", "endEvent")
    assert [step.settings["message"] for step in found.values() if step.name == "รอผล"] == ["review-outcome"]
    listed = admin.get(f"{draft}/steps").text
    assert "ผลการพิจารณาแผน" in listed
    assert "ต้องแก้ไข" not in listed
    assert nowhere.status_code == 422


def test_a_stale_form_changes_nothing_and_keeps_what_was_typed(admin: Browser, office: Office, draft: str) -> None:
    place = _way(admin.get(f"{draft}/step?step=draft"), "ก่อน “3. พิจารณาแผน”")
    _send(admin, office, f"{draft}/steps/add", step="draft", piece="task", name="ของคนอื่น", place=place)
    before = _order(office)

    late = admin.post(
        f"{draft}/steps/add",
        {"revision": 1, "file": "plan.bpmn", "step": "draft", "piece": "wait", "name": "ของฉัน", "place": place},
    )
    named = admin.post(f"{draft}/step", {"revision": 1, "file": "plan.bpmn", "step": "draft", "v:name": "ชื่อของฉัน"})

    assert (late.status_code, named.status_code) == (409, 409)
    assert "ผู้ดูแล ระบบ" in late.text
    assert 'value="ของฉัน"' in late.text
    assert 'value="ชื่อของฉัน"' in named.text
    assert _order(office) == before


def test_what_cannot_be_is_said_on_the_page(admin: Browser, office: Office, draft: str) -> None:
    itself = _send(admin, office, f"{draft}/steps/connect", step="draft", target="decide")
    without_days = _send(admin, office, f"{draft}/step", step="draft", **{"v:name": "x", "v:due_kind": "working-days"})
    unknown = _send(admin, office, f"{draft}/steps/remove", step="nobody")
    nothing = _send(admin, office, f"{draft}/steps/add", step="draft", piece="x", place="y")

    assert {answer.status_code for answer in (itself, without_days, unknown, nothing)} == {422}
    assert "มีทางนี้อยู่แล้ว" in itself.text
    assert 'aria-invalid="true"' in without_days.text
    assert _revision(office) == 1


def test_a_draft_that_cannot_be_read_says_so_and_one_in_review_is_only_read(
    admin: Browser, office: Office, draft: str
) -> None:
    number = int(draft.rpartition("/")[2])
    admin.post(f"{draft}/propose", {"revision": 1, "v:note": "ปรับ"})
    read_only = admin.get(f"{draft}/step?step=draft").text
    refused = _send(admin, office, f"{draft}/steps/remove", step="draft")
    admin.post(f"{draft}/withdraw", {"revision": _revision(office)})
    with office.engine.unit_of_work(SYSTEM) as uow:
        uow.drafts.save(number, {"plan.bpmn": b"<broken"}, revision=uow.drafts.get(number).revision)

    assert "<button" not in read_only.partition('id="content"')[2].partition("</main>")[0]
    assert refused.status_code == 409
    assert "อ่านไฟล์นี้เป็นแผนภาพไม่ได้" in admin.get(f"{draft}/steps").text


def test_an_older_page_neither_replaces_nor_undoes_a_condition(admin: Browser, office: Office, draft: str) -> None:
    place = _way(admin.get(f"{draft}/step?step=decide"), "ก่อน “4. จุดจบ”")
    added = _send(admin, office, f"{draft}/steps/add", step="decide", piece="choice", name="เห็นชอบหรือไม่", place=place)
    choice = added.location.partition("step=")[2]
    _send(admin, office, f"{draft}/steps/connect", step=choice, target="draft")
    way = _steps(office)[choice].ways[0].id
    older = OpenForm(admin, f"{draft}/condition?step={choice}&condition={way}", "condition")
    assert older.send({"v:when": "default", "v:name": "ของเขา"}).status_code == 303
    saved = _steps(office)[choice]

    refused = older.send({"v:when": "always", "v:name": "ของฉัน"})
    admin.post(f"{draft}/undo", {"revision": older["revision"]})

    assert (refused.status_code, 'value="ของฉัน"' in refused.text) == (409, True)
    assert _steps(office)[choice] == saved
