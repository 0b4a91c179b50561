"""Steps that can be open at the same time and give the same result: the later one replaces the earlier one's."""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from engine import ElementKind, Rule, Severity, link_targets

if TYPE_CHECKING:
    from engine import Element, Process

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
_REMARK: Final = "comment"  # it stands with its task
_JOINS: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY, ElementKind.COMPLEX_GATEWAY})
_ONE_WAY: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.EVENT_BASED_GATEWAY})


def shared_results(
    process: Process, answers: Mapping[str, Collection[str]]
) -> Iterator[tuple[Element, str, list[str]]]:
    """Yield steps, each with one beside it and the results that both give; `answers` are the keys by form."""
    gives = _givers(process, answers)
    if not gives:
        return
    links, told = link_targets(process), set[str]()
    for firsts in _branchings(process):
        first_givers: dict[str, dict[int, str]] = {}  # by result, and by the branches that lead to them
        for place, branches in _reached(process, firsts, links).items():
            for name, step in gives.get(place, {}).items():
                known = first_givers.setdefault(name, {})
                other = next((one for theirs, one in known.items() if not theirs & branches), None)
                known.setdefault(branches, step)
                if other is not None and step not in told:
                    told.add(step)
                    yield process.elements[step], other, sorted(gives[step].keys() & gives[other].keys() or [name])


def not_collected(process: Process, answers: Mapping[str, Collection[str]]) -> Iterator[tuple[Element, list[str]]]:
    """Yield the tasks that several people do side by side, with the results of which only the last one's stay."""
    for step in process.elements.values():
        several = step.multi_instance
        if step.user_task is None or several is None or several.sequential or several.output_collection:
            continue
        if not step.outputs and (names := _results(step, answers)):  # mappings may add them up
            yield step, sorted(names)


def _givers(process: Process, answers: Mapping[str, Collection[str]]) -> dict[str, dict[str, str]]:
    """Return by element the results that come out of it and that several steps give, each with the step that does."""
    steps: dict[str, list[Element]] = {}
    for step in process.elements.values():
        for name in _results(step, answers):
            steps.setdefault(name, []).append(step)
    gives: dict[str, dict[str, str]] = {}
    for name, several in steps.items():
        for step in several if len(several) > 1 else ():
            gives.setdefault(step.id, {})[name] = step.id
            around = process.elements.get(step.scope)
            while around is not None and not _keeps_inside(around, name):
                gives.setdefault(around.id, {}).setdefault(name, step.id)
                around = process.elements.get(around.scope)
    return gives


def _results(step: Element, answers: Mapping[str, Collection[str]]) -> set[str]:
    if step.events or step.kind is ElementKind.RECEIVE_TASK:  # of news the latest is meant to count
        return set()
    if step.multi_instance is not None and step.multi_instance.output_collection:
        return {step.multi_instance.output_collection}
    own = {one.result_variable for one in (step.decision, step.script) if one is not None and one.result_variable}
    own.update(answers.get(step.user_task.form_id or "", ()) if step.user_task is not None else ())
    mapped = {one.target for one in step.outputs}
    return (mapped | own if step.brings_all or not mapped else mapped) - {_REMARK}


def _keeps_inside(scope: Element, name: str) -> bool:
    collects = scope.multi_instance is not None and bool(scope.multi_instance.output_collection)
    return collects or name in scope.data_objects or any(one.target == name for one in scope.inputs)


def _branchings(process: Process) -> Iterator[tuple[str, Sequence[str]]]:
    """Yield the places at which several ways begin together, with the first element of each."""
    for element in process.elements.values():
        flows = [process.flows[flow] for flow in element.outgoing if flow in process.flows]
        if len(flows) > 1 and element.kind not in _ONE_WAY:
            together = [one.target for one in flows if one.id != element.default_flow]
            if len(together) > 1:
                yield element.id, together
        if element.ad_hoc is not None and not element.ad_hoc.sequential:
            inside = (process.elements[one] for one in process.children.get(element.id, ()))
            yield "", [one.id for one in inside if not one.incoming and one.attached_to is None]
        beside = [one for one in element.boundary if not process.elements[one].interrupting]
        if beside:
            yield "", [element.id, *beside]


def _reached(process: Process, branching: tuple[str, Sequence[str]], links: Mapping[str, str]) -> dict[str, int]:
    """Return what some ways lead to until they have met again, each with a bit for every way that does."""
    origin, firsts = branching
    every = (1 << len(firsts)) - 1
    waiting = deque((first, 1 << number, "") for number, first in enumerate(firsts))
    found: dict[str, int] = {}
    come: dict[str, set[str]] = {}
    while waiting:
        place, branches, source = waiting.popleft()
        element = process.elements.get(place)
        if element is None or place == origin:
            continue
        before, ways_in = found.get(place, 0), come.setdefault(place, set())
        if before | branches == before and source in ways_in:
            continue
        ways_in.add(source)
        branches = found[place] = before | branches
        if element.kind in _JOINS and (branches == every or len(ways_in) < len(element.incoming)):
            continue
        ahead = [(process.flows[flow].target, flow) for flow in element.outgoing if flow in process.flows]
        ahead += [(one, place) for one in (*element.boundary, links.get(place, "")) if one not in firsts]
        waiting += ((target, branches, way) for target, way in ahead)
    return found
