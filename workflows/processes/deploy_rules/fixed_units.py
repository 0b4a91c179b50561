"""A step that is fixed to one unit, in a process that runs for all: that unit would do the work of every other."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Final

from engine import Problem, Rule, Severity
from workflows.organization.assignees import fixed_to_a_unit, runs_for_all_units

if TYPE_CHECKING:
    from engine import Definitions

UNIT_FIXED: Final = Rule(
    "unit_fixed",
    "This process runs for every unit, but this step always goes to one of them: it would do it for all the others.",
    "If that is intended, leave it. Otherwise, choose a role of the province or cluster and leave the unit empty, so "
    "that each does its own. Naming a unit does not limit a change to that unit.",
    Severity.WARNING,
)


def fixed_units(definitions: Definitions, resources: Mapping[str, bytes]) -> Sequence[Problem]:  # noqa: ARG001
    """Return the tasks that one unit would do for all (engine.DefinitionRule)."""
    return [
        UNIT_FIXED.problem(element_id=task.id, file=definitions.file, line=task.line)
        for process in definitions.processes
        if runs_for_all_units(process)
        for task in process.elements.values()
        if fixed_to_a_unit(task)
    ]
