"""Gives the result of a request from the end that it reached.

An end event carries its result as a mark, for example `<bpmn:endEvent saanphaen:result="approved">`. The audit log says
which ends were reached, so nothing is stored, and a request whose last step is withdrawn has no result again.
"""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import Row, select

from saanphaen.engine import DiagramSteps, Element, ElementKind, EngineTables, EventKind, InstanceState, Process
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.instance_trees import WITHDRAWN_AUDIT_KIND
from saanphaen.workflows.processes.rounds import WITHOUT_DECISION
from saanphaen.workflows.processes.stances import Stance, stance_of

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

RESULT_ATTRIBUTE: Final = "saanphaen:result"
RESULT_SETTING: Final = "end_result"
"""The name of the mark among the `Step.settings` of an end event."""
_OLD_REFUSAL_NAME: Final = "ไม่ได้รับความเห็นชอบ"
_OLD_REFUSAL_CONDITION: Final = '.outcome = "reject"'
_INSTANCES: Final = EngineTables.instances.c
_HISTORY: Final = EngineTables.history.c
_ENTERED: Final = "element_entered"
_COMPLETED: Final = "task_completed"
_REOPENED: Final = "task_reopened"
_TIMER_FIRED: Final = "timer_fired"
_CALL_COMPLETED: Final = "child_completed"
_REPAIRED: Final = "instance_repaired"
_MIGRATED: Final = "instance_migrated"
_CANCELLATIONS: Final = (WITHDRAWN_AUDIT_KIND, "instance_cancelled")
_CAUSES: Final = (_COMPLETED, _TIMER_FIRED, _CALL_COMPLETED, _REPAIRED, "message_received", "signal_received")


class RequestResult(StrEnum):
    """How a request ended. `FINISHED` is the result of an end without a mark, and says nothing about approval."""

    APPROVED = "approved"
    REFUSED = "refused"
    LAPSED = "lapsed"
    CANCELLED = "cancelled"
    FINISHED = "finished"


MARKS: Final = tuple(result for result in RequestResult if result is not RequestResult.FINISHED)
"""The results with which an end event can be marked."""
_ADVERSE: Final = (RequestResult.REFUSED, RequestResult.LAPSED, RequestResult.CANCELLED)
"""The results that prevail over an approval on a parallel path, the strongest first."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Ending:
    """The result of a request, with the decision, cancellation or expiry that led to it, if that is known."""

    result: RequestResult
    at: dt.datetime
    end_name: str = ""
    step: str = ""  #: The name of the step at which somebody decided, or whose time ran out.
    has_expired: bool = False  #: A timer took `step`.
    person_id: str = ""
    word: str = ""  #: The label of the outcome that the person chose.
    reason: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class RequestState:
    """Where a request stands. It has no `ending` while it runs."""

    id: str
    ending: Ending | None
    is_stuck: bool  #: An incident stops it, or a process that it has called.
    is_paused: bool


class _Event(NamedTuple):
    """An audit entry with its element."""

    instance_id: int
    kind: str
    at: dt.datetime
    actor: str
    details: Mapping[str, object]
    process: Process
    element: Element | None
    is_called: bool

    @property
    def step(self) -> Element | None:
        """The element, or the step to which it is attached."""
        return self.element and self.process.elements.get(self.element.attached_to or self.element.id)

    @property
    def is_expiry(self) -> bool:
        """Whether a timer has ended a wait or taken a step. A timer that only reminds does neither."""
        return self.kind == _TIMER_FIRED and self.element is not None and self.element.interrupting

    @property
    def word(self) -> str:
        """The label that the chosen outcome had on the task's page."""
        return text(mapping(self.details.get("words")), text(self.details, "outcome"))

    @property
    def stance(self) -> Stance | None:
        """What a person has decided, or None if the entry is no decision."""
        outcome = self.details.get("outcome")
        return None if self.kind != _COMPLETED or outcome in WITHOUT_DECISION else stance_of(str(outcome), self.word)


class _ReachedEnd(NamedTuple):
    """An end event that was entered, the entry that moved the request there, and the entries since."""

    event: _Event
    element: Element
    result: RequestResult
    cause: _Event | None
    later: Sequence[_Event]

    @property
    def is_outer(self) -> bool:
        """Whether the end belongs to the request's own process, and not to a sub-process or a called process."""
        process = self.event.process
        scope = process.elements.get(self.element.scope)
        is_top_level = scope is None or (scope.triggered_by_event and scope.scope == process.id)
        return is_top_level and not self.event.is_called


def read_mark(element: Element) -> RequestResult | None:
    """Return the result with which an end event is marked, or None if it has no valid mark."""
    mark = element.properties.get(RESULT_ATTRIBUTE, "").strip()
    return RequestResult(mark) if element.kind is ElementKind.END_EVENT and mark in MARKS else None


def mark_end(diagram: DiagramSteps, end_id: str, result: RequestResult) -> None:
    """Mark an end event with a result. `FINISHED` removes the mark."""
    diagram.assign(end_id, RESULT_SETTING, result.value if result in MARKS else "")


def result_of_end(process: Process, end: Element) -> RequestResult:
    """Return what an end event means. The refusals that the step dialog of release 1.1.0 drew have no mark."""
    if mark := read_mark(end):
        return mark
    conditions = [process.flows[flow].condition for flow in end.incoming]
    follows_refusal = bool(conditions) and all(
        condition is not None and condition.text.endswith(_OLD_REFUSAL_CONDITION) for condition in conditions
    )
    is_old_refusal = end.event_kind is EventKind.TERMINATE and (follows_refusal or end.name == _OLD_REFUSAL_NAME)
    return RequestResult.REFUSED if is_old_refusal else RequestResult.FINISHED


def request_states(read: UnitOfWork, request_ids: Collection[str]) -> dict[str, RequestState]:
    """Return the states of requests by the IDs of their root instances, with at most two queries for all of them."""
    if not request_ids:
        return {}
    columns = ("id", "root_id", "definition_id", "state", "ended_at", "end_reason", "incidents")
    query = select(*(_INSTANCES[name] for name in columns)).where(_INSTANCES.root_id.in_(map(int, request_ids)))
    instances = {row.id: row for row in read.session.execute(query)}
    roots = [row for row in instances.values() if row.id == row.root_id]
    running = [row for row in instances.values() if row.ended_at is None]
    stuck_ids = {row.root_id for row in running if row.incidents}
    paused_ids = {row.root_id for row in running if row.state == InstanceState.SUSPENDED}
    events = _read_events(read, [row for row in instances.values() if instances[row.root_id].ended_at])
    return {
        str(root.id): RequestState(
            id=str(root.id),
            ending=_ending(root, list(_with_called(root.id, events))) if root.ended_at else None,
            is_stuck=not root.ended_at and root.id in stuck_ids,
            is_paused=not root.ended_at and root.id in paused_ids,
        )
        for root in roots
    }


def _read_events(read: UnitOfWork, instances: Sequence[Row[Any]]) -> dict[int, list[_Event]]:
    """Return the entries that bear on a result, oldest first, by instance."""
    events: dict[int, list[_Event]] = defaultdict(list)
    if not instances:
        return events
    by_id = {instance.id: instance for instance in instances}
    query = (
        select(*(_HISTORY[name] for name in ("instance_id", "kind", "at", "actor", "element_id", "details")))
        .where(
            _HISTORY.instance_id.in_(by_id),
            _HISTORY.kind.in_((_ENTERED, _REOPENED, _MIGRATED, *_CAUSES, *_CANCELLATIONS)),
        )
        .order_by(_HISTORY.instance_id, _HISTORY.seq)
    )
    entries = read.session.execute(query).all()
    migrated_ids = {entry.instance_id for entry in entries if entry.kind == _MIGRATED}
    processes = {version: read.deployments.process(version) for version in {row.definition_id for row in instances}}
    old_versions: dict[str, list[Process]] = {}
    for entry in entries:
        instance = by_id[entry.instance_id]
        process = processes[instance.definition_id]
        if entry.element_id and entry.element_id not in process.elements and instance.id in migrated_ids:
            if process.id not in old_versions:
                versions = read.deployments.find(process_id=process.id)
                old_versions[process.id] = [read.deployments.process(version.id) for version in versions]
            process = next((old for old in old_versions[process.id] if entry.element_id in old.elements), process)
        element = process.elements.get(entry.element_id)
        if entry.kind != _ENTERED or (element is not None and element.kind is ElementKind.END_EVENT):
            details = json.loads(entry.details)
            is_called = instance.id != instance.root_id
            events[instance.id].append(
                _Event(instance.id, entry.kind, entry.at, entry.actor, details, process, element, is_called)
            )
    return events


def _with_called(instance_id: int, events: Mapping[int, Sequence[_Event]]) -> Iterator[_Event]:
    """Yield an instance's entries, with those of each called process at the place where it came back."""
    own_events = events.get(instance_id, ())
    last_returns = {event.details.get("child"): event for event in own_events if event.kind == _CALL_COMPLETED}
    for event in own_events:
        if event.kind == _CALL_COMPLETED and last_returns[event.details.get("child")] is event:
            yield from _with_called(int(text(event.details, "child") or 0), events)
        yield event


def _ending(root: Row[Any], events: Sequence[_Event]) -> Ending:
    if root.state == InstanceState.CANCELLED:
        cancellations = (event for event in events if event.kind in _CANCELLATIONS and not event.is_called)
        person_id = next((event.actor for event in cancellations), "")
        return Ending(
            result=RequestResult.CANCELLED, at=root.ended_at, person_id=person_id, reason=root.end_reason or ""
        )
    has_failed = (root.end_reason or "").startswith("error:")
    end = _decisive_end([end for end in _reached_ends(events) if not _is_superseded(end)])
    if end is None or (has_failed and end.result is RequestResult.APPROVED):
        return Ending(result=RequestResult.FINISHED, at=root.ended_at)
    ending = Ending(result=end.result, at=root.ended_at, end_name=" ".join((end.element.name or "").split()))
    return _with_explanation(ending, events[: len(events) - len(end.later)])


def _reached_ends(events: Sequence[_Event]) -> Iterator[_ReachedEnd]:
    causes: dict[int, _Event] = {}
    for index, event in enumerate(events):
        if event.kind in _CAUSES:
            causes[event.instance_id] = event
        elif event.kind == _ENTERED and event.element is not None:
            result = result_of_end(event.process, event.element)
            yield _ReachedEnd(event, event.element, result, causes.get(event.instance_id), events[index + 1 :])


def _is_superseded(end: _ReachedEnd) -> bool:
    """Return whether the step that led to an end was withdrawn or done again, or the request has overcome the end.

    A refusal within a sub-process or a called process is overcome if somebody agrees afterwards, as in an appeal.
    """
    step = end.cause.step if end.cause else None
    is_repeated = step is not None and any(
        event.kind in {_COMPLETED, _REOPENED, _CALL_COMPLETED}
        and event.instance_id == end.event.instance_id
        and event.element is not None
        and event.element.id == step.id
        for event in end.later
    )
    return is_repeated or (not end.is_outer and any(event.stance is Stance.ON for event in end.later))


def _decisive_end(ends: Sequence[_ReachedEnd]) -> _ReachedEnd | None:
    """Choose among the ends of parallel paths and inner processes. Only an outer end can approve a request."""
    outer = [end for end in ends if end.is_outer]
    inner = [end for end in ends if not end.is_outer]
    for candidates in (outer, inner):
        if adverse := [end for end in reversed(candidates) if end.result in _ADVERSE]:
            return min(adverse, key=lambda end: _ADVERSE.index(end.result))
    unmarked = [end for end in outer if end.result is RequestResult.FINISHED]
    approvals = [end for end in outer if end.result is RequestResult.APPROVED]
    decisive = list(filter(_cuts_short, unmarked)) or approvals or unmarked
    return decisive[-1] if decisive else None


def _cuts_short(end: _ReachedEnd) -> bool:
    """Return whether an end stopped other paths, or follows an expiry or an objection, so that approval is in doubt."""
    cause = end.cause
    has_taken_step = cause is not None and cause.is_expiry and cause.step is not cause.element
    has_objected = cause is not None and cause.stance in {Stance.NO, Stance.BACK}
    return end.element.event_kind is EventKind.TERMINATE or has_taken_step or has_objected


def _with_explanation(ending: Ending, events: Sequence[_Event]) -> Ending:
    """Add the last decision or expiry before the end, unless it would contradict the result."""
    withdrawn: set[object] = set()
    for event in reversed(events):
        step = " ".join((event.step.name or "").split()) if event.step else ""
        has_taken_step = event.step is not event.element
        if event.kind == _REPAIRED:
            break
        if event.kind == _REOPENED:
            withdrawn.add(event.details.get("task"))
        elif event.is_expiry and (has_taken_step or ending.result is RequestResult.LAPSED):
            return replace(ending, step=step if has_taken_step else "", has_expired=True)
        elif event.stance is not None and event.details.get("task") not in withdrawn:
            if not _explains(event, ending.result):
                break
            reason = text(event.details, "comment")
            return replace(ending, step=step, person_id=event.actor, word=event.word, reason=reason)
    return ending


def _explains(decision: _Event, result: RequestResult) -> bool:
    """Return whether a decision accounts for a result. An agreement is cited only for an approval."""
    if result is RequestResult.APPROVED:
        return decision.stance is Stance.ON
    if result is RequestResult.FINISHED:
        return decision.stance is Stance.NO
    return result is not RequestResult.LAPSED and decision.details.get("outcome") not in {"approve", "agree"}


def ending_facts(read: UnitOfWork, request_id: str) -> dict[str, object]:
    """Return what a notification stores about a request's ending, or nothing while the request runs."""
    state = request_states(read, [request_id]).get(request_id)
    if state is None or state.ending is None:
        return {}
    ending = state.ending
    return {
        "result": ending.result.value,
        "end_name": ending.end_name,
        "name": ending.step,
        "expired": ending.has_expired,
        "word": ending.word,
        "reason": ending.reason,
    }
