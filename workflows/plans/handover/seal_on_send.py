"""Seals a submitted edition in the transaction that completes the step, and records each submission.

An edition is a numbered version of a plan (`Document`), and sealing makes it read-only. A `Sending` records one
submission to a deciding body. The body may return the plan for changes, and the next `Sending` then refers to that
decision in `answers`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.errors import FileRefused
from saanphaen.workflows.core.form_values import split_stored_points, text
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.duplicate_files import NamedTwice, duplicate_file_names
from saanphaen.workflows.plans.editions.generated_files import generated_file_errors
from saanphaen.workflows.plans.editions.lifecycle import (
    drafts_with_files,
    files_of,
    find_edition,
    has_content,
    lock_edition,
    seal_edition,
)
from saanphaen.workflows.plans.editions.required_files import (
    PLAN_MEETING_STEP,
    SENDING_STEPS,
    SIGN_SUBMISSION_STEP,
    Demand,
    RequiredFilesMissing,
    SendingStep,
    missing_files_at_step,
)
from saanphaen.workflows.plans.errors import NothingSent, ReasonRequired
from saanphaen.workflows.plans.handover.custom_steps import is_sent_back
from saanphaen.workflows.plans.handover.omitted_files import OMISSION_REASON, explained_files, previous_omission_reason
from saanphaen.workflows.plans.models import Decision, Document, Edition, Observation, PlanStep, Sending
from saanphaen.workflows.plans.records import EDITIONS, SENDINGS, STEPS, standing_decisions
from saanphaen.workflows.plans.signing.document_evidence import EDITION_SENT, edition_evidence
from saanphaen.workflows.plans.states import DecisionSubject, DocumentState, EditionState, FileRole, StepState
from saanphaen.workflows.processes.final_steps import FinalReason


def submit_edition(
    session: Session, document: Document, edition: Edition, event: engine.events.TaskCompleted, now: dt.datetime
) -> None:
    """Validate and seal the edition that a completed step submits, so that others can read and decide on it.

    Raises:
        FileRefused: The edition has no files.
        NamedTwice: Several files have the same role and name.
        RequiredFilesMissing: The edition lacks files that the step requires.
        ReasonRequired: The edition was returned or is not the newest, and no reason was given for submitting it.
    """
    lock_edition(session, edition)  # the files must not change between validation and sealing
    reason = _reason(event)
    step = SendingStep(event.process_id, event.element_id)
    for error in submission_errors(session, step, document, edition, reason=reason):
        raise error
    missing = list(missing_files_at_step(session, step, document, edition))
    if explained := explained_files(session, document, edition, event):
        missing += [role for role in explained if role not in missing]
        reason = f"{reason}\n{text(event.variables, OMISSION_REASON)}".strip()
    _seal_and_record(session, document, edition, event, reason=reason, now=now, step=event.element_id, missing=missing)


def record_omission_reason(
    session: Session, document: Document, event: engine.events.TaskCompleted, now: dt.datetime
) -> None:
    """Record why the committee's secretary submits an edition to its signer without some files."""
    if OMISSION_REASON not in event.variables:
        return
    reason = text(event.variables, OMISSION_REASON)
    edition = find_edition(session, document, last_submitted_number(session, document) or 0)
    if edition is not None and (missing := explained_files(session, document, edition, event)):
        _seal_and_record(
            session, document, edition, event, reason=reason, now=now, step=event.element_id, missing=missing
        )


def submission_errors(
    session: Session, step: SendingStep, document: Document, edition: Edition, *, reason: str
) -> Iterator[DomainError]:
    """Yield every error that prevents a step from submitting an edition.

    The signing step checks only the required files and the content.
    """
    is_before_signing = step.element_id != SIGN_SUBMISSION_STEP
    files = files_of(session, edition) if is_before_signing or has_content(session, document.plan_key) else ()
    if is_before_signing and not files:
        yield FileRefused(f"Expected files in edition {edition.number}, but it has none.", edition=edition.number)
        return
    if is_before_signing and (names := duplicate_file_names(session, edition)):
        yield NamedTwice(names)
    missing = missing_files_at_step(session, step, document, edition)
    if missing and not reason and not is_before_signing:
        reason = previous_omission_reason(session, document, edition)
    if missing and (not reason or Demand.REQUIRED in missing.values()):
        yield RequiredFilesMissing(missing, document.level)
    if (
        is_before_signing
        and not reason
        and (reason_error := reason_required_error(session, document, edition)) is not None
    ):
        yield reason_error
    yield from generated_file_errors(session, files, step)


def reason_required_error(session: Session, document: Document, edition: Edition) -> ReasonRequired | None:
    """Return the error to raise if an edition needs a reason to be submitted, regardless of missing files.

    An edition needs one if it was returned, is a copy of a returned edition, is older than the last one submitted, or
    has a newer draft with other files.
    """
    number = edition.number
    last = last_submitted_number(session, document)
    returned_edition = (
        find_edition(session, document, last) if last is not None and is_sent_back(session, document) else None
    )
    if find_return_decision(session, document, edition) is not None or (
        returned_edition is not None and returned_edition.number == number
    ):
        message = f"Expected a reason why edition {number} goes unchanged to those who returned it, but got none."
        return ReasonRequired(message, edition=number, why="returned")
    if last is not None and number < last:
        message = f"Expected a reason why edition {number} goes on after the newer edition {last}, but got none."
        return ReasonRequired(message, edition=number, last=last, why="older")
    if _is_a_returned_copy(session, document, edition) or (
        returned_edition is not None and returned_edition.hash == edition.hash
    ):
        message = f"Expected a reason why edition {number} is but a copy of the one that was returned, but got none."
        return ReasonRequired(message, edition=number, why="copy")
    if (newer := newer_draft_number(session, edition)) is not None:
        message = f"Expected a reason why edition {number} goes on and the newer draft {newer} does not, but got none."
        return ReasonRequired(message, edition=number, last=newer, why="newer")
    return None


def newer_draft_number(session: Session, edition: Edition) -> int | None:
    """Return the number of a newer draft whose files differ from an edition's, or None."""
    newer = (draft for draft in drafts_with_files(session, edition.document_id) if draft.number > edition.number)
    return max((draft.number for draft in newer if draft.hash != edition.hash), default=None)


def has_newer_draft(session: Session, document: Document, number: int | None) -> bool:
    """Return whether submitting the edition with this number would leave a newer draft unsubmitted."""
    edition = find_edition(session, document, number) if number is not None else None
    return edition is not None and newer_draft_number(session, edition) is not None


def stays_in_consultation(session: Session, step: SendingStep, document: Document, edition: Edition) -> bool:
    """Return whether a meeting is called on the edition already in consultation, so nothing is submitted."""
    return (
        step == PLAN_MEETING_STEP
        and edition.state != EditionState.DRAFT
        and edition.number == last_submitted_number(session, document)
    )


def submit_signed_edition(
    session: Session, document: Document, edition: Edition, event: engine.events.TaskCompleted, now: dt.datetime
) -> None:
    """Submit a signed edition for national review, and record its missing files with the reasons given.

    Raises:
        RequiredFilesMissing: A required file is missing, or neither the office nor the signer explained an omission.
    """
    reason = "\n".join(filter(None, (previous_omission_reason(session, document, edition), _reason(event))))
    step = SendingStep(event.process_id, event.element_id)
    for error in submission_errors(session, step, document, edition, reason=reason):
        raise error
    missing = missing_files_at_step(session, step, document, edition)
    if document.submitted_at == now:  # Otherwise the plan went back to the planners for lack of a plan book.
        _seal_and_record(
            session, document, edition, event, reason=reason, now=now, step=event.element_id, missing=missing
        )


def _seal_and_record(
    session: Session,
    document: Document,
    edition: Edition,
    event: engine.events.InstanceEvent,
    *,
    reason: str,
    now: dt.datetime,
    step: str,
    missing: Collection[FileRole] = (),
) -> None:
    """Seal an edition, store a `Sending` record, and attest the submitted documents in the audit log."""
    engine.make_final(session, FinalReason.SEALED)
    seal_edition(session, edition, EditionState.SUBMITTED, now=now)
    last_return = next(_return_decisions(session, document), None)
    session.add(
        Sending(
            document_id=document.id,
            edition_number=edition.number,
            edition_hash=edition.hash,
            process_id=event.process_id,
            element_id=step,
            missing=",".join(missing),
            reason=reason,
            answers=last_return.id if last_return is not None else None,
            actor=event.actor,
            capacity=event.capacity,
            at=now,
        )
    )
    session.flush()
    engine.attest(
        session,
        EDITION_SENT,
        edition_evidence(session, document, edition),
        by=engine.Actor.recorded(event.actor, event.capacity),
    )


def last_submitted_number(session: Session, document: Document) -> int | None:
    """Return the number of the last submitted edition, which is the one on which a body now decides."""
    # In an action plan, a return or deferral seals an edition too.
    if not document.is_action_plan and (sendings := SENDINGS.of(session, document.id)):
        return sendings[-1].edition_number
    sealed = (edition for edition in EDITIONS.of(session, document.id) if edition.state != EditionState.DRAFT)
    return max((edition.number for edition in sealed), default=None)


def ensure_sent(session: Session, document: Document) -> None:
    """Reject a decision on a plan that has submitted no edition, because its files could still change.

    This happens when an administrator has manually moved the process past the drafting step.

    Raises:
        NothingSent: No edition is sealed, and none was submitted by a release that did not yet seal editions.
    """
    if last_submitted_number(session, document) is None and not completed_submission_steps(session, document):
        raise NothingSent


def find_return_decision(session: Session, document: Document, edition: Edition) -> Decision | None:
    """Return the latest decision that returned or rejected an edition, or None."""
    return next(
        (decision for decision in _return_decisions(session, document) if decision.edition_number == edition.number),
        None,
    )


def find_pending_return(session: Session, document: Document) -> Decision | None:
    """Return the decision that returned a plan, unless the planners have submitted an edition since."""
    last_return = next(_return_decisions(session, document), None)
    if last_return is None or (
        last_return.outcome == DecisionOutcome.REJECT and document.state != DocumentState.RETURNED
    ):
        return None  # a unit that objects or lets its plan end submits nothing
    if any(sending.answers == last_return.id for sending in SENDINGS.of(session, document.id)):
        return None
    # Older plans have no `Sending` records, so the step history shows whether they were resubmitted.
    was_resubmitted = any(
        step.done_at and step.done_at > last_return.at for step in completed_submission_steps(session, document)
    )
    return None if was_resubmitted else last_return


def _return_decisions(session: Session, document: Document) -> Iterator[Decision]:
    """Yield the decisions that returned or rejected a plan and were not corrected, the newest first."""
    for decision in reversed(standing_decisions(session, document.id)):
        if decision.subject == DecisionSubject.PLAN and decision.outcome in (
            DecisionOutcome.RETURN,
            DecisionOutcome.REJECT,
        ):
            yield decision


def remarks_of(session: Session, decision: Decision) -> Sequence[str]:
    """Return the remarks that came with a decision, in the order in which the decision lists them."""
    positions = {remark: position for position, remark in enumerate(split_stored_points(decision.remarks))}
    query = select(Observation.text).where(Observation.decision_id == decision.id).order_by(Observation.id)
    return sorted(session.scalars(query), key=lambda remark: positions.get(remark, len(positions)))


def _is_a_returned_copy(session: Session, document: Document, edition: Edition) -> bool:
    """Return whether an edition has exactly the files of a returned edition, whether copied or uploaded again."""
    return any(decision.edition_hash == edition.hash for decision in _return_decisions(session, document))


def _reason(event: engine.events.TaskCompleted) -> str:
    return (event.comment or "").strip() or text(event.variables, "comment")


def completed_submission_steps(session: Session, document: Document) -> list[PlanStep]:
    """Return the completed steps in which the planners submitted an edition."""
    done = (step for step in STEPS.of(session, document.id) if step.state == StepState.DONE)
    return [step for step in done if (step.process_id, step.element_id) in SENDING_STEPS]
