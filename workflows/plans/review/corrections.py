"""Corrects a recorded decision by adding a new version, as long as nobody has acted on it.

The old version is kept. A change that would send the plan along a different path needs a recall instead (see
`recalls`). All outcomes in `ADVANCING_OUTCOMES` pass the plan on to the next deciding body, so one may replace another.
A decision's `word` is its outcome's label, and `fix_by` is the deadline that it sets.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Task, TaskNotActive
from saanphaen.workflows.core.errors import ValueRefused
from saanphaen.workflows.core.form_values import code, day, join_points, split_into_points, split_stored_points, text
from saanphaen.workflows.core.typed_values.meeting_numbers import meeting_number
from saanphaen.workflows.organization.authority import CORRECT_ACTION
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.editions.lifecycle import find_edition
from saanphaen.workflows.plans.errors import DecisionOnItsWay, NotCorrectable, ReasonRequired
from saanphaen.workflows.plans.models import Carrying, Cycle, Decision, Edition, Observation, PlanStep
from saanphaen.workflows.plans.review.decisions import DecisionTarget, add_remark, ensure_complete
from saanphaen.workflows.plans.review.delivery import delivery_progress
from saanphaen.workflows.plans.review.postponements import resend_postponement
from saanphaen.workflows.plans.review.recorded_decisions import (
    RecordedDecision,
    decisions_recorded_in_task,
    steps_after,
)
from saanphaen.workflows.plans.signing.document_evidence import EDITION_DECIDED, decision_evidence
from saanphaen.workflows.plans.states import ADVANCING_OUTCOMES, DecisionSubject, RemarkState, StepState
from saanphaen.workflows.plans.tracking.decision_notifications import notify_decision

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_COPIED_COLUMNS: Final = (
    "cycle_id",
    "document_id",
    "body",
    "subject",
    "outcome",
    "word",
    "edition_number",
    "edition_hash",
    "comment",
    "remarks",
    "meeting_no",
    "meeting_date",
    "task_id",
)


def follows_same_path(recorded: str, other: str) -> bool:
    """Return whether `other` can replace the recorded outcome without changing the plan's path."""
    return other == recorded or (
        recorded in ADVANCING_OUTCOMES and other in ADVANCING_OUTCOMES and other != DecisionOutcome.SKIPPED
    )


def correct(uow: UnitOfWork, task: Task, decision_id: int, answers: Mapping[str, object], *, why: str) -> bool:
    """Record a new version of a decision.

    A changed meeting number or date also applies to the task's other correctable decisions.

    Returns:
        Whether anything changed.

    Raises:
        NotAuthorized: The actor may not record this body's decisions.
        NotCorrectable: Somebody has acted on the decision, or a newer version exists.
        ValueRefused: The outcome would send the plan along a different path.
        ReasonRequired: The correction has no reason, or the outcome lacks a required reason.
        RemarkRequired: The outcome is "with observations", but there are none.
    """
    recorded, others = lock_correctable(uow, task, decision_id, why=why)
    outcome = code(DecisionOutcome, answers.get("outcome"))
    if not follows_same_path(recorded.current_version.outcome, outcome):
        raise ValueRefused(
            f"Expected an outcome that takes the same path as {recorded.current_version.outcome}, but got {outcome}."
        )
    ensure_complete(outcome, answers)
    meeting = {"meeting_no": meeting_number(text(answers, "meeting_no")), "meeting_date": day(answers, "meeting_date")}
    outcome_fields = {"outcome": outcome, "word": text(answers, "word"), "comment": text(answers, "comment")}
    changed = meeting | outcome_fields | {"remarks": join_points(split_into_points(answers.get("observations")))}
    if outcome is DecisionOutcome.DEFER and "fix_by" in answers:  # A return's `fix_by` is already a task's due date.
        changed |= {"fix_by": day(answers, "fix_by")}
    if not _differs(recorded, changed):
        return False
    if _differs(recorded, meeting):
        for other in others:
            add_version(uow, task, other, meeting, why=why)
    add_version(uow, task, recorded, changed, why=why)
    return True


def lock_correctable(
    uow: UnitOfWork, task: Task, decision_id: int, *, why: str
) -> tuple[RecordedDecision, list[RecordedDecision]]:
    """Return a decision that the actor may correct, and the task's other correctable decisions.

    The following tasks are locked, so that nobody acts on the decisions in the meantime.

    Raises:
        NotAuthorized: The actor may not record this body's decisions.
        NotCorrectable: Somebody has acted on the decision, or a newer version exists.
        DecisionOnItsWay: The worker is still delivering a decision of this review.
        ReasonRequired: `why` is blank.
    """
    uow.tasks.check(CORRECT_ACTION, task)
    if not why.strip():
        raise ReasonRequired("Expected a reason for correcting the decision, but there is none.")
    decision = uow.session.get(Decision, decision_id)
    if decision is not None and decision.task_id == task.id:
        open_task_ids = [open_task.id for open_task in uow.tasks.open_in(task.instance_id, limit=1)]
        for task_id in (*open_task_ids, *(step.task_id for step in open_steps_after_decision(uow.session, decision))):
            with suppress(TaskNotActive):  # A task that was completed in the meantime is detected below.
                uow.tasks.hold(task_id)
    if delivery_progress(uow, task):
        raise DecisionOnItsWay
    correctable = [recorded for recorded in decisions_recorded_in_task(uow.session, task.id) if recorded.is_correctable]
    target = next((recorded for recorded in correctable if recorded.current_version.id == decision_id), None)
    if target is None:
        raise NotCorrectable(decision=decision_id)
    return target, [recorded for recorded in correctable if recorded is not target]


def open_steps_after_decision(session: Session, decision: Decision) -> Sequence[PlanStep]:
    """Return the open steps of the plan or the cycle that follow from a decision."""
    return session.scalars(steps_after(decision.task_id or "", [decision], StepState.OPEN).order_by(PlanStep.id)).all()


def add_version(
    uow: UnitOfWork, task: Task, recorded: RecordedDecision, changes: Mapping[str, object], *, why: str
) -> None:
    """Add a version of a decision with these changes, on the same edition and hash."""
    old = recorded.current_version
    fix_by = old.fix_by if changes.get("outcome", old.outcome) == old.outcome else None
    new = Decision(
        **{name: getattr(old, name) for name in _COPIED_COLUMNS} | {"fix_by": fix_by} | dict(changes),
        corrects=old.id,
        correction=why.strip(),
        actor=uow.actor.id,
        capacity=uow.actor.capacity,
        at=uow.now,
    )
    uow.session.add(new)
    uow.session.flush()
    if recorded.document is not None:
        number = new.edition_number
        edition = find_edition(uow.session, recorded.document, number) if number is not None else None
        if edition is not None:
            details = decision_evidence(uow.session, recorded.document, edition, new)
            uow.history.attest(task.instance_id, EDITION_DECIDED, details, element_id=task.element_id)
        _sync_remarks(uow, recorded, new, edition)
        notify_decision(uow.session, recorded.document, new)
        if new.outcome == DecisionOutcome.DEFER:
            resend_postponement(uow, recorded.document, old, new)


def _differs(recorded: RecordedDecision, changes: Mapping[str, object]) -> bool:
    return any(getattr(recorded.current_version, name) != value for name, value in changes.items() if name != "word")


def _sync_remarks(uow: UnitOfWork, recorded: RecordedDecision, new: Decision, edition: Edition | None) -> None:
    """Update the stored remarks to match the new version, keeping any answered or carried-over ones."""
    session = uow.session
    document = recorded.document
    assert document is not None
    remarks_to_add = split_stored_points(new.remarks)
    conditions = (Observation.document_id == document.id, Observation.decision_id == recorded.current_version.id)
    carried = set(session.scalars(select(Carrying.observation_id).join(Observation).where(*conditions)))
    for observation in session.scalars(select(Observation).where(*conditions).with_for_update()).all():
        if observation.text in remarks_to_add:
            remarks_to_add.remove(observation.text)
            observation.decision_id = new.id
        elif observation.state == RemarkState.OPEN and observation.id not in carried:
            session.delete(observation)
    target = DecisionTarget(
        cycle=session.get_one(Cycle, new.cycle_id),
        body=DecisionBody(new.body),
        subject=DecisionSubject(new.subject),
        document=document,
        edition=edition,
    )
    for remark in remarks_to_add:
        add_remark(session, target, remark, decision=new, now=uow.now)
    session.flush()
