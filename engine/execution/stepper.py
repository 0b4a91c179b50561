"""The only driver of the interpreter: load a run's state, act, run to the next wait states, write what happened.

A step that fails leaves nothing behind: the interpreter is thrown away and what handlers wrote is undone. It is then
done again without the token that failed, which is parked where it failed and left to a job of its own; that job becomes
an incident when it fails for good. Where no token is to blame, or too many are, the act alone (a person's, a worker's,
a timer's) is done again with a budget of nothing, so that it is kept, and all that follows is left to a job.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Final

from sqlalchemy import bindparam, delete, insert, select, update

from engine import codec
from engine.execution import element_instances
from engine.execution.decisions import DecisionCalls
from engine.execution.effects import Sync
from engine.execution.handlers import HandlerCalls
from engine.execution.jobs import continue_later, continue_parked, settle_continuation, settle_parked
from engine.execution.tenants import handler_refusal, jobs_see_scope
from engine.execution.transaction import Run, Transaction
from engine.execution.working_days import lent_functions
from engine.interpreter.contract import ProcessState, StateChange, StepContext, StepFailed
from engine.interpreter.process import LoadedProcess
from engine.logs import EventLog
from engine.store import InstanceRow, StatePartRow, TaskRow
from engine.store.prepared import Prepared
from engine.store.task import OPEN as OPEN_TASK
from engine.views import Token

__all__ = [
    "Act",
    "LoadedProcess",
    "StepFailed",
    "advance",
    "attempts_at",
    "begin",
    "choices",
    "context_of",
    "handed_to_workers",
    "handler_facts",
    "is_waiting",
    "load_state",
    "note_loads",
    "read_variables",
    "refresh_element_instances",
    "save_state",
    "tokens",
    "visible_variables",
]

log = EventLog(__name__)

_P: Final = StatePartRow.__table__.c
_T: Final = TaskRow.__table__.c
_HEAD: Final = ""
_MOST_PARKED: Final = 10  # by one step, each found by a further attempt
_LOAD: Final = select(_P.part, _P.data).where(
    _P.instance_id == bindparam("run"), _P.part.in_(bindparam("parts", expanding=True))
)
_TASKS: Final = select(_T.id, _T.wait_id, _T.created_at).where(_T.instance_id == bindparam("run"), OPEN_TASK)
_LOAD_ONE: Final = Prepared(select(_P.data).where(_P.instance_id == bindparam("run"), _P.part == bindparam("name")))
_DEFINITION: Final = Prepared(
    select(InstanceRow.__table__.c.definition_id).where(InstanceRow.__table__.c.id == bindparam("run"))
)
_I: Final = InstanceRow.__table__.c
_FOR_WORKERS: Final = select(_I.definition_id, _I.business_key, _I.parent_id).where(_I.id == bindparam("run"))
_ADD: Final = Prepared(insert(StatePartRow))
_WRITE: Final = Prepared(
    update(StatePartRow)
    .where(_P.instance_id == bindparam("run"), _P.part == bindparam("name"))
    .values(data=bindparam("content"))
)
_REMOVE: Final = Prepared(delete(StatePartRow).where(_P.instance_id == bindparam("run"), _P.part == bindparam("name")))

Act = Callable[[LoadedProcess], None]


def begin(run: Run, variables: Mapping[str, object], *, start_element_id: str | None = None, keep: bool = True) -> None:
    """Start a run that has just been inserted, and run it to its first wait states.

    Raises:
        StepFailed: Not even its start can be made.
    """
    model = run.deployed.model

    def make(context: StepContext, _parts: ProcessState) -> LoadedProcess:
        return LoadedProcess.start(model, dict(variables), context, start_element_id=start_element_id)

    _step(_Step(run, make, submitted=variables), keep=keep)


def advance(
    run: Run,
    act: Act,
    *,
    part: str = _HEAD,
    submitted: Mapping[str, object] | None = None,
    handled: frozenset[str] = frozenset(),
    keep: bool = True,
    steps_before: int = 0,
    retried: str | None = None,
    kind: type[LoadedProcess] = LoadedProcess,
) -> None:
    """Do an act in a run and run it to its next wait states.

    Args:
        run: The locked instance.
        act: What happens, told to the interpreter.
        part: The state part that holds the token acted on.
        submitted: Variables that the command's own line of history holds.
        handled: Waits whose rows the command has closed.
        keep: Whether the act is kept, and what follows left to a job, when the whole step fails.
        steps_before: Automatic elements since the last wait state, in the transactions before.
        retried: The parked token that the act takes up: its failure is that of the step.
        kind: As what the run is taken up.

    Raises:
        StepFailed: The step fails, and with `keep` even the act alone.
    """
    model = run.deployed.model

    def make(context: StepContext, state: ProcessState) -> LoadedProcess:
        process = kind.load(model, state, context)
        act(process)
        return process

    _step(_Step(run, make, part, submitted or {}, handled, steps_before, retried), keep=keep)


def is_waiting(run: Run, wait_id: str, part: str) -> bool:
    """Tell whether something still waits under this id; nothing is written."""
    tx = run.tx
    state = load_state(tx, run.id, part)
    run.head = state.parts[_HEAD]
    return LoadedProcess.load(run.deployed.model, state, context_of(tx, HandlerCalls(tx, {}))).is_waiting(wait_id)


def visible_variables(
    tx: Transaction,
    run_id: int,
    wait_id: str | None = None,
    part: str = _HEAD,
    *,
    definition_id: int | None = None,
    head: bytes | None = None,
) -> dict[str, Any]:
    """Return what a wait sees, or without one the variables of the process scope; nothing is written.

    Args:
        tx: Where.
        run_id: Which run.
        wait_id: The wait, None for the process scope.
        part: The state part that holds it.
        definition_id: The run's version, where that is known; else it is asked for.
        head: The head of the run's state, where that is known; else it is asked for.
    """
    return dict(_look(tx, run_id, part, definition_id, head).variables(wait_id, part))


def handed_to_workers(tx: Transaction, run_id: int) -> tuple[str | None, Callable[[str], dict[str, Any] | None]]:
    """Return a run's business key, and what tells, by its wait, which variables a job has now; nothing is written."""
    row = tx.connection.execute(_FOR_WORKERS, {"run": run_id}).one()
    whole_scope = jobs_see_scope(tx, row.definition_id, row.parent_id)
    return row.business_key, partial(_look(tx, run_id, _HEAD, row.definition_id).handed_at, whole_scope=whole_scope)


def refresh_element_instances(run: Run) -> None:
    """Make the active element instances match a state that a migration or an undo has replaced."""
    if run.tx.config.element_instances:
        element_instances.replace_active(run, _look(run.tx, run.id, _HEAD, run.definition_id).active_elements())


def attempts_at(run: Run, wait_id: str) -> int:
    """Return how often the work at a wait or a parked token is tried: as its element says, else as anything else."""
    said = _look(run.tx, run.id, _HEAD, run.definition_id).attempts_of(wait_id.partition(":")[0])
    return run.tx.config.job_retries if said is None else max(1, said)


def waiting_at(tx: Transaction, definition_id: int, parts: Mapping[str, bytes]) -> list[str]:
    """Return the elements at which a state with all these parts waits, except for call activities."""
    state = ProcessState(dict(parts), parts.__getitem__, lambda names: {name: parts[name] for name in names})
    model = tx.models.get(tx.connection, definition_id).model
    process = LoadedProcess.load(model, state, context_of(tx, HandlerCalls(tx, {})))
    return [element for token, element, kind in process.tokens() if kind != "child" and not process.is_whole(token)]


def tokens(tx: Transaction, run_id: int, definition_id: int | None = None) -> list[Token]:
    """Return where a run stands; nothing is written."""
    process = _look(tx, run_id, _HEAD, definition_id)
    found = process.tokens()
    tasks = {task.wait_id: task for task in tx.connection.execute(_TASKS, {"run": run_id})}
    return [
        Token(
            id=token,
            element_id=element,
            since=tasks[token].created_at if token in tasks else None,
            kind=str(kind),
            items=process.items_of(token),
            whole=process.is_whole(token),
            task=str(tasks[token].id) if token in tasks else None,
        )
        for token, element, kind in found
    ]


def choices(tx: Transaction, run_id: int) -> list[tuple[str, str, tuple[str, ...], bool]]:
    """Return the ad-hoc sub-processes that run, what may be begun in each, and whether somebody may end it."""
    process = _look(tx, run_id, _HEAD)
    open_ended = process.may_conclude()
    return [(token, element, elements, token in open_ended) for token, element, elements in process.choices()]


def read_variables(text: str) -> dict[str, Any]:
    """Decode variables that a row holds."""
    found: dict[str, Any] = codec.loads(text)
    return found


def _look(
    tx: Transaction, run_id: int, part: str, definition_id: int | None = None, head: bytes | None = None
) -> LoadedProcess:
    if definition_id is None:
        definition_id = _DEFINITION.scalar(tx.connection, {"run": run_id})
    model = tx.models.get(tx.connection, definition_id).model
    return LoadedProcess.load(model, load_state(tx, run_id, part, head), context_of(tx, HandlerCalls(tx, {})))


@dataclass(slots=True)
class _Step:
    run: Run
    make: Callable[[StepContext, ProcessState], LoadedProcess]
    part: str = _HEAD
    submitted: Mapping[str, object] = field(default_factory=dict)
    handled: frozenset[str] = frozenset()
    steps_before: int = 0
    retried: str | None = None


def _step(step: _Step, *, keep: bool) -> None:
    config = step.run.tx.config
    if step.steps_before >= config.steps_without_wait:
        raise StepFailed(
            "",
            "step_limit",
            f"Expected a wait state within {config.steps_without_wait} elements, but met none: an endless loop.",
        )
    avoid: set[str] = set()
    while True:
        try:
            _attempt(step, config.step_budget, frozenset(avoid))
        except StepFailed as failure:
            facts = {"instance_id": step.run.id, "element_id": failure.element_id, "code": failure.code}
            if failure.token not in {None, step.retried, *avoid} and len(avoid) < _MOST_PARKED:
                log.info("token_parked", extra=facts)
                avoid.add(str(failure.token))
                continue
            if not keep:
                raise
            log.info("step_kept_alone", extra=facts)
            _attempt(step, 0)
        return


def _attempt(step: _Step, budget: int, avoid: frozenset[str] = frozenset()) -> None:
    run, tx = step.run, step.run.tx
    state = load_state(tx, run.id, step.part, run.head)
    loaded = note_loads(state)
    calls = HandlerCalls(tx, handler_facts(run), partial(handler_refusal, run))
    with calls:
        decisions = DecisionCalls(tx, run.definition_id)
        process = step.make(context_of(tx, calls, decisions, called=run.parent_id is not None), state)
        finished = process.run(budget, avoid)
        sync = Sync(tx, run, process.drain())
        sync.prepare(process.variables)
        change = None if sync.ended else process.change()  # the state of a run goes with its end
    run.head = None
    sync.write(submitted=step.submitted, handled=step.handled, was_all=process.had_one_token)
    if change is not None:
        save_state(tx, run.id, change, loaded)
        if not finished:
            continue_later(run, step.steps_before + budget)
        elif run.incidents:
            settle_continuation(run)
        before, after = process.parked_before, process.parked
        if before != after:
            changed = sorted(set(before) ^ set(after))
            element_instances.replace_active(run, process.active_elements(changed), among=changed)
            settle_parked(run, [token for token in before if token not in after])
            continue_parked(run, {token: process.attempts_of(token) for token in after if token not in before})


def load_state(tx: Transaction, run_id: int, part: str, head: bytes | None = None) -> ProcessState:
    """Read the head of a run's state and one part; others are read when they are asked for."""

    def load_parts(names: Sequence[str]) -> dict[str, bytes]:
        if len(names) == 1:
            (name,) = names
            data = _LOAD_ONE.scalar(tx.connection, {"run": run_id, "name": name})
            return {} if data is None else {name: bytes(data)}
        rows = tx.connection.execute(_LOAD, {"run": run_id, "parts": list(names)})
        return {row.part: bytes(row.data) for row in rows}

    parts = {_HEAD: bytes(head)} if head is not None else {}
    wanted = [name for name in dict.fromkeys((_HEAD, part)) if name not in parts]
    if wanted:
        parts |= load_parts(wanted)
    return ProcessState(parts, lambda name: load_parts([name])[name], load_parts)


def note_loads(state: ProcessState) -> dict[str, bytes]:
    """Note which parts the interpreter has asked for, as they stand in the store."""
    loaded = dict(state.parts)
    fetch = state.load_parts
    assert fetch is not None

    def load_parts(names: Sequence[str]) -> Mapping[str, bytes]:
        found = fetch(names)
        loaded.update(found)
        return found

    state.load_parts = load_parts
    state.load_part = lambda name: load_parts([name])[name]
    return loaded


def save_state(tx: Transaction, run_id: int, change: StateChange, loaded: Container[str]) -> None:
    """Write what has changed of a run's state; `loaded` are the parts that stand in the store."""
    for name in change.removed:
        _REMOVE.put(tx.connection, {"run": run_id, "name": name})
    fresh = []
    for name, data in change.written.items():
        if name in loaded:
            _WRITE.put(tx.connection, {"run": run_id, "name": name, "content": data})
        else:
            fresh.append({"instance_id": run_id, "part": name, "data": data})
    _ADD.put(tx.connection, *fresh)


def context_of(
    tx: Transaction, calls: HandlerCalls, decisions: DecisionCalls | None = None, *, called: bool = False
) -> StepContext:
    """Return what a step may use of the outside."""
    config = tx.config
    return StepContext(
        now=tx.now,
        has_handler=calls.has,
        call_handler=calls.call,
        call_decision=None if decisions is None else decisions.call,
        functions=lent_functions(tx.ports, lambda: tx.session),
        zone=config.zone,
        max_items=config.max_items,
        called=called,
    )


def handler_facts(run: Run) -> dict[str, Any]:
    """Return what a handler is told of the run it works in."""
    deployed = run.deployed
    return {
        "instance_id": str(run.id),
        "process_id": deployed.definition.key,
        "business_key": run.business_key,
        "process": deployed.process,
    }
