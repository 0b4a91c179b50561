"""Divides any diagram into stages, which are the groups of consecutive steps that an overview shows.

A stage begins at a marked element (see `marks`), and every other element belongs to the stage of the element before it.
Where a diagram has no marks, its main steps begin the stages. Throughout, `order` maps each element ID, in reading
order, to the IDs of the elements that lead to it.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from itertools import takewhile
from typing import Final

from saanphaen.engine import Element, ElementKind, Process
from saanphaen.workflows.processes.conditional_steps import guards_of
from saanphaen.workflows.processes.stages.marks import NEXT_STAGE_PREFIX, find_stage_marks
from saanphaen.workflows.processes.stages.reading_order import reading_order

MAX_UNMARKED_STAGES: Final = 8
_MAIN_STEPS: Final = frozenset(
    {
        ElementKind.USER_TASK,
        ElementKind.MANUAL_TASK,
        ElementKind.CALL_ACTIVITY,
        ElementKind.SUB_PROCESS,
        ElementKind.AD_HOC_SUB_PROCESS,
        ElementKind.TRANSACTION,
    }
)


@dataclass(frozen=True, slots=True)
class DiagramStage:
    """A part of a diagram. Other stages are referred to by their codes."""

    code: str
    name: str  #: The name from the diagram. It is empty for the product's stages, which pages label by code.
    elements: tuple[str, ...]  #: The IDs of its elements in reading order, including those in sub-processes.
    follows: tuple[str, ...]  #: The earlier stages that lead to it.
    returns_to: tuple[str, ...]  #: The earlier stages to which it can send a case back.
    is_parallel: bool  #: Whether it begins a branch that runs alongside the stages before it.


def divide_into_stages(process: Process) -> tuple[DiagramStage, ...]:
    """Return the stages of a process in reading order. Every element is in exactly one."""
    order = reading_order(process)
    if not order:
        return ()
    starts, names = _find_stage_starts(process, order)
    stage_of = _assign_stages(process, order, starts)
    codes = list(dict.fromkeys(stage_of.values()))
    links = {(stage_of[source], stage_of[target]) for target, sources in order.items() for source in sources}
    returns = {
        (stage_of[source], stage_of[target])
        for target, sources in order.items()
        for source in sources
        if process.elements[source].kind is not ElementKind.PARALLEL_GATEWAY
        and process.elements[target].kind is not ElementKind.END_EVENT
    }
    stages = []
    for index, code in enumerate(codes):
        elements = tuple(element_id for element_id in order if stage_of[element_id] == code)
        follows = tuple(earlier for earlier in codes[:index] if (earlier, code) in links)
        is_split = any(
            process.elements[element_id].kind is ElementKind.PARALLEL_GATEWAY for element_id in order[elements[0]]
        )
        stages.append(
            DiagramStage(
                code=code,
                name=names.get(code, ""),
                elements=elements,
                follows=follows,
                returns_to=tuple(earlier for earlier in codes[:index] if (code, earlier) in returns),
                is_parallel=is_split and codes[index - 1] not in follows,
            )
        )
    return tuple(stages)


def alongside_stages(stages: Iterable[DiagramStage]) -> set[str]:
    """Return the codes of the stages that are on a branch beside the main path."""
    alongside: set[str] = set()
    for stage in stages:
        if stage.is_parallel or (stage.follows and alongside.issuperset(stage.follows)):
            alongside.add(stage.code)
    return alongside


def _find_stage_starts(process: Process, order: Mapping[str, list[str]]) -> tuple[dict[str, str], dict[str, str]]:
    """Return the stage code of each element that begins a stage, and the names that the diagram gives to stages."""
    starts, custom_names = find_stage_marks(process, order)
    names: dict[str, str] = {}
    if not starts:
        unmarked = [
            process.elements[element_id]
            for element_id in takewhile(lambda element_id: element_id not in custom_names, order)
        ]
        steps = [step for step in unmarked if step.kind in _MAIN_STEPS and step.scope == process.id]
        steps = [step for step in steps if not _only_leads_back(process, step, list(order))]
        # Take every nth step, so that there are at most MAX_UNMARKED_STAGES stages.
        for step in steps[:: math.ceil(len(steps) / MAX_UNMARKED_STAGES) or 1]:
            starts[step.id] = step.id
            names[step.id] = step.name or step.id
    for element_id, code in _custom_codes(process, order, starts, custom_names).items():
        starts[element_id] = code
        names[code] = custom_names[element_id]
    if not starts:
        return {next(iter(order)): process.id}, {process.id: process.name or process.id}
    return {element_id: starts[element_id] for element_id in order if element_id in starts}, names


def _custom_codes(
    process: Process, order: Mapping[str, list[str]], starts: Mapping[str, str], custom_names: Mapping[str, str]
) -> dict[str, str]:
    """Return the stage code of each element that names a stage.

    Elements with the same name share a stage, unless a case passes another stage between them. Rework always does.
    """
    codes: dict[str, str] = {}
    latest_code: dict[str, str] = {}
    # For each element, the stages in which a case can be there, and those that it can have passed.
    present: dict[str, set[str]] = {}
    passed: dict[str, set[str]] = {}
    for element_id, sources in order.items():
        before = {code for source in sources for code in present.get(source, ())}
        earlier = {code for source in sources for code in passed.get(source, ())}
        if name := custom_names.get(element_id):
            known = latest_code.get(name)
            was_left = known in earlier and before != {known}
            if known is None or (was_left and not _only_leads_back(process, process.elements[element_id], list(order))):
                latest_code[name] = f"from-{element_id}"
            codes[element_id] = latest_code[name]
        own_code = codes.get(element_id) or starts.get(element_id)
        present[element_id] = {own_code} if own_code else before
        passed[element_id] = earlier | present[element_id]
    return codes


def _only_leads_back(process: Process, step: Element, order: list[str]) -> bool:
    """Return whether a step is rework, which stays in the stage that asks for it."""
    targets = {process.flows[flow].target for flow in step.outgoing}
    return bool(targets) and targets.issubset(order[: order.index(step.id)])


def _assign_stages(process: Process, order: Mapping[str, list[str]], starts: Mapping[str, str]) -> dict[str, str]:
    """Return the stage code of every element, in reading order."""
    position = {element_id: index for index, element_id in enumerate(order)}
    marked = dict(starts)
    # A mark on the first step of a sub-process also applies to the sub-process itself.
    for element_id, code in starts.items():
        scope = process.elements[element_id].scope
        while scope in process.elements and _is_first_step(
            process, list(order)[position[scope] : position[element_id]]
        ):
            marked.setdefault(scope, code)
            scope = process.elements[scope].scope
    _mark_inserted_steps(process, order, marked)
    stage_of: dict[str, str] = {}
    current = next(iter(starts.values()))
    for element_id, sources in order.items():
        earlier = [source for source in sources if source in stage_of]
        if earlier:
            current = stage_of[max(earlier, key=position.__getitem__)]
        current = marked.get(element_id, current)
        stage_of[element_id] = current
    return stage_of


def _mark_inserted_steps(process: Process, order: Mapping[str, list[str]], marked: dict[str, str]) -> None:
    """Begin a stage at a step that was inserted before the stage's first step."""
    guards = guards_of(process)
    for step_id in (key for key in reversed(list(order)) if key.startswith(NEXT_STAGE_PREFIX)):
        guard = guards.get(step_id)
        following = _next_element(process, guard.merge.id if guard else step_id)
        is_own_gateway = following in process.elements and process.elements[following].default_flow is not None
        if is_own_gateway and following not in marked:
            following = _next_element(process, following)
        if following in marked and step_id not in marked:
            marked[guard.entry.id if guard else step_id] = marked[following]


def _next_element(process: Process, element_id: str) -> str:
    """Return the target of an element's default or only flow, or an empty string."""
    element = process.elements[element_id]
    flow = process.flows.get(element.default_flow or (element.outgoing[0] if len(element.outgoing) == 1 else ""))
    return flow.target if flow else ""


def _is_first_step(process: Process, before: list[str]) -> bool:
    """Return whether no task precedes a step in its sub-process, which then joins the step's stage."""
    return not any(process.elements[element_id].kind.lower().endswith("task") for element_id in before)
