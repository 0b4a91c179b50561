"""Finds resolutions and signatures that a diagram gives to a role without that authority."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from engine import Problem, Rule, Severity
from workflows.organization.bodies import SIGNERS
from workflows.organization.roles import find_role
from workflows.processes.decision_tasks import deciding_bodies

if TYPE_CHECKING:
    from engine import Definitions, Element, Process

ROLE_WITHOUT_AUTHORITY: Final = Rule(
    "role_without_authority",
    "`{role_name}` has no authority for this step's resolution or signature, so Saanphaen will not record it.",
    "Give the step to the role that has the authority. To let somebody else sign, record an acting order.",
    Severity.WARNING,
)
_ROLE: Final = re.compile(r"\b(\w+)@")


def decision_roles(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Return a problem for each such role that the diagram spells out (engine.DefinitionRule)."""
    return [
        ROLE_WITHOUT_AUTHORITY.problem(element_id=step.id, file=definitions.file, line=step.line, role_name=role)
        for process in definitions.processes
        for step, roles in _unauthorised(process)
        for role in sorted(filter(find_role, roles))  # `unknown_role` reports the others
    ]


def _unauthorised(process: Process) -> Iterator[tuple[Element, set[str]]]:
    bodies = deciding_bodies(process)
    for step in process.elements.values():
        if step.id in bodies and step.user_task is not None and step.user_task.candidate_groups is not None:
            yield step, set(_ROLE.findall(step.user_task.candidate_groups.text)).difference(bodies[step.id])
        elif step.call is not None and step.call.process_id.text == "consultation":
            conveners = " ".join(one.source.text for one in step.inputs if one.target == "convener")
            yield step, set(_ROLE.findall(conveners)).difference(SIGNERS)
