"""Gives the result of a request from the end that it reached.

An end event carries its result as a mark. The audit log says which ends were reached, so nothing is stored, and a
request whose last step is withdrawn has no result again.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import Row, select

from saanphaen.engine import (
    Element,
    ElementKind,
    EngineTables,
    EventKind,
    InstanceState,
    Process,
)
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.processes.repairs.bypassed_steps import steps_ahead
from saanphaen.workflows.processes.requests.events import (
    CALL_FAILED,
    CALL_RETURNS,
    CANCELLATIONS,
    CAUSES,
    COMPLETED,
    ENTERED,
    REOPENED,
    REPAIRED,
    TIMER_FIRED,
    Event,
    events_of_requests,
)
from saanphaen.workflows.processes.requests.marks import RequestResult, read_mark
from saanphaen.workflows.processes.requests.skipped_approvals import skipped_approvals
from saanphaen.workflows.processes.rounds import runs_side_by_side
from saanphaen.workflows.processes.stances import Stance

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_OLD_REFUSAL_NAME: Final = "ไม่ได้รับความเห็นชอบ"
_OLD_REFUSAL_CONDITION: Final = '.outcome = "reject"'
_INSTANCES: Final = EngineTables.instances.c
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
    skipped_steps: tuple[str, ...] = ()  #: The names of the approvals that an administrator has skipped.


@dataclass(frozen=True, slots=True, kw_only=True)
class RequestState:
    """Where a request stands. It has no `ending` while it runs."""

    id: str
    ending: Ending | None
    is_stuck: bool  #: An incident stops it, or a process that it has called.
    is_paused: bool


class _ReachedEnd(NamedTuple):
    """An end event that was entered, the entry that moved the request there, and the entries since."""

    event: Event
    element: Element
    result: RequestResult
    cause: Event | None
    later: Sequence[Event]

    @property
    def is_outer(self) -> bool:
        """Whether the end belongs to the request's own process, and not to a sub-process or a called process."""
        return all(place.element.triggered_by_event for place in self.event.places[:-1])

    @property
    def stops_other_paths(self) -> bool:
        """Whether the end terminates its process, or belongs to an event sub-process that has interrupted it."""
        starts = (
            element for element in self.event.process.elements.values() if element.kind is ElementKind.START_EVENT
        )
        has_interrupted = any(start.interrupting and start.scope == self.element.scope for start in starts)
        is_in_handler = any(place.element.triggered_by_event for place in self.event.places)
        return self.element.event_kind is EventKind.TERMINATE or (is_in_handler and has_interrupted)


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
    """Return the states of requests by the IDs of their root instances. Without repairs, this takes two queries."""
    if not request_ids:
        return {}
    columns = ("id", "root_id", "definition_id", "state", "ended_at", "end_reason", "incidents")
    query = select(*(_INSTANCES[name] for name in columns)).where(_INSTANCES.root_id.in_(map(int, request_ids)))
    instances = {row.id: row for row in read.session.execute(query)}
    roots = [row for row in instances.values() if row.id == row.root_id]
    running = [row for row in instances.values() if row.ended_at is None]
    stuck_ids = {row.root_id for row in running if row.incidents}
    paused_ids = {row.root_id for row in running if row.state == InstanceState.SUSPENDED}
    events = events_of_requests(read, [row for row in instances.values() if instances[row.root_id].ended_at])
    return {
        str(root.id): RequestState(
            id=str(root.id),
            ending=_ending(read, root, events[root.id]) if root.ended_at else None,
            is_stuck=not root.ended_at and root.id in stuck_ids,
            is_paused=not root.ended_at and root.id in paused_ids,
        )
        for root in roots
    }


def _ending(read: UnitOfWork, root: Row[Any], events: Sequence[Event]) -> Ending:
    if root.state == InstanceState.CANCELLED:
        cancellations = (event for event in events if event.kind in CANCELLATIONS and not event.callers)
        person_id = next((event.actor for event in cancellations), "")
        return Ending(
            result=RequestResult.CANCELLED, at=root.ended_at, person_id=person_id, reason=root.end_reason or ""
        )
    has_failed = (root.end_reason or "").startswith("error:")
    end = _decisive_end([end for end in _reached_ends(events) if not _is_superseded(end)])
    skips = list(skipped_approvals(read, events))
    ending = Ending(
        result=RequestResult.FINISHED,
        at=root.ended_at,
        skipped_steps=tuple(dict.fromkeys(_name(skip.element) or skip.places[-1].element.id for skip in skips)),
    )
    lacks_approval = not all(any(_overcomes(event, skip) for event in events if event.at >= skip.at) for skip in skips)
    if end is None or (has_failed and end.result is RequestResult.APPROVED):
        return ending
    if lacks_approval and end.result not in _ADVERSE:  # Even the name of an unmarked end may claim an approval.
        return ending
    ending = replace(ending, result=end.result, end_name=_name(end.element))
    return _with_explanation(ending, end, events[: len(events) - len(end.later)])


def _name(element: Element | None) -> str:
    return " ".join((element.name or "").split()) if element else ""


def _reached_ends(events: Sequence[Event]) -> Iterator[_ReachedEnd]:
    causes: dict[int, Event] = {}
    for index, event in enumerate(events):
        if event.kind in CAUSES:
            causes[event.instance_id] = event
        elif event.kind == ENTERED and event.element is not None and event.element.kind is ElementKind.END_EVENT:
            result = result_of_end(event.process, event.element)
            yield _ReachedEnd(event, event.element, result, causes.get(event.instance_id), events[index + 1 :])


def _is_superseded(end: _ReachedEnd) -> bool:
    """Return whether what led to an end was withdrawn or done again, or the request has overcome the end."""
    if end.cause is not None and any(_replaces(event, end.cause) for event in end.later):
        return True
    return not end.is_outer and any(_starts_again(event, end) or _overcomes(event, end.event) for event in end.later)


def _replaces(event: Event, cause: Event) -> bool:
    """Return whether an entry withdraws or repeats the step of `cause`. Another item of the same step does neither."""
    step = cause.step
    if step is None or event.element is None or event.kind not in {COMPLETED, REOPENED, *CALL_RETURNS}:
        return False
    is_same_step = (event.instance_id, event.element.id) == (cause.instance_id, step.id)
    is_same_item = all(event.details.get(key) == cause.details.get(key) for key in ("task", "child"))
    return is_same_step and (is_same_item or not runs_side_by_side(cause.process, step.id))


def _starts_again(event: Event, end: _ReachedEnd) -> bool:
    """Return whether a flow has led the request into a sub-process or call around an end again."""
    flows = event.details.get("flows")
    if event.kind != ENTERED or event.element is None or not isinstance(flows, list):
        return False
    entered, around = ([place.element.id for place in entry.places] for entry in (event, end.event))
    return entered == around[: len(entered)] and entered != around and not set(flows).isdisjoint(event.element.incoming)


def _overcomes(event: Event, earlier: Event) -> bool:
    """Return whether an entry is an agreement at a step that follows an inner end or a skipped approval.

    An agreement on a parallel path, or for another item of the same step, overcomes nothing.
    """
    if event.stance is not Stance.ON:
        return False
    for (process, before), (_process, after) in zip(earlier.places, event.places, strict=False):
        if before.id != after.id:
            return after.triggered_by_event or after.id in steps_ahead(process, before.id)
    return False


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
    """Return whether an end stopped other paths, or follows a step that was taken or objected to.

    Approval is then in doubt.
    """
    cause = end.cause
    if cause is None or cause.element is None:
        return end.stops_other_paths
    has_taken_step = cause.element.attached_to is not None and cause.element.interrupting
    has_failed = cause.kind == CALL_FAILED
    return end.stops_other_paths or has_taken_step or has_failed or cause.stance in {Stance.NO, Stance.BACK}


def _with_explanation(ending: Ending, end: _ReachedEnd, events: Sequence[Event]) -> Ending:
    """Add the last decision or expiry before the end, unless it would contradict the result."""
    for event in reversed(events):
        if event.kind == REPAIRED:
            break
        step = _name(event.step)
        if event.kind == TIMER_FIRED and event.element is not None:
            is_at_step = event.element.attached_to is not None
            is_reminder = not (event.element.interrupting or (event is end.cause and end.stops_other_paths))
            if not is_reminder and (is_at_step or ending.result is RequestResult.LAPSED):
                return replace(ending, step=step if is_at_step else "", has_expired=True)
        elif event.stance is not None:
            if not _explains(event, ending.result):
                break
            reason = text(event.details, "comment")
            return replace(ending, step=step, person_id=event.actor, word=event.word, reason=reason)
    return ending


def _explains(decision: Event, result: RequestResult) -> bool:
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
        "skipped": list(ending.skipped_steps),
    }
