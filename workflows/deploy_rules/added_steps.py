"""A task that a new version puts on one of several ways to a step: runs on the other ways do not come to it."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from engine import Problem, Rule, Severity
from workflows.deploy_rules.moved_steps import beside
from workflows.deploy_rules.ways import Ways

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from engine import Process

STEP_ON_ONE_WAY: Final = Rule(
    "step_on_one_way",
    "This new step is on only one path to {target}: cases coming from {source} bypass it.",
    "If every case should pass through it, connect that path to the new step too.",
    Severity.WARNING,
)


def steps_on_one_way(_session: Session | None, file: str, process: Process, in_force: Process | None) -> list[Problem]:
    """Return the new tasks before a step to which another old way still leads; ways back do not count (ChangeRule)."""
    if in_force is None:
        return []
    both = in_force.elements.keys() & process.elements.keys()
    added = [one for one in process.elements.values() if one.user_task is not None and one.id not in both]
    if not added:
        return []
    before, now = ({(flow.source, flow.target) for flow in one.flows.values()} for one in (in_force, process))
    ways, found = Ways(process), []
    for step in added:
        sources, targets = (beside(step.id, process, both, ahead=way) for way in (False, True))
        split = {target for source, target in before - now if source in sources and target in targets}
        others = [
            (source, target)
            for source, target in sorted(before & now)
            if target in split and not process.elements[target].kind.endswith(("Event", "Gateway"))
            if source in ways.reached(ways.leaving(step.id) | ways.leaving(target))
        ]
        if others:
            around = [way for way in others if way[1] == others[0][1]]
            flows = (flow.id for flow in process.flows.values() if (flow.source, flow.target) in around)
            facts = {"source": ", ".join(way[0] for way in around), "target": around[0][1], "flows": ", ".join(flows)}
            found.append(STEP_ON_ONE_WAY.problem(element_id=step.id, file=file, line=step.line, **facts))
    return found
