"""Continues a test run without the tester, either to its end or along a path that a check has found."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.engine import Awaited, ElementKind, PathStep, Process
from saanphaen.workflows.simulation.test_runs.environment import DraftEnvironment
from saanphaen.workflows.simulation.test_runs.runner import (
    MAX_MOVES,
    DraftTestRun,
    MoveRefused,
    RefusalReason,
    noon_of,
    play_script,
)
from saanphaen.workflows.simulation.test_runs.script import (
    AdvanceClock,
    AdvanceToLastDay,
    MessageMove,
    Move,
    Script,
    TaskAnswer,
)
from saanphaen.workflows.simulation.test_runs.stubs import MESSAGES

FillForm = Callable[[DraftTestRun, TaskAnswer], TaskAnswer]
"""Adds sample values to those that an answer already has, or raises `MoveRefused`."""
_EVENTS: Final = frozenset({ElementKind.BOUNDARY_EVENT, ElementKind.INTERMEDIATE_CATCH_EVENT, ElementKind.RECEIVE_TASK})
_ANY_OUTCOME: Final = re.compile(r'some \w+ in (\w+) satisfies \w+\.outcome = "(\w+)"')


def play_to_end(test_run: DraftTestRun, fill: FillForm) -> None:
    """Continue until the instance ends or needs the tester. Each task is completed at noon on its last day.

    Raises:
        MoveRefused: The next move is not possible.
    """
    for _move in range(MAX_MOVES):
        move = None if test_run.is_over else _next_move(test_run, fill)
        if move is None:
            return
        test_run.do(move)


def _next_move(test_run: DraftTestRun, fill: FillForm) -> Move | None:
    if waiting := test_run.tasks:
        answer, task = min(waiting, key=lambda answer_and_task: answer_and_task[1].due_at or test_run.now)
        if task.due_at is not None and noon_of(task.due_at) > test_run.now:
            return AdvanceToLastDay(element_id=answer.element_id, place=answer.place)
        return fill(test_run, answer)
    return _next_event(test_run, test_run.blocking_events)


def _next_event(test_run: DraftTestRun, awaited: Sequence[Awaited]) -> Move | None:
    """Deliver an awaited message or advance the clock. A loop that always waits for one more message comes last."""
    delivered = [applied.move.name for applied in test_run.applied_moves if isinstance(applied.move, MessageMove)]
    message = min(awaited, key=lambda event: delivered.count(event.name), default=None)
    following = test_run.next_clock_move
    if message is None or (following and message.name in delivered):
        return following[1] if following else None
    return _message(message, ())


def _message(awaited: Awaited, examples: Iterable[tuple[str, object]]) -> MessageMove:
    values = with_examples(MESSAGES.get(awaited.name, {}), examples)
    return MessageMove(name=awaited.name, key=awaited.correlation_key, values=values, signal=awaited.kind == "signal")


def with_examples(values: Mapping[str, object], examples: Iterable[tuple[str, object]]) -> dict[str, object]:
    """Return the values with examples put in by their dotted names. An example never replaces a list or context."""
    result = dict(values)
    for name, example in examples:
        variable, _dot, member = name.partition(".")
        current = result.get(variable)
        if member:
            result[variable] = with_examples(current if isinstance(current, Mapping) else {}, [(member, example)])
        elif not isinstance(current, Mapping | list):
            result[variable] = list(example) if isinstance(example, tuple) else example
    return result


def script_along(
    environment: DraftEnvironment, start: Script, path: Sequence[PathStep], fill: FillForm
) -> tuple[Script, bool]:
    """Return a script that follows a path as far as possible, and whether it arrives at the path's last step.

    Only a run reveals what the automatic steps return. If the path needs other results, it is played again with those.

    Raises:
        DeploymentRejected: The files fail the deployment check.
    """
    script = start
    while True:
        with play_script(environment, script) as test_run:
            has_arrived = _follow(test_run, path, fill)
            moves = [applied.move for applied in test_run.applied_moves]
            needed = {
                step.element_id: result
                for step in path
                if (sample := test_run.stub_results.get(step.element_id)) is not None
                and (result := with_examples(sample, _examples_for(step, path, sample))) != sample
            }
        if has_arrived or needed.keys() <= script.answers.keys():
            return script.with_moves(*moves), has_arrived
        script = replace(script, answers={**needed, **script.answers})


def _examples_for(step: PathStep, path: Sequence[PathStep], sample: Mapping[str, object]) -> list[tuple[str, object]]:
    """Return a step's own examples, and those of unknown origin for the variables that its sample sets."""
    return [*((name, value) for name, value in path[0].examples if name.partition(".")[0] in sample), *step.examples]


def _follow(test_run: DraftTestRun, path: Sequence[PathStep], fill: FillForm) -> bool:
    try:
        for position, step in enumerate(path):
            if step.kind == ElementKind.USER_TASK and (step.flows or step.answers):
                _complete_step(test_run, path[position:], fill)
            elif step.kind == ElementKind.CALL_ACTIVITY and step.flows:
                _finish_call(test_run, step, fill)
            elif step.kind in _EVENTS or step.kind == ElementKind.START_EVENT:
                _trigger(test_run, step, path)
    except MoveRefused:
        return False
    return test_run.has_reached(path[-1].element_id)


def _complete_step(test_run: DraftTestRun, rest: Sequence[PathStep], fill: FillForm) -> None:
    """Complete the task with which the rest of a path begins, or all its tasks if it has several instances."""
    step = rest[0]
    move = TaskAnswer(element_id=step.element_id)
    test_run.task(move)  # This refuses a run that has left the path.
    process = next(process for process in test_run.processes if step.element_id in process.elements)
    instances = process.elements[step.element_id].multi_instance
    values = with_examples({}, [*step.examples, *((answer.key, answer.value) for answer in step.answers)])
    if instances:
        values |= _collected_outcome(process, instances.output_collection or "", rest[1:])
    test_run.do(fill(test_run, replace(move, values=values)))
    while instances and any(answer == move for answer, _task in test_run.tasks):
        test_run.do(fill(test_run, replace(move, values=values)))


def _collected_outcome(process: Process, collection: str, following: Sequence[PathStep]) -> dict[str, object]:
    """Return the outcome that one of several approvers must choose for the next gateway to stay on the path."""
    flows = (process.flows[flow] for step in following[:1] for flow in step.flows if flow in process.flows)
    matches = (_ANY_OUTCOME.fullmatch(flow.condition.text.strip()) for flow in flows if flow.condition)
    return next(({"outcome": match[2]} for match in matches if match and match[1] == collection), {})


def _finish_call(test_run: DraftTestRun, step: PathStep, fill: FillForm) -> None:
    while called := test_run.instances_called_at(step.element_id):
        answer = next((answer for answer, task in test_run.tasks if task.instance_id in called), None)
        if answer is not None:
            test_run.do(fill(test_run, answer))
        elif move := _next_event(test_run, [wait for wait in test_run.blocking_events if wait.instance_id in called]):
            test_run.do(move)
        else:
            raise MoveRefused(RefusalReason.NO_TASK)


def _trigger(test_run: DraftTestRun, step: PathStep, path: Sequence[PathStep]) -> None:
    """Make an event occur if it is still awaited."""
    if awaited := next((event for event in test_run.awaited_events if event.element_id == step.element_id), None):
        test_run.do(_message(awaited, _examples_for(step, path, MESSAGES.get(awaited.name, {}))))
    elif due := test_run.timer_due(step.element_id):
        test_run.do(AdvanceClock(until=due))
