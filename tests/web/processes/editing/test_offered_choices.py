"""Each building block and each value of the condition builder works where the editor offers it."""

import pytest

from saanphaen.engine import DiagramSteps, ElementKind, Severity, validate
from saanphaen.engine.validation import Known
from saanphaen.web.processes.editor.building_blocks import (
    READY_BLOCKS,
    STEPS,
    read_total_before,
    ready_blocks_for,
    single_steps_for,
)
from saanphaen.web.processes.text.choices import load_picker_choices
from saanphaen.web.processes.text.expressions.condition_form import ConditionForm
from saanphaen.web.processes.text.expressions.known_values import KnownValues
from saanphaen.workflows.core.job_types import PLAN_FACTS, PLAN_FACTS_PROCESSES
from saanphaen.workflows.install import rules
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.engine.bpmn import process
from tests.support.processes.building_block_runs import play_pieces

NEW = "new"
CALLED = {"z.bpmn": process("consultation").start().end().xml()}
KNOWN = Known(processes=frozenset({"consultation"}), decisions=frozenset({"saanphaen-envelope"}))
# What the list editor's form asks for after a single step was added.
SETTINGS = {
    "task": {"role": '="governor@" + unit', "form": "piece-amend"},
    "work": {"work": PLAN_FACTS},
    "decide": {"decision": "saanphaen-envelope"},
    "call": {"process": "consultation"},
    "send": {"message": "told", "key": "=unit"},
    "receive": {"message": "told", "key": "=unit"},
}


def files_of(name):
    """Return the files of a shipped process, or of a new one with a request and its approval, and the diagram's name."""
    if name != NEW:
        return dict(bundle(name)), f"{name}.bpmn"
    files = new_diagram("ทดสอบ")
    (file,) = files
    request = insert_step(files, file, NewStep("เสนอ", "province_strategy"), after="start")
    return insert_step(request.files, file, NewStep("ตรวจ", "governor", approval=True), after=request.step).files, file


def process_in(diagram):
    return DiagramSteps(diagram).parsed().processes[0]


def errors_in(files):
    problems = validate(files, known=KNOWN, rules=rules()).problems
    return {(problem.rule, problem.element_id) for problem in problems if problem.severity is Severity.ERROR}


def results_of(diagram):
    return {output.target for element in process_in(diagram).elements.values() for output in element.outputs}


@pytest.mark.parametrize("name", [NEW, "provincial-plan", "cluster-plan", "committee-meeting"])
def test_each_offered_block_is_accepted_and_its_tasks_are_done(name):
    files, file = files_of(name)
    diagram = DiagramSteps(files[file], file)
    original = {step.id for step in diagram.steps()}
    forms = {}
    for block in ready_blocks_for(process_in(files[file])).values():
        assert not results_of(block.content) & results_of(files[file])
        diagram.insert(block.content, diagram.steps()[0].ways[0].id)
        forms |= block.forms
    changed = {**files, **forms, file: diagram.written()}

    assert errors_in(changed) <= errors_in(files)
    if forms:
        _state, unasked = play_pieces(changed | CALLED, "return")
        assert unasked <= original


@pytest.mark.parametrize("name", [NEW, "provincial-plan"])
def test_each_offered_single_step_is_accepted_once_its_form_is_filled_in(name):
    files, file = files_of(name)
    diagram = DiagramSteps(files[file], file)
    for key, block in single_steps_for(name).items():
        if key != "end":
            step = diagram.insert(block.content, diagram.steps()[0].ways[0].id)
            for setting, value in SETTINGS.get(key, {}).items():
                diagram.assign(step, setting, value)

    assert errors_in({**files, **READY_BLOCKS["committee-resolution"].forms, file: diagram.written()}) <= errors_in(
        files
    )


@pytest.mark.parametrize(
    "name", [NEW, "provincial-plan", "cluster-plan", "action-plan", "consultation", "project-change"]
)
def test_something_sets_each_value_that_the_condition_builder_offers(product, name):
    files, file = files_of(name)
    diagram = DiagramSteps(files[file], file)
    last_task = [step for step in diagram.steps() if step.kind is ElementKind.USER_TASK and not step.depth][-1]
    gateway = diagram.insert_before(STEPS["choice"].content, last_task.id)
    (flow,) = next(step.ways for step in diagram.steps() if step.id == gateway)
    diagram.insert(STEPS["wait"].content, flow.id)
    (flow,) = next(step.ways for step in diagram.steps() if step.id == gateway)
    diagram.decide(diagram.connect(gateway, last_task.id), "", otherwise=True)
    with product.app.test_request_context(), product.engine.reading() as read:
        values = KnownValues([process_in(diagram.written())], files).at(gateway)
        form = ConditionForm(read, "", values, None, ())
        clauses = [form.submitted_condition({"more": value.name})[0].removeprefix("=") for value in values]
        diagram.decide(flow.id, f"={' or '.join(clauses)}")
        read_total_before(diagram, flow.id)
        problems = read.deployments.check_proposed({**files, file: diagram.written()})

    found = [problem for problem in problems if problem.element_id in {gateway, flow.id}]
    assert [
        problem.message for problem in found if problem.rule not in {"answer_may_be_blank", "step_on_one_way"}
    ] == []
    assert "unit" in {value.name for value in values}
    assert (PLAN_FACTS.encode() in diagram.written()) == (name in PLAN_FACTS_PROCESSES)


@pytest.mark.parametrize("name", [NEW, "provincial-plan"])
def test_only_a_copy_of_a_plan_process_is_offered_its_dates_and_automatic_steps(product, name):
    with product.app.test_request_context(), product.engine.reading() as read:
        choices = load_picker_choices(read, files_of(name)[0], "own")

    assert bool(choices["steps"]) == bool(choices["work"]) == (name != NEW)
