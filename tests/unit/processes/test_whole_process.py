"""The whole process shows each person's step once, in an order that the diagram allows."""

from __future__ import annotations

import random
from contextlib import suppress
from dataclasses import replace
from itertools import combinations, pairwise

import pytest

from saanphaen.engine import ChangeRefused, DiagramSteps
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.install import CONTRACTS
from saanphaen.workflows.processes.contracts import shipped_process
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.paths import ProcessGraph
from saanphaen.workflows.processes.stages.calls import called_processes
from saanphaen.workflows.processes.step_edits import (
    UNIT,
    Condition,
    NewStep,
    StepEditRefused,
    change_step,
    insert_step,
    remove_step,
)
from saanphaen.workflows.processes.whole_process import derive_whole_process
from saanphaen.workflows.processes.whole_process.changes import changed_steps
from tests.support.engine.bpmn import process

ONLY_IN_LAMPANG = (Condition(UNIT, "in", ("TH-52",)),)
# In the national review, events and not flows take a plan from screening to its batch, and on to the region.
LINKED_BY_EVENTS = {("review_by_letter", "close_intake"), ("close_intake", "regional_review")}


def parse(xml):
    return DiagramSteps(xml).parsed().processes[0]


def whole(diagram, find=shipped_process):
    return derive_whole_process(diagram, find, CONTRACTS)


def by_id(view):
    return {step.element.id: step for step in view.steps}


def staged(builder, **stage_names):
    """Return a diagram in which each given element begins a stage with the given name."""
    diagram = parse(builder.xml())
    marked = {
        key: replace(diagram.elements[key], properties={"saanphaen:stageName": name})
        for key, name in stage_names.items()
    }
    return replace(diagram, elements={**diagram.elements, **marked})


def layout(view, *, is_alongside=False):
    columns = (column for column in view.columns if column.is_alongside == is_alongside)
    return [(column.stage.name, [step.element.id for step in column.steps]) for column in columns]


def tasks_and_calls(diagram, find, closed_calls, path=()):
    """Yield the path to each user task, through every call except `closed_calls`, which stand for themselves."""
    called = called_processes(diagram)
    for element in diagram.elements.values():
        place = (*path, element.id)
        if element.user_task or place in closed_calls:
            yield place
        elif element.call:
            yield from tasks_and_calls(find(called[element.id]), find, closed_calls, place)


def assert_main_columns_are_in_order(view, graph):
    """Check that a case can go from the first step of each main column to the first step of the next."""
    main = [column for column in view.columns if column.steps and not column.is_alongside]
    for left, right in pairwise(column.steps[0].own_id for column in main):
        if (left, right) not in LINKED_BY_EVENTS:
            assert right in graph.reachable((), left), f"{right} does not come after {left}"


def assert_true_to_the_diagram(diagram, find=shipped_process):
    view = whole(diagram, find)
    shown = [((*step.calls, step.element.id), step.element) for step in view.steps]
    closed_calls = {place for place, element in shown if element.call}
    expected = sorted(tasks_and_calls(diagram, find, closed_calls))
    assert sorted(place for place, element in shown if element.user_task or element.call) == expected

    graph = ProcessGraph(diagram)
    assert_main_columns_are_in_order(view, graph)
    order = list(dict.fromkeys(step.own_id for step in view.steps))
    reached_without = {step: graph.reachable(graph.edges_leaving(step)) for step in order}
    reached = graph.reachable()
    for earlier, later in combinations(order, 2):
        assert earlier in reached_without[later] or earlier not in reached, f"{earlier} can only come after {later}"
    for column in view.columns:
        for above, below in pairwise(column.steps):
            if below.follows_previous and above.own_id != below.own_id:
                others = {edge for step in order if step != above.own_id for edge in graph.edges_leaving(step)}
                assert below.own_id in graph.reachable(others, above.own_id)


def edit_at_random(files, file, chance):
    """Return the files after an edit that the step dialog offers. A refused edit changes nothing."""
    elements = parse(files[file]).elements.values()
    step = chance.choice([element.id for element in elements if element.user_task or element.call])
    kind = chance.choice(("approval", "approval", "task", "notice", "remove"))
    new = NewStep(
        f"ขั้นตอน {chance.random()}",
        role="governor",
        approval=kind == "approval",
        notice="แจ้ง" if kind == "notice" else None,
        only_if=chance.choice(((), ONLY_IN_LAMPANG)),
    )
    with suppress(ChangeRefused, StepEditRefused):
        if kind == "remove":
            return remove_step(files, file, step).files
        return insert_step(files, file, new, **{chance.choice(("before", "after")): step}).files
    return files


@pytest.mark.parametrize(("process_id", "seed"), [("provincial-plan", 7), ("consultation", 3)])
def test_random_dialog_edits_keep_each_step_once_and_in_order(process_id, seed):
    chance = random.Random(seed)
    file = f"{process_id}.bpmn"
    files = bundle(process_id)
    versions = set()

    for _ in range(5):
        files = edit_at_random(files, file, chance)
        versions.add(files[file])
        assert_true_to_the_diagram(parse(files[file]))

    assert len(versions) > 3


def test_every_shipped_process_is_shown_as_its_diagram_runs():
    for process_id in SHIPPED:
        assert_true_to_the_diagram(shipped_process(process_id))


def test_the_provincial_plan_says_who_signs_and_where_a_return_goes():
    view = whole(shipped_process("provincial-plan"))
    steps = by_id(view)

    signature = steps["sign_submission"]
    assert (signature.is_decided_by_leader, signature.must_stay, signature.is_conditional) == (True, True, False)
    assert [target.id for target in signature.returns_to] == ["amend"]
    assert (steps["amend"].is_conditional, steps["survey"].must_stay) == (True, False)
    assert (steps["close_collection"].is_parallel, steps["close_collection"].follows_previous) == (True, False)
    assert (len(steps), steps["sign_invitation"].calls) == (26, ("consult",))
    assert [column.stage.code for column in view.columns if column.is_alongside] == ["cluster_inputs"]


@pytest.mark.parametrize("place", [{"before": "sign_submission"}, {"before": "amend"}])
def test_an_added_step_stands_before_the_step_that_it_was_put_before(place):
    new = NewStep("ตรวจ", role="governor", only_if=ONLY_IN_LAMPANG)
    edit = insert_step(bundle("provincial-plan"), "provincial-plan.bpmn", new, **place)

    steps = by_id(whole(parse(edit.files["provincial-plan.bpmn"])))

    assert steps[edit.step].is_conditional
    assert list(steps).index(edit.step) < list(steps).index(place["before"])


@pytest.mark.parametrize(
    ("side", "neighbour"), [("before", "sign_submission"), ("before", "draft"), ("after", "survey")]
)
def test_an_added_approval_is_in_the_stage_of_the_step_that_it_was_put_beside(side, neighbour):
    new = NewStep("ตรวจ", role="governor", approval=True, only_if=ONLY_IN_LAMPANG if neighbour == "draft" else ())
    edit = insert_step(bundle("provincial-plan"), "provincial-plan.bpmn", new, **{side: neighbour})

    columns = layout(whole(parse(edit.files["provincial-plan.bpmn"])))

    assert [neighbour in steps for _stage, steps in columns if edit.step in steps] == [True]


@pytest.mark.parametrize("called", ["own", "unknown", "provincial-plan"])
def test_a_call_to_itself_or_to_an_unknown_or_long_process_is_one_step(called):
    diagram = parse(process("own").start().user_task("ask").call("call", called).end().xml())

    view = whole(diagram, lambda process_id: shipped_process(process_id) if process_id in SHIPPED else None)

    assert (list(by_id(view)), view.has_stages) == (["ask", "call"], False)


@pytest.mark.parametrize(("last_stage", "after_b"), [("sign", ["check"]), ("join", [])])
def test_parallel_stages_that_join_again_are_not_a_sequence(last_stage, after_b):
    builder = process("own").start().user_task("ask").parallel("split").user_task("legal").parallel("join")
    builder.user_task("check").user_task("sign").end().at("split").user_task("budget").to("join")
    diagram = staged(builder, ask="A", legal="B", budget="C", **{last_stage: "Z"})

    view = whole(diagram)

    assert_true_to_the_diagram(diagram)
    assert layout(view)[:2] == [("A", ["ask"]), ("B", ["legal", *after_b])]
    assert [name for name, _steps in layout(view)] == ["A", "B", "Z"]
    assert layout(view, is_alongside=True) == [("C", ["budget"])]
    assert list(
        by_id(whole(parse(process("outer").start().call("call", "own").end().xml()), lambda _key: diagram))
    ) == [
        "ask",
        "legal",
        "budget",
        "check",
        "sign",
    ]


def test_a_stage_name_that_comes_again_after_another_stage_has_its_own_column():
    builder = process("own").start().user_task("draft").user_task("check").user_task("hear").user_task("amend").end()

    view = whole(staged(builder, draft="A", check="A", hear="B", amend="A"))

    assert layout(view) == [("A", ["draft", "check"]), ("B", ["hear"]), ("A", ["amend"])]
    assert not any(column.stage.returns_to for column in view.columns)


@pytest.mark.parametrize(
    ("review_if", "stop_if", "marked"), [("=total > 9", "=stop", "review"), ("=total > 1", "=halt", "ask")]
)
def test_a_changed_condition_marks_the_step_that_it_leads_to_or_else_the_one_before(review_if, stop_if, marked):
    def diagram(review_if, stop_if):
        builder = process("own").start().user_task("ask").exclusive("choice").otherwise().user_task("sign").end()
        builder.at("choice").flow_if(review_if).task("prepare").user_task("review").to("sign")
        return parse(builder.at("choice").flow_if(stop_if).end("stopped").xml())

    changed = changed_steps(diagram("=total > 1", "=stop"), diagram(review_if, stop_if), {"ask", "review", "sign"})

    assert changed == {marked}


def test_a_condition_that_the_dialog_adds_or_changes_marks_only_its_step():
    file = "consultation.bpmn"
    new = NewStep("ตรวจ", role="governor")
    edit = insert_step(bundle("consultation"), file, new, before="plan_meeting")
    for only_if in (ONLY_IN_LAMPANG, (Condition(UNIT, "in", ("TH-50",)),)):
        earlier = parse(edit.files[file])
        edit = change_step(edit.files, file, edit.step, replace(new, only_if=only_if))

        assert changed_steps(earlier, parse(edit.files[file]), by_id(whole(earlier))) == {edit.step}


@pytest.mark.parametrize(
    ("called", "back_to", "returns"),
    [
        ("inner", "ask", {"sign": ["ask"]}),
        ("inner", "call", {"sign": ["check"]}),
        ("unknown", "ask", {"call": ["ask"]}),
    ],
)
def test_a_return_after_a_call_is_on_its_last_step(called, back_to, returns):
    inner = parse(process("inner").start().user_task("check").user_task("sign").end().xml())
    builder = process("own").start().user_task("ask").call("call", called).exclusive("agreed").otherwise().end()

    view = whole(parse(builder.at("agreed").flow_if("=returned").to(back_to).xml()), {"inner": inner}.get)

    shown = {step.element.id: [target.id for target in step.returns_to] for step in view.steps if step.returns_to}
    assert shown == returns


@pytest.mark.parametrize(("has_refusal", "dashed"), [(True, {"sign", "refuse"}), (False, {"sign"})])
def test_a_default_branch_with_its_own_work_and_end_is_not_the_usual_path(has_refusal, dashed):
    builder = process("own").start().user_task("ask").exclusive("choice").flow_if("=ok").user_task("sign").end()
    builder.at("choice").otherwise()
    if has_refusal:
        builder.user_task("refuse")

    view = whole(parse(builder.end("refused").xml()))

    assert {step.element.id for step in view.steps if step.is_conditional} == dashed


def test_a_conditional_dead_end_stands_last_and_leaves_the_usual_path_solid():
    steps = whole(shipped_process("project-change")).steps

    shown = [(step.element.id, step.is_conditional) for step in steps[-2:]]
    assert shown == [("record_transfer", False), ("revise_request", True)]
    assert not by_id(whole(shipped_process("provincial-plan")))["announce"].is_conditional
