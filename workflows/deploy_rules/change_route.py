"""Refuses a project change diagram that reaches the transfer without the deciding bodies."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from engine import Problem, Rule
from workflows.deploy_rules.ways import Ways
from workflows.organization.doers import PROJECT_CHANGE

if TYPE_CHECKING:
    from engine import Definitions, Process

CHANGE_STEP_SKIPPED: Final = Rule(
    "change_step_skipped",
    "Expected the user task `{name}` on the route of a project change, but it is missing or can be skipped.",
    "Keep the opinion, the three resolutions and the transfer in order. Edit the decision table to change who decides.",
)
_TRANSFER: Final = "record_transfer"
_PRECEDES: Final = {
    "bureau_opinion": (_TRANSFER,),
    "committee_decision": ("regional_decision", _TRANSFER),
    "regional_decision": ("national_decision",),
    "national_decision": (),
    _TRANSFER: (),
}


def change_route(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Return a problem for each step that a change needs and cannot rely on. Conditions are not evaluated."""
    return [
        CHANGE_STEP_SKIPPED.problem(
            file=definitions.file, element_id=step if step in one.elements else one.id, name=step
        )
        for one in definitions.processes
        if one.id == PROJECT_CHANGE
        for step in _skipped(one)
    ]


def _skipped(process: Process) -> Iterator[str]:
    ways = Ways(process)
    reached = ways.reached(ways.leaving(_TRANSFER) if _TRANSFER in process.elements else ())
    for step, later in _PRECEDES.items():
        is_present = step in reached and process.elements[step].user_task is not None
        if not is_present or ways.reached(ways.shut(step, {}, (), ())).intersection(later):
            yield step
