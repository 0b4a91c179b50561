"""Links a resolution task to its agenda item, and refuses a resolution that bypasses the item's quorum."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection

from sqlalchemy import literal, select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.form_values import day, text
from saanphaen.workflows.core.typed_values.meeting_numbers import meeting_number
from saanphaen.workflows.participation.committees.errors import NotResolvedThere, OnAgenda
from saanphaen.workflows.participation.committees.models import OPEN_STAGES, AgendaItem, Meeting, MeetingStage
from saanphaen.workflows.participation.committees.pending_items import TASK_ITEM_PREFIX, committee_unit
from saanphaen.workflows.plans.editions.generated_minutes import CommitteeMeeting
from saanphaen.workflows.plans.handover.shown_content import parse_shown_editions
from saanphaen.workflows.plans.models import PlanStep


def undecided_item_of_task(session: Session, task_id: str) -> AgendaItem | None:
    """Return the undecided agenda item of a task.

    Returned minutes can reopen an earlier agenda with the same task. The later item is then used.
    """
    query = (
        select(AgendaItem)
        .join(Meeting)
        .where(AgendaItem.source == TASK_ITEM_PREFIX + task_id, Meeting.stage.in_(OPEN_STAGES))
    )
    item = session.scalar(query.order_by(AgendaItem.id.desc()).limit(1))
    return None if item is None or item.outcome else item


def next_meeting(session: Session, unit: str, task_id: str) -> Meeting | None:
    """Return the earliest open meeting that can still take up a task."""
    has_task_on_agenda = Meeting.items.any(AgendaItem.source == TASK_ITEM_PREFIX + task_id)
    query = select(Meeting).where(
        # A meeting with a `correction` is open only because its minutes were returned.
        Meeting.unit == unit,
        Meeting.stage.in_(OPEN_STAGES),
        Meeting.correction == "",
        ~has_task_on_agenda,
    )
    return session.scalar(query.order_by(Meeting.day, Meeting.id).limit(1))


def guard_resolutions(session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG001
    """Refuse to complete a resolution task in a way that bypasses a meeting recorded in the application.

    The task's own form, the API and paper records may complete it only for a meeting held outside the application.
    """
    if not isinstance(event, engine.events.TaskCompleted):
        return
    if not (unit := committee_unit(event.process_id, event.candidate_groups)):
        return
    session.flush()
    if undecided_item_of_task(session, event.task_id):
        raise OnAgenda
    number = text(event.variables, "meeting_no") or text(event.variables, "document_number")
    held_on = day(event.variables, "meeting_date") or day(event.variables, "document_date")
    if not (number and held_on and text(event.variables, "outcome")):
        return
    has_resolved_task = Meeting.items.any(
        (AgendaItem.source == TASK_ITEM_PREFIX + event.task_id) & (AgendaItem.outcome != "")
    )
    cited = select(Meeting.id).filter_by(unit=unit, number=meeting_number(number), day=held_on)
    if session.scalar(cited.where(Meeting.stage != MeetingStage.CANCELLED, ~has_resolved_task)):
        raise NotResolvedThere(field="meeting_no")


def is_on_agenda(session: Session, task_ids: Collection[str]) -> bool:
    """Return whether one of these tasks is on the agenda of a meeting that has not ended."""
    sources = [TASK_ITEM_PREFIX + task_id for task_id in task_ids]
    items = select(AgendaItem.id).join(Meeting).where(AgendaItem.source.in_(sources), Meeting.stage.in_(OPEN_STAGES))
    return session.scalar(items.limit(1)) is not None


def meetings_on_plans(session: Session, document_ids: Collection[int]) -> list[CommitteeMeeting]:
    """Return the meetings that have resolved a task of these plans, or are about to."""
    query = (
        select(Meeting, AgendaItem.shown, PlanStep.document_id, PlanStep.task_id)
        .join_from(PlanStep, AgendaItem, AgendaItem.source == literal(TASK_ITEM_PREFIX) + PlanStep.task_id)
        .join(Meeting, Meeting.id == AgendaItem.meeting_id)
        .where(PlanStep.document_id.in_(document_ids), (AgendaItem.outcome != "") | Meeting.stage.in_(OPEN_STAGES))
        .order_by(AgendaItem.id)
    )
    return [
        CommitteeMeeting(
            id=meeting.id,
            number=meeting.number,
            day=meeting.day,
            document_id=document_id,
            task_id=task_id,
            edition=next((presented.edition for presented in parse_shown_editions(shown)), None),
            is_called=meeting.stage != MeetingStage.DRAFT,
            has_final_minutes=bool(meeting.sha256),
        )
        for meeting, shown, document_id, task_id in session.execute(query)
        if document_id is not None
    ]
