"""Editions that are sent on: sealed in the transaction that completes the step, and each sending kept."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

import engine
from workflows.core.errors import DomainError
from workflows.core.files.errors import FileRefused
from workflows.core.form_values import points_of, text
from workflows.organization.bodies import Outcome
from workflows.plans.editions.duplicate_files import NamedTwice, named_twice
from workflows.plans.editions.generated_files import objections_to
from workflows.plans.editions.lifecycle import drafts_with_files, files_of, find_edition, has_content, hold, seal
from workflows.plans.editions.required_files import (
    MEETING,
    SENDING_STEPS,
    SIGNING,
    Demand,
    EnclosuresMissing,
    SendingStep,
    missing_at,
)
from workflows.plans.errors import NothingSent, ReasonRequired
from workflows.plans.handover.custom_steps import is_sent_back
from workflows.plans.handover.omitted_files import OMISSION_REASON, carried_reason, explained_files
from workflows.plans.models import Decision, Document, Edition, Observation, Sending, Step
from workflows.plans.records import EDITIONS, SENDINGS, STEPS, standing_decisions
from workflows.plans.signing.document_evidence import SENT, papers_of
from workflows.plans.states import DocumentState, EditionState, FileRole, StepState, Subject


def send_on(
    session: Session, document: Document, edition: Edition, event: engine.events.TaskCompleted, now: dt.datetime
) -> None:
    """Seal an edition that a completed step names: from now on others read it, and decide on it.

    Raises:
        FileRefused: It has no files.
        NamedTwice: Some of its files cannot be told apart.
        EnclosuresMissing: It lacks what the step asks for.
        ReasonRequired: It was returned, or there is a newer one, and nobody says why it goes on.
    """
    hold(session, edition)  # what is checked is what is sealed
    reason, step = _reason(event), SendingStep(event.process_id, event.element_id)
    for refused in hindrances(session, step, document, edition, reason=reason):
        raise refused
    missing = list(missing_at(session, step, document, edition))
    if explained := explained_files(session, document, edition, event):
        missing += [role for role in explained if role not in missing]
        reason = f"{reason}\n{text(event.variables, OMISSION_REASON)}".strip()
    _keep(session, document, edition, event, reason=reason, now=now, step=event.element_id, missing=missing)


def keep_omission_reason(
    session: Session, document: Document, event: engine.events.TaskCompleted, now: dt.datetime
) -> None:
    """Record why the committee's secretary hands an edition to its signer without some files."""
    if OMISSION_REASON not in event.variables:
        return
    reason = text(event.variables, OMISSION_REASON)
    edition = find_edition(session, document, sent_last(session, document) or 0)
    if edition is not None and (missing := explained_files(session, document, edition, event)):
        _keep(session, document, edition, event, reason=reason, now=now, step=event.element_id, missing=missing)


def hindrances(
    session: Session, step: SendingStep, document: Document, edition: Edition, *, reason: str
) -> Iterator[DomainError]:
    """Yield all for which an edition does not go on at a step; at its signature only missing files and content."""
    is_written = step.element_id != SIGNING
    files = files_of(session, edition) if is_written or has_content(session, document.plan_key) else ()
    if is_written and not files:
        yield FileRefused(f"Expected files in edition {edition.number}, but it has none.", edition=edition.number)
        return
    if is_written and (names := named_twice(session, edition)):
        yield NamedTwice(names)
    missing = missing_at(session, step, document, edition)
    if missing and not reason and not is_written:
        reason = carried_reason(session, document, edition)
    if missing and (not reason or Demand.REQUIRED in missing.values()):
        yield EnclosuresMissing(missing, document.level)
    if is_written and not reason and (asked := reason_asked(session, document, edition)) is not None:
        yield asked
    yield from objections_to(session, files, step)


def reason_asked(session: Session, document: Document, edition: Edition) -> ReasonRequired | None:
    """Return why an edition is sent on only with a reason, whatever files it has; None where it needs none."""
    number = edition.number
    last = sent_last(session, document)
    back = find_edition(session, document, last) if last is not None and is_sent_back(session, document) else None
    if returned(session, document, edition) is not None or (back is not None and back.number == number):
        told = f"Expected a reason why edition {number} goes unchanged to those who returned it, but got none."
        return ReasonRequired(told, edition=number, why="returned")
    if last is not None and number < last:
        told = f"Expected a reason why edition {number} goes on after the newer edition {last}, but got none."
        return ReasonRequired(told, edition=number, last=last, why="older")
    if _is_a_returned_copy(session, document, edition) or (back is not None and back.hash == edition.hash):
        told = f"Expected a reason why edition {number} is but a copy of the one that was returned, but got none."
        return ReasonRequired(told, edition=number, why="copy")
    if (newer := left_behind(session, edition)) is not None:
        told = f"Expected a reason why edition {number} goes on and the newer draft {newer} does not, but got none."
        return ReasonRequired(told, edition=number, last=newer, why="newer")
    return None


def left_behind(session: Session, edition: Edition) -> int | None:
    """Return the number of a newer draft that holds other files than an edition; None where there is none."""
    newer = (draft for draft in drafts_with_files(session, edition.document_id) if draft.number > edition.number)
    return max((draft.number for draft in newer if draft.hash != edition.hash), default=None)


def has_newer_draft(session: Session, document: Document, number: int | None) -> bool:
    """Tell whether a draft would stay behind if the edition of this number went on."""
    edition = find_edition(session, document, number) if number is not None else None
    return edition is not None and left_behind(session, edition) is not None


def stays_in_consultation(session: Session, step: SendingStep, document: Document, edition: Edition) -> bool:
    """Tell whether a meeting is called on the edition that came to it, so that nothing is sent on."""
    return step == MEETING and edition.state != EditionState.DRAFT and edition.number == sent_last(session, document)


def hand_in(
    session: Session, document: Document, edition: Edition, event: engine.events.TaskCompleted, now: dt.datetime
) -> None:
    """Let a signed edition leave the unit, and record what it lacks with the reason from the hand-over.

    Raises:
        EnclosuresMissing: It lacks a required file, or a file that neither the office nor the signer has explained.
    """
    reason = "\n".join(filter(None, (carried_reason(session, document, edition), _reason(event))))
    step = SendingStep(event.process_id, event.element_id)
    for refused in hindrances(session, step, document, edition, reason=reason):
        raise refused
    missing = missing_at(session, step, document, edition)
    if document.submitted_at == now:  # without the plan itself it went back to its writers
        _keep(session, document, edition, event, reason=reason, now=now, step=event.element_id, missing=missing)


def _keep(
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
    seal(session, edition, EditionState.SUBMITTED, now=now)
    last = next(_returns(session, document), None)
    session.add(
        Sending(
            document_id=document.id,
            edition_number=edition.number,
            edition_hash=edition.hash,
            process_id=event.process_id,
            element_id=step,
            missing=",".join(missing),
            reason=reason,
            answers=last.id if last is not None else None,
            actor=event.actor,
            capacity=event.capacity,
            at=now,
        )
    )
    session.flush()
    engine.attest(session, SENT, papers_of(session, document, edition), by=engine.Actor(event.actor, event.capacity))


def sent_last(session: Session, document: Document) -> int | None:
    """Return the number of the edition that was sent on last: the one on which a body decides now."""
    # In an action plan, a return or deferral seals an edition too.
    if not document.is_action_plan and (sendings := SENDINGS.of(session, document.id)):
        return sendings[-1].edition_number
    sealed = (edition for edition in EDITIONS.of(session, document.id) if edition.state != EditionState.DRAFT)
    return max((edition.number for edition in sealed), default=None)


def ensure_sent(session: Session, document: Document) -> None:
    """Refuse a decision on a plan that a repair has led past its draft: its files could still be exchanged.

    Raises:
        NothingSent: No edition is sealed, and none went on before editions were.
    """
    if sent_last(session, document) is None and not sent_by_writers(session, document):
        raise NothingSent


def returned(session: Session, document: Document, edition: Edition) -> Decision | None:
    """Return the last decision by which a body has returned an edition, or not approved it; None where none has."""
    return next(
        (decision for decision in _returns(session, document) if decision.edition_number == edition.number), None
    )


def standing_return(session: Session, document: Document) -> Decision | None:
    """Return the decision that sent a plan back, until its writers have sent an edition on again."""
    last = next(_returns(session, document), None)
    if last is None or (last.outcome == Outcome.REJECT and document.state != DocumentState.RETURNED):
        return None  # a unit that objects, or lets its plan end, sends nothing
    if any(sending.answers == last.id for sending in SENDINGS.of(session, document.id)):
        return None
    # Before sendings were kept, the path says that it went on.
    went_on = any(step.done_at and step.done_at > last.at for step in sent_by_writers(session, document))
    return None if went_on else last


def _returns(session: Session, document: Document) -> Iterator[Decision]:
    """Yield the decisions that returned or rejected a plan and were not corrected, the newest first."""
    for decision in reversed(standing_decisions(session, document.id)):
        if decision.subject == Subject.PLAN and decision.outcome in (Outcome.RETURN, Outcome.REJECT):
            yield decision


def remarks_of(session: Session, decision: Decision) -> Sequence[str]:
    """Return the observations that came with a decision, in the order in which it has them."""
    places = {point: place for place, point in enumerate(points_of(decision.remarks))}
    found = select(Observation.text).where(Observation.decision_id == decision.id).order_by(Observation.id)
    return sorted(session.scalars(found), key=lambda point: places.get(point, len(places)))


def _is_a_returned_copy(session: Session, document: Document, edition: Edition) -> bool:
    """Tell whether it holds the very files that were returned: copied, or uploaded once more."""
    return any(decision.edition_hash == edition.hash for decision in _returns(session, document))


def _reason(event: engine.events.TaskCompleted) -> str:
    return (event.comment or "").strip() or text(event.variables, "comment")


def sent_by_writers(session: Session, document: Document) -> list[Step]:
    """Return the steps by which those who write a plan have sent an edition on."""
    done = (step for step in STEPS.of(session, document.id) if step.state == StepState.DONE)
    return [step for step in done if (step.process_id, step.element_id) in SENDING_STEPS]
