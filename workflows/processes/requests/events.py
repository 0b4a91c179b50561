"""Reads the audit entries that bear on the result of a request, each with its place in the diagrams."""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import Row, select

from saanphaen.engine import Element, ElementKind, EngineTables, Process
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.instance_trees import WITHDRAWN_AUDIT_KIND
from saanphaen.workflows.processes.rounds import WITHOUT_DECISION
from saanphaen.workflows.processes.stances import Stance, stance_of

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

ENTERED: Final = "element_entered"
COMPLETED: Final = "task_completed"
REOPENED: Final = "task_reopened"
TIMER_FIRED: Final = "timer_fired"
REPAIRED: Final = "instance_repaired"
CALL_FAILED: Final = "child_failed"
CALL_RETURNS: Final = ("child_completed", CALL_FAILED, "child_escalated")
CANCELLATIONS: Final = (WITHDRAWN_AUDIT_KIND, "instance_cancelled")
CAUSES: Final = (COMPLETED, TIMER_FIRED, *CALL_RETURNS, REPAIRED, "message_received", "signal_received")
"""The kinds of entry that move a request on."""
MIGRATED: Final = "instance_migrated"
_HISTORY: Final = EngineTables.history.c


class Place(NamedTuple):
    """An element of one of a request's processes."""

    process: Process
    element: Element


class Event(NamedTuple):
    """An audit entry with its element."""

    instance_id: int
    kind: str
    at: dt.datetime
    actor: str
    details: Mapping[str, object]
    definition_id: int  #: The version that the instance runs on now.
    process: Process
    element: Element | None
    callers: tuple[Place, ...] = ()  #: The `places` of the call that led to the entry's process.
    is_withdrawn: bool = False  #: The entry is a completion that has been withdrawn.

    @property
    def step(self) -> Element | None:
        """The element, or the step to which it is attached."""
        return self.element and self.process.elements.get(self.element.attached_to or self.element.id)

    @property
    def places(self) -> tuple[Place, ...]:
        """The calls and sub-processes around the element, the outermost first, and then the element."""
        places: tuple[Place, ...] = ()
        element = self.element
        while element is not None:
            places = (Place(self.process, element), *places)
            element = self.process.elements.get(element.scope)
        return (*self.callers, *places)

    @property
    def word(self) -> str:
        """The label that the chosen outcome had on the task's page."""
        return text(mapping(self.details.get("words")), text(self.details, "outcome"))

    @property
    def stance(self) -> Stance | None:
        """What a person has decided, or None if the entry is no decision that stands."""
        outcome = self.details.get("outcome")
        is_decision = self.kind == COMPLETED and outcome not in WITHOUT_DECISION and not self.is_withdrawn
        return stance_of(str(outcome), self.word) if is_decision else None


def events_of_requests(read: UnitOfWork, instances: Sequence[Row[Any]]) -> dict[int, list[Event]]:
    """Return the entries of the requests that these instances make up, oldest first, by the ID of the root."""
    events = _read_events(read, instances) if instances else {}
    return {root.id: list(_with_called(root.id, events, ())) for root in instances if root.id == root.root_id}


def _read_events(read: UnitOfWork, instances: Sequence[Row[Any]]) -> dict[int, list[Event]]:
    by_id = {instance.id: instance for instance in instances}
    query = (
        select(*(_HISTORY[name] for name in ("instance_id", "kind", "at", "actor", "element_id", "details")))
        .where(
            _HISTORY.instance_id.in_(by_id),
            _HISTORY.kind.in_((ENTERED, REOPENED, MIGRATED, *CAUSES, *CANCELLATIONS)),
        )
        .order_by(_HISTORY.instance_id, _HISTORY.seq)
    )
    entries = read.session.execute(query).all()
    migrated_ids = {entry.instance_id for entry in entries if entry.kind == MIGRATED}
    processes = {version: read.deployments.process(version) for version in {row.definition_id for row in instances}}
    old_versions: dict[str, list[Process]] = {}
    events: dict[int, list[Event]] = defaultdict(list)
    for entry in entries:
        definition_id = by_id[entry.instance_id].definition_id
        process = processes[definition_id]
        if entry.element_id and entry.element_id not in process.elements and entry.instance_id in migrated_ids:
            if process.id not in old_versions:
                versions = read.deployments.find(process_id=process.id)
                old_versions[process.id] = [read.deployments.process(version.id) for version in versions]
            process = next((old for old in old_versions[process.id] if entry.element_id in old.elements), process)
        element = process.elements.get(entry.element_id)
        if entry.kind != ENTERED or (element is not None and _is_end_or_holds_one(process, element)):
            details = json.loads(entry.details)
            event = Event(
                entry.instance_id, entry.kind, entry.at, entry.actor, details, definition_id, process, element
            )
            _add_in_order(events[entry.instance_id], event)
    return events


def _add_in_order(events: list[Event], event: Event) -> None:
    """Add an entry after its causes. The audit log has a repair only after the elements to which the repair led."""
    index = len(events)
    while event.kind == REPAIRED and index and (events[index - 1].kind, events[index - 1].at) == (ENTERED, event.at):
        index -= 1
    events.insert(index, event)


def _is_end_or_holds_one(process: Process, element: Element) -> bool:
    return element.kind in {ElementKind.END_EVENT, ElementKind.CALL_ACTIVITY} or element.id in process.children


def _with_called(
    instance_id: int, events: Mapping[int, Sequence[Event]], callers: tuple[Place, ...]
) -> Iterator[Event]:
    """Yield an instance's entries, with those of each called process at the place where it last came back."""
    own_events = events.get(instance_id, ())
    last_returns = {event.details.get("child"): event for event in own_events if event.kind in CALL_RETURNS}
    last_of_task = {event.details.get("task"): event for event in own_events if event.kind in {COMPLETED, REOPENED}}
    for event in own_events:
        is_withdrawn = event.kind == COMPLETED and last_of_task[event.details.get("task")] is not event
        placed = event._replace(callers=callers, is_withdrawn=is_withdrawn)
        if event.kind in CALL_RETURNS and last_returns[event.details.get("child")] is event:
            yield from _with_called(int(text(event.details, "child") or 0), events, placed.places)
        yield placed
