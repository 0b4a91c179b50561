"""The engine listener that applies the events of bound processes to their records.

A `Binding` links one kind of database record to the instances of a shipped process. A step can have an action, whose
effects update the record when its task opens, completes, is cancelled or is reopened.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any, Final

from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Actor, EventListener, InstanceState, InvalidArgument, UnitOfWork
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.process_listeners import dispatch_by_process, for_processes
from saanphaen.workflows.organization.assignees import FEATURE_PROCESSES
from saanphaen.workflows.processes.bindings.binding import STARTING_RECORD_KEY, ActionEffects, Binding, unit_variables
from saanphaen.workflows.processes.bindings.missing_steps import report_missing_steps
from saanphaen.workflows.processes.contracts import APPROVE, Action
from saanphaen.workflows.processes.final_steps import Dependent, FinalReason, built_on

_TASK_EVENTS: Final = (
    engine.events.TaskCreated,
    engine.events.TaskCompleted,
    engine.events.TaskCancelled,
    engine.events.TaskReopened,
    engine.events.TaskMigrated,
)
# The reason in the audit log: "Add the data that the new release uses to assign responsibility".
_ADOPTION_REASON: Final = "เพิ่มข้อมูลที่ระบบรุ่นใหม่ใช้กำหนดผู้รับผิดชอบ"
_Effect = Callable[[ActorContext, Any, Any], None]


def action_listener(bindings: Iterable[Binding[Any]]) -> EventListener:
    """Return the listener for these bindings. An error in an action rejects the command that caused the event."""
    return dispatch_by_process(
        *(for_processes(binding.contract.process_id)(partial(_handle, binding)) for binding in bindings)
    )


def _handle(binding: Binding[Any], session: Session, event: object, now: dt.datetime) -> None:
    if isinstance(event, engine.events.InstanceMigrated | engine.events.InstanceResumed):
        engine.before_commit(
            session, (binding, event.instance_id, "adopt"), partial(upgrade_case, binding, event.instance_id)
        )
    if not isinstance(event, (engine.events.InstanceStarted, engine.events.InstanceEnded, *_TASK_EVENTS)):
        return
    context = ActorContext(session, Actor.recorded(event.actor, event.capacity), now)
    if isinstance(event, engine.events.InstanceStarted):
        starting_binding, record = session.info.get(STARTING_RECORD_KEY, (None, None))
        if starting_binding and starting_binding.column is binding.column and event.parent_id is None:
            binding.link(session, record, event.instance_id)
    elif isinstance(event, engine.events.InstanceEnded):
        _handle_end(binding, context, event)
    else:
        action = binding.contract.action_at(engine.process_of(session, event), event.element_id)
        if action and isinstance(event, engine.events.TaskCompleted):
            _expect_one_outcome(action, event)
        _guard_reopening(binding, session, action, event)
        if effects := binding.effects.get(action):
            _run_effects(binding, context, event, _effects_of(effects, event))
        if binding.missing_prerequisite or binding.after_task_change:
            _review_later(binding, session, event.instance_id)


def _handle_end(binding: Binding[Any], context: ActorContext, event: engine.events.InstanceEnded) -> None:
    _run_effects(binding, context, event, [binding.ended])
    if not binding.can_resume:
        engine.make_final(context.session, FinalReason.RECORDED)
    if event.process_id in FEATURE_PROCESSES:
        _review_later(binding, context.session, event.instance_id)


def _guard_reopening(
    binding: Binding[Any], session: Session, action: Action | None, event: engine.events.TaskEvent
) -> None:
    """Make a completion final unless its effects can be undone, and refuse to reopen a task whose record is gone."""
    if effects := binding.effects.get(action):
        is_final = effects.is_final
    else:
        # Undoing an added step cancels the next action, which the record would take for the end of its case.
        reacts = any(other.cancelled for other in binding.effects.values())
        is_final = action is None and reacts and event.process_id in FEATURE_PROCESSES
    if isinstance(event, engine.events.TaskCompleted) and is_final:
        engine.make_final(session, FinalReason.RECORDED)
    elif isinstance(event, engine.events.TaskReopened) and event.completed_at:
        if is_final:  # An earlier release has kept a snapshot.
            raise engine.TaskFollowed(None, kind=str(FinalReason.RECORDED))
        if binding.can_resume and binding.find(session, event.instance_id) is None:
            raise built_on(Dependent.RECORD)


def _expect_one_outcome(action: Action, event: engine.events.TaskCompleted) -> None:
    """Refuse an outcome that the record would get but the diagram would not, because gateways read only variables."""
    variable = event.variables.get("outcome", APPROVE)
    if "outcome" in action.answers and event.outcome not in (None, variable):
        raise InvalidArgument(f"Expected the outcome {event.outcome!r} as the variable `outcome` too, but it differs.")


def _effects_of(effects: ActionEffects[Any], event: engine.events.TaskEvent) -> list[_Effect | None]:
    match event:
        case engine.events.TaskCreated():
            return [effects.opened]
        case engine.events.TaskCompleted():
            return [effects.completed]
        case engine.events.TaskCancelled():
            return [effects.cancelled]
        case engine.events.TaskReopened():
            return [effects.undone, effects.opened]
    return []


def _run_effects(
    binding: Binding[Any], context: ActorContext, event: engine.events.InstanceEvent, effects: list[_Effect | None]
) -> None:
    record = binding.find(context.session, event.instance_id) if any(effects) else None
    if record is None:
        return
    if binding.lock:
        binding.lock(context, record)
    for effect in filter(None, effects):
        effect(context, record, event)
    context.session.flush()


def _review_later(binding: Binding[Any], session: Session, instance_id: str) -> None:
    engine.before_commit(session, (binding, instance_id), partial(review_case, binding, instance_id))


def review_case(binding: Binding[Any], instance_id: str, uow: UnitOfWork) -> None:
    """Run the binding's callback for changed tasks, and open or close the incidents about missing steps."""
    record = binding.find(uow.session, instance_id)
    if record is None:
        return
    with uow.as_system():
        if binding.after_task_change:
            binding.after_task_change(uow, record)
        report_missing_steps(uow, binding, record)


def upgrade_case(binding: Binding[Any], instance_id: str, uow: UnitOfWork) -> None:
    """Give an instance of an earlier release the variables with which edited steps name their roles, and review it."""
    uow.instances.hold(instance_id)
    instance = uow.instances.get(instance_id)
    unit = instance.variables.get("unit")
    if instance.process_id in FEATURE_PROCESSES and instance.state is InstanceState.ACTIVE and isinstance(unit, str):
        lacking = {name: value for name, value in unit_variables(unit).items() if name not in instance.variables}
        if lacking:
            with uow.as_system():
                uow.instances.set_variables(instance_id, lacking, reason=_ADOPTION_REASON)
        review_case(binding, instance_id, uow)
