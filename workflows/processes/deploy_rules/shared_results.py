"""Finds steps that can be open at the same time and write the same variable, so that one overwrites the other."""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from saanphaen.engine import ElementKind, Rule, Severity, link_targets

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process

RESULT_SHARED: Final = Rule(
    "result_shared",
    "This step and {other} can be open at the same time, and both give `{value}`: only the later answer counts for"
    " what follows.",
    "Give this step a form with questions of its own, or keep its result under another name.",
    Severity.WARNING,
)
ANSWERS_NOT_COLLECTED: Final = Rule(
    "answers_not_collected",
    "Several people answer `{value}` in this step, but nothing collects their answers: only the last one counts for"
    " what follows.",
    "Name a list that collects the answers, and what it takes of each.",
    Severity.WARNING,
)
_COMMENT_KEY: Final = "comment"  # A comment is stored with its task, so it is never lost.
_JOINS: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY, ElementKind.COMPLEX_GATEWAY})
_EXCLUSIVE_KINDS: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.EVENT_BASED_GATEWAY})


def shared_results(
    process: Process, answers: Mapping[str, Collection[str]]
) -> Iterator[tuple[Element, str, list[str]]]:
    """Yield each step with a concurrent step and the variables that both write. `answers` has each form's keys."""
    writers = _shared_writers(process, answers)
    if not writers:
        return
    links = link_targets(process)
    reported = set[str]()
    for branching in _branchings(process):
        # By variable, then by the bit mask of the writer's branches.
        first_writers: dict[str, dict[int, str]] = {}
        for element_id, branches in _branch_masks(process, branching, links).items():
            for name, step in writers.get(element_id, {}).items():
                writers_by_branches = first_writers.setdefault(name, {})
                other = next(
                    (
                        writer
                        for writer_branches, writer in writers_by_branches.items()
                        if not writer_branches & branches
                    ),
                    None,
                )
                writers_by_branches.setdefault(branches, step)
                if other is not None and step not in reported:
                    reported.add(step)
                    yield process.elements[step], other, sorted(writers[step].keys() & writers[other].keys() or [name])


def find_uncollected_answers(
    process: Process, answers: Mapping[str, Collection[str]]
) -> Iterator[tuple[Element, list[str]]]:
    """Yield the parallel multi-instance tasks that keep only the last person's answers, with those variables."""
    for step in process.elements.values():
        multi_instance = step.multi_instance
        if (
            step.user_task is None
            or multi_instance is None
            or multi_instance.sequential
            or multi_instance.output_collection
        ):
            continue
        if not step.outputs and (
            names := _exported_variables(step, answers)
        ):  # Output mappings may combine the answers.
            yield step, sorted(names)


def _shared_writers(process: Process, answers: Mapping[str, Collection[str]]) -> dict[str, dict[str, str]]:
    """For each element, map the variables it exports to the steps that write them, if they have several writers."""
    steps: dict[str, list[Element]] = {}
    for step in process.elements.values():
        for name in _exported_variables(step, answers):
            steps.setdefault(name, []).append(step)
    writers: dict[str, dict[str, str]] = {}
    for name, writing_steps in steps.items():
        for step in writing_steps if len(writing_steps) > 1 else ():
            writers.setdefault(step.id, {})[name] = step.id
            scope = process.elements.get(step.scope)
            while scope is not None and not _keeps_inside(scope, name):
                writers.setdefault(scope.id, {}).setdefault(name, step.id)
                scope = process.elements.get(scope.scope)
    return writers


def _exported_variables(step: Element, answers: Mapping[str, Collection[str]]) -> set[str]:
    # For events and messages, the latest value should win.
    if step.events or step.kind is ElementKind.RECEIVE_TASK:
        return set()
    if step.multi_instance is not None and step.multi_instance.output_collection:
        return {step.multi_instance.output_collection}
    local_names = {
        settings.result_variable
        for settings in (step.decision, step.script)
        if settings is not None and settings.result_variable
    }
    local_names.update(answers.get(step.user_task.form_id or "", ()) if step.user_task is not None else ())
    mapped = {mapping.target for mapping in step.outputs}
    return (mapped | local_names if step.brings_all or not mapped else mapped) - {_COMMENT_KEY}


def _keeps_inside(scope: Element, name: str) -> bool:
    """Return whether a variable that is written inside a sub-process stays local to it."""
    collects = scope.multi_instance is not None and bool(scope.multi_instance.output_collection)
    return collects or name in scope.data_objects or any(mapping.target == name for mapping in scope.inputs)


def _branchings(process: Process) -> Iterator[tuple[str, Sequence[str]]]:
    """Yield each point at which concurrent branches begin, with the first element of every branch."""
    for element in process.elements.values():
        flows = [process.flows[flow] for flow in element.outgoing if flow in process.flows]
        if len(flows) > 1 and element.kind not in _EXCLUSIVE_KINDS:
            targets = [flow.target for flow in flows if flow.id != element.default_flow]
            if len(targets) > 1:
                yield element.id, targets
        if element.ad_hoc is not None and not element.ad_hoc.sequential:
            children = (process.elements[child_id] for child_id in process.children.get(element.id, ()))
            yield "", [child.id for child in children if not child.incoming and child.attached_to is None]
        non_interrupting = [event_id for event_id in element.boundary if not process.elements[event_id].interrupting]
        if non_interrupting:
            yield "", [element.id, *non_interrupting]


def _branch_masks(process: Process, branching: tuple[str, Sequence[str]], links: Mapping[str, str]) -> dict[str, int]:
    """Map each element that branches reach before they join to a bit mask of the branches that reach it."""
    origin, branch_starts = branching
    all_branches = (1 << len(branch_starts)) - 1
    queue = deque((start, 1 << index, "") for index, start in enumerate(branch_starts))
    masks: dict[str, int] = {}
    arrivals: dict[str, set[str]] = {}
    while queue:
        element_id, branches, source = queue.popleft()
        element = process.elements.get(element_id)
        if element is None or element_id == origin:
            continue
        previous_mask = masks.get(element_id, 0)
        sources = arrivals.setdefault(element_id, set())
        if previous_mask | branches == previous_mask and source in sources:
            continue
        sources.add(source)
        branches = masks[element_id] = previous_mask | branches
        # Stop at a join that unites all branches, or that still waits for one of its flows.
        if element.kind in _JOINS and (branches == all_branches or len(sources) < len(element.incoming)):
            continue
        successors = [(process.flows[flow].target, flow) for flow in element.outgoing if flow in process.flows]
        successors += [
            (target, element_id)
            for target in (*element.boundary, links.get(element_id, ""))
            if target not in branch_starts
        ]
        queue += ((target, branches, via) for target, via in successors)
    return masks
