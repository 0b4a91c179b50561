"""Finds the tasks of a diagram in which a body decides, and the service tasks that record those decisions.

A body is a committee or official with formal authority over a plan. A user task collects its decision, and a later
service task stores it. An element's `work` holds the job type and headers of a service task.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Final

from saanphaen.engine import Process, walk_from
from saanphaen.workflows.organization.bodies import SIGNERS, DecisionBody

DECISION_INPUTS: Final[Mapping[str, str]] = {
    "cycle.record_decision": "decision",
    "plan.record_decision": "decision",
    "plan.submit": "signature",
    "plan.keep_unchanged": "signature",
    "plan.note_outcome": "review",
    "plan.announce": "announcement",
    "review.log_arrival": "submission",
    "consultation.invite": "invitation",
    "review.record_screening": "decision",
    "review.record": "decision",
    "review.record_letter": "letter",
}
"""Maps a job type to the input that holds its resolution, signature, screening result or announcement."""
IDENTIFIER: Final = re.compile(r"[^\W\d]\w*")
# The deciding bodies in the shipped diagrams, by process ID and task ID.
SHIPPED_DECISIONS: Final[Mapping[tuple[str, str], frozenset[DecisionBody]]] = {
    (process, element): frozenset(bodies)
    for process, elements, bodies in (
        ("provincial-plan", ("decide_review", "committee_resolution"), [DecisionBody.PROVINCE_COMMITTEE]),
        ("provincial-plan", ("sign_unchanged", "sign_submission"), [DecisionBody.GOVERNOR]),
        ("cluster-plan", ("decide_review", "committee_resolution"), [DecisionBody.CLUSTER_COMMITTEE]),
        ("cluster-plan", ("sign_unchanged", "sign_submission"), [DecisionBody.CLUSTER_HEAD]),
        ("action-plan", ("committee_resolution",), [DecisionBody.PROVINCE_COMMITTEE, DecisionBody.CLUSTER_COMMITTEE]),
        ("action-plan", ("sign_submission",), [*SIGNERS]),
        ("consultation", ("sign_invitation",), [*SIGNERS]),
        ("national-review", ("screen",), [DecisionBody.CENTRAL_TEAM]),
        ("national-review", ("regional_review",), [DecisionBody.REGIONAL_SUBCOMMITTEE]),
        ("national-review", ("policy_resolution",), [DecisionBody.POLICY_COMMITTEE]),
        ("national-review", ("cabinet_resolution",), [DecisionBody.CABINET]),
        ("planning-cycle", ("criteria_resolution",), [DecisionBody.POLICY_COMMITTEE]),
        ("planning-cycle", ("cabinet_criteria",), [DecisionBody.CABINET]),
    )
    for element in elements
}
_SIGNER_OF: Final = {"provincial-plan": {DecisionBody.GOVERNOR}, "cluster-plan": {DecisionBody.CLUSTER_HEAD}}


def deciding_bodies(process: Process) -> dict[str, frozenset[DecisionBody]]:
    """Map each decision task of a diagram to the bodies that have the authority for it."""
    bodies_by_task: dict[str, frozenset[DecisionBody]] = {}
    for step in process.elements.values():
        if step.work is None:
            continue
        if (kind := DECISION_INPUTS.get(step.work.type.text)) == "decision":
            # Only the screening step has no such header.
            body_code = step.work.headers.get("body", DecisionBody.CENTRAL_TEAM)
            bodies = frozenset(body for body in DecisionBody if body == body_code)
        elif kind in {"signature", "invitation"}:
            bodies = frozenset(_SIGNER_OF.get(process.id, SIGNERS))
        else:
            continue
        bodies_by_task |= {
            task: bodies.union(bodies_by_task.get(task, ())) for task in tasks_deciding(process, step.id)
        }
    return bodies_by_task | {task: bodies for (owner, task), bodies in SHIPPED_DECISIONS.items() if owner == process.id}


def tasks_deciding(process: Process, service_task_id: str) -> list[str]:
    """Return the tasks whose decision a service task may record. A task inserted after a decision does not hide it."""
    names = decision_variables(process).get(service_task_id, set())
    tasks = [element for element in process.elements.values() if element.user_task is not None]
    writers = [task.id for task in tasks if any(output.target.partition(".")[0] in names for output in task.outputs)]
    return last_steps_before(process, service_task_id, writers or [task.id for task in tasks])


def decision_variables(process: Process) -> dict[str, set[str]]:
    """Map each service task that records a body's decision to the variables from which it reads that decision."""
    return {
        element.id: set(IDENTIFIER.findall(mapping.source.text))
        for element in process.elements.values()
        if element.work is not None
        for mapping in element.inputs
        if mapping.target == DECISION_INPUTS.get(element.work.type.text)
    }


def last_steps_before(process: Process, service_task_id: str, steps: Collection[str]) -> list[str]:
    """Return the `steps` that are the last on some path to a service task, or all of them if none leads there."""

    def predecessors(element_id: str) -> list[str]:
        is_last = element_id in steps and element_id != service_task_id
        return [] if is_last else [flow.source for flow in process.flows.values() if flow.target == element_id]

    seen = set(walk_from([service_task_id], predecessors))
    return [step for step in steps if step in seen] or list(steps)
