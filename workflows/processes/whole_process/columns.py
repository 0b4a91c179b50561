"""Arranges the steps that people do in columns by stage, and replaces each call with the called process's steps."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from saanphaen.engine import Element, ElementKind, Process
from saanphaen.workflows.core.job_types import NOTIFY
from saanphaen.workflows.processes.contracts import Contract, Required
from saanphaen.workflows.processes.deploy_rules.required_steps import laws_by_step
from saanphaen.workflows.processes.stages import DiagramStage, divide_into_stages
from saanphaen.workflows.processes.stages.calls import called_processes
from saanphaen.workflows.processes.stages.division import alongside_stages
from saanphaen.workflows.processes.stages.marks import declares_stages
from saanphaen.workflows.processes.whole_process.roles import is_leaders_task
from saanphaen.workflows.processes.whole_process.routes import Routes

MAX_CALLED_STEPS: Final = 20
"""A called process with more steps than this would not fit in a column, so its call is shown as one step."""
MAX_CALL_DEPTH: Final = 3
_PEOPLES_STEPS: Final = frozenset({ElementKind.USER_TASK, ElementKind.MANUAL_TASK, ElementKind.CALL_ACTIVITY})

FindProcess = Callable[[str], Process | None]


@dataclass(frozen=True, slots=True)
class ShownStep:
    """A step of the process, or of a process that it calls."""

    process: Process
    element: Element
    calls: tuple[str, ...]  #: The call activities through which it is reached, outermost first.
    is_conditional: bool  #: Whether it is off the usual path.
    must_stay: bool  #: Whether the law or the application requires it.
    returns_to: tuple[Element, ...]  #: The steps to which it can send the work back.
    follows_previous: bool  #: Whether the step above it in its column leads straight to it.
    is_parallel: bool  #: Whether it runs at the same time as the step above it.

    @property
    def is_decided_by_leader(self) -> bool:
        """Whether a governor, a cluster's head or a committee acts."""
        return is_leaders_task(self.element)

    @property
    def own_id(self) -> str:
        """The element of the outermost process that is, or calls, this step."""
        return self.calls[0] if self.calls else self.element.id


@dataclass(frozen=True, slots=True)
class Column:
    """The steps of one stage. A process without stages has a single column, whose `stage` is None."""

    stage: DiagramStage | None
    steps: tuple[ShownStep, ...]
    is_alongside: bool  #: Whether the stage is on a branch beside the main path.


@dataclass(frozen=True, slots=True)
class WholeProcess:
    """The columns of a process, with those of the main path first."""

    process: Process
    columns: tuple[Column, ...]

    @property
    def has_stages(self) -> bool:
        """Whether the diagram declares stages."""
        return self.columns[0].stage is not None

    @property
    def steps(self) -> list[ShownStep]:
        """All steps, column by column."""
        return [step for column in self.columns for step in column.steps]


def derive_whole_process(process: Process, find: FindProcess, contracts: Mapping[str, Contract]) -> WholeProcess:
    """Return the whole process. `find` returns a called process by its ID, and is asked once for each.

    A call is shown as one step if its process is unknown, calls itself, is nested too deeply, or has no steps or more
    than `MAX_CALLED_STEPS`. So is a call that starts many cases, such as the plans of a cycle.
    """
    called_steps: dict[str, Sequence[ShownStep]] = {process.id: ()}

    def steps_of(process_id: str, depth: int) -> Sequence[ShownStep]:
        if process_id not in called_steps and depth <= MAX_CALL_DEPTH:
            called_steps[process_id] = ()
            if called := find(process_id):
                steps = _Arrangement(called, contracts, lambda key: steps_of(key, depth + 1)).as_one_column()
                called_steps[process_id] = steps if len(steps) <= MAX_CALLED_STEPS else ()
        return called_steps.get(process_id, ())

    return _Arrangement(process, contracts, lambda key: steps_of(key, 1)).whole_process()


class _Arrangement:
    """The analysis of one diagram, from which its columns are built."""

    def __init__(
        self, process: Process, contracts: Mapping[str, Contract], steps_of: Callable[[str], Sequence[ShownStep]]
    ) -> None:
        self._process = process
        self._routes = Routes(process)
        calls = called_processes(process).items()
        self._called_steps = {call: steps_of(key) for call, key in calls if not process.elements[call].multi_instance}
        self._required = _required_steps(process, contracts.get(process.id, Contract(process.id)))
        stages = divide_into_stages(process) if declares_stages(process) else ()
        self._alongside = alongside_stages(stages)
        main_steps = [key for stage in stages if stage.code not in self._alongside for key in self._shown_in(stage)]
        self._stages = sorted(stages, key=lambda stage: self._stays_apart(stage, main_steps))
        groups = [stage.elements for stage in self._stages] or [tuple(self._routes.position)]
        self._column_of = {key: index for index, group in enumerate(groups) for key in _shown_elements(process, group)}
        self._usual = self._routes.usual_path({stage.elements[0] for stage in stages}, self._column_of, self._required)
        self._keep_order()

    def whole_process(self) -> WholeProcess:
        if not self._stages:
            return WholeProcess(self._process, (Column(None, tuple(self.as_one_column()), is_alongside=False),))
        main: list[tuple[DiagramStage, list[str]]] = []
        alongside: list[tuple[DiagramStage, list[str]]] = []
        for index, stage in enumerate(self._stages):
            steps = self._elements_in(index)
            previous = main[-1][1] if main else []
            if stage.code in self._alongside:
                alongside.append((stage, steps))
            elif previous and steps and self._routes.are_parallel_until_join(previous[0], steps[0]):
                # A stage goes on until the next one begins, but its steps after the join are on the main path.
                joined = [key for key in steps if self._routes.leads_to(previous[0], key)]
                previous.extend(joined)
                alongside.append((stage, [key for key in steps if key not in joined]))
            else:
                main.append((stage, steps))
        columns = (
            Column(stage, tuple(self._steps(steps)), is_alongside=group is alongside)
            for group in (main, alongside)
            for stage, steps in group
        )
        return WholeProcess(self._process, tuple(columns))

    def as_one_column(self) -> list[ShownStep]:
        return list(self._steps(key for index in range(len(self._stages) or 1) for key in self._elements_in(index)))

    def _shown_in(self, stage: DiagramStage) -> list[str]:
        return _shown_elements(self._process, stage.elements)

    def _stays_apart(self, stage: DiagramStage, main_steps: Sequence[str]) -> bool:
        """Return whether a stage is on a branch that never joins the main path again."""
        return stage.code in self._alongside and not any(
            self._routes.leads_to(step, other) for step in self._shown_in(stage) for other in main_steps
        )

    def _keep_order(self) -> None:
        """Move a step to an earlier column if it comes before a step there. A return to rework is no such order."""
        routes = self._routes
        for step in self._column_of:
            following = (other for other in self._column_of if routes.leads_to(step, other))
            self._column_of[step] = min(
                self._column_of[other] for other in following if routes.is_rework(step) == routes.is_rework(other)
            )

    def _elements_in(self, column: int) -> list[str]:
        element_ids = (key for key, index in self._column_of.items() if index == column)
        routes = self._routes
        return sorted(
            element_ids, key=lambda key: (routes.is_rework(key), self._is_dead_end(key), routes.position[key])
        )

    def _is_dead_end(self, element_id: str) -> bool:
        """Return whether a step is off the usual path, and leads to no step on it."""
        return not any(self._routes.leads_to(element_id, key) for key in self._column_of if key in self._usual)

    def _steps(self, element_ids: Iterable[str]) -> Iterator[ShownStep]:
        previous = ""
        for element_id in element_ids:
            step = self._step(element_id, previous)
            called = self._called_steps.get(element_id)
            yield from _in_place_of(step, called) if called else [step]
            previous = element_id

    def _first_shown(self, element_id: str) -> Element:
        """Return an element, or the first of the steps that stand in its place."""
        called = self._called_steps.get(element_id)
        return called[0].element if called else self._process.elements[element_id]

    def _step(self, element_id: str, previous: str) -> ShownStep:
        routes = self._routes
        element = self._process.elements[element_id]
        returns = routes.return_targets(element_id, self._column_of) if element.user_task or element.call else []
        if self._called_steps.get(element_id) and element_id in routes.next_steps(element_id, self._column_of):
            returns.append(element_id)
        onward = routes.next_steps(previous, self._column_of) if previous else set()
        # The last step shown of a called process is not the last one of every case if it is conditional.
        is_previous_certain = not any(step.is_conditional for step in self._called_steps.get(previous, ())[-1:])
        return ShownStep(
            process=self._process,
            element=element,
            calls=(),
            is_conditional=element_id not in self._usual,
            must_stay=element_id in self._required,
            returns_to=tuple(self._first_shown(key) for key in returns),
            follows_previous=element_id in onward
            and is_previous_certain
            and routes.is_rework(previous) == routes.is_rework(element_id),
            is_parallel=bool(previous) and routes.are_parallel(previous, element_id),
        )


def _in_place_of(call: ShownStep, called: Sequence[ShownStep]) -> list[ShownStep]:
    """Return the steps of a called process as the caller's column shows them.

    The last usual step shows the returns that follow the call.
    """
    steps = [
        replace(step, calls=(call.element.id, *step.calls), is_conditional=step.is_conditional or call.is_conditional)
        for step in called
    ]
    steps[0] = replace(steps[0], follows_previous=call.follows_previous, is_parallel=call.is_parallel)
    last = max((index for index, step in enumerate(called) if not step.is_conditional), default=-1)
    steps[last] = replace(steps[last], returns_to=(*steps[last].returns_to, *call.returns_to))
    return steps


def _shown_elements(process: Process, element_ids: Sequence[str]) -> list[str]:
    """Return people's steps, notices and waits for others. Without any, return automatic steps, or else events."""
    elements = [process.elements[key] for key in element_ids]
    shown = [element.id for element in elements if _is_shown(process, element)]
    named = [element for element in elements if element.name and not element.kind.endswith("Gateway")]
    automatic = [element.id for element in named if not element.kind.endswith("Event")]
    return shown or automatic or [element.id for element in named]


def _is_shown(process: Process, element: Element) -> bool:
    if element.kind is ElementKind.RECEIVE_TASK:
        sources = (process.elements.get(process.flows[flow].source) for flow in element.incoming)
        return not any(source and source.kind is ElementKind.EVENT_BASED_GATEWAY for source in sources)
    return element.kind in _PEOPLES_STEPS or (element.work is not None and element.work.type.text == NOTIFY)


def _required_steps(process: Process, contract: Contract) -> set[str]:
    actions = [requirement.action for requirement in contract.requirements if isinstance(requirement, Required)]
    return {*laws_by_step(process), *(key for key in process.elements if contract.action_at(process, key) in actions)}
