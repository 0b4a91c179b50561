"""Findings about a draft's files can be fixed on its files page, and legal findings when it is proposed."""

from __future__ import annotations

import io
import json
import re

import pytest

from saanphaen.engine import DeploymentRejected, with_layout
from saanphaen.web.processes.drafts.archives import pack_archive
from saanphaen.web.processes.editor.quick_fixes import REMEDIES, FixAction
from saanphaen.workflows.processes.deploy_rules.table_contracts import TABLE_RULES
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.processes.drafts import revision
from tests.support.processes.invalid_diagrams import CASES
from tests.support.processes.quick_fix_cases import DECISION
from tests.support.processes.statutory_step import FIRST, SECOND, files_of
from tests.support.product import Product
from tests.support.web import GOVERNOR, Browser


def _diagram(key: str) -> bytes:
    return with_layout(process(key).start().manual_task("do").end().xml())


def _inside(markup: str) -> bytes:
    return OTHER.replace(b"</bpmn:process>", markup.encode() + b"</bpmn:process>")


def _form(*fields: object) -> bytes:
    return json.dumps({"id": "f", "components": fields}).encode()


GOOD, OTHER, FIELD = _diagram("good"), _diagram("other"), {"type": "textfield", "key": "a", "label": "ก"}
ASKING = process("asking").start().user_task("ask", groups=GOVERNOR, form="f").end().xml()
BESIDE = {
    "a.bpmn": ASKING,
    "x.form": _form(FIELD),
    "a.form": b'{"id": "a", "components": []}',
    "a.dmn": DECISION.encode(),
}
FIXED = {"x.bpmn": OTHER, "x.form": _form(FIELD), "x.dmn": DECISION.replace('"d"', '"e"').encode()}
FAULTY: dict[str, tuple[str, bytes]] = {
    "wrong_encoding": ("x.bpmn", bytes(range(256))),
    "doctype": ("x.bpmn", b"<!DOCTYPE d><definitions/>"),
    "malformed_xml": ("x.bpmn", OTHER[:-20]),
    "not_bpmn": ("x.bpmn", b"<html/>"),
    "too_many_elements": ("x.bpmn", _inside("<bpmn:task/>" * 20_001)),
    "too_deep": ("x.bpmn", _inside("<bpmn:a>" * 201 + "</bpmn:a>" * 201)),
    "too_many_attributes": ("x.bpmn", _inside("<bpmn:task " + " ".join(f'a{n}=""' for n in range(201)) + "/>")),
    "text_too_long": ("x.bpmn", _inside(f"<bpmn:documentation>{'x' * 100_001}</bpmn:documentation>")),
    "duplicate_id": ("x.bpmn", _inside('<bpmn:manualTask id="do"/>')),
    "missing_id": ("x.bpmn", _inside("<bpmn:manualTask/>")),
    **{rule: ("x.bpmn", data) for rule, _element, data in CASES if rule in {"no_process", "not_drawn"}},
    "form_json": ("x.form", b"{"),
    "duplicate_form": ("x.form", BESIDE["a.form"]),
    "form_shape": ("x.form", _form({"type": "group", "components": "none"})),
    "form_field_type": ("x.form", _form({"type": "html"})),
    "form_field_key": ("x.form", _form({"type": "number", "label": "ก"})),
    "form_field_setting": ("x.form", _form(FIELD | {"validate": {"pattern": "(a+)+"}})),
    "form_field_twice": ("x.form", _form(FIELD, FIELD)),
    "decision_twice": ("x.dmn", BESIDE["a.dmn"]),
}
NEVER_IN_A_DRAFT = {
    "no_process_file": lambda: {"remove": "a.bpmn"},
    "too_many_files": lambda: _sent({f"{n}.form": b"{}" for n in range(201)}),
    "file_too_large": lambda: _sent({"x.zip": pack_archive({"x.form": b" " * 25_000_001})}),
}


def _steps(built: Builder, *steps: str, groups: str = GOVERNOR) -> Builder:
    for step in steps:
        built.user_task(step, name={"resolve": "มติ", "sign": "ลงนาม"}[step], groups=groups, form="decide")
    return built


def _marked(plan: Builder) -> dict[str, bytes]:
    files, mark = files_of(plan), rb'\g<0> xmlns:law="https://saanphaen.org/schema/1.0" law:requiredBy="law"'
    return {**files, "plan.bpmn": re.sub(rb' id="(resolve|sign)"', mark, files["plan.bpmn"])}


def _begun() -> Builder:
    return process("plan").start()


def _exempting(**said: str) -> Builder:
    """Return a plan whose first steps say whether it needs its resolution."""
    built = _begun()
    for step, source in said.items():
        built.user_task(step, name=step, groups=GOVERNOR, form="decide", outputs={"asks": source})
    return _steps(built.exclusive("if").flow_if("=asks"), "resolve", "sign").end().at("if").otherwise().to("sign")


EXEMPTING = {
    "required_step_decided_anew": _exempting(write="=true", amend="=false"),
    "required_step_exempted": _exempting(write="=false"),
}
AGAINST_THE_LAW = {
    **EXEMPTING,
    "required_step_gone": _steps(_begun(), "sign").end(),
    "required_step_moved": _steps(_begun(), "sign", "resolve").end(),
    "required_step_unit": _steps(_begun(), "resolve", "sign", groups="governor@TH-51").end(),
    "required_step_avoided": _steps(_begun().exclusive("if").flow_if("=matter != null"), "resolve", "sign")
    .end()
    .at("if")
    .otherwise()
    .to("sign"),
}
DONE_TO_THE_STEP = {
    **dict.fromkeys(EXEMPTING, "เปลี่ยนเงื่อนไขว่าเมื่อใดต้องมี “มติ”"),
    **dict.fromkeys(("required_step_gone", "required_step_avoided"), "ตัดหรือข้าม “มติ”"),
    "required_step_moved": "ย้ายลำดับของ “",
    "required_step_unit": "เปลี่ยนผู้รับผิดชอบของ “ลงนาม”",
}


def _sent(files: dict[str, bytes]) -> dict[str, object]:
    return {"files": [(io.BytesIO(content), name) for name, content in files.items()]}


@pytest.fixture(scope="module")
def product(shared_product: Product) -> Product:
    return shared_product


@pytest.fixture(scope="module")
def admin(product: Product) -> Browser:
    return product.browser(FIRST, "system_admin@TH")


def _draft(product: Product, files: dict[str, bytes]) -> tuple[int, str]:
    with product.engine.unit_of_work() as uow:
        draft = uow.drafts.create(files).id
    return draft, f"/processes/drafts/{draft}/files"


def _found(product: Product, draft: int) -> set[str]:
    with product.engine.reading() as read:
        return {one.rule for one in read.drafts.problems(draft)}


def test_no_rule_is_without_an_example() -> None:
    def rules(act: FixAction) -> set[str]:
        return {rule for rule, remedy in REMEDIES.items() if remedy.action is act}

    of_tables = (rule.code for rule in TABLE_RULES)  # test_table_contracts.py has their examples
    assert rules(FixAction.FILES) == {*FAULTY, *NEVER_IN_A_DRAFT, *of_tables, "start_event_value"}
    assert rules(FixAction.LAW) == set(AGAINST_THE_LAW)
    assert rules(FixAction.NONE) == {
        "too_many_problems",
        "too_many_warnings",
        "condition_never_holds",
        "correction_without_fields",
        "condition_misfits_field",
        "condition_without_field",
        "reserved_step_passed_on",
        "late_role_out_of_reach",
        "late_without_due_date",
        "own_request",
        "not_by_unknown_step",
        "step_with_basis_gone",
        "decision_breaks_process",
        "decision_without_process",
        "stuck_in_other_process",
        "task_doubled",
        "needed_step_missing",
        "needed_step_skipped",
        "needed_step_skipped_to_end",
        "refusal_ignored",
        "step_too_late",
    }


@pytest.mark.parametrize("rule", FAULTY)
def test_a_fixed_file_heals(product: Product, admin: Browser, rule: str) -> None:
    name, faulty = FAULTY[rule]
    draft, address = _draft(product, {**BESIDE, name: faulty})
    assert rule in _found(product, draft)
    assert admin.get(f"/processes/drafts/{draft}").text.count(f'href="{address}"') > 1  # also beside the finding

    done = admin.post(address, {"revision": 1, **_sent({name: FIXED[name]})})

    assert (done.status_code, _found(product, draft)) == (303, set())


def test_a_file_is_taken_out_and_that_is_undone(product: Product, admin: Browser) -> None:
    draft, address = _draft(product, {**BESIDE, "y.form": b"{"})
    assert 'name="remove" value="y.form"' in admin.get(address).text

    admin.post(address, {"revision": 1, "remove": "y.form"})
    assert _found(product, draft) == set()

    assert admin.post(address, {"revision": 1, **_sent({"y.form": b"["})}).status_code == 409
    admin.post(f"/processes/drafts/{draft}/undo", {"revision": 2})
    assert _found(product, draft) == {"form_json"}


@pytest.mark.parametrize("rule", NEVER_IN_A_DRAFT)
def test_what_a_draft_cannot_hold_is_refused_at_its_door(product: Product, admin: Browser, rule: str) -> None:
    draft, address = _draft(product, {"a.bpmn": GOOD})

    refused = admin.post(address, {"revision": 1, **NEVER_IN_A_DRAFT[rule]()})

    assert (refused.status_code, _found(product, draft)) == (422, set())


def test_a_start_that_cannot_be_worked_out_is_healed_by_a_fixed_file(product: Product, admin: Browser) -> None:
    faulty = {"x.bpmn": process("other").start(date="=never").manual_task("do").end().xml()}
    draft, address = _draft(product, faulty)
    with pytest.raises(DeploymentRejected, match="start_event_value"):
        product.engine.deploy(faulty)

    admin.post(address, {"revision": 1, **_sent({"x.bpmn": OTHER})})

    with product.engine.reading() as read:
        files = read.drafts.files(draft)
    assert product.engine.deploy(files).warnings == ()


@pytest.mark.parametrize("rule", AGAINST_THE_LAW)
def test_a_named_and_confirmed_change_of_the_law_heals(product: Product, admin: Browser, rule: str) -> None:
    before = _exempting(write="=true") if rule in EXEMPTING else _steps(_begun(), "resolve", "sign").end()
    deploy_unchecked(product.engine, _marked(before))
    files, second = _marked(AGAINST_THE_LAW[rule]), product.browser(SECOND, "system_admin@TH")
    assert admin.deploy(*files.items()).status_code == 422

    address = admin.deploy(*files.items(), grounds="พ.ร.ฎ. (ฉบับที่ 2) มาตรา 3").location
    draft, asked = int(address.rpartition("/")[2]), second.get(address).text
    assert _found(product, draft) == {rule}
    top, decision = asked.partition('id="changes-title"')[0], asked.partition('id="decide"')[2]
    assert (DONE_TO_THE_STEP[rule] in top, "มาตรา 3" in top, DONE_TO_THE_STEP[rule] in decision) == (True, True, True)
    confirmed = re.findall(r'name="confirmed"[^>]* value="([^"]+)"', asked)
    second.post(f"{address}/approve", {**revision(asked), "confirmed": confirmed})

    assert _found(product, draft) == set()
