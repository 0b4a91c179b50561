"""A proposal's checks find doubled tasks, names that nothing sets, and fields that nobody can fill."""

from __future__ import annotations

import pytest

from saanphaen.engine import ADD_WORKING_DAYS, DiagramSteps
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.playable.findings import playable_findings
from saanphaen.workflows.processes.deploy_rules.playable.supplied_names import RESULTS_BY_JOB_TYPE
from saanphaen.workflows.processes.step_edits import UNIT, Condition, NewStep, insert_step
from saanphaen.workflows.simulation.test_runs.stubs import _STUBS
from tests.support.engine.bpmn import process
from tests.support.processes.playable_findings import AMOUNT, conditional_review, return_across_split


def findings(files, *, is_in_force=False):
    file = next(iter(files))
    version = DiagramSteps(files[file], file).parsed().processes[0], files
    problems = playable_findings([], file, version, version if is_in_force else None)
    assert all(problem.path for problem in problems)
    return [(problem.rule, problem.facts.get("value", problem.element_id), problem.severity) for problem in problems]


@pytest.mark.parametrize("process_id", SHIPPED)
def test_shipped_processes_have_no_finding(process_id):
    assert findings(bundle(process_id)) == []


@pytest.mark.parametrize("names", [("a", "z"), ("z", "a")])
def test_a_return_across_a_split_blocks_unless_it_is_in_force(names):
    assert findings(return_across_split(names)) == [("task_doubled", names[1], "error")]
    assert findings(return_across_split(names), is_in_force=True) == [("task_doubled", names[1], "warning")]


@pytest.mark.parametrize(("merge", "count"), [("exclusive", 1), ("parallel", 0), ("inclusive", 0)])
def test_parallel_paths_need_a_join(merge, count):
    built = process("p").start().parallel("split").user_task("a")
    getattr(built, merge)("merge").user_task("m").user_task("later").end()
    built.at("split").user_task("y").user_task("z").to("merge")
    assert findings(built.file()) == [("task_doubled", "m", "error")] * count


@pytest.mark.parametrize(
    ("condition", "settings", "name"),
    [
        ('=province = "Lampang"', {}, "province"),
        ("=plan_total > 5", {}, "plan_total"),
        ("=amount > 5", {"groups": '="governor@" + area'}, "area"),
        ("=amount > 5", {"due": "=deadline"}, "deadline"),
        ("=amount > 5", {"outputs": {"request": "={amount: amount}"}}, "amount"),
        ("=request.amount_x > request.amount", {"outputs": {"request": "={amount: amount}"}}, "request.amount_x"),
    ],
)
def test_a_name_that_nothing_sets_is_a_warning(condition, settings, name):
    assert findings(conditional_review(condition, **settings)) == [("name_never_set", name, "warning")]


@pytest.mark.parametrize(
    "condition", ['=unit = "Nan"', '="Nan" != unit', '=amount > 1 and not(unit in ["NU1", "Nan"])']
)
def test_an_unknown_unit_blocks_unless_it_is_in_force(condition):
    assert findings(conditional_review(condition)) == [("unit_unknown", "Nan", "error")]
    assert findings(conditional_review(condition), is_in_force=True) == [("unit_unknown", "Nan", "warning")]


@pytest.mark.parametrize(
    "condition",
    [
        '=unit = "TH-" + "52"',
        "=some x in [amount] satisfies x > 1",
        "=count(amount[cost > 1]) > 0",
        f"={ADD_WORKING_DAYS}(today(), 3) > today()",
    ],
)
def test_correct_conditions_have_no_finding(condition):
    assert findings(conditional_review(condition)) == []


@pytest.mark.parametrize(
    "settings",
    [
        {"type": "select", "values": []},
        {"type": "select", "valuesKey": "suppliers"},
        {"type": "textfield", "saanphaen": {"reference": "file"}},
        {"validate": {"required": True, "min": 5, "max": 1}},
    ],
)
def test_a_required_field_needs_a_possible_answer(settings):
    assert findings(conditional_review("=true", AMOUNT | settings)) == [("field_unfillable", "ask", "warning")]


@pytest.mark.parametrize("process_id", ["provincial-plan", "cluster-plan", "action-plan"])
def test_an_unset_name_blocks_a_plan_unless_a_worker_could_set_it(process_id):
    file = f"{process_id}.bpmn"
    unit = "NU1" if process_id == "cluster-plan" else "TH-52"
    step = NewStep("Review", "nesdc", only_if=(Condition(UNIT, "in", (unit,)),))
    files = dict(insert_step(bundle(process_id), file, step, before="sign_submission").files)
    files[file] = files[file].replace(f'=unit = "{unit}"'.encode(), b'=province = "Lampang"')

    assert findings(files) == [("name_never_set", "province", "error")]
    assert findings(files, is_in_force=True) == [("name_never_set", "province", "warning")]
    files[file] = files[file].replace(b'"plan.note_outcome"', b'"archive"')
    assert findings(files) == [("name_never_set", "province", "warning")]


def test_the_results_of_built_in_service_tasks_are_known():
    for job_type, stub in _STUBS.items():
        assert set(stub({"plan_key": "2571/TH-52"})) <= set(RESULTS_BY_JOB_TYPE.get(job_type, ())), job_type
