"""Each suggested fix in the diagram editor resolves an example of its finding."""

from __future__ import annotations

import itertools
from copy import deepcopy
from typing import Any

import pytest
from lxml import etree
from playwright.sync_api import Page, expect

from saanphaen.engine import Problem, with_layout
from saanphaen.engine.validation import Known, validate
from saanphaen.web.processes.editor.quick_fixes import REMEDIES, with_remedies
from saanphaen.web.processes.text.findings import describe_problems
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.install import rules
from saanphaen.workflows.processes.definitions import bundle, messages
from saanphaen.workflows.processes.deploy_rules.added_steps import find_bypassed_steps
from saanphaen.workflows.processes.deploy_rules.declared_steps import DECLARED_STEP_RULES
from saanphaen.workflows.processes.deploy_rules.lost_results import lost_results
from saanphaen.workflows.processes.deploy_rules.playable.findings import PLAYABLE_RULES, playable_findings
from saanphaen.workflows.processes.deploy_rules.validation import DOMAIN_RULES, known_offices
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.engine.bpmn_xml import bpmn_file, line
from tests.support.pages.browser import assert_accessible, edit_new_draft
from tests.support.processes.invalid_diagrams import E, S
from tests.support.processes.quick_fix_cases import (
    ANSWERS,
    IN_FORCE,
    OTHER_FILES,
    SUPPORTING_FILES,
    THREE_WAYS,
    examples,
)
from tests.support.speedups.sampling import is_sampled, sample_cases
from tests.support.web import Office

pytestmark = [pytest.mark.browser, pytest.mark.slow]
KNOWN = Known(
    processes=frozenset({"known", "plan", *PLANNING_CYCLE_PROCESSES}),
    decisions=frozenset({"known"}),
    messages=messages() | {"own"},
)
NOT_IN_THE_EDITOR = {"files", "none", "law"}  # these are healed in tests/web/processes/editing/test_file_remedies.py
# Presses the button, and answers what it asks as somebody would: by a choice, or by typing into the field that opens.
PRESS = """async ([xml, problem, answers]) => {
  const { modeler, mend } = window.saanphaenEditor;
  const frames = () => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
  document.activeElement?.blur();
  modeler.get("popupMenu").close();
  await modeler.importXML(xml);
  const other = problem.button.act === "connect" ? mend.partners(problem.button)[0].value : undefined;
  await mend(problem, new MouseEvent("click", { clientX: 500, clientY: 400 }), other);
  if (modeler.get("popupMenu").isOpen()) {
    await frames();
    const entry = document.querySelector(`.djs-popup [data-id="${answers[0]}"]`);
    if (!entry) throw new Error([...document.querySelectorAll(".djs-popup [data-id]")].map(({ dataset }) => dataset.id).join(" "));
    entry.click();
  } else for (const answer of answers) {
    const [id, value] = Array.isArray(answer) ? answer : [undefined, answer];
    const field = id ? document.querySelector(`[data-entry-id="${id}"] :is(input, select, textarea, [contenteditable])`) : document.activeElement;
    if (!field?.closest("[data-entry-id]")) throw new Error(`no field ${id} ${[...document.querySelectorAll("[data-entry-id]")].map(({ dataset }) => dataset.entryId)}`);
    field.focus();
    const kept = new Promise((done) => (modeler.get("eventBus").once("commandStack.changed", done), setTimeout(done, 2000)));
    if (field.tagName === "SELECT") field.value = value ?? [...field.options].find((one) => one.value && !one.selected).value;
    else if (field.isContentEditable) document.execCommand("selectAll") && document.execCommand("insertText", false, value.replace(/^=/, ""));
    else field.value = value;
    for (const name of ["input", "change"]) field.dispatchEvent(new Event(name, { bubbles: true }));
    await frames();
    field.blur();
    await kept;
    await frames();
  }
  return (await modeler.saveXML()).xml;
}"""


def _check(office: Office, data: bytes, rule: str) -> list[Problem]:
    of_domain, files = rule in DOMAIN_RULES, {**OTHER_FILES.get(rule, {}), "a.bpmn": data, **SUPPORTING_FILES}
    result = validate(files, known=KNOWN, rules=rules() if of_domain else ())
    if not of_domain:
        return list(result.problems)
    if rule in {"result_gone", "answer_gone"}:
        in_force = validate(IN_FORCE).definitions[0].processes[0], SUPPORTING_FILES
        return [*result.problems, *lost_results("a.bpmn", (result.definitions[0].processes[0], files), in_force)]
    if rule in {playable.code for playable in PLAYABLE_RULES}:
        return playable_findings(result.problems, "a.bpmn", (result.definitions[0].processes[0], files), None)
    if rule == "step_on_one_way":
        now, old = (one.definitions[0].processes[0] for one in (result, validate({"p.bpmn": THREE_WAYS})))
        assert now.elements["g"].default_flow == "g_t"  # wherever it leads
        return [*result.problems, *find_bypassed_steps(None, "a.bpmn", now, old)]
    with office.engine.reading() as read:
        return [*result.problems, *known_offices(read.session, "a.bpmn", result.definitions[0].processes[0], None)]


def _kind(button: dict[str, Any]) -> tuple[str, str, bool]:
    """Return which of the editor's acts a button calls. In short each is pressed once, and for one of six rules always."""
    return button["act"], button["of"][0] if button["act"] in {"draw", "mend", "connect"} else "", bool(button["then"])


def test_every_remedy_heals(desk: Page, address: str, office: Office) -> None:
    apart = bpmn_file(S + '<bpmn:task id="x"/><bpmn:task id="y" name="ถัดไป"/>' + E + line("s", "x") + line("y", "e"))
    edit_new_draft(desk, address, office, {"a.bpmn": with_layout(apart), **SUPPORTING_FILES})
    stops = desk.locator(".finding.is-refusing")
    stops.get_by_label("ลากเส้นไปยัง").select_option(label="ถัดไป")
    assert_accessible(desk, "line-to-a-step")
    stops.locator("[data-mend=to]").click()
    expect(desk.locator(".finding")).to_have_count(0)  # nor does the other step begin by itself any more

    wrong, tried, kinds = [], set(), set()
    for rule, element_id, data in examples():
        before = _check(office, data, rule)
        problem = next(one for one in before if (one.rule, one.element_id) == (rule, element_id))
        with office.app.test_request_context():
            told: Any = with_remedies(describe_problems([problem]))[0]
        for button in filter(None, (told["button"], told["other"])):
            if button["act"] in NOT_IN_THE_EDITOR or b"BPMNShape" not in data:
                continue  # where nothing is drawn the editor cannot be opened
            tried.add(rule)
            if (kind := _kind(button)) in kinds and not is_sampled(rule, every=6):
                continue
            kinds.add(kind)
            answers = ANSWERS.get(rule, [None] if button["act"] in {"field", "mapping"} or button["then"] else [])
            try:
                mended = desk.evaluate(PRESS, [data.decode(), {**told, "button": button}, list(answers)])
            except Exception as error:  # noqa: BLE001 - all of them are told at once
                wrong.append(f"{rule} {element_id} {button['act']}: {str(error)[:420]!r}")
                continue
            others = {(one.rule, one.element_id) for one in before} - {(rule, element_id)}
            after = _check(office, mended.encode(), rule)
            if left := {(one.rule, one.element_id) for one in after} - others:
                wrong.append(f"{rule} {element_id} {button['act']}: {sorted(left)}")

    waiting = with_layout(bpmn_file(S + '<bpmn:receiveTask id="x" name="รอหนังสือตอบ"/>' + E + line("s", "x", "e")))
    opening = {"button": {"act": "field", "of": ["message"], "then": [], "at": "x"}}
    assert 'name="ข้อความ รอหนังสือตอบ"' in desk.evaluate(PRESS, [waiting.decode(), opening, ["ข้อความ รอหนังสือตอบ"]])
    assert not wrong, "\n".join(wrong)
    tried |= {rule.code for rule in DECLARED_STEP_RULES}  # they need a shipped process: see test_edited_processes.py
    assert {rule for rule in REMEDIES.keys() - tried if REMEDIES[rule].action not in NOT_IN_THE_EDITOR} == set()


def _with_approval(name):
    """Return a diagram's name, and the edit that adds an approval to a new or a shipped process."""
    approval = NewStep("ตรวจ", "deputy_governor", approval=True)
    if name != "new":
        return f"{name}.bpmn", insert_step(bundle(name), f"{name}.bpmn", approval, before="sign_submission")
    files = new_diagram("ทดสอบ")
    (file,) = files
    request = insert_step(files, file, NewStep("เสนอ", "province_strategy"), after="start")
    return file, insert_step(request.files, file, approval, after=request.step)


def _with_fault(diagram, step, rule):
    """Return a diagram in which the approval `step` breaks a rule."""
    root = etree.fromstring(diagram)
    onward = root.find(f".//*[@sourceRef='{step}']")
    gateway = root.find(f".//*[@id='{onward.get('targetRef')}']")
    condition = root.find(f".//*[@sourceRef='{gateway.get('id')}']/{{*}}conditionExpression")
    if rule == "outcome_without_way":
        for part in root.xpath("//*[@id=$id or @bpmnElement=$id or text()=$id]", id=condition.getparent().get("id")):
            part.getparent().remove(part)
    elif rule == "default_with_condition":
        etree.SubElement(root.find(f".//*[@id='{gateway.get('default')}']"), condition.tag).text = "=true"
    else:
        root.find(f".//*[@id='{step}']").set("startQuantity", "0")
    return etree.tostring(root, encoding="utf-8")


def _automatic_fixes(rule):
    """Return each kind of automatic fix that a rule offers, with the key of its button in the finding."""
    remedies = {"button": REMEDIES[rule], "other": REMEDIES[rule].alternative}
    return {
        (remedy.action, "" if remedy.action in {"clean", "remove"} else remedy.arguments[0]): key
        for key, remedy in remedies.items()
        if remedy and remedy.action in {"clean", "remove", "connect", "draw", "mend"}
    }


def _with_branch(diagram, example):
    """Return a diagram with an example as a branch from its start, or None if the example needs a whole file."""
    root, other = etree.fromstring(diagram), etree.fromstring(example)
    entry = other.find("{*}process/{*}startEvent[@id='s']")
    edge = other.find(".//{*}BPMNEdge")
    if entry is None or len(entry) or edge is None or b"laneSet" in example or b"collaboration" in example:
        return None
    process, plane = root.find("{*}process"), root.find(".//{*}BPMNPlane")
    start = process.find("{*}startEvent")
    flow_tag = entry.tag.replace("startEvent", "sequenceFlow")
    etree.SubElement(process, flow_tag, id="branch", sourceRef=start.get("id"), targetRef="s")
    for outgoing in start.findall("{*}outgoing"):
        start.remove(outgoing)
    entry.tag = entry.tag.replace("startEvent", "intermediateThrowEvent")
    for point in other.xpath("//*[@y]"):
        point.set("y", str(float(point.get("y")) + 3000))
    plane.append(deepcopy(edge))
    plane[-1].attrib.update({"id": "branch_di", "bpmnElement": "branch"})
    plane.extend(list(other.find(".//{*}BPMNPlane")))
    process.extend(list(entry.getparent()))
    for definition in list(other.iterchildren("{*}message", "{*}signal", "{*}error", "{*}escalation")):
        process.addprevious(definition)
    return etree.tostring(root, encoding="utf-8")


def _flows(diagram):
    flows = etree.fromstring(diagram).iter("{*}sequenceFlow")
    return {(flow.get("sourceRef"), flow.get("targetRef")) for flow in flows}


def _try_fix(desk, office, kind, cases, *, file, files):
    """Apply a kind of fix to a faulty branch of a diagram. A fault that no branch can have replaces the diagram."""

    def find(rule, element_id, diagram, is_branch):
        if is_branch:
            problems = validate({**SUPPORTING_FILES, **files, file: diagram}, known=KNOWN).problems
        else:
            problems = _check(office, diagram, rule)
        return [problem for problem in problems if (problem.rule, problem.element_id) == (rule, element_id)]

    for is_branch, (rule, element_id, example) in itertools.product((True, False), cases):
        faulty = _with_branch(files[file], example) if is_branch else example
        if not faulty or not (found := find(rule, element_id, faulty, is_branch)):
            continue
        with office.app.test_request_context():
            finding = with_remedies(describe_problems(found[:1]))[0]
        button = finding[_automatic_fixes(rule)[kind]]
        answers = ANSWERS.get(rule, [None] if button["then"] else [])
        fixed = desk.evaluate(PRESS, [faulty.decode(), {**finding, "button": button}, list(answers)]).encode()
        assert not find(rule, element_id, fixed, is_branch), (kind, rule)
        assert not is_branch or _flows(files[file]) <= _flows(fixed), (kind, rule)
        return
    pytest.fail(f"No example offers the fix {kind}.")


@pytest.mark.parametrize("name", ["new", "provincial-plan"])
def test_each_kind_of_automatic_fix_restores_an_approval(desk, address, office, name):
    file, edit = _with_approval(name)
    edit_new_draft(desk, address, office, edit.files)

    def problems_in(diagram):
        return validate({**edit.files, file: diagram}, known=KNOWN, rules=rules()).problems

    accepted = {problem.rule for problem in problems_in(edit.files[file])}
    for rule in ("outcome_without_way", "default_with_condition", "bad_attribute"):
        faulty = _with_fault(edit.files[file], edit.step, rule)
        with office.app.test_request_context():
            (finding,) = with_remedies(
                describe_problems([found for found in problems_in(faulty) if found.rule == rule])
            )
        fixed = desk.evaluate(PRESS, [faulty.decode(), finding, []])
        assert {problem.rule for problem in problems_in(fixed.encode())} <= accepted, rule

    drawn = [case for case in examples() if b"BPMNShape" in case[2] and case[0] in REMEDIES]
    kinds = sorted({kind for rule in REMEDIES for kind in _automatic_fixes(rule)})
    for kind in kinds if name == "new" else sample_cases(kinds, "automatic fixes", every=5):
        _try_fix(
            desk,
            office,
            kind,
            [case for case in drawn if kind in _automatic_fixes(case[0])],
            file=file,
            files=edit.files,
        )
