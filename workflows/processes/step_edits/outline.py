"""The surroundings of a step: its decision gateway, the flows before and after it, and where a return can lead.

The process editor uses this analysis to insert and remove steps. A task's outcome is the choice with which a user
completes it, and a return is the outcome that sends work back to an earlier task for correction.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.engine import ChangeRefused, DiagramSteps, Element, ElementKind, Expression, SequenceFlow, walk_from
from saanphaen.workflows.core.job_types import NOTIFY, PLAN_FACTS
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.assignees import is_standalone
from saanphaen.workflows.processes.conditional_steps import SPLIT_PREFIX, guards_of
from saanphaen.workflows.processes.deploy_rules.added_steps import repeating_flows
from saanphaen.workflows.processes.deploy_rules.lost_results import StepResults, names_read
from saanphaen.workflows.processes.deploy_rules.paths import ProcessGraph
from saanphaen.workflows.processes.parallel_blocks import ParallelBlock, flows_into_joins, is_join, parallel_blocks
from saanphaen.workflows.processes.rounds import is_return
from saanphaen.workflows.processes.step_edits.templates import NEW_ROUND_PREFIX
from saanphaen.workflows.processes.tasks.return_paths import RETURN_GATEWAY_PREFIX

CORRECTION: Final = "+"
"""As `return_to`, this adds a correction step that leads back to the approval."""
_JOINS: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY, ElementKind.COMPLEX_GATEWAY})
_MESSAGE_STEPS: Final = frozenset({ElementKind.SEND_TASK, ElementKind.RECEIVE_TASK, ElementKind.EVENT_BASED_GATEWAY})
_OUTCOME: Final = re.compile(r"outcome\b")


@dataclass(frozen=True, slots=True)
class OutcomeBranching:
    """The gateway that branches on a task's outcome, and the automatic steps that store the outcome before it."""

    gateway: Element
    approved_flow: SequenceFlow
    other_flows: Sequence[SequenceFlow]
    recording_step_ids: Sequence[str]


class SelectedStep:
    """A selected step in its process. An unknown file or step raises `ChangeRefused`."""

    def __init__(self, files: Mapping[str, bytes], file: str, step: str) -> None:
        processes = DiagramSteps(files[file], file).parsed().processes if file in files else ()
        process = next((candidate for candidate in processes if step in candidate.elements), None)
        if process is None:
            raise ChangeRefused(why="unknown")
        self.process = process
        self.step = process.elements[step]
        self.files = files
        self.guards = guards_of(process)
        # A conditional step and its guard are one unit, so new steps go before or after all of it.
        self.guard = next((guard for key, guard in self.guards.items() if step in (key, *guard.element_ids)), None)
        self.entry = self.guard.entry if self.guard else self.step
        # The variables that each step passes on, by step ID.
        self._results = StepResults(process, files).exported_variables
        self._graph = ProcessGraph(process)
        # The blocks of parallel steps, by the ID of their join.
        self.blocks = parallel_blocks(process)
        # A join waits for the selected step if that is on one of its branches.
        joins = (join for join, block in self.blocks.items() if self.entry.id in block.inside)
        self._onward_edges = {edge for key in (self.entry.id, *joins) for edge in self._graph.edges_leaving(key)}
        # The elements that an instance can reach without passing through the selected step.
        self._earlier = self._graph.reachable(self._onward_edges)

    @property
    def allows_refusal(self) -> bool:
        """Whether an approval here can end the case. An end in a sub-process would let the case go on."""
        return is_standalone(self.process) and self.step.scope == self.process.id

    def is_earlier(self, element: str) -> bool:
        """Return whether a case can reach an element without passing through the selected step."""
        return element in self._earlier

    def earlier_tasks(self, *, before: bool) -> list[Element]:
        """Return the user tasks that can be done when a case first arrives before or after the selected step."""
        leading = self._graph.leading_to([self.entry.id], self._onward_edges) & self._earlier
        done = leading - {self.step.id} if before else leading | {self.step.id}
        return [task for task in self.process.elements.values() if task.id in done and task.user_task is not None]

    def outcome_branching(self, task: Element) -> OutcomeBranching | None:
        """Return the gateway that only this task leads to and that branches on its outcome."""
        results = self._results[task.id]
        recorders = list[str]()
        element = task
        while task.user_task is not None and len(element.outgoing) == 1:
            element = self.process.elements[self.process.flows[element.outgoing[0]].target]
            if len(element.incoming) != 1 or element.id.startswith(SPLIT_PREFIX):
                break
            if element.kind is ElementKind.EXCLUSIVE_GATEWAY:
                flows = [self.process.flows[flow] for flow in element.outgoing]
                condition_variables = {
                    name.partition(".")[0] for flow in flows for name in names_read(_condition(flow) or "true")
                }
                if not condition_variables <= results or not any(_OUTCOME.search(_condition(flow)) for flow in flows):
                    break
                approved_flow = self._choose_approved_flow(task, element, flows)
                return OutcomeBranching(
                    element, approved_flow, [flow for flow in flows if flow is not approved_flow], recorders
                )
            if element.kind is not ElementKind.SERVICE_TASK:
                break
            if any(names_read(mapping.source.text) & results for mapping in element.inputs):
                recorders.append(element.id)
        return None

    def insertion_flows(self, *, before: bool, approval: bool) -> list[SequenceFlow]:
        """Return the flows that will lead to a new step. The list is empty after a step that leads nowhere yet.

        A plain step is done once, while an approval is also needed when corrected work comes back.

        Raises:
            ChangeRefused: There is no single place on that side of the step.
        """
        flows = self._incoming(approval=approval) if before else self._outgoing()
        if any(self.process.elements[flow.source].kind is ElementKind.EVENT_BASED_GATEWAY for flow in flows):
            raise ChangeRefused(why="start")
        return flows

    def return_targets(self, *, before: bool) -> list[str]:
        """Return the tasks to which a new approval can return the work, with the recommended one first.

        A target that would repeat a decision or an automatic step is recommended only if the adjacent decision already
        returns work there.

        Parallel steps are repeated as a whole, so none of them is a target from behind their join. Work cannot be
        returned across a message, such as the submission of a plan.
        """
        elements = self.process.elements

        flows = self.insertion_flows(before=before, approval=True)
        around = self._blocks_to_repeat(flows[0]) if flows else []

        def repeatable(steps: Iterable[str]) -> list[str]:
            return list(filter(None, (self._repeat_from(step, around) for step in steps)))

        def preceding(step: str) -> list[str]:
            first = self.blocks[step].split if step in self.blocks else elements[step]
            if first.id != step and is_join(first):  # One gateway both joins a block and starts the next one.
                return list(filter(self._can_repeat, [first.id]))
            return repeatable(self.process.flows[flow_id].source for flow_id in first.incoming)

        sources = repeatable([flow.source for flow in flows] or [self.step.id])
        # Walk backwards to collect the user tasks from which the work can safely be repeated.
        tasks = [step_id for step_id in walk_from(sources, preceding) if elements[step_id].user_task is not None]
        tasks = [step_id for step_id in tasks if step_id not in {flow.target for flow in flows}]
        tasks = [step_id for step_id in tasks if not (before and step_id == self.step.id)]
        earlier = [step_id for step_id in tasks if step_id in self._earlier or step_id == self.step.id]
        # Guards and notify steps do not separate the approval from the step before them.
        passed = {key for guard in self.guards.values() for key in guard.element_ids}
        passed |= {key for key, step in elements.items() if step.work and step.work.type.text in {NOTIFY, PLAN_FACTS}}
        passed |= {key for key in elements if key.startswith(NEW_ROUND_PREFIX)}
        sources = list(walk_from(sources, lambda step_id: preceding(step_id) if step_id in passed else ()))
        # First choice: the tasks to which the selected step or an adjacent decision already returns work.
        previous = filter(None, (self.outcome_branching(elements[step_id]) for step_id in earlier))
        adjacent = (
            decision for decision in previous if decision.gateway.id in {*sources, *(flow.target for flow in flows)}
        )
        decisions = filter(None, (self.outcome_branching(self.step), *adjacent))
        existing_targets = [flow.target for decision in decisions for flow in decision.other_flows if is_return(flow)]
        # Second choice: the tasks that are separated from the approval only by gateways and decide nothing.
        nearest = walk_from(
            sources, lambda step_id: preceding(step_id) if elements[step_id].kind.endswith("Gateway") else ()
        )
        direct = [
            step_id for step_id in nearest if step_id in earlier and not self.outcome_branching(elements[step_id])
        ]
        direct = [step_id for step_id in direct if step_id not in self.guards]
        # A task that runs only under a condition comes after those that every case has passed.
        direct.sort(key=lambda key: all(_condition(self.process.flows[flow]) for flow in elements[key].incoming))
        recommended = [step_id for step_id in existing_targets if step_id in tasks]
        return list(dict.fromkeys((*recommended, *direct, *self._with_correction(earlier))))

    def block_left_by_return(self, flow: SequenceFlow, target: str) -> ParallelBlock | None:
        """Return the outermost parallel block that work leaves if an approval on a flow returns it to a target."""
        left = [block for block in self._blocks_to_repeat(flow) if target not in block.inside]
        return left[-1] if left and self.is_earlier(target) else None

    def _blocks_to_repeat(self, flow: SequenceFlow) -> list[ParallelBlock]:
        """Return the blocks around a flow that an approval there can have repeated, the innermost first.

        A plan's records are corrected within the branch, so this is only for an office's own process.
        """
        blocks = () if self.process.id in SHIPPED else self.blocks.values()
        around = (
            block
            for block in blocks
            if block.holds(flow) and len(block.split.incoming) == 1 and self._can_repeat(block.join.id)
            if flows_into_joins(self.process, block, flow, blocks)
        )
        return sorted(around, key=lambda block: len(block.inside))

    def _repeat_from(self, step: str, around: Sequence[ParallelBlock]) -> str:
        """Return the step, or the split of a block `around` it if only that whole block can be repeated, or ""."""
        element = self.process.elements[step]
        is_parallel = element.kind in _JOINS
        if self._can_repeat(step) and not (is_parallel and len(element.outgoing) > 1):
            return step
        splits = (block.split.id for block in around if step == block.split.id or step in block.inside)
        return next(splits, "") if is_parallel else ""

    def _with_correction(self, earlier: list[str]) -> list[str]:
        """Add a new correction step where it can be of use. It has only remarks, so it cannot change any form.

        The records of a shipped process are corrected on their own pages. An office's own process has only its forms.
        """
        if self.process.id in SHIPPED:
            return [CORRECTION, *earlier]
        return earlier if earlier or self.allows_refusal else [CORRECTION]

    def _can_repeat(self, step: str) -> bool:
        """Return whether returned work can pass a step again without getting stuck, splitting or being sent twice."""
        element = self.process.elements[step]
        if step in self.blocks:
            return not any(_has_message(self.process.elements[inner]) for inner in self.blocks[step].inside)
        if element.kind in _JOINS or element.kind is ElementKind.BOUNDARY_EVENT or _has_message(element):
            return False
        has_unconditional_flow = any(
            flow != element.default_flow and not _condition(self.process.flows[flow]) for flow in element.outgoing
        )
        return element.kind is ElementKind.EXCLUSIVE_GATEWAY or not (
            has_unconditional_flow and len(element.outgoing) > 1
        )

    def _incoming(self, *, approval: bool) -> list[SequenceFlow]:
        """Return the flows to redirect to a step that is inserted before the selected one."""
        flows = [self.process.flows[flow] for flow in self.entry.incoming]
        if not flows or (self.step.kind in _JOINS and len(flows) > 1):
            raise ChangeRefused(why="join" if flows else "start")
        first_pass = [flow for flow in flows if flow.source in self._earlier] or flows
        repeating = repeating_flows(self._graph, self.entry.id) if approval else []
        return [*first_pass, *(flow for flow in repeating if flow not in first_pass)]

    def _outgoing(self) -> list[SequenceFlow]:
        """Return the flows to redirect to a step that is inserted after the selected one."""
        if self.guard is not None:
            return [self.process.flows[flow] for flow in self.guard.merge.outgoing]
        if self.step.kind is ElementKind.END_EVENT or len(self.step.outgoing) > 1:
            raise ChangeRefused(why="several" if self.step.outgoing else "end")
        decision = self.outcome_branching(self.step)
        if decision is not None:
            return [decision.approved_flow]
        flows = [self._behind_returns(self.process.flows[flow]) for flow in self.step.outgoing]
        # A message that ends the step and leads to the same place is another way in which its work gets done.
        events = (self.process.elements[event] for event in self.step.boundary)
        ending = (event for event in events if event.interrupting and event.event_kind == "message")
        others = (self.process.flows[flow] for event in ending for flow in event.outgoing)
        return [*flows, *(other for other in others if flows and other.target == flows[0].target)]

    def _behind_returns(self, flow: SequenceFlow) -> SequenceFlow:
        """Return the flow that work takes after a join if none of its branches has returned it."""
        target = self.process.elements[flow.target]
        onward = target.default_flow if target.id.startswith(RETURN_GATEWAY_PREFIX) else None
        return self._behind_returns(self.process.flows[onward]) if onward else flow

    def _choose_approved_flow(self, task: Element, gateway: Element, flows: Sequence[SequenceFlow]) -> SequenceFlow:
        """Choose the flow that approved work takes.

        Prefer a flow that is no objection, then one that can reach an end without repeating the task, then one whose
        condition tests for approval, then the default flow.
        """
        entry = self.guards[task.id].entry if task.id in self.guards else task
        repeating = self._graph.edges_leaving(task.id) | self._graph.edges_leaving(entry.id)
        ending = self._graph.leading_to(self._graph.end_event_ids(), repeating)
        return max(
            flows,
            key=lambda flow: (
                not is_objection(flow),
                flow.target in ending,
                bool(re.search(r'(?<!!)=\s*"(approve|sign)"', _condition(flow))),
                flow.id == gateway.default_flow,
            ),
        )


def is_refusal(flow: SequenceFlow) -> bool:
    """Return whether a flow's condition tests for the outcome that refuses the request."""
    return _condition(flow).endswith('.outcome = "reject"')


def is_objection(flow: SequenceFlow) -> bool:
    """Return whether a flow's condition tests for a return or a refusal."""
    return is_return(flow) or is_refusal(flow)


def setting_text(expression: Expression | None) -> str:
    """Return an expression as a diagram holds it."""
    if expression is None:
        return ""
    return f"={expression.text}" if expression.is_feel else expression.text


def _has_message(element: Element) -> bool:
    """Return whether an element sends or awaits something that would not happen a second time."""
    return element.kind in _MESSAGE_STEPS or any(event.kind != "timer" for event in element.events)


def _condition(flow: SequenceFlow) -> str:
    return flow.condition.text if flow.condition is not None else ""
