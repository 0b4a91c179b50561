"""Records a committee meeting's attendance, recusals and resolutions.

A resolution completes the task that waits for it. Members are identified by seat numbers, which start at 1.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from saanphaen.engine import Task, TaskNotActive, UnitOfWork, attest
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.payloads import dump_payload
from saanphaen.workflows.core.errors import ensure_possible
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.participation.committees import errors
from saanphaen.workflows.participation.committees.agenda import validate_text
from saanphaen.workflows.participation.committees.attendance import (
    mark_departures,
    store_unrecorded_representatives,
    with_present_list,
)
from saanphaen.workflows.participation.committees.models import AgendaItem, Meeting, Resolution, digest
from saanphaen.workflows.participation.committees.pending_items import (
    DEFER,
    PendingItem,
    pending_item_version,
    pending_items_of,
)
from saanphaen.workflows.participation.committees.permissions import get_agenda_item, secretary_position
from saanphaen.workflows.participation.committees.possible_actions import why_not_record_attendance, why_not_resolve
from saanphaen.workflows.participation.committees.process import HOLD, lock_meeting_at_step
from saanphaen.workflows.participation.committees.quorum_and_votes import Presence, Votes, check_votes, count_quorum
from saanphaen.workflows.participation.committees.seats import MAX_LINE_LENGTH, refresh_holders
from saanphaen.workflows.plans.editions.integrity import ensure_screened_edition_intact
from saanphaen.workflows.plans.handover.shown_content import ensure_shown_editions_unchanged, parse_shown_editions


@dataclass(frozen=True, slots=True)
class Attendance:
    """The seats that attend, and the names of representatives by seat. A represented seat attends too."""

    present: Collection[int]
    representatives: Mapping[int, str]
    chair: int = 1
    guests: str = ""
    # the IDs of resolved items whose attendance was recorded wrongly, and for which this list is right
    corrected_items: Collection[int] = ()


@dataclass(frozen=True, slots=True)
class Notes:
    """The details that the minutes record about an item besides its resolution."""

    discussion: str = ""
    dissent: str = ""
    recused: Collection[int] = ()
    # the seat that chairs this item, or 0 for the meeting's chair
    chair: int = 0


def record_attendance(uow: UnitOfWork, meeting_id: int, attendance: Attendance) -> None:
    """Record who is present now. A resolution keeps the people that it stored, unless its item is to be corrected."""
    meeting = lock_meeting_at_step(uow, meeting_id, HOLD)
    ensure_possible(why_not_record_attendance(meeting, day_of(uow.now), is_in_session=True))
    refresh_holders(uow.session, meeting)
    store_unrecorded_representatives(meeting)
    for member in meeting.members:
        member.representative = validate_text(
            attendance.representatives.get(member.seat, ""), f"representative_{member.seat}", MAX_LINE_LENGTH
        )
        if member.representative:
            member.presence = Presence.REPRESENTED
        else:
            member.presence = Presence.PRESENT if member.seat in attendance.present else Presence.ABSENT
    if attendance.chair not in {member.seat for member in meeting.members if member.presence != Presence.ABSENT}:
        raise errors.NoChair(field="chair")
    meeting.guests = validate_text(attendance.guests, "guests")
    meeting.chair = attendance.chair
    for item_id in attendance.corrected_items:
        _correct_attendance(uow, meeting, get_agenda_item(meeting, item_id))
    mark_departures(meeting)


def _correct_attendance(uow: UnitOfWork, meeting: Meeting, item: AgendaItem) -> None:
    """Give a resolution the present attendance list, if its chair and its vote totals fit that list."""
    votes = item.resolution.votes if item.resolution else None
    notes = Notes(recused=item.recused, chair=item.chair)
    try:
        _correct_resolution(uow, meeting, item, notes, votes, uses_present_list=True)
    except (errors.NoChair, errors.VotesDiffer, errors.OutcomeWouldChange, errors.DissentWithoutVote) as error:
        raise errors.AttendanceContradictsVote(field="corrected_items", number=meeting.number_of(item)) from error


def save_notes(uow: UnitOfWork, meeting_id: int, item_id: int, notes: Notes) -> None:
    """Save an item's notes. After its resolution, only the discussion and the dissent change."""
    meeting, item = _writable_item(uow, meeting_id, item_id)
    discussion = validate_text(notes.discussion, "discussion")
    dissent = validate_text(notes.dissent, "dissent")
    item.discussion = discussion
    item.dissent = dissent
    if not item.outcome:
        _write_recusals(meeting, item, notes)


def correct_vote(
    uow: UnitOfWork,
    meeting_id: int,
    item_id: int,
    notes: Notes,
    votes: Votes | None,
    *,
    uses_present_list: bool = False,
) -> None:
    """Correct a resolution's vote totals, recusals and chair, and with `uses_present_list` also who attended.

    The resolution must keep its quorum and majority among the members who attended.
    """
    meeting, item = _writable_item(uow, meeting_id, item_id)
    store_unrecorded_representatives(meeting)
    _correct_resolution(uow, meeting, item, notes, votes, uses_present_list=uses_present_list)
    mark_departures(meeting)


def _correct_resolution(
    uow: UnitOfWork, meeting: Meeting, item: AgendaItem, notes: Notes, votes: Votes | None, *, uses_present_list: bool
) -> None:
    if (resolution := item.resolution) is None:
        raise errors.WrongStage
    before = _vote_record(item, resolution)
    if uses_present_list:
        resolution = with_present_list(meeting, resolution)
    _write_recusals(meeting, item, notes)
    seats = {
        member.seat: Presence.PRESENT if member.seat in resolution.attending else Presence.ABSENT
        for member in meeting.members
    }
    corrected = replace(resolution, quorum=count_quorum(meeting.rules, seats, item.recused), votes=votes)
    item.result = dump_payload(corrected)
    item.chair = item.chair or meeting.chair
    if not corrected.quorum.is_met:
        raise errors.OutcomeWouldChange(field="in_favour")
    try:
        _check_procedure(meeting, item, votes)
    except errors.NotCarried as error:
        raise errors.OutcomeWouldChange(field="in_favour") from error
    if (after := _vote_record(item, corrected)) != before:
        attest(uow.session, "vote_corrected", {"item": item.id, "before": before, "after": after}, by=uow.actor)


def _vote_record(item: AgendaItem, resolution: Resolution) -> str:
    """Return what the audit trail keeps of a vote. It has only a hash of the representatives' names."""
    attendance = {"attending": resolution.attending, "representatives": digest(resolution.representatives)}
    return dump_payload({"recused": item.recused, "chair": item.chair, "votes": resolution.votes, **attendance})


def _write_recusals(meeting: Meeting, item: AgendaItem, notes: Notes) -> None:
    if not {*notes.recused, notes.chair or 1} <= {member.seat for member in meeting.members}:
        raise errors.InvalidEntry(field="recused")
    item.recusals = " ".join(map(str, sorted(set(notes.recused))))
    item.chair = notes.chair


def supplied_answers(meeting: Meeting) -> dict[str, object]:
    """Return the answers that a meeting gives to a task's form, by the keys that forms use for them."""
    numbers: dict[str, object] = dict.fromkeys(("meeting_no", "document_number"), meeting.number)
    days = dict.fromkeys(("meeting_date", "document_date"), meeting.day)
    return {**numbers, **days, "meeting_time": str(meeting.starts), "place": meeting.place}


def resolve(
    uow: UnitOfWork, meeting_id: int, item_id: int, answers: Mapping[str, object], votes: Votes | None = None
) -> None:
    """Record a resolution and complete its task as the actor, so that all checks of that task apply.

    `answers` holds the `outcome` and the other answers to the task's form. Without `votes`, nobody objected.
    """
    meeting, item = _writable_item(uow, meeting_id, item_id)
    pending_item = pending_items_of(uow, meeting).get(item.id)
    task = _lock_task(uow, pending_item)
    ensure_possible(why_not_resolve(meeting, item, pending_item_version(uow, pending_item) if pending_item else None))
    assert pending_item is not None
    _check_procedure(meeting, item, votes)
    if (outcome := text(answers, "outcome")) not in pending_item.outcomes:
        raise errors.InvalidEntry(field="outcome")
    label = pending_item.outcomes[outcome]
    comment, observations = (validate_text(text(answers, key), key) for key in ("comment", "observations"))
    wording = "\n".join(filter(None, (label, comment, observations)))
    sequence = max((earlier.sequence for earlier in meeting.resolutions), default=0) + 1
    resolution = with_present_list(meeting, Resolution(wording, meeting.quorum(item), votes, sequence=sequence))
    item.outcome = outcome
    item.result = dump_payload(resolution)
    item.chair = item.chair or meeting.chair
    if task and pending_item.fields:
        # `item.shown` identifies the editions that the committee saw. `capacity` is the position in which the user
        # acts.
        ensure_shown_editions_unchanged(
            uow.session, task, parse_shown_editions(item.shown), capacity=uow.actor.capacity
        )
        ensure_screened_edition_intact(uow.session, task, outcome)
        supplied = {key: value for key, value in supplied_answers(meeting).items() if key in pending_item.fields}
        cleared = {key: None for key in ("comment", "observations") if key in pending_item.fields}
        values = {**cleared, **answers, **supplied}
        uow.tasks.complete(task.id, values, outcome=outcome, comment=comment or None, words={outcome: label})
    elif task and outcome != DEFER:
        with uow.as_system():  # the planners' evaluation task ends with the resolution, whoever records it
            uow.tasks.offer(task.id, [secretary_position(meeting.unit)])
            if task.assignee:
                uow.tasks.release(task.id)
        uow.tasks.complete(task.id, {"note": f"มติที่ประชุมครั้งที่ {meeting.number}: {label}"})


def _writable_item(uow: UnitOfWork, meeting_id: int, item_id: int) -> tuple[Meeting, AgendaItem]:
    meeting = lock_meeting_at_step(uow, meeting_id, HOLD)
    return meeting, get_agenda_item(meeting, item_id)


def _lock_task(uow: UnitOfWork, pending_item: PendingItem | None) -> Task | None:
    """Lock and return the task that waits for the resolution of a pending item, if it has one."""
    try:
        return uow.tasks.hold(pending_item.task.id) if pending_item and pending_item.task else None
    except TaskNotActive as error:
        raise errors.NotWaiting from error


def _check_procedure(meeting: Meeting, item: AgendaItem, votes: Votes | None) -> None:
    """Raise an error unless the item has a chair who takes part and a valid vote."""
    quorum = meeting.quorum(item)
    if (item.chair or meeting.chair) not in quorum.voters:
        raise errors.NoChair(field="chair")
    if votes:
        check_votes(meeting.rules, quorum, votes)
    elif item.dissent:
        raise errors.DissentWithoutVote(field="in_favour")
