"""Protects decision steps, such as approvals, and their results from being bypassed or overwritten.

The application identifies these steps through its `Reserved` port. A decision's subject is what is decided on, such as
a document. A recording step is an automatic step that records a decision. `calls` are the IDs of the call activities
that lead to decision steps.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from saanphaen.engine.bpmn.bypassed_steps import Bypasses
from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.errors import DecidedByOthers
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.ports import Reserved


def expect_unprotected_variables(tx: Transaction, process: Process, names: Mapping[str, object]) -> None:
    """Reject a write to variables that hold a decision's result or identify its subject.

    Raises:
        DecidedByOthers: One of the variables is protected.
    """
    if tx.ports.reserved is not None and (step := find_step_owning_variables(tx.ports.reserved, process, names)):
        raise DecidedByOthers(element_id=step, names=sorted(names))
    if tx.ports.reserved is not None and (subjects := find_subject_variables(tx.ports.reserved, process, names)):
        message = f"Expected variables that are free, but {subjects[0]} says what others decide on; send the run back."
        raise DecidedByOthers(message, names=subjects)


def expect_ordinary_task(tx: Transaction, definition_id: int, element_id: str) -> None:
    """Reject an action of the default actor on a task that makes or sends out a decision.

    Raises:
        DecidedByOthers: The task needs a person.
    """
    if (reserved := tx.ports.reserved) is None:
        return
    process = tx.models.get(tx.connection, definition_id).process
    if element_id in reserved.steps(process) or any(
        element_id in step_ids for step_ids in reserved.records(process).values()
    ):
        message = f"Expected a person with the authority to decide at {element_id!r}, but got no actor; pass `actor`."
        raise DecidedByOthers(message, element_id=element_id)


def protected_variables_at(instance: LockedInstance, element_id: str) -> frozenset[str]:
    """Return the variables that data sent to an element must not set, as they hold other steps' decisions."""
    if (reserved := instance.tx.ports.reserved) is None:
        return frozenset()
    process = instance.deployed.process
    protected_by_element = instance.deployed.protected
    if element_id not in protected_by_element:
        element = process.elements[element_id]
        # Output mappings keep submitted variables out of the process, unless `brings_all` is set.
        steps = reserved.steps(process) if element.brings_all or not element.outputs else {}
        names = frozenset(name for written in steps.values() for name in written)
        protected_by_element[element_id] = names.difference(steps.get(element_id, ()))
    return protected_by_element[element_id]


def expect_no_decision(instance: LockedInstance, element_id: str, variables: Mapping[str, object]) -> None:
    """Raise `DecidedByOthers` if a task's variables would overwrite the result of another step's decision."""
    if names := protected_variables_at(instance, element_id).intersection(variables):
        raise DecidedByOthers(element_id=element_id, names=sorted(names))


def without_decision_results(
    instance: LockedInstance, elements: Collection[str], variables: Mapping[str, object]
) -> dict[str, object]:
    """Remove decision results from a message or signal. It is delivered later, so its sender cannot get an error."""
    protected = {name for element_id in elements for name in protected_variables_at(instance, element_id)}
    return {name: value for name, value in variables.items() if name not in protected}


def find_subject_variables(reserved: Reserved, process: Process, names: Mapping[str, object]) -> list[str]:
    """Return the names among `names` that identify the subject of a decision."""
    return [name for name in names if name.partition(".")[0] in reserved.subjects(process)]


def mandatory_steps(reserved: Reserved, process: Process, calls: Sequence[str]) -> list[str]:
    """Return the steps that a token must not be moved past: decision steps, required steps and `calls`."""
    return list(dict.fromkeys([*reserved.steps(process), *reserved.required(process), *calls]))


def is_legal_basis(text: str) -> bool:
    """Return whether a text can name the law or rule by which a mandatory step is skipped."""
    return any(character.isalpha() for character in text)


def find_bypassed_step(
    reserved: Reserved, process: Process, calls: Sequence[str], move: tuple[str, str], visited: Collection[str]
) -> str | None:
    """Return a mandatory step that a token would bypass in a (source, target) move, or None."""
    bypasses = Bypasses(process)
    required = list(dict.fromkeys([*reserved.required(process), *calls]))
    stops = mandatory_steps(reserved, process, calls)
    return bypasses.find_bypassed_stop(*move, stops, visited) or bypasses.find_unvisited_stop_on_path(
        *move, required, visited
    )


def find_decisions_recorded_without_step(reserved: Reserved, process: Process, to: str) -> Iterator[str]:
    """Yield the decision steps that a token placed at `to` could skip and still have their decision recorded."""
    bypasses = Bypasses(process)
    for recording_step, decision_steps in reserved.records(process).items():
        if bypasses.opens_path_without_stops(to, recording_step, decision_steps):
            yield next(iter(decision_steps))


def find_step_owning_variables(reserved: Reserved, process: Process, names: Mapping[str, object]) -> str:
    """Return the decision step that alone may write one of these variables, or an empty string."""
    roots = {name.partition(".")[0] for name in names}
    return next((step for step, written in reserved.steps(process).items() if not roots.isdisjoint(written)), "")
