"""Records each request, its tasks and the people and positions that get a part in it, as the case runs."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Text, bindparam, literal, select, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import EngineTables
from saanphaen.workflows.core import form_values
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.assignees import choosing_positions, first_steps, is_standalone
from saanphaen.workflows.organization.form_fields import fields_of, is_outcome_field
from saanphaen.workflows.organization.positions.capacities import capacities_of, names_of_people, split_capacity
from saanphaen.workflows.organization.requests.models import RequestReader, RequestRow, RequestTask
from saanphaen.workflows.organization.requests.readers import (
    Request,
    belongs_to_position,
    find_request,
    forget_requests,
    offered_positions,
    prefetch_request,
)
from saanphaen.workflows.organization.safeguards.excluded_people import has_exclusions

if TYPE_CHECKING:
    from saanphaen.engine import Process, Task, UnitOfWork

_TASK: Final = EngineTables.tasks.c
_INSTANCE: Final = EngineTables.instances.c
_HISTORY: Final = EngineTables.history.c
_DEFINITION: Final = EngineTables.definitions.c
_BUNDLE_FILE: Final = EngineTables.bundle_files.c
_RESOURCE: Final = EngineTables.resources.c
_APPROVAL_OUTCOMES: Final = frozenset({"approve", "agree", "reject", "return"})


@dataclass(frozen=True, slots=True)
class Start:
    """Who started a case, in which capacity and when."""

    instance_id: str
    actor: str
    capacity: str
    at: dt.datetime


class RequestTracker:
    """Records what each event means for the readers of a request. Implements `engine.EventListener`."""

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Handle an event of an office's own process."""
        if not isinstance(event, engine.events.InstanceEvent) or event.process_id in SHIPPED:
            return
        process = engine.process_of(session, event)
        if isinstance(event, engine.events.InstanceStarted) and event.parent_id is None:
            start = Start(event.instance_id, event.actor, event.capacity, now)
            record_start(session, process, start)
        elif isinstance(event, engine.events.InstanceMigrated):
            _record_migration(session, event.instance_id, process)
        elif isinstance(event, engine.events.TaskEvent) and (request := find_request(session, event.instance_id)):
            _record_task_event(session, request, event, now)
        if any(process.elements[scope].ad_hoc for scope in process.children if scope in process.elements):
            follow_up = partial(record_optional_work, instance_id=event.instance_id)
            engine.before_commit(session, (__name__, event.instance_id), follow_up)

    def ask_of(self, session: Session, task_id: int) -> None:
        """Prefetch a task's request before the task ends (`engine.AsksOfTasks`)."""
        prefetch_request(session, task_id)


def _record_migration(session: Session, instance_id: str, process: Process) -> None:
    request = find_request(session, instance_id)
    is_personal = not belongs_to_position(process)
    if request is not None and request.id == instance_id and request.is_personal != is_personal:
        session.connection().execute(update(RequestRow).filter_by(id=int(instance_id)).values(is_personal=is_personal))
        forget_requests(session)


def _record_task_event(session: Session, request: Request, event: engine.events.TaskEvent, now: dt.datetime) -> None:
    if isinstance(event, engine.events.TaskCreated | engine.events.TaskMigrated):
        record_task(session, request, engine.process_of(session, event), event, now)
    elif isinstance(event, engine.events.TaskOffered):
        record_offer(session, request.id, event.task_id, event.further_groups)
    elif isinstance(event, engine.events.TaskClaimed | engine.events.TaskAssigned):
        add_readers(session, request.id, people=[event.assignee])
    elif isinstance(event, engine.events.TaskCompleted):
        add_readers(session, request.id, people=[event.actor])


def record_start(session: Session, process: Process, start: Start) -> None:
    """Record a case as a request, if a person started it in an office's own process."""
    if not is_standalone(process) or not names_of_people(session, [start.actor]):
        return
    position = split_capacity(start.capacity)[0] or next(
        (holder.position for holder in capacities_of(session, start.actor, start.at)), ""
    )
    row = _insert(session, RequestRow).values(
        id=int(start.instance_id),
        requester=start.actor,
        position=position,
        is_personal=not belongs_to_position(process),
    )
    session.connection().execute(row.on_conflict_do_nothing())
    forget_requests(session)


def record_task(
    session: Session, request: Request, process: Process, task: Task | engine.events.TaskEvent, at: dt.datetime
) -> None:
    """Record a task that opened at a moment. Its candidates become readers, unless it is the requester's own."""
    task_id = task.task_id if isinstance(task, engine.events.TaskEvent) else task.id
    is_requesters = _is_requesters(session, request, process, task, at)
    positions = frozenset(task.candidate_groups)
    if not is_requesters and _is_kept_from_colleagues(session, request, process, task):
        positions = offered_positions(request, positions)
        is_requesters = not positions and {task.assignee, *task.candidate_users} <= {None, request.requester}
    row = _insert(session, RequestTask).values(
        task_id=int(task_id), request_id=int(request.id), is_requesters=is_requesters
    )
    upsert = row.on_conflict_do_update(
        index_elements=["task_id"],
        set_={"is_requesters": is_requesters},
        where=RequestTask.is_requesters != is_requesters,
    )
    has_changed = session.connection().execute(upsert.returning(RequestTask.task_id)).first() is not None
    if not is_requesters and (has_changed or not _keeps_its_people(task)):
        add_readers(session, request.id, people=[task.assignee, *task.candidate_users], positions=positions)


def _is_kept_from_colleagues(
    session: Session, request: Request, process: Process, task: Task | engine.events.TaskEvent
) -> bool:
    """Return whether a task of a personal request is offered to the requester's position, but needs no colleague.

    An approval needs one, and so does a step that excludes the requester or asks several holders.
    """
    step = process.elements.get(task.element_id)
    if not request.is_personal or request.position not in task.candidate_groups or step is None or has_exclusions(step):
        return False
    form = select(_RESOURCE.content).where(
        _RESOURCE.sha256 == _BUNDLE_FILE.sha256,
        _BUNDLE_FILE.definition_id == _DEFINITION.id,
        _DEFINITION.key == task.process_id,
        _DEFINITION.version == task.version,
        _BUNDLE_FILE.form_id == ((step.user_task and step.user_task.form_id) or ""),
    )
    return not _asks_for_approval(json.loads(session.connection().scalar(form) or b"{}"))


def _asks_for_approval(form: Mapping[str, object]) -> bool:
    """Return whether a form's outcome decides on the request. The options of its other fields do not count."""
    outcome_fields = filter(is_outcome_field, fields_of(form))
    options = (option for field in outcome_fields for option in form_values.rows(field.get("values")))
    return any(form_values.text(option, "value") in _APPROVAL_OUTCOMES for option in options)


def _keeps_its_people(task: Task | engine.events.TaskEvent) -> bool:
    """Return whether a migration certainly gives a task to nobody new."""
    return isinstance(task, engine.events.TaskMigrated) and not (
        task.further_groups or task.candidate_users or task.assignee != task.previous_assignee
    )


def record_offer(session: Session, request_id: str, task_id: str, positions: Iterable[str]) -> None:
    """Record that an escalation offered a task to further positions. It is then no longer only the requester's."""
    session.connection().execute(update(RequestTask).filter_by(task_id=int(task_id)).values(is_requesters=False))
    add_readers(session, request_id, positions=positions)


def record_optional_work(uow: UnitOfWork, instance_id: str) -> None:
    """Make readers of the positions that are asked to choose a request's optional work."""
    request = find_request(uow.session, instance_id)
    if request is None:
        return
    for choice in uow.optional_work.choices(instance_id):
        instance = uow.instances.get(instance_id)
        asked = choosing_positions(
            uow.deployments.process(instance.definition_id), choice.element_id, instance.variables
        )
        add_readers(uow.session, request.id, positions=offered_positions(request, asked))


def add_readers(
    session: Session, request_id: str, *, people: Iterable[str | None] = (), positions: Iterable[str] = ()
) -> None:
    """Give people and positions a part in a request."""
    pairs = {*((person, "") for person in people if person), *(("", position) for position in positions)}
    rows = [{"request_id": int(request_id), "person_id": person, "position": held} for person, held in sorted(pairs)]
    if rows:
        session.connection().execute(_insert(session, RequestReader).on_conflict_do_nothing(), rows)


def add_readers_of_instances(session: Session, readers: Collection[tuple[int, str]]) -> None:
    """Give people a part in the requests to which instances belong. Each pair has an instance and a person."""
    if readers:
        rows = [{"instance": instance_id, "person": person} for instance_id, person in sorted(readers)]
        reader = select(RequestRow.id, bindparam("person", type_=Text()), literal("")).where(
            _INSTANCE.id == bindparam("instance"), RequestRow.id == _INSTANCE.root_id
        )
        statement = _insert(session, RequestReader).from_select(["request_id", "person_id", "position"], reader)
        session.connection().execute(statement.on_conflict_do_nothing(), rows)


def _is_requesters(
    session: Session, request: Request, process: Process, task: Task | engine.events.TaskEvent, at: dt.datetime
) -> bool:
    """Return whether a task is offered to the requester, to write the request or to correct it after a return."""
    is_offered = request.position in task.candidate_groups or request.requester in task.candidate_users
    is_with_another = task.assignee not in {None, request.requester}
    if not is_offered or (is_with_another and task.assignee not in _holders_so_far(session, request)):
        return False
    if task.instance_id == request.id and task.element_id in {step.id for step in first_steps(process)}:
        return True
    same_step = select(RequestTask.is_requesters).where(
        RequestTask.request_id == int(request.id),
        _TASK.id == RequestTask.task_id,
        _TASK.instance_id == int(task.instance_id),
        _TASK.element_id == task.element_id,
    )
    earlier = session.connection().scalar(same_step.order_by(RequestTask.task_id).limit(1))
    return _follows_return(session, task.instance_id, at) if earlier is None else bool(earlier)


def _holders_so_far(session: Session, request: Request) -> Collection[str]:
    query = select(RequestReader.person_id).filter_by(request_id=int(request.id), position="")
    return session.connection().scalars(query).all()


def _follows_return(session: Session, instance_id: str, at: dt.datetime) -> bool:
    completions = select(_HISTORY.details).where(
        _HISTORY.instance_id == int(instance_id), _HISTORY.kind == "task_completed", _HISTORY.at <= at
    )
    details = session.connection().scalar(completions.order_by(_HISTORY.seq.desc()).limit(1))
    return details is not None and json.loads(details).get("outcome") == "return"


def _insert(session: Session, table: Any) -> postgresql.Insert | sqlite.Insert:
    is_postgresql = session.connection().dialect.name == "postgresql"
    return postgresql.insert(table) if is_postgresql else sqlite.insert(table)
