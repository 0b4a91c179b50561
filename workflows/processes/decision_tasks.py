"""Finds the tasks of a diagram in which a body decides, and the service tasks that record those decisions."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Final

from engine import Process, walk_from
from workflows.organization.bodies import SIGNERS, Body

SAYS: Final[Mapping[str, str]] = {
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
"""By type of work: the input that is a resolution, a signature, a result of a screening or an announcement."""
IDENTIFIER: Final = re.compile(r"[^\W\d]\w*")
SHIPPED_DECISIONS: Final[Mapping[tuple[str, str], frozenset[Body]]] = {
    (process, element): frozenset(bodies)
    for process, elements, bodies in (
        ("provincial-plan", ("decide_review", "committee_resolution"), [Body.PROVINCE_COMMITTEE]),
        ("provincial-plan", ("sign_unchanged", "sign_submission"), [Body.GOVERNOR]),
        ("cluster-plan", ("decide_review", "committee_resolution"), [Body.CLUSTER_COMMITTEE]),
        ("cluster-plan", ("sign_unchanged", "sign_submission"), [Body.CLUSTER_HEAD]),
        ("action-plan", ("committee_resolution",), [Body.PROVINCE_COMMITTEE, Body.CLUSTER_COMMITTEE]),
        ("action-plan", ("sign_submission",), [*SIGNERS]),
        ("consultation", ("sign_invitation",), [*SIGNERS]),
        ("national-review", ("screen",), [Body.CENTRAL_TEAM]),
        ("national-review", ("regional_review",), [Body.REGIONAL_SUBCOMMITTEE]),
        ("national-review", ("policy_resolution",), [Body.POLICY_COMMITTEE]),
        ("national-review", ("cabinet_resolution",), [Body.CABINET]),
        ("planning-cycle", ("criteria_resolution",), [Body.POLICY_COMMITTEE]),
        ("planning-cycle", ("cabinet_criteria",), [Body.CABINET]),
    )
    for element in elements
}
_SIGNER_OF: Final = {"provincial-plan": {Body.GOVERNOR}, "cluster-plan": {Body.CLUSTER_HEAD}}


def deciding_bodies(process: Process) -> dict[str, frozenset[Body]]:
    """Map each decision task of a diagram to the bodies that have the authority for it."""
    found: dict[str, frozenset[Body]] = {}
    for step in process.elements.values():
        if step.work is None:
            continue
        if (kind := SAYS.get(step.work.type.text)) == "decision":
            named = step.work.headers.get("body", Body.CENTRAL_TEAM)  # only the screening has no such header
            bodies = frozenset(body for body in Body if body == named)
        elif kind in {"signature", "invitation"}:
            bodies = frozenset(_SIGNER_OF.get(process.id, SIGNERS))
        else:
            continue
        found |= {task: bodies.union(found.get(task, ())) for task in tasks_deciding(process, step.id)}
    return found | {task: bodies for (owner, task), bodies in SHIPPED_DECISIONS.items() if owner == process.id}


def tasks_deciding(process: Process, work: str) -> list[str]:
    """Return the tasks whose decision a service task may record. A task inserted after a decision does not hide it."""
    names = decision_variables(process).get(work, set())
    tasks = [one for one in process.elements.values() if one.user_task is not None]
    writers = [one.id for one in tasks if any(output.target.partition(".")[0] in names for output in one.outputs)]
    return last_steps_before(process, work, writers or [one.id for one in tasks])


def decision_variables(process: Process) -> dict[str, set[str]]:
    """Return the work that takes the word of a body, each with the variables from which it does."""
    return {
        element.id: set(IDENTIFIER.findall(given.source.text))
        for element in process.elements.values()
        if element.work is not None
        for given in element.inputs
        if given.target == SAYS.get(element.work.type.text)
    }


def last_steps_before(process: Process, work: str, steps: Collection[str]) -> list[str]:
    """Return those of some steps that are the last on a way to a work; all where no flows lead from one to it."""

    def before(here: str) -> list[str]:
        is_last = here in steps and here != work
        return [] if is_last else [flow.source for flow in process.flows.values() if flow.target == here]

    seen = set(walk_from([work], before))
    return [step for step in steps if step in seen] or list(steps)
