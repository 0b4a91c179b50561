"""Finds the approvals of a request that an administrator's repair or migration took the place of."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Final

from saanphaen.engine import SYSTEM, Element, NotFound, ProcessNotFound, RepairAct
from saanphaen.workflows.core.form_values import mapping, rows
from saanphaen.workflows.organization.form_fields import fields_of, is_outcome_field
from saanphaen.workflows.processes.repairs.bypassed_steps import bypassed_steps
from saanphaen.workflows.processes.requests.events import COMPLETED, MIGRATED, REPAIRED, Event
from saanphaen.workflows.processes.rounds import WITHOUT_DECISION, runs_side_by_side
from saanphaen.workflows.processes.stances import Stance

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_OBJECTIONS: Final = (Stance.NO, Stance.BACK)


def skipped_approvals(read: UnitOfWork, events: Sequence[Event]) -> Iterator[Event]:
    """Yield each administrator's entry once for every approval that it skipped and that nobody has decided since.

    The approval is the `element` of the yielded entry. It is a task with a choice of outcomes, or a sub-process or call
    that holds one.
    """
    for index, event in enumerate(events):
        if event.kind not in {REPAIRED, MIGRATED} or event.actor == SYSTEM.id:
            continue
        skips = _skips_of_repair(event, events[:index]) if event.kind == REPAIRED else _skips_of_migration(read, event)
        for skip in skips:
            is_approval = skip.element is not None and _holds_decision(read, skip.definition_id, skip.element, ())
            if is_approval and not _is_decided_since(skip, events[index + 1 :]):
                yield skip


def _skips_of_repair(repair: Event, earlier: Sequence[Event]) -> Iterator[Event]:
    """Yield the steps that a repair bypassed, and those whose objection it replaced by correcting their result."""
    elements = repair.process.elements
    yield from (repair._replace(element=elements[step]) for step in bypassed_steps(repair.process, repair.details))
    corrections = (step for step in rows(repair.details.get("steps")) if step.get("act") == RepairAct.SET)
    corrected = {name: value for step in corrections for name, value in mapping(step.get("variables")).items()}
    decisions = {
        event.element.id: (event.element, event)
        for event in earlier
        if event.instance_id == repair.instance_id and event.element is not None and event.stance is not None
    }
    for step, decision in decisions.values():
        results = {output.target.partition(".")[0] for output in step.outputs} or {"outcome"}
        outcomes = (mapping(corrected[name]).get("outcome", corrected[name]) for name in results & corrected.keys())
        if decision.stance in _OBJECTIONS and any(outcome != decision.details.get("outcome") for outcome in outcomes):
            yield repair._replace(element=step)


def _skips_of_migration(read: UnitOfWork, migration: Event) -> Iterator[Event]:
    """Yield the steps that a migration skipped. One whose removal ended the case exists only in the earlier version."""
    skipped: Any = migration.details.get("skipped", ())
    for step_id, _name in skipped:
        skip = migration
        if step_id not in skip.process.elements:
            for version in read.deployments.find(process_id=migration.process.id):
                if version.version == migration.details.get("from"):
                    skip = migration._replace(definition_id=version.id, process=read.deployments.process(version.id))
        yield skip._replace(element=skip.process.elements.get(step_id))


def _holds_decision(read: UnitOfWork, definition_id: int, step: Element, callers: tuple[int, ...]) -> bool:
    if step.user_task is not None:
        with suppress(NotFound):
            form = mapping(json.loads(read.deployments.form(definition_id, step.user_task.form_id or "")))
            options = (rows(field.get("values")) for field in fields_of(form) if is_outcome_field(field))
            return any(option.get("value") not in WITHOUT_DECISION for values in options for option in values)
        return False
    scope = step.id
    if step.call is not None:
        try:
            callee = read.deployments.latest(step.call.process_id.text.strip())
        except ProcessNotFound:  # An expression chooses the process, which may be any.
            return True
        if callee.id in callers:
            return False
        definition_id, scope, callers = callee.id, callee.key, (*callers, callee.id)
    process = read.deployments.process(definition_id)
    inner_steps = (process.elements[child] for child in process.children.get(scope, ()))
    return any(_holds_decision(read, definition_id, inner, callers) for inner in inner_steps)


def _is_decided_since(skip: Event, later: Sequence[Event]) -> bool:
    """Return whether a skipped step was done afterwards. For one item of several, that takes a new round."""
    path = [place.element.id for place in skip.places]
    is_in_new_round = not runs_side_by_side(skip.process, path[-1])
    for event in later:
        repeats = any(step.get("act") == RepairAct.REPEAT for step in rows(event.details.get("steps")))
        is_at_step = event.kind == COMPLETED and [place.element.id for place in event.places][: len(path)] == path
        if is_at_step and is_in_new_round and not event.is_withdrawn:
            return True
        is_in_new_round = is_in_new_round or repeats or event.stance is Stance.BACK
    return False
