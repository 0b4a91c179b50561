"""Finds the paths that bypass a task which a new version adds."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from engine import ElementKind, Problem, Rule, SequenceFlow, Severity
from workflows.processes.deploy_rules.moved_steps import beside
from workflows.processes.deploy_rules.paths import Line, Ways

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from engine import Element, Process

STEP_ON_ONE_WAY: Final = Rule(
    "step_on_one_way",
    "This new step is on only one path to {target}: cases coming from {source} bypass it.",
    "If every case should pass through it, connect that path to the new step too.",
    Severity.WARNING,
)


@dataclass(frozen=True, slots=True)
class Bypass:
    """The paths that avoid one new task."""

    step: Element
    joining: Sequence[SequenceFlow]  # reach the next step without it, which is probably a mistake
    repeating: Sequence[SequenceFlow]  # come back to the next step without doing a plain task again
    branching: Sequence[Line]  # turn away earlier, and can end without it


def bypasses(process: Process, in_force: Process | None) -> list[Bypass]:
    """Return each task that the version in force does not have, with the paths that avoid it."""
    if in_force is None:
        return []
    added = [one for one in process.elements.values() if one.user_task is not None and one.id not in in_force.elements]
    ways = Ways(process)
    return [_bypass(step, ways, in_force) for step in added]


def steps_on_one_way(_session: Session | None, file: str, process: Process, in_force: Process | None) -> list[Problem]:
    """Warn of the bypasses that are probably mistakes (engine.ChangeRule)."""
    return [
        STEP_ON_ONE_WAY.problem(
            element_id=one.step.id,
            file=file,
            line=one.step.line,
            source=", ".join(sorted({flow.source for flow in one.joining})),
            target=one.joining[0].target,
            flows=", ".join(flow.id for flow in one.joining),
        )
        for one in bypasses(process, in_force)
        if one.joining
    ]


def repeating_flows(ways: Ways, step: str) -> list[SequenceFlow]:
    """Return the flows that bring work back to a step after another task. Postponements and returns do not count."""
    process, shut = ways.process, ways.leaving(step)
    earlier = ways.reached(shut)
    tasks = {one.id for one in ways.elements if one.user_task is not None} - earlier
    flows = (process.flows[flow] for flow in process.elements[step].incoming)
    return [
        flow
        for flow in flows
        if flow.source not in earlier and tasks & ways.leading_to([flow.source], shut)
        if flow.condition is None or '"return"' not in flow.condition.text
    ]


def _bypass(step: Element, ways: Ways, in_force: Process) -> Bypass:
    process = ways.process
    both = in_force.elements.keys() & process.elements.keys()
    old, new = ({(flow.source, flow.target) for flow in one.flows.values()} for one in (in_force, process))
    sources, targets = (beside(step.id, process, both, ahead=way) for way in (False, True))
    target = min((end for start, end in old - new if start in sources and end in targets), default=step.id)
    shut = ways.leaving(step.id) | ways.leaving(target)
    earlier = ways.reached(shut)
    joining, repeating = list[SequenceFlow](), list[SequenceFlow]()
    if target != step.id and not process.elements[target].kind.endswith(("Event", "Gateway")):
        flows = (process.flows[flow] for flow in process.elements[target].incoming)
        joining = [flow for flow in flows if flow.source in earlier and flow.source in both]
        following = (process.elements[process.flows[flow].target] for flow in step.outgoing)
        is_approval = any(one.kind is ElementKind.EXCLUSIVE_GATEWAY for one in following)
        (joining if is_approval else repeating).extend(repeating_flows(ways, target))
    ahead = earlier & ways.leading_to([step.id], shut)
    closed = {line for one in ahead - {process.id} for line in ways.leaving(one)}
    reported = {(flow.source, flow.target) for flow in joining}
    ending = ways.leading_to(ways.ends(), closed | reported) - ahead
    choices = (line for one in ways.elements if one.id in ahead and one is not step for line in _choices(one, process))
    return Bypass(step, joining, repeating, [line for line in choices if line[1] in ending and line not in reported])


def _choices(element: Element, process: Process) -> Iterator[Line]:
    """Yield the moves from an element that a case makes instead of another move, and not in addition to it."""
    flows = [process.flows[flow] for flow in element.outgoing]
    chooses = element.kind.endswith("Gateway") and element.kind is not ElementKind.PARALLEL_GATEWAY
    if chooses or any(flow.condition is not None for flow in flows):
        yield from ((element.id, flow.target) for flow in flows)
    yield from ((element.id, event) for event in element.boundary if process.elements[event].interrupting)
