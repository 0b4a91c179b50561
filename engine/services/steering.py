"""Keeps restricted actors from choosing who gets a task in an instance that others started.

A *steering variable* is one from which a diagram computes an assignee or candidates. See `Tenancy.guards_assignments`.
"""

from __future__ import annotations

from collections.abc import Mapping

from engine.errors import DecidedByOthers
from engine.execution import stepper
from engine.execution.rows import Columns
from engine.execution.tenants import isolated_starter
from engine.execution.transaction import Run
from engine.services.steering_variables import steering_results, steering_variables


def expect_no_steering(run: Run, variables: Mapping[str, object], wait: Columns | None = None) -> None:
    """Raise `DecidedByOthers` if a restricted actor changes a steering variable.

    Args:
        run: The instance.
        variables: The variables that the actor sends.
        wait: The row of the job or task whose result they are, if any.
    """
    if not (variables and _is_restricted(run)):
        return
    names = steering_variables(run, variables)
    if wait is not None:
        names = steering_results(run.deployed.process.elements[wait["element_id"]], names)
    _expect_unchanged(run, variables, names, wait)


def expect_no_steering_error(run: Run, variables: Mapping[str, object], job: Columns, code: str, message: str) -> None:
    """Check a job's BPMN error in the same way. It bypasses the task's output mappings, and events can store it."""
    if not _is_restricted(run):
        return
    written = dict(variables)
    for element in run.deployed.process.elements.values():
        for event in element.events:
            stored = ((event.code_variable, code), (event.message_variable, message))
            written.update({name: value for name, value in stored if name})
    _expect_unchanged(run, written, steering_variables(run, written), job)


def without_steering(run: Run, variables: Mapping[str, object]) -> dict[str, object]:
    """Remove steering variables from a tenant's message or signal. Its sender can no longer get an error."""
    names = steering_variables(run, variables) if variables and _is_guarded(run) else set()
    return {name: value for name, value in variables.items() if name not in names}


def _is_guarded(run: Run) -> bool:
    tenancy = run.tx.ports.tenancy
    return tenancy is not None and tenancy.guards_assignments and isolated_starter(run) is None


def _is_restricted(run: Run) -> bool:
    tenancy = run.tx.ports.tenancy
    return tenancy is not None and tenancy.restricts_author(run.tx.actor.id) and _is_guarded(run)


def _expect_unchanged(run: Run, variables: Mapping[str, object], names: set[str], wait: Columns | None) -> None:
    """Accept values that are already set, because many workers return all variables that they received."""
    if names.isdisjoint(variables):
        return
    wait_id, part = (None, "") if wait is None else (wait["wait_id"], wait["part"])
    current = stepper.visible_variables(run.tx, run.id, wait_id, part, definition_id=run.definition_id)
    if changed := sorted(name for name in names.intersection(variables) if variables[name] != current.get(name)):
        raise DecidedByOthers(
            f"The variable {changed[0]!r} chooses who does a step of this instance, so only a person may change it. "
            "Leave it out.",
            names=changed,
        )
