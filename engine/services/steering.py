"""Keeps restricted actors from choosing who gets a task in an instance that others started.

A *steering variable* is one from which a diagram computes an assignee or candidates. A restricted actor is one whom the
application confines to a tenant, such as an external system. See `Tenancy.guards_assignments`.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Final

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.errors import DecidedByOthers
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.rows import Columns
from saanphaen.engine.execution.steering_variables import steering_results, steering_variables, unset_sources
from saanphaen.engine.execution.tenants import isolated_starter
from saanphaen.engine.execution.transaction import LockedInstance

_CATCHES: Final = frozenset(
    {ElementKind.INTERMEDIATE_CATCH_EVENT, ElementKind.RECEIVE_TASK, ElementKind.BOUNDARY_EVENT}
)


def expect_no_steering(instance: LockedInstance, variables: Mapping[str, object], wait: Columns | None = None) -> None:
    """Raise `DecidedByOthers` if a restricted actor changes a steering variable.

    Args:
        instance: The instance.
        variables: The variables that the actor sends.
        wait: The row of the job or task whose result they are, if any.
    """
    if not _is_restricted(instance):
        return
    element = None if wait is None else instance.deployed.process.elements[wait["element_id"]]
    if element is None or not element.outputs:
        if variables:
            _expect_unchanged(instance, variables, steering_variables(instance, variables), wait)
        return
    names = steering_variables(instance, variables)
    if names and (missing := unset_sources(element, names, _current_variables(instance, wait))):
        raise DecidedByOthers(
            f"An output mapping uses {missing[0]!r} to choose who does a step of this instance. "
            "An administrator must set that variable first, or change the diagram.",
            names=missing,
        )
    _expect_unchanged(instance, variables, steering_results(element, names), wait)


def expect_no_steering_error(
    instance: LockedInstance, variables: Mapping[str, object], job: Columns, code: str, message: str
) -> None:
    """Check a job's BPMN error in the same way. It bypasses the task's output mappings, and events can store it."""
    if not _is_restricted(instance):
        return
    written = dict(variables)
    for element in instance.deployed.process.elements.values():
        for event in element.events:
            stored = ((event.code_variable, code), (event.message_variable, message))
            written.update({name: value for name, value in stored if name})
    _expect_unchanged(instance, written, steering_variables(instance, written), job)


def steering_variables_to_drop(
    instance: LockedInstance, element_ids: Collection[str], variables: Mapping[str, object]
) -> set[str]:
    """Return the steering variables to remove from a tenant's message or signal.

    They are dropped instead of rejected, because at delivery the sender can no longer receive an error.
    """
    if not (variables and _is_guarded(instance)):
        return set()
    names = steering_variables(instance, variables)
    ignored: set[str] = set()
    for element in map(instance.deployed.process.elements.get, element_ids):
        ignored |= steering_results(element, names) if element and element.kind in _CATCHES else names
    return ignored.intersection(variables)


def _is_guarded(instance: LockedInstance) -> bool:
    """Return whether assignments are protected in this instance. They are not if its root is isolated."""
    tenancy = instance.tx.ports.tenancy
    return tenancy is not None and tenancy.guards_assignments and isolated_starter(instance) is None


def _is_restricted(instance: LockedInstance) -> bool:
    tenancy = instance.tx.ports.tenancy
    return tenancy is not None and tenancy.restricts_author(instance.tx.actor.id) and _is_guarded(instance)


def _expect_unchanged(
    instance: LockedInstance, variables: Mapping[str, object], names: set[str], wait: Columns | None
) -> None:
    """Accept values that are already set, because many workers return all variables that they received."""
    if names.isdisjoint(variables):
        return
    current = _current_variables(instance, wait)
    changed = sorted(name for name in names.intersection(variables) if _differs(variables[name], current.get(name)))
    if changed:
        raise DecidedByOthers(
            f"The variable {changed[0]!r} chooses who does a step of this instance, so only a person may change it. "
            "Leave it out.",
            names=changed,
        )


def _current_variables(instance: LockedInstance, wait: Columns | None) -> Mapping[str, object]:
    wait_id, part = (None, "") if wait is None else (wait["wait_id"], wait["part"])
    return stepper.visible_variables(instance.tx, instance.id, wait_id, part, definition_id=instance.definition_id)


def _differs(sent: object, stored: object) -> bool:
    """Compare as FEEL does, in which 1 is not true."""
    if isinstance(sent, dict) and isinstance(stored, dict):
        return sent.keys() != stored.keys() or any(_differs(sent[name], stored[name]) for name in sent)
    if isinstance(sent, list) and isinstance(stored, list):
        return len(sent) != len(stored) or any(map(_differs, sent, stored))
    return sent != stored or isinstance(sent, bool) != isinstance(stored, bool)
