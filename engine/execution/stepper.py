"""Drives the interpreter: loads an instance, applies an action, runs it and stores the effects.

One such pass is a step. It ends when every token has reached a wait, such as a user task or timer, or when it has run
the number of elements that its budget allows. In the SQL statements, `instance` is the instance's ID.

No other module drives the interpreter. A failed step leaves no changes, because the interpreter is discarded and the
handlers' writes are rolled back. The step is then repeated without the token that failed. That token is "parked" at the
failing element and gets its own retry job, which creates an incident when its attempts run out. A token whose work is
postponed (`CallAgain`) is parked in the same way, but its step succeeds and only the worker runs its job.

If no single token caused the failure, or too many tokens fail, only the action (of a person, a worker or a timer) is
repeated, with a step budget of zero. This preserves the action and leaves everything after it to a job.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Final

from sqlalchemy import bindparam, delete, insert, select, update

from saanphaen.engine import codec
from saanphaen.engine.execution import element_instances
from saanphaen.engine.execution.completion_journal import AUTOMATIC_STEP
from saanphaen.engine.execution.decisions import DecisionCalls
from saanphaen.engine.execution.effects import EffectWriter
from saanphaen.engine.execution.handlers import HandlerCalls
from saanphaen.engine.execution.jobs import (
    close_continuation_job,
    close_token_retries,
    continue_later,
    schedule_token_retries,
)
from saanphaen.engine.execution.tenants import handler_refusal, jobs_see_scope
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.execution.working_days import working_day_functions
from saanphaen.engine.interpreter.contract import FailedVariables, ProcessState, StateChange, StepContext, StepFailed
from saanphaen.engine.interpreter.process import LoadedProcess
from saanphaen.engine.interpreter.state_codec import read_process_variables
from saanphaen.engine.logs import EventLog
from saanphaen.engine.store import InstanceRow, StatePartRow, TaskRow
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.store.task import OPEN as OPEN_TASK
from saanphaen.engine.views import Token

__all__ = [
    "FailedVariables",
    "LoadedProcess",
    "StepAction",
    "StepFailed",
    "advance",
    "attempts_at",
    "begin",
    "choices",
    "handler_facts",
    "is_waiting",
    "load_for_workers",
    "load_state",
    "make_step_context",
    "read_variables",
    "refresh_element_instances",
    "save_state",
    "saved_variables",
    "tokens",
    "track_loaded_parts",
    "visible_variables",
]

log = EventLog(__name__)

_STATE_PART: Final = StatePartRow.__table__.c
_TASK: Final = TaskRow.__table__.c
# An instance's state is stored in named parts. This is the name of the head part, which is always loaded.
_HEAD: Final = ""
_MAX_PARKED_TOKENS: Final = 10  # The limit per step. Finding each failing token takes one more attempt.
_LOAD: Final = select(_STATE_PART.part, _STATE_PART.data).where(
    _STATE_PART.instance_id == bindparam("run"), _STATE_PART.part.in_(bindparam("parts", expanding=True))
)
_TASKS: Final = select(_TASK.id, _TASK.wait_id, _TASK.created_at).where(
    _TASK.instance_id == bindparam("run"), OPEN_TASK
)
_LOAD_STATE_PART: Final = Prepared(
    select(_STATE_PART.data).where(_STATE_PART.instance_id == bindparam("run"), _STATE_PART.part == bindparam("name"))
)
_DEFINITION: Final = Prepared(
    select(InstanceRow.__table__.c.definition_id).where(InstanceRow.__table__.c.id == bindparam("run"))
)
_INSTANCE: Final = InstanceRow.__table__.c
_FOR_WORKERS: Final = select(_INSTANCE.definition_id, _INSTANCE.business_key, _INSTANCE.parent_id).where(
    _INSTANCE.id == bindparam("run")
)
_ADD: Final = Prepared(insert(StatePartRow))
_WRITE: Final = Prepared(
    update(StatePartRow)
    .where(_STATE_PART.instance_id == bindparam("run"), _STATE_PART.part == bindparam("name"))
    .values(data=bindparam("content"))
)
_REMOVE: Final = Prepared(
    delete(StatePartRow).where(_STATE_PART.instance_id == bindparam("run"), _STATE_PART.part == bindparam("name"))
)

StepAction = Callable[[LoadedProcess], None]


def begin(
    instance: LockedInstance,
    variables: Mapping[str, object],
    *,
    start_element_id: str | None = None,
    defer_on_failure: bool = True,
    failed: FailedVariables | None = None,
) -> None:
    """Start a newly inserted instance, and run it to its first wait states.

    Raises:
        StepFailed: The instance cannot be started at all.
    """
    model = instance.deployed.model

    def create_process(context: StepContext, _parts: ProcessState) -> LoadedProcess:
        return LoadedProcess.start(model, dict(variables), context, start_element_id=start_element_id, failed=failed)

    _run_step(_Step(instance, create_process, submitted=variables, is_first=True), defer_on_failure=defer_on_failure)


def advance(
    instance: LockedInstance,
    action: StepAction,
    *,
    part: str = _HEAD,
    submitted: Mapping[str, object] | None = None,
    handled: frozenset[str] = frozenset(),
    defer_on_failure: bool = True,
    steps_before: int = 0,
    retried: str | None = None,
    process_class: type[LoadedProcess] = LoadedProcess,
) -> None:
    """Apply an action to an instance, and run the instance to its next wait states.

    Args:
        instance: The locked instance.
        action: A function that applies the action to the loaded process.
        part: The state part that holds the token acted on.
        submitted: The variables that the command's own audit entry already contains.
        handled: Waits whose rows the command has closed.
        defer_on_failure: Whether to preserve the action and leave the rest to a job if the whole step fails.
        steps_before: The number of automatic elements that earlier transactions ran since the last wait state.
        retried: The parked token that the action retries. If it fails again, the step fails.
        process_class: The interpreter class that loads the instance.

    Raises:
        StepFailed: The step fails. With `defer_on_failure`, this is raised only if the action alone also fails.
    """
    model = instance.deployed.model

    def create_process(context: StepContext, state: ProcessState) -> LoadedProcess:
        process = process_class.load(model, state, context)
        action(process)
        return process

    step = _Step(
        instance,
        create_process,
        part=part,
        submitted=submitted or {},
        handled=handled,
        steps_before=steps_before,
        retried=retried,
    )
    _run_step(step, defer_on_failure=defer_on_failure)


def is_waiting(instance: LockedInstance, wait_id: str, part: str) -> bool:
    """Return whether the wait with this ID is still open. Nothing is written."""
    tx = instance.tx
    state = load_state(tx, instance.id, part)
    instance.state_head = state.parts[_HEAD]
    return LoadedProcess.load(instance.deployed.model, state, make_step_context(tx, HandlerCalls(tx, {}))).is_waiting(
        wait_id
    )


def visible_variables(
    tx: Transaction,
    instance_id: int,
    wait_id: str | None = None,
    part: str = _HEAD,
    *,
    definition_id: int | None = None,
    head: bytes | None = None,
) -> dict[str, Any]:
    """Return the variables that are visible at a wait, or in the process scope. Nothing is written.

    Args:
        tx: The current transaction.
        instance_id: The instance to read.
        wait_id: The wait, None for the process scope.
        part: The state part that contains the wait.
        definition_id: The instance's process version. It is queried if omitted.
        head: The head part of the instance's state. It is queried if omitted.
    """
    return dict(_load_for_reading(tx, instance_id, part, definition_id, head).variables(wait_id, part))


def saved_variables(instance: LockedInstance) -> dict[str, Any]:
    """Return the process variables that a step has just saved, without loading the instance's tokens."""
    return read_process_variables(load_state(instance.tx, instance.id, _HEAD, instance.state_head))


def load_for_workers(tx: Transaction, instance_id: int) -> tuple[str | None, Callable[[str], dict[str, Any] | None]]:
    """Return an instance's business key, and a function from a job's wait ID to its current variables."""
    row = tx.connection.execute(_FOR_WORKERS, {"run": instance_id}).one()
    whole_scope = jobs_see_scope(tx, row.definition_id, row.parent_id)
    return row.business_key, partial(
        _load_for_reading(tx, instance_id, _HEAD, row.definition_id).job_variables, whole_scope=whole_scope
    )


def refresh_element_instances(instance: LockedInstance) -> None:
    """Make the active element instances match a state that a migration or an undo has replaced."""
    if instance.tx.config.element_instances:
        process = _load_for_reading(instance.tx, instance.id, _HEAD, instance.definition_id, instance.state_head)
        element_instances.replace_active(instance, process.active_elements())


def attempts_at(instance: LockedInstance, wait_id: str) -> int:
    """Return the number of attempts for a wait or parked token, from its element or else the engine's default."""
    attempts = _load_for_reading(instance.tx, instance.id, _HEAD, instance.definition_id).attempts_of(
        wait_id.partition(":")[0]
    )
    return instance.tx.config.job_retries if attempts is None else max(1, attempts)


def waiting_at(tx: Transaction, definition_id: int, parts: Mapping[str, bytes]) -> list[str]:
    """Return the elements at which a state with all these parts waits, except for call activities."""
    state = ProcessState(dict(parts), parts.__getitem__, lambda names: {name: parts[name] for name in names})
    model = tx.models.get(tx.connection, definition_id).model
    process = LoadedProcess.load(model, state, make_step_context(tx, HandlerCalls(tx, {})))
    return [element for token, element, kind in process.tokens() if kind != "child" and not process.is_whole(token)]


def tokens(tx: Transaction, instance_id: int, definition_id: int | None = None) -> list[Token]:
    """Return the current tokens of an instance. Nothing is written."""
    process = _load_for_reading(tx, instance_id, _HEAD, definition_id)
    positions = process.tokens()
    tasks = {task.wait_id: task for task in tx.connection.execute(_TASKS, {"run": instance_id})}
    return [
        Token(
            id=token,
            element_id=element,
            since=tasks[token].created_at if token in tasks else None,
            kind=str(kind),
            items=process.items_of(token),
            # `whole` marks the token that wraps all repetitions of an activity.
            whole=process.is_whole(token),
            task=str(tasks[token].id) if token in tasks else None,
        )
        for token, element, kind in positions
    ]


def choices(tx: Transaction, instance_id: int) -> list[tuple[str, str, tuple[str, ...], bool]]:
    """Return the active ad-hoc sub-processes, each with its startable elements and whether a user may end it."""
    process = _load_for_reading(tx, instance_id, _HEAD)
    open_ended = process.may_conclude()
    return [(token, element, elements, token in open_ended) for token, element, elements in process.choices()]


def read_variables(text: str) -> dict[str, Any]:
    """Decode variables that a row holds."""
    variables: dict[str, Any] = codec.loads(text)
    return variables


def _load_for_reading(
    tx: Transaction, instance_id: int, part: str, definition_id: int | None = None, head: bytes | None = None
) -> LoadedProcess:
    if definition_id is None:
        definition_id = _DEFINITION.scalar(tx.connection, {"run": instance_id})
    model = tx.models.get(tx.connection, definition_id).model
    return LoadedProcess.load(
        model, load_state(tx, instance_id, part, head), make_step_context(tx, HandlerCalls(tx, {}))
    )


@dataclass(slots=True)
class _Step:
    """The arguments of one step (see `advance`), with a function that loads the process and acts on it."""

    instance: LockedInstance
    create_process: Callable[[StepContext, ProcessState], LoadedProcess]
    part: str = _HEAD
    submitted: Mapping[str, object] = field(default_factory=dict)
    handled: frozenset[str] = frozenset()
    steps_before: int = 0
    retried: str | None = None
    is_first: bool = False  # A new instance has no stored state to load.


def _run_step(step: _Step, *, defer_on_failure: bool) -> None:
    """Attempt a step repeatedly, parking one more failed token each time, as the module docstring describes."""
    config = step.instance.tx.config
    if step.steps_before >= config.steps_without_wait:
        raise StepFailed(
            "",
            "step_limit",
            f"Expected a wait state within {config.steps_without_wait} elements, but met none: an endless loop.",
        )
    parked_tokens: set[str] = set()
    while True:
        try:
            _attempt(step, config.step_budget, frozenset(parked_tokens))
        except StepFailed as failure:
            facts = {"instance_id": step.instance.id, "element_id": failure.element_id, "code": failure.code}
            if failure.token not in {None, step.retried, *parked_tokens} and len(parked_tokens) < _MAX_PARKED_TOKENS:
                log.info("token_parked", extra=facts)
                parked_tokens.add(str(failure.token))
                continue
            if not defer_on_failure:
                raise
            log.info("step_kept_alone", extra=facts)
            _attempt(step, 0)
        return


def _attempt(step: _Step, budget: int, avoid: frozenset[str] = frozenset()) -> None:
    """Run a step once, for at most `budget` elements, and store the result. Tokens in `avoid` are parked."""
    instance = step.instance
    tx = step.instance.tx
    state = ProcessState({}) if step.is_first else load_state(tx, instance.id, step.part, instance.state_head)
    loaded = {} if step.is_first else track_loaded_parts(state)
    calls = HandlerCalls(tx, handler_facts(instance), partial(handler_refusal, instance))
    with calls:
        decisions = DecisionCalls(tx, instance.definition_id)
        process = step.create_process(
            make_step_context(tx, calls, decisions, has_parent=instance.parent_id is not None), state
        )
        finished = process.run(budget, avoid)
        writer = EffectWriter(tx, instance, process.drain())
        writer.prepare(process.variables)
        change = None if writer.ended else process.change()  # An ended instance keeps no state.
    instance.state_head = None
    if tx.journal is not None:
        if change is not None and (not finished or process.postponed or process.parked != process.parked_before):
            tx.journal.make_final(AUTOMATIC_STEP)
        tx.journal.note_step(instance, writer, loaded, change, had_one_token=process.had_one_token)
    writer.write(submitted=step.submitted, handled=step.handled, had_one_token=process.had_one_token)
    if change is not None:
        save_state(instance, change, loaded)
        if not finished:
            continue_later(instance, step.steps_before + budget)
        elif instance.incidents:
            close_continuation_job(instance)
        if process.postponed or process.parked != process.parked_before:
            _schedule_parked_tokens(instance, process)


def _schedule_parked_tokens(instance: LockedInstance, process: LoadedProcess) -> None:
    """Give each newly parked token a job. Close the jobs of tokens that have moved on or are postponed again."""
    before = set(process.parked_before)
    after = set(process.parked)
    postponed = process.postponed
    if changed := sorted(before ^ after):
        element_instances.replace_active(instance, process.active_elements(changed), only_tokens=changed)
    close_token_retries(
        instance, [token for token in process.parked_before if token not in after or token in postponed]
    )
    failed = [token for token in process.parked if token not in before and token not in postponed]
    schedule_token_retries(instance, {token: process.attempts_of(token) for token in failed})
    schedule_token_retries(instance, {token: process.attempts_of(token) for token in postponed}, for_worker=True)


def load_state(tx: Transaction, instance_id: int, part: str, head: bytes | None = None) -> ProcessState:
    """Load the head part of an instance's state and one other part. The remaining parts are loaded on demand."""

    def load_parts(names: Sequence[str]) -> dict[str, bytes]:
        if len(names) == 1:
            (name,) = names
            data = _LOAD_STATE_PART.scalar(tx.connection, {"run": instance_id, "name": name})
            return {} if data is None else {name: bytes(data)}
        rows = tx.connection.execute(_LOAD, {"run": instance_id, "parts": list(names)})
        return {row.part: bytes(row.data) for row in rows}

    parts = {_HEAD: bytes(head)} if head is not None else {}
    missing_names = [name for name in dict.fromkeys((_HEAD, part)) if name not in parts]
    if missing_names:
        parts |= load_parts(missing_names)
    return ProcessState(parts, lambda name: load_parts([name])[name], load_parts)


def track_loaded_parts(state: ProcessState) -> dict[str, bytes]:
    """Return a dictionary that collects the stored content of every state part that the interpreter loads."""
    loaded = dict(state.parts)
    fetch = state.load_parts
    assert fetch is not None

    def load_parts(names: Sequence[str]) -> Mapping[str, bytes]:
        parts = fetch(names)
        loaded.update(parts)
        return parts

    state.load_parts = load_parts
    state.load_part = lambda name: load_parts([name])[name]
    return loaded


def save_state(instance: LockedInstance, change: StateChange, loaded: Container[str]) -> None:
    """Write the changed parts of an instance's state. `loaded` names the parts that already have a row."""
    tx = instance.tx
    instance.state_head = change.written.get(_HEAD)
    for name in change.removed:
        _REMOVE.put(tx.connection, {"run": instance.id, "name": name})
    new_rows = []
    for name, data in change.written.items():
        if name in loaded:
            _WRITE.put(tx.connection, {"run": instance.id, "name": name, "content": data})
        else:
            new_rows.append({"instance_id": instance.id, "part": name, "data": data})
    _ADD.put(tx.connection, *new_rows)


def make_step_context(
    tx: Transaction, calls: HandlerCalls, decisions: DecisionCalls | None = None, *, has_parent: bool = False
) -> StepContext:
    """Return the time, handlers, decisions and settings that the interpreter can use during a step."""
    config = tx.config
    return StepContext(
        now=tx.now,
        has_handler=calls.has_handler,
        call_handler=calls.call,
        call_decision=None if decisions is None else decisions.call,
        functions=working_day_functions(tx.ports, lambda: tx.session),
        zone=config.zone,
        max_items=config.max_items,
        repeated_sends=config.repeated_sends,
        called=has_parent,
    )


def handler_facts(instance: LockedInstance) -> dict[str, Any]:
    """Return the details of an instance that its handlers receive."""
    deployed = instance.deployed
    return {
        "instance_id": str(instance.id),
        "process_id": deployed.definition.key,
        "business_key": instance.business_key,
        "process": deployed.process,
    }
