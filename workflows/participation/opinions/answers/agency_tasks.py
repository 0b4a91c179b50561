"""Assigns groups of opinions to agencies to answer. Each agency has one task for all of its groups.

In a consultation round, the plan's drafters sort opinions into groups that get one answer each. A group's `owner` is
the position at the office that must answer it, or empty if the drafters do. An `OpinionAssignment` stores the process
instance of that office's task in `run`. The round's history records assignments with `count=0`, because they move
a whole group and change no individual opinions.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select, update
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import InstanceState, Prepared, Task
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.form_values import as_day
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.core.personal_data.masking import STAFF
from saanphaen.workflows.organization.assignees import ANSWERS_OF_AN_OFFICE
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.participation.opinions.answers.groups import get_group
from saanphaen.workflows.participation.opinions.errors import GroupChanged
from saanphaen.workflows.participation.opinions.listing import AWAITS_ANSWER
from saanphaen.workflows.participation.opinions.models import OpinionAssignment
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round_for_editing, record_action, round_of
from saanphaen.workflows.plans.content.assignments.assign_parts import assignable_offices
from saanphaen.workflows.plans.content.ownership.notifications import notify_about_part
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.models import Consultation, OpinionGroup
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, FixedRole, Ground, Reason, single_task_contract

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_BATCH_SIZE: Final = 20
_SUBJECT: Final = "ความเห็นต่อร่างแผน"
_WITHDRAWN_REASON: Final = "เจ้าหน้าที่แผนถอนการมอบหมายเรื่องนี้"
_REASSIGNED_REASON: Final = "เจ้าหน้าที่แผนมอบหมายใหม่ โดยปรับวันครบกำหนดหรือข้อความ"
_ROUND_ENDED_REASON: Final = "การตอบความเห็นของการรับฟังครั้งนี้สิ้นสุดแล้ว"
_ROUND_ENDED_AT: Final = func.coalesce(OpinionAssignment.stopped_at, Consultation.answered_at, Consultation.closed_at)
ANSWER: Final = Action("opinions.answer", "answer_groups")
_STEP_REQUIRED_REASON: Final = Reason(
    Ground.RECORD,
    "An office answers the opinions that it was given at this step, or gives them back.",
    "หน่วยงานตอบหรือส่งคืนความเห็นที่ได้รับมอบหมายที่ขั้นตอนนี้",
)
_FIXED_ROLE_REASON: Final = Reason(
    Ground.PRIVACY,
    "Only the office that was given the opinions may read and answer them.",
    "เฉพาะหน่วยงานที่ได้รับมอบหมายเท่านั้นที่อ่านและตอบความเห็นเหล่านั้นได้",
)


class GivingRefused(DomainError):
    """Expected an office in the plan's area, a future date and answers still open, but a condition is not met."""

    code = "giving_refused"
    user_message = N_(
        "Choose an office from the list and a date from today onwards. No office can be asked once the answers are "
        "closed."
    )


class GroupsUnanswered(DomainError):
    """Expected an answer to each group of the office, but some have none; answer them, or say why they go back."""

    code = "groups_unanswered"
    user_message = N_(
        "Some topics of your office have no answer yet. Answer them, or tick that they go back and say why."
    )


@dataclass(frozen=True, slots=True)
class AssignedOffice:
    """An office to which groups of a round are assigned."""

    name: str
    task: Task | None  # None after the office has submitted its answers
    groups: int
    unanswered: int


def assigned_offices(read: UnitOfWork, round_: Round) -> dict[str, AssignedOffice]:
    """Return the offices to which groups are assigned, by position."""
    conditions = (OpinionGroup.consultation_id == round_.id, OpinionGroup.owner != "")
    counts = select(OpinionGroup.owner, func.count(), func.count().filter(AWAITS_ANSWER)).where(*conditions)
    return {
        position: AssignedOffice(
            _office_name(read.session, position), _open_answer_task(read, round_.id, position), groups, unanswered
        )
        for position, groups, unanswered in read.session.execute(counts.group_by(OpinionGroup.owner)).all()
    }


def assign_group(
    uow: UnitOfWork, round_: Round, group_id: int, *, position: str, due: dt.date, request: str = ""
) -> bool:
    """Assign a group to an office. The due date applies to all of that office's groups.

    Return whether anything changed.

    The errors of `lock_round_for_editing` can also be raised.

    Raises:
        GivingRefused: The position is not in `assignable_offices`, the due date has passed, or the answers are closed.
    """
    lock_round_for_editing(uow, round_)
    session = uow.session
    document = round_.document
    group = get_group(session, round_, group_id)
    if not round_.takes_opinions or position not in assignable_offices(session, document.unit, uow.now):
        raise GivingRefused(field="position")
    if due < as_day(uow.now):
        raise GivingRefused(field="due")
    is_new_owner = group.owner != position
    if is_new_owner:
        group.owner = position
        record_action(uow, round_, "given", count=0, text=_office_name(session, position), group_id=group.id)
        end_idle_tasks(uow, round_)
    task = _open_answer_task(uow, round_.id, position)
    current_variables = uow.tasks.get(task.id).variables if task else {}
    earlier_notes = str(current_variables.get("request", ""))
    new_note = f"{STAFF.mask(group.topic)}: {request}" if request else ""
    is_noted = f"\n{new_note}\n" in f"\n{earlier_notes}\n"
    notes = earlier_notes if is_noted else f"{earlier_notes}\n{new_note}".strip()
    request_variables = {"position": position, "due": due.isoformat(), "request": notes}
    if request_variables.items() <= current_variables.items():
        return is_new_owner
    if old_assignment := session.get(OpinionAssignment, (round_.id, position)):
        _end_assignment(uow, old_assignment, _REASSIGNED_REASON)
    assignment = OpinionAssignment(consultation_id=round_.id, position=position)
    variables = {"plan": document.plan_key, "round": round_.key, **request_variables}
    OFFICE_ANSWERS.start(uow, assignment, document.unit, _SUBJECT, variables)
    return True


def unassign_group(uow: UnitOfWork, round_: Round, group_id: int, *, position: str | None = None) -> bool:
    """Return a group to the drafters, with any answer that the office has written. Return false if no office has it.

    The errors of `lock_round_for_editing` can also be raised.

    Raises:
        GroupChanged: The group is assigned to an office other than `position`.
    """
    lock_round_for_editing(uow, round_)
    group = get_group(uow.session, round_, group_id)
    if not group.owner:
        return False
    if position and position != group.owner:
        raise GroupChanged
    record_action(uow, round_, "taken_back", count=0, text=_office_name(uow.session, group.owner), group_id=group.id)
    group.owner = ""
    end_idle_tasks(uow, round_)
    return True


def end_idle_tasks(uow: UnitOfWork, round_: Round) -> None:
    """End the tasks of the offices that have no group any more."""
    uow.session.flush()
    owners = select(OpinionGroup.owner).filter_by(consultation_id=round_.id)
    assignments = select(OpinionAssignment).filter_by(consultation_id=round_.id)
    for assignment in uow.session.scalars(assignments.where(OpinionAssignment.position.not_in(owners))).all():
        _end_assignment(uow, assignment, _WITHDRAWN_REASON)


def mark_stopped_rounds(session: Session, event: object, now: dt.datetime) -> None:
    """Mark a consultation's assignments as stopped when its instance is stopped. This is an engine listener."""
    if isinstance(event, engine.events.InstanceEnded) and event.state != InstanceState.COMPLETED:
        stopped = select(Consultation.id).where(Consultation.process_instance_id == int(event.instance_id))
        session.execute(
            update(OpinionAssignment).where(OpinionAssignment.consultation_id.in_(stopped)).values(stopped_at=now)
        )


def _accept_answers(acting: ActorContext, assignment: OpinionAssignment, event: engine.events.TaskCompleted) -> None:
    """Accept an office's answers, unassign its unanswered groups and notify the drafters.

    Raises:
        GroupsUnanswered: The office leaves a group unanswered without returning it with a reason.
    """
    session = acting.session
    round_ = round_of(session, assignment.consultation_id)
    reason = str(event.variables.get("comment") or "").strip()
    office_groups = update(OpinionGroup).filter_by(consultation_id=round_.id, owner=assignment.position)
    unanswered = len(
        session.scalars(office_groups.where(AWAITS_ANSWER).values(owner="").returning(OpinionGroup.id)).all()
    )
    if unanswered and not (reason and event.variables.get("gives_back")):
        raise GroupsUnanswered(count=unanswered)
    facts = {
        "office": _office_name(session, assignment.position),
        "reason": reason,
        "round": round_.key,
        "left": str(unanswered),
    }
    notify_about_part(
        session, round_.document, planner_group_of(round_.document), facts, instance_id=assignment.run, now=acting.now
    )


def _delete_completed_assignment(
    acting: ActorContext, assignment: OpinionAssignment, event: engine.events.InstanceEnded
) -> None:
    if event.state == InstanceState.COMPLETED:  # The code that cancels an instance deletes the row itself.
        acting.session.delete(assignment)


# Links each assignment to an instance of the one-task process, and names the functions that run when the task is
# completed and when the instance ends. The contract states what an edited diagram must keep.
OFFICE_ANSWERS: Final[Binding[OpinionAssignment]] = Binding(
    contract=single_task_contract(
        ANSWERS_OF_AN_OFFICE, ANSWER, _STEP_REQUIRED_REASON, FixedRole(ANSWER, _FIXED_ROLE_REASON)
    ),
    column=OpinionAssignment.run,
    effects={ANSWER: ActionEffects(completed=_accept_answers)},
    ended=_delete_completed_assignment,
)


class TasksOfEndedRounds(ScheduledJob):
    """The scheduled job that ends the offices' tasks as soon as their round has ended.

    A job is needed because the step that closes the answers cannot end other process instances.
    """

    next_due = Prepared(select(func.min(_ROUND_ENDED_AT).label("due")).join_from(OpinionAssignment, Consultation))

    def run(self, uow: UnitOfWork) -> int:
        """End one batch of assignments, and return their number."""
        query = select(OpinionAssignment).join(Consultation).where(_ROUND_ENDED_AT.is_not(None)).limit(_BATCH_SIZE)
        assignments = uow.session.scalars(query.with_for_update(of=OpinionAssignment, skip_locked=True)).all()
        for assignment in assignments:
            _end_assignment(uow, assignment, _ROUND_ENDED_REASON)
        return len(assignments)


def _office_name(session: Session, position: str) -> str:
    return get_unit(session, split_group(position)[1]).name_th


def _open_answer_task(read: UnitOfWork, consultation_id: int, position: str) -> Task | None:
    assignment = read.session.get(OpinionAssignment, (consultation_id, position))
    return OFFICE_ANSWERS.open_task(read, assignment, ANSWER) if assignment else None


def _end_assignment(uow: UnitOfWork, assignment: OpinionAssignment, reason: str) -> None:
    OFFICE_ANSWERS.stop(uow, assignment, reason)
    uow.session.delete(assignment)
    uow.session.flush()
