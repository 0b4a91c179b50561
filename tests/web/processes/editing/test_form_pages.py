"""A draft's forms are created, edited and linked to steps on the web pages, and stale pages overwrite nothing."""

from __future__ import annotations

import html
import json
import re
from pathlib import Path
from typing import Any

import pytest
from werkzeug.test import TestResponse

from saanphaen.engine import SYSTEM, DiagramSteps, form_ids
from saanphaen.web.processes.editor.forms.answer_references import rename_in_conditions
from saanphaen.web.processes.editor.forms.document import FormDocument
from saanphaen.web.processes.editor.forms.field_settings import apply_settings, open_settings, submit_settings
from saanphaen.workflows.processes import definitions
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value, send_edit_form
from tests.support.web import Browser, Office


@pytest.fixture
def draft(admin: Browser, office: Office) -> str:
    """The address of a draft of the plan, whose steps use the forms `draft` and `decide`."""
    with office.engine.reading() as read:
        version = read.deployments.latest("plan")
    return admin.post("/processes/drafts", {"definition": version.id}).location.removesuffix("/edit")


def _files(office: Office) -> dict[str, bytes]:
    with office.engine.reading() as read:
        return read.drafts.files(read.drafts.find()[0].id)


def _form(office: Office, name: str) -> dict[str, Any]:
    files = _files(office)
    found: dict[str, Any] = json.loads(files[form_ids(files)[name]])
    return found


def _hidden(page: str, name: str) -> str:
    found = re.search(rf'name="{name}" value="([^"]*)"', page)
    assert found is not None, name
    return html.unescape(found[1])


def _opened(admin: Browser, draft: str, form: str, field: str) -> dict[str, str]:
    """Open a field; return what the page sends along with what is typed about it."""
    page = admin.get(f"{draft}/form?form={form}&field={field}").text
    return {name: _hidden(page, name) for name in ("form", "field", "draft_version", "since")}


def _title(sent: dict[str, str], **typed: str) -> dict[str, str]:
    """Return what is typed about the first question of the form `draft`."""
    return sent | {"v:label": "ชื่อแผน", "v:type": "textfield", "v:required": "1", "v:name": "title"} | typed


def _by_itself(admin: Browser, draft: str, typed: dict[str, str]) -> tuple[TestResponse, dict[str, Any]]:
    """Keep as the page does while somebody types; return the answer and what it tells the page."""
    answer = admin.post(f"{draft}/form", typed, headers={"HX-Request": "true"})
    return answer, json.loads(answer.headers["HX-Trigger"])["draft-saved"]


def test_a_new_form_is_made_for_a_step_field_by_field(admin: Browser, office: Office, draft: str) -> None:
    begun = admin.post(f"{draft}/forms", {"v:name": "ความเห็นอำเภอ", "step": "draft", "file": "plan.bpmn"})
    added = admin.post(
        f"{draft}/form", {"form": "ความเห็นอำเภอ", "act": "add", "new_kind": "number", "new_label": "งบประมาณ (บาท)"}
    )
    admin.post(f"{draft}/form", {"form": "ความเห็นอำเภอ", "act": "add", "new_kind": "outcome", "new_label": "ผล"})
    page = admin.get(begun.location).text

    made = _form(office, "ความเห็นอำเภอ")["components"]
    assert (begun.status_code, added.status_code) == (303, 303)
    assert [(one["type"], one["key"]) for one in made] == [
        ("number", "งบประมาณ"),
        ("textarea", "comment"),
        ("radio", "outcome"),
    ]
    steps = {step.id: step for step in DiagramSteps(_files(office)["plan.bpmn"]).steps()}
    assert steps["draft"].settings["form"] == "ความเห็นอำเภอ"
    assert "กลับไปที่ขั้นตอน" in page
    assert "ส่งกลับแก้ไข</button>" in page, "the page beside it is that of the task"
    with office.engine.reading() as read:
        assert not [problem for problem in read.drafts.problems(read.drafts.find()[0].id) if problem.facts.get("form")]


def test_forms_are_called_by_the_steps_that_use_them(admin: Browser, office: Office) -> None:
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create(definitions.bundle("provincial-plan")).id

    forms = admin.get(f"/processes/drafts/{draft}/forms").text
    form = admin.get(f"/processes/drafts/{draft}/form?form=plan-draft").text

    assert ">ยกร่างแผน</a>" in forms
    assert ">แบบฟอร์ม: ยกร่างแผน</h1>" in form


def test_a_new_answer_is_known_to_later_steps_and_takes_no_other_ones_place(admin: Browser, office: Office) -> None:
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create(definitions.bundle("provincial-plan")).id
    page = f"/processes/drafts/{draft}"

    for label in ("ความยาวถนน", "url"):
        admin.post(f"{page}/form", {"form": "plan-draft", "act": "add", "new_kind": "number", "new_label": label})

    keys = [one.get("key") for one in _form(office, "plan-draft")["components"]]
    assert keys[-2:] == ["ความยาวถนน", "url_2"], "another form asks for `url`"
    assert '<option value="ความยาวถนน">ความยาวถนน (ยกร่างแผน)' in admin.get(f"{page}/decisions").text


def test_an_answer_keeps_its_name_while_steps_ask_for_it_else_they_follow(admin: Browser, office: Office) -> None:
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create(definitions.bundle("provincial-plan")).id
    page = f"/processes/drafts/{draft}"
    asked = next(
        one
        for one in FormDocument(_files(office)["plan-draft.form"]).parts()
        if one.component.get("key") == "substance_changed"
    )
    admin.post(f"{page}/form", {"form": "plan-draft", "act": "add", "new_kind": "number", "new_label": "ถนน"})

    sent = _opened(admin, page, "plan-draft", asked.id) | {"v:label": "เปลี่ยน", "v:name": "changed"}
    refused = admin.post(f"{page}/form", sent)
    added = _form(office, "plan-draft")["components"][-1]["id"]
    sent = _opened(admin, page, "plan-draft", added) | {"v:label": "ถนน", "v:name": "road"}
    followed = admin.post(f"{page}/form", sent)

    assert refused.status_code == 422
    assert "เรียกคำตอบนี้ด้วยชื่อ “substance_changed”" in refused.text
    assert followed.status_code == 303
    plan = _files(office)["provincial-plan.bpmn"].decode()
    assert '<zeebe:output source="=road" target="road"/>' in plan
    assert "ถนน" not in plan


def test_what_is_typed_is_kept_by_itself_and_undone_as_one_change(admin: Browser, office: Office, draft: str) -> None:
    sent = _opened(admin, draft, "draft", "field_2")

    _answer, told = _by_itself(admin, draft, _title(sent, **{"v:label": "ชื่อ"}))
    answer, told = _by_itself(
        admin, draft, _title(sent | {"draft_version": told["version"]}, **{"v:label": "ชื่อของแผน", "v:longest": "80"})
    )

    title = _form(office, "draft")["components"][1]
    assert (title["label"], title["validate"]) == ("ชื่อของแผน", {"required": True, "maxLength": 80})
    assert 'id="form-preview" hx-swap-oob="innerHTML"' in answer.text
    assert "ชื่อของแผน" in answer.text
    assert told["form"] == "form-editor"
    undone = admin.post(f"{draft}/undo", {"revision": _hidden(answer.text, "revision"), "place": "forms"})
    assert undone.location.endswith("/forms")
    assert _form(office, "draft")["components"][1]["label"] == "ชื่อแผน"


def test_who_comes_late_overwrites_nothing_and_sees_the_difference(admin: Browser, office: Office, draft: str) -> None:
    first, late = (_opened(admin, draft, "draft", "field_2") for _window in range(2))
    admin.post(f"{draft}/form", _title(first, **{"v:label": "ของเขา"}))

    refused = admin.post(f"{draft}/form", _title(late, **{"v:label": "ของฉัน"}))
    quiet, told = _by_itself(admin, draft, _title(late, **{"v:label": "ของฉัน"}))

    assert refused.status_code == 409
    for page in (refused.text, quiet.text):
        assert "ของเขา" in page
        assert "ของฉัน" in page
    assert "version" not in told
    assert _form(office, "draft")["components"][1]["label"] == "ของเขา"
    admin.post(f"{draft}/form", _title(late, over=_hidden(quiet.text, "over"), **{"v:label": "ของฉัน"}))
    assert _form(office, "draft")["components"][1]["label"] == "ของฉัน"


def test_two_people_at_two_fields_do_not_disturb_each_other(admin: Browser, office: Office, draft: str) -> None:
    title, budget = (_opened(admin, draft, "draft", field) for field in ("field_2", "field_3"))

    admin.post(f"{draft}/form", _title(title, **{"v:label": "ชื่อใหม่"}))
    other = admin.post(f"{draft}/form", budget | {"v:label": "วงเงิน", "v:name": "budget", "v:unit": "ล้านบาท"})

    assert other.status_code == 303
    found = {one.get("key"): one for one in _form(office, "draft")["components"]}
    assert (found["title"]["label"], found["budget"]["label"]) == ("ชื่อใหม่", "วงเงิน")
    assert found["budget"]["appearance"]["suffixAdorner"] == "ล้านบาท"


def test_a_field_that_somebody_took_out_gives_back_what_was_typed_about_it(admin: Browser, draft: str) -> None:
    late = _opened(admin, draft, "draft", "field_2")
    admin.post(f"{draft}/form", {"form": "draft", "act": "take:field_2"})

    answer = admin.post(f"{draft}/form", _title(late, **{"v:label": "ของฉัน"}))

    assert answer.status_code == 409
    assert "ของฉัน" in answer.text


def test_the_limits_of_a_number_are_read_with_its_unit(admin: Browser, office: Office, draft: str) -> None:
    said = {"v:label": "วงเงิน", "v:unit": "ล้านบาท", "v:least": "๕ ล้านบาท", "v:digits": "๒ ตำแหน่ง"}

    admin.post(f"{draft}/form", _opened(admin, draft, "draft", "field_3") | said)

    (field,) = (one for one in _form(office, "draft")["components"] if one.get("label") == "วงเงิน")
    assert (field["validate"]["min"], field["decimalDigits"]) == (5, 2)


def test_a_number_is_not_guessed_and_a_field_that_goes_is_not_checked(
    admin: Browser, office: Office, draft: str
) -> None:
    wrong = _opened(admin, draft, "draft", "field_3") | {"v:label": "วงเงิน", "v:name": "budget", "v:least": "1,5"}

    kept, taken = (admin.post(f"{draft}/form", wrong | act) for act in ({}, {"act": "take:field_3"}))

    assert (kept.status_code, taken.status_code) == (422, 303)
    assert "budget" not in [one.get("key") for one in _form(office, "draft")["components"]]


def test_who_takes_out_an_answer_that_steps_ask_for_is_told_at_once(admin: Browser, office: Office) -> None:
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create(definitions.bundle("provincial-plan")).id
    page = f"/processes/drafts/{draft}"
    parts = {one.component.get("key"): one.id for one in FormDocument(_files(office)["plan-draft.form"]).parts()}
    admin.post(f"{page}/form", {"form": "plan-draft", "act": "add", "new_kind": "number", "new_label": "ถนน"})
    added = FormDocument(_files(office)["plan-draft.form"]).parts()[-1].id

    asked = admin.post(f"{page}/form", {"form": "plan-draft", "act": f"take:{parts['substance_changed']}"})
    told = admin.get(asked.location).text
    nobody_asks = admin.post(f"{page}/form", {"form": "plan-draft", "act": f"take:{added}"})

    assert "ยังใช้คำตอบ “substance_changed” อยู่" in told
    assert "ยังใช้คำตอบ" not in admin.get(nobody_asks.location).text


def test_fields_are_moved_and_what_is_typed_meanwhile_goes_along(admin: Browser, office: Office, draft: str) -> None:
    sent = _opened(admin, draft, "draft", "field_2")

    moved = admin.post(f"{draft}/form", _title(sent, act="down:field_2", **{"v:label": "ชื่อใหม่"}))

    assert moved.location.endswith("field=field_2#down-field_2")
    assert [one.get("label") for one in _form(office, "draft")["components"][1:3]] == ["งบประมาณ", "ชื่อใหม่"]


@pytest.mark.parametrize(
    ("typed", "words"),
    [
        ({"v:name": "budget"}, "มีช่องอื่นใช้ชื่อนี้แล้ว"),
        ({"v:name": "a.b"}, "ชื่อนี้ใช้ในเงื่อนไขไม่ได้"),
        ({"v:label": ""}, "คำถามหรือชื่อช่อง"),
    ],
)
def test_what_cannot_be_is_said_at_the_field(
    admin: Browser, office: Office, draft: str, typed: dict[str, str], words: str
) -> None:
    before = _form(office, "draft")
    sent = _opened(admin, draft, "draft", "field_2")

    answer = admin.post(f"{draft}/form", _title(sent, **typed))
    quiet, _told = _by_itself(admin, draft, _title(sent, **typed))

    assert answer.status_code == 422
    assert re.search(rf'class="field-error"[^>]*>.*?{words}', answer.text, re.DOTALL)
    assert "ยังไม่ได้บันทึก" in quiet.text
    assert _form(office, "draft") == before


def test_what_is_asked_about_an_answer_is_said_in_the_editor(office: Office) -> None:
    schema = {"type": "default", "id": "f", "components": [{"type": "datetime", "subtype": "date", "key": "due"}]}
    with office.app.test_request_context(), office.engine.reading() as read:
        document = FormDocument(json.dumps(schema).encode())
        (part,) = document.parts()
        opened = open_settings(read, document, part)
        typed = {name: list(texts) for control in opened.walk() for name, texts in control.shown.items()}
        typed |= {"v:label": ["กำหนด"], "v:source": ["meeting.date"], "v:checks:row": ["n0"]}
        typed |= {"v:checks:n0:when": ["due < today()"], "v:checks:n0:say": ["ผ่านมาแล้ว"]}
        refused = submit_settings(read, document, part, {**typed, "v:checks:n0:when": ["due <"]})
        apply_settings(document, part, submit_settings(read, document, part, typed).values)

    assert [error.html_id for error in refused.errors]
    own = json.loads(document.written())["components"][0]["saanphaen"]
    assert own == {"source": "=meeting.date", "checks": [{"when": "=due < today()", "say": "ผ่านมาแล้ว"}]}


def test_every_shipped_form_can_be_opened_field_by_field_and_kept_without_a_change(office: Office) -> None:
    paths = sorted(Path(definitions.__file__).parent.rglob("*.form"))
    changed = []
    with office.app.test_request_context(), office.engine.reading() as read:
        for path in paths:
            document = FormDocument(path.read_bytes())
            for part in document.parts():
                opened = open_settings(read, document, part)
                typed = {name: list(texts) for control in opened.walk() for name, texts in control.shown.items()}
                sent = submit_settings(read, document, part, typed)
                changed += [f"{path.stem} {part.id}: {error.message}" for error in sent.errors]
                apply_settings(document, part, sent.values)
            if document.changed or json.loads(document.written()) != json.loads(path.read_bytes()):
                changed.append(path.stem)

    assert len(paths) > 30
    assert changed == []


def test_a_condition_is_chosen_as_a_sentence(admin: Browser, office: Office, draft: str) -> None:
    page = admin.get(f"{draft}/form?form=draft&field=field_3").text
    option = re.search(r'<option value="([^"]+)">ทำเครื่องหมายที่ “สาระสำคัญเปลี่ยน”', page)
    assert option is not None
    sent = _opened(admin, draft, "draft", "field_3") | {"v:label": "งบประมาณ", "v:name": "budget", "v:unit": "บาท"}

    admin.post(f"{draft}/form", sent | {"v:digits": "2", "v:shown": html.unescape(option[1])})
    told = admin.post(f"{draft}/form/preview?form=draft", {"v:changed": "1"}).headers["HX-Trigger"]
    empty = admin.post(f"{draft}/form/preview?form=draft").headers["HX-Trigger"]

    assert _form(office, "draft")["components"][2]["conditional"] == {"hide": "=changed != true"}
    assert json.loads(told)["draft-saved"]["hidden"] == []
    assert len(json.loads(empty)["draft-saved"]["hidden"]) == 2


def test_steps_follow_the_name_of_a_form_and_one_in_use_stays(admin: Browser, office: Office, draft: str) -> None:
    kept = admin.post(f"{draft}/form/remove", {"form": "draft"})
    renamed = send_edit_form(
        admin, f"{draft}/form?form=draft", {"v:name": "ยกร่าง", "v:submit": "ส่งร่าง", "v:confirm": ""}
    )
    admin.post(f"{draft}/forms", {"v:name": "เกินมา"})
    gone = admin.post(f"{draft}/form/remove", {"form": "เกินมา"})
    doubled = admin.post(f"{draft}/forms", {"v:name": "ยกร่าง"})
    strange = admin.post(f"{draft}/forms", {"v:name": "../../x"})

    assert kept.status_code == 422
    assert "ยกร่างแผน" in kept.text, "it says where"
    assert (renamed.status_code, gone.status_code) == (303, 303)
    assert (doubled.status_code, strange.status_code) == (422, 422)
    files = _files(office)
    assert set(form_ids(files)) == {"ยกร่าง", "decide"}
    assert [step.settings.get("form") for step in DiagramSteps(files["plan.bpmn"]).steps()][1:3] == ["ยกร่าง", "decide"]


def test_a_proposed_draft_is_shown_and_not_changed(admin: Browser, office: Office, draft: str) -> None:
    sent = _opened(admin, draft, "draft", "field_2")
    with office.engine.reading() as read:
        revision = read.drafts.find()[0].revision
    admin.post(f"{draft}/propose", {"revision": revision, "v:note": "ลองดู"})

    late = admin.post(f"{draft}/form", _title(sent, **{"v:label": "สายไป"}))
    page = admin.get(f"{draft}/form?form=draft").text

    assert late.status_code == 409
    assert "สายไป" in late.text
    assert 'name="act"' not in page
    assert admin.post(f"{draft}/forms", {"v:name": "ใหม่"}).status_code == 409


def test_a_new_form_never_takes_the_file_of_another(admin: Browser, office: Office, draft: str) -> None:
    with office.engine.unit_of_work(SYSTEM) as uow:
        kept = uow.drafts.find()[0]
        content = b'{"id": "Form_0x1", "components": []}'
        uow.drafts.save(kept.id, {"approve.form": content}, revision=kept.revision)

    assert admin.post(f"{draft}/forms", {"v:name": "approve"}).status_code == 303
    assert send_edit_form(admin, f"{draft}/form?form=decide", {"v:name": "Approve"}).status_code == 303

    assert _files(office)["approve.form"] == content
    assert {"Form_0x1", "approve", "Approve"} <= set(form_ids(_files(office)))


def test_older_form_settings_keep_a_colleagues_button_label(admin: Browser, draft: str) -> None:
    assert_keeps_a_colleagues_value(admin, f"{draft}/form?form=draft", "v:submit", "ส่งร่างแผน", "เสนอร่าง")


def test_a_form_that_a_colleague_has_changed_is_not_removed_unseen(admin: Browser, office: Office, draft: str) -> None:
    admin.post(f"{draft}/forms", {"v:name": "spare"})
    older = OpenForm(admin, f"{draft}/forms", "form", containing="remove")
    send_edit_form(admin, f"{draft}/form?form=spare", {"v:submit": "ส่ง"})

    refused = older.send({"form": "spare"})

    assert (refused.status_code, "spare.form" in _files(office)) == (409, True)
    OpenForm(admin, f"{draft}/forms", "form", containing="remove").send({"form": "spare"})
    assert "spare.form" not in _files(office)


def test_a_new_form_does_not_replace_a_colleagues_unseen(admin: Browser, office: Office, draft: str) -> None:
    def assigned() -> str:
        steps = DiagramSteps(_files(office)["plan.bpmn"]).steps()
        return next(step.settings["form"] for step in steps if step.id == "draft")

    older = OpenForm(admin, f"{draft}/forms?step=draft&file=plan.bpmn", "assigned")
    assert older.send({"v:name": "theirs"}).status_code == 303
    without_name = OpenForm(admin, older.send(), "assigned")

    refused = without_name.send({"v:name": "mine"})

    assert (refused.status_code, "“theirs”" in refused.text, assigned()) == (409, True, "theirs")
    assert OpenForm(admin, refused, "assigned").send().status_code == 303
    assert assigned() == "mine"


def test_conditions_follow_a_renamed_answer_unless_something_else_uses_either_name():
    diagram = b'<conditionExpression>=fare &gt; 1 and kind = "fare"</conditionExpression>'
    files = {"p.bpmn": diagram}

    assert rename_in_conditions(files, "trip", "fare", "cost") == {"p.bpmn": diagram.replace(b"=fare", b"=cost")}
    assert not rename_in_conditions(files, "trip", "fare", "kind")
    for other in (
        {"t.dmn": b"<text>fare</text>"},
        {"q.bpmn": b'<output source="=1" target="fare"/>'},
        {"o.form": b'{"id": "o", "type": "default", "components": [{"type": "number", "key": "fare"}]}'},
    ):
        assert not rename_in_conditions(files | other, "trip", "fare", "cost")
