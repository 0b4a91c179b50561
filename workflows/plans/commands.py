"""Commands that open a cycle, reschedule a step, attach a file or close a remark.

A cycle is one round of planning with a shared calendar. Its intake collects submitted plans (`Document`) into batches
for national review, where committees attach remarks (`Observation`). An edition is a numbered version of a plan, and is
sealed, or made read-only, when it is submitted.

The web pages and the replay call each command in one unit of work.
"""

from __future__ import annotations

import datetime as dt
from contextlib import nullcontext
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.errors import ensure_possible
from saanphaen.workflows.core.files.kinds import KIND_OF_TYPE
from saanphaen.workflows.core.files.names import clean_name
from saanphaen.workflows.core.files.store import StoredFile
from saanphaen.workflows.core.form_values import as_day
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.assignees import ACTION_CYCLE
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.roles import CYCLE_MANAGER, group
from saanphaen.workflows.organization.structure.installation_scope import planner_of, served_unit_code
from saanphaen.workflows.plans.editions import files, lifecycle
from saanphaen.workflows.plans.editions.download_names import remove_edition_label
from saanphaen.workflows.plans.errors import EditionCannotAnswer, IntakeOpen, PlanNotFound, RemarkClosed
from saanphaen.workflows.plans.handover import file_copies
from saanphaen.workflows.plans.models import Cycle, CycleRescheduling, Document, Edition, Observation
from saanphaen.workflows.plans.review import batches, decisions
from saanphaen.workflows.plans.review.answering_editions import find_answering_editions
from saanphaen.workflows.plans.review.cancelled_cycles import clear_cancelled_work
from saanphaen.workflows.plans.review.postponements import complete_task_after_last_remark
from saanphaen.workflows.plans.rules.plan_types import remark_concerns_plan
from saanphaen.workflows.plans.schedule import cycles
from saanphaen.workflows.plans.schedule.contract import ADOPT_CRITERIA, DRAFT_CRITERIA, PLANNING_CYCLE
from saanphaen.workflows.plans.schedule.cycle_permissions import as_cycle_manager, ensure_served
from saanphaen.workflows.plans.schedule.cycles import NewCycle, get_cycle, plans_of_cycle
from saanphaen.workflows.plans.schedule.local_calendar import proposed_calendar
from saanphaen.workflows.plans.schedule.rescheduling import (
    DATE_RESCHEDULED,
    RescheduledDate,
    find_following_tasks,
    find_moved_tasks,
    why_not_reschedule,
    why_not_reschedule_plan,
)
from saanphaen.workflows.plans.signing.document_evidence import auditing_plan_files
from saanphaen.workflows.plans.states import (
    FINAL_STATES,
    CycleKind,
    CycleState,
    FileRole,
    PlanLevel,
    RemarkState,
    ReviewStage,
)
from saanphaen.workflows.plans.tracking import carried_remarks
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

CYCLE_PROCESS = "planning-cycle"
RESCHEDULED_MESSAGE = "cycle-due-reissued"
RESTART_REASON = "เริ่มรอบการจัดทำแผนใหม่"
INTAKE_MESSAGE = "review-intake"


@dataclass(frozen=True, slots=True)
class AttachedFile:
    """The result of attaching an uploaded file to a plan."""

    file_id: int
    edition: int | None
    sha256: str
    name: str
    is_repeat: bool = False  # the same file was already attached under this name and kind, so nothing was added
    replaced: bool = False  # it replaced another file of the same kind and name
    has_duplicate: bool = False  # a file of the same name remains: of another kind, or sealed with the whole plan


@dataclass(frozen=True, slots=True)
class ReplacementSlot:
    """The name and location of a replaced file, and the sealed file that its replacement supersedes."""

    name: str
    # False if the file belongs to the plan as a whole
    to_edition: bool
    supersedes: int | None = None


def open_cycle(uow: UnitOfWork, new_cycle: NewCycle, *, calendar: object = None, circular: object = None) -> str:
    """Open a cycle, start its process and return its code. A cancelled cycle of that year and kind starts again.

    A cycle of annual action plans has no step for drafting the planning criteria. It starts at once, with this calendar
    and circular (the official letter that announces it) if they are given.

    Raises:
        CycleRefused: The cycle already exists, has no units or an external unit, or has invalid settings.
        NotAuthorized: The actor may not open cycles.
    """
    ensure_served(uow.session, new_cycle.units, uow.now)
    earlier = cycles.find_cycle(uow.session, new_cycle.code)
    if earlier is not None and earlier.state == CycleState.CANCELLED:
        clear_cancelled_work(uow, earlier, RESTART_REASON)
    cycle = cycles.create_cycle(uow.session, new_cycle, actor=uow.actor, now=uow.now)
    holidays = cycles.cycle_non_working_days(uow.session, cycle)
    unit = served_unit_code(uow.session)
    today = as_day(uow.now)
    calendar = calendar or proposed_calendar(
        unit, cycle.kind, new_cycle.first_step, today=today, days_off=holidays, notice_days=cycle.notice_days
    )
    is_action = new_cycle.kind is CycleKind.ACTION_PLAN
    if is_action:
        cycles.set_calendar(uow.session, cycle, calendar)
    instance = uow.instances.start(
        ACTION_CYCLE if is_action else CYCLE_PROCESS,
        {
            "cycle": cycle.code,
            "kind": cycle.kind,
            "fiscal_year": cycle.fiscal_year,
            "calendar": calendar,
            "announced": new_cycle.announced or unit != NATION,
            "recorders": criteria_recorder_groups(uow.session, new_cycle, uow.now),
            **({"circular": circular} if is_action else {}),
        },
        cycle.code,
    )
    cycle.process_instance_id = int(instance.id)
    uow.session.flush()
    return cycle.code


def was_opened_as_announced(read: UnitOfWork, cycle: Cycle) -> bool | None:
    """Return whether a cycle was opened with announced criteria, or None if its history does not say."""
    instance_id = str(cycle.process_instance_id or "")
    instance = read.instances.get_many([instance_id]).get(instance_id) if instance_id else None
    if instance is None:
        return None
    process = read.deployments.process(instance.definition_id)
    actions = {PLANNING_CYCLE.action_at(process, step) for step in read.history.entered(instance.id)}
    if DRAFT_CRITERIA in actions:
        return False
    return True if ADOPT_CRITERIA in actions else None


def is_intake_closed(uow: UnitOfWork, cycle: Cycle) -> bool:
    """Return whether plans still need national review although no batch or review is open for them."""
    if cycle.state != CycleState.ISSUED:
        return False
    if not _has_active_review(uow, cycle):
        plans = plans_of_cycle(uow.session, cycle)
        return any(plan.state not in FINAL_STATES and plan.review_stage != ReviewStage.FINAL for plan in plans)
    return (
        not cycle.gathering
        and served_unit_code(uow.session) == NATION
        and batches.has_pending_plans(uow.session, cycle)
    )


def reopen_intake(uow: UnitOfWork, cycle_code: str) -> None:
    """Reopen a closed intake, so that the plans that arrive from now on form the next batch.

    Raises:
        PlanNotFound: There is no such cycle.
        IntakeOpen: The intake is already open, or no plan is missing.
    """
    cycle = get_cycle(uow.session, cycle_code)
    if not is_intake_closed(uow, cycle):
        raise IntakeOpen(f"Expected the intake of {cycle_code} to be closed with plans missing, but it is not.")
    if not _has_active_review(uow, cycle):  # the earlier review has ended, and later plans wait to be received
        uow.instances.start(NATIONAL_REVIEW_PROCESS, {"cycle": cycle.code, "kind": cycle.kind}, cycle.code)
        return
    batch = batches.open_next_batch(uow.session, cycle)
    uow.messages.correlate(INTAKE_MESSAGE, str(batch["key"]), {"bundle": batch["bundle"]})


def _has_active_review(uow: UnitOfWork, cycle: Cycle) -> bool:
    instances = uow.instances.find(process_id=NATIONAL_REVIEW_PROCESS, business_key=cycle.code, state="active", limit=1)
    return bool(instances)


def criteria_recorder_groups(session: Session, new_cycle: NewCycle, now: dt.datetime) -> list[str]:
    """Return the candidate groups that record criteria which have already been announced.

    The national cycle desk records them. If it is vacant, the provinces and clusters may too. In the installation of a
    province or cluster, that unit's planner records them.
    """
    if (served_unit := served_unit_code(session)) != NATION:
        return [planner_of(served_unit)]
    if holders_of(session, CYCLE_MANAGER, now):
        return [CYCLE_MANAGER]
    provinces = [unit.unit for unit in new_cycle.units if unit.level is PlanLevel.PROVINCE]
    offices = [group("province_strategy", province) for province in provinces]
    offices += [group("cluster_office", unit.unit) for unit in new_cycle.units if unit.level is PlanLevel.CLUSTER]
    return [CYCLE_MANAGER, *offices]


def reschedule_due_date(
    uow: UnitOfWork,
    cycle_code: str,
    *,
    step: str,
    due: dt.date,
    reason: str,
    order_ref: str,
    unit: str = "",
    withdraws: int | None = None,
) -> CycleRescheduling:
    """Reschedule a calendar step, even a past one. Open tasks move too, and their owners are notified.

    `order_ref` names the official order for the change. `unit` limits it to one province or cluster, and `withdraws` is
    the ID of an earlier rescheduling that it cancels.

    Raises:
        PlanNotFound: There is no such cycle.
        ReasonRequired: There is no reason or no order.
        CalendarRefused: The cycle has no such step.
        CalendarNotBinding: The cycle has no circular yet, or has ended.
        CancelledPlanRescheduled: The unit's plan is cancelled. An earlier rescheduling can still be withdrawn.
    """
    session = uow.session
    cycle = get_cycle(session, cycle_code)
    ensure_possible(why_not_reschedule(cycle))
    if unit and withdraws is None:
        plan_state = session.scalar(select(Document.state).filter_by(cycle_id=cycle.id, unit=unit))
        ensure_possible(why_not_reschedule_plan(plan_state))
    rescheduling = cycles.reschedule_step(
        session,
        cycle,
        step=step,
        due=due,
        reason=reason,
        order_ref=order_ref,
        unit=unit,
        actor=uow.actor,
        now=uow.now,
        withdraws=withdraws,
    )
    moved_tasks = find_moved_tasks(session, cycle, step, due, unit)
    with as_cycle_manager(uow, cycle):
        for task, due_at in moved_tasks:
            uow.tasks.set_due(task.task_id, due_at, reason=rescheduling.reason, order_ref=rescheduling.order_ref)
    rescheduled = RescheduledDate(
        rescheduling, due, find_following_tasks(session, cycle, step, unit), [task for task, _moment in moved_tasks]
    )
    DATE_RESCHEDULED.get()(session, rescheduled, uow.now)
    payload = {"step": step, "unit": unit or None, "old_due": rescheduling.old_due, "new_due": rescheduling.new_due}
    payload |= {"reason": rescheduling.reason, "order_ref": rescheduling.order_ref}
    with as_cycle_manager(uow, cycle):
        uow.messages.correlate(RESCHEDULED_MESSAGE, cycle.code, {"reissue": payload}, time_to_live=dt.timedelta(0))
    return rescheduling


def attach_file(
    uow: UnitOfWork,
    plan_key: str,
    stored: StoredFile,
    *,
    name: str,
    role: FileRole,
    to_edition: bool = True,
    supersedes: int | None = None,
) -> AttachedFile:
    """Attach a stored file to a plan's working edition, or to the plan as a whole.

    If the latest edition is sealed, the next edition is started.

    Raises:
        PlanNotFound: There is no such plan.
        PlanClosed: The plan has ended. A published plan gets no further editions.
    """
    document = _get_open_plan(uow, plan_key)
    edition = None
    if to_edition:
        edition = _working_edition(uow, document)
    edition_id = edition.id if edition is not None else None
    file_name = clean_name(name, KIND_OF_TYPE[stored.media_type])
    if (original_name := remove_edition_label(file_name)) != file_name and files.files_named(
        uow.session, document, edition_id, original_name
    ):
        # the user is uploading a file that was downloaded from this application
        name = file_name = original_name
    earlier_files = files.files_named(uow.session, document, edition_id, file_name)
    files_before = {(namesake.role, namesake.sha256) for namesake in earlier_files}
    with nullcontext() if to_edition else auditing_plan_files(uow, document):
        file = files.add_file(
            uow.session,
            document,
            stored,
            name=name,
            role=role,
            edition=edition,
            supersedes=supersedes,
            actor=uow.actor,
            now=uow.now,
        )
    namesakes = files.files_named(uow.session, document, edition_id, file_name)
    files_after = {(namesake.role, namesake.sha256) for namesake in namesakes}
    superseded_ids = {namesake.supersedes for namesake in namesakes}
    has_duplicate = (
        len({(namesake.role, namesake.sha256) for namesake in namesakes if namesake.id not in superseded_ids}) > 1
    )
    replaced = bool(files_before - files_after) or (
        supersedes is None and file.supersedes in {namesake.id for namesake in namesakes}
    )
    number = edition.number if edition is not None else None
    return AttachedFile(
        file.id,
        number,
        file.sha256,
        file.name,
        is_repeat=file in earlier_files and not replaced,
        replaced=replaced,
        has_duplicate=has_duplicate,
    )


def begin_edition(uow: UnitOfWork, plan_key: str) -> tuple[int, bool]:
    """Start the next edition as a copy of the last one, unless it exists. Return its number and whether it is new.

    Raises:
        PlanNotFound: There is no such plan, or nothing to copy.
        PlanClosed: The plan has ended.
    """
    document = _get_open_plan(uow, plan_key)
    earlier_draft = file_copies.existing_draft(uow.session, document)
    edition = file_copies.begin_as_copy(uow.session, document, actor=uow.actor, now=uow.now)
    file_copies.DRAFT_LISTENER.get()(uow, document)
    return edition.number, earlier_draft is None


def _working_edition(uow: UnitOfWork, document: Document) -> Edition:
    edition = file_copies.get_or_start_draft(uow.session, document, actor=uow.actor, now=uow.now)
    if lifecycle.has_content(uow.session, document.plan_key):
        file_copies.DRAFT_LISTENER.get()(uow, document)
    return edition


def remove_for_replacement(uow: UnitOfWork, plan_key: str, file_id: int) -> ReplacementSlot:
    """Remove a file, or its copy in the working edition, so that another file can replace it.

    A sealed file of the plan as a whole is kept, and the replacement supersedes it.

    Raises:
        PlanNotFound: There is no such plan, or the working edition holds no such file.
        PlanClosed: The plan has ended.
    """
    document = _get_open_plan(uow, plan_key)
    selected_file = files.get_file(uow.session, file_id)
    if selected_file.document_id == document.id and selected_file.edition_id is None:
        is_sealed = files.was_submitted_with_plan(uow.session, selected_file)
        plan_slot = ReplacementSlot(
            selected_file.name, to_edition=False, supersedes=selected_file.id if is_sealed else selected_file.supersedes
        )
        if not is_sealed:
            detach_file(uow, selected_file.id)
        return plan_slot
    edition = _working_edition(uow, document)
    file = (
        file_copies.find_file_or_copy(uow.session, edition, selected_file)
        if selected_file.document_id == document.id
        else None
    )
    if file is None:
        raise PlanNotFound(f"Expected file {file_id} in edition {edition.number}, but it is not there.", file=file_id)
    edition_slot = ReplacementSlot(file.name, to_edition=True)
    files.remove_file(uow.session, file, now=uow.now)
    return edition_slot


def ensure_within_quota(uow: UnitOfWork, plan_key: str, *, incoming_bytes: int, quota: int) -> None:
    """Refuse an upload that would take a plan's files over its quota, which is in bytes.

    Raises:
        PlanNotFound: There is no such plan.
        FileRefused: The quota would be exceeded.
    """
    files.ensure_within_quota(
        uow.session, lifecycle.get_document(uow.session, plan_key), added_bytes=incoming_bytes, quota=quota
    )


def detach_file(uow: UnitOfWork, file_id: int) -> None:
    """Remove a file from a draft.

    Raises:
        PlanNotFound: There is no such file.
        EditionFrozen: The file's edition is sealed.
    """
    file = files.get_file(uow.session, file_id)
    document = uow.session.get_one(Document, file.document_id)
    with auditing_plan_files(uow, document) if file.edition_id is None else nullcontext():
        files.remove_file(uow.session, file, now=uow.now)


def close_remark(uow: UnitOfWork, observation_id: int, *, plan_key: str, edition: int, proof: str) -> None:
    """Close a remark with the edition that answers it and the proof.

    Raises:
        PlanNotFound: There is no such remark or edition.
        RemarkClosed: Somebody has closed it already.
        EditionCannotAnswer: The edition is not later than the remark, was sent back, or will never be sent.
        ProofRequired: There is no proof.
    """
    with complete_task_after_last_remark(uow, plan_key):
        observation, document = _lock_remark(uow, observation_id, plan_key)
        if observation.state != RemarkState.OPEN:
            raise RemarkClosed(f"Expected an open remark, but {observation_id} was closed.")
        lifecycle.get_edition(uow.session, document, edition)
        if edition not in find_answering_editions(uow.session, document).of(observation):
            raise EditionCannotAnswer
        decisions.close_remark(
            uow.session,
            observation,
            proof=proof,
            document=document,
            edition=edition,
            actor=uow.actor,
            now=uow.now,
        )


def carry_remark(uow: UnitOfWork, observation_id: int, *, plan_key: str, reason: str) -> None:
    """Defer a remark that is due in a plan to the next edition, with a reason.

    Raises:
        PlanNotFound: There is no such remark.
        RemarkClosed: Somebody has closed it.
        RemarkNotDue: The remark is not, or no longer, due in this plan.
        ReasonRequired: There is no reason.
    """
    with complete_task_after_last_remark(uow, plan_key):
        observation, document = _lock_remark(uow, observation_id, plan_key)
        carried_remarks.carry_remark_over(
            uow.session, observation, document, reason=reason, actor=uow.actor, now=uow.now
        )


def _get_open_plan(uow: UnitOfWork, plan_key: str) -> Document:
    document = lifecycle.get_document(uow.session, plan_key)
    lifecycle.ensure_plan_in_progress(document)
    return document


def _lock_remark(uow: UnitOfWork, observation_id: int, plan_key: str) -> tuple[Observation, Document]:
    observation = uow.session.get(Observation, observation_id, with_for_update=True)
    document = lifecycle.get_document(uow.session, plan_key)
    if observation is None or not remark_concerns_plan(uow.session, observation, document):
        raise PlanNotFound(f"Expected an observation {observation_id} of this unit, but there is none.")
    return observation, document
