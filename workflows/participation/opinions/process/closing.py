"""Closes and publishes the answers of a consultation round, and checks the preconditions for that.

A plan must meet the same preconditions before it proceeds. All checks run under the round's lock, in the step's
transaction.

An effect is the change to the plan that an accepted group of opinions caused. Publishing stores the proof of each
effect, and adds promises for a later plan to the register of remarks (`Observation`). A waiver is a recorded decision
to skip a step. A round without `window_opens_at` had no public comment period.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from typing import TYPE_CHECKING, Final

import orjson
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, attest
from saanphaen.workflows.participation.opinions import contacts
from saanphaen.workflows.participation.opinions.answers.effects import (
    ConsultationDiff,
    EffectProof,
    effects_of,
    ensure_effects,
)
from saanphaen.workflows.participation.opinions.answers.report import answer_rows, serialise_proof
from saanphaen.workflows.participation.opinions.comment_period import ensure_comment_period_over
from saanphaen.workflows.participation.opinions.errors import RoundStillActive
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.participation.opinions.process.unanswered_check import ensure_answered
from saanphaen.workflows.participation.opinions.process.waivers import is_publication_waived, waiver_of
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter, lock_round
from saanphaen.workflows.plans.consultation.answer_notifications import notify_opinions_answered
from saanphaen.workflows.plans.consultation.consultations import NEEDS_EFFECT
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.models import (
    HAS_OPINIONS,
    Consultation,
    Cycle,
    Document,
    Effect,
    Observation,
    Opinion,
    OpinionGroup,
)
from saanphaen.workflows.plans.states import EffectKind, RemarkState
from saanphaen.workflows.plans.tracking.carried_remarks import CONSULTATION_PROMISE_BODY, due_year

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

PUBLISHED: Final = "answers_published"


def close_answers(session: Session, round_: Round, now: dt.datetime) -> None:
    """Close a round's answers, after which it accepts no more opinions.

    Raises:
        WindowOpen: The comment period has not ended.
        OpinionsUnanswered: An opinion is held, or has no disposition or reason.
    """
    lock_round(session, round_)
    consultation = round_.consultation
    ensure_comment_period_over(round_, now)
    if waiver_of(session, round_) is None:
        ensure_answered(session, round_, allow_accepted_without_reason=consultation.window_opens_at is None)
    consultation.answered_at = consultation.answered_at or now
    session.flush()


def ensure_publishable(session: Session, round_: Round, edition: int | None, now: dt.datetime) -> None:
    """Close the answers, and check that each has a reason and that each accepted group has an effect."""
    close_answers(session, round_, now)
    if round_.consultation.window_opens_at is None and waiver_of(session, round_) is None:
        ensure_answered(session, round_)
    ensure_effects(session, round_, edition)


def publish_answers(session: Session, round_: Round, edition: int | None, *, actor: Actor, now: dt.datetime) -> None:
    """Publish a round, unless it is already published.

    The errors of `ensure_publishable` can be raised.
    """
    if round_.consultation.published_at is None:
        ensure_publishable(session, round_, edition, now)
        publish(session, round_, edition=edition, actor=actor, now=now)


def publish_later(uow: UnitOfWork, round_: Round) -> bool:
    """Publish a round that ended without being published. Return false if it is published already.

    The errors of `close_answers` and `ensure_effects` can also be raised.

    Raises:
        NotAuthorized: The actor is not a drafter.
        RoundStillActive: The round has not ended, so it must be published through its task.
    """
    check_drafter(uow, round_)
    lock_round(uow.session, round_)
    consultation = round_.consultation
    if not round_.is_final:
        raise RoundStillActive
    if consultation.published_at is not None:
        return False
    edition = consultation.amended_number or consultation.edition_number
    close_answers(uow.session, round_, uow.now)
    ensure_effects(uow.session, round_, edition)
    publish(uow.session, round_, edition=edition, actor=uow.actor, now=uow.now)
    return True


def open_rounds(session: Session, plan_key: str) -> list[Round]:
    """Return the rounds of a plan that are neither closed nor published, the oldest first."""
    query = select(Consultation, Document).join(Document, Document.id == Consultation.document_id)
    query = query.where(Document.plan_key == plan_key, Consultation.closed_at.is_(None))
    rows = session.execute(query.where(Consultation.published_at.is_(None)).order_by(Consultation.id))
    return [Round(*row) for row in rows]


def settle_open_rounds(session: Session, plan_key: str, *, announces: bool, actor: Actor, now: dt.datetime) -> None:
    """Close the answers of a plan's rounds that were interrupted, or whose diagram lacks the closing steps.

    The checks and errors are the same as in those steps. If the plan is being announced, any answers that the public is
    still owed are published with it.
    """
    for round_ in open_rounds(session, plan_key):
        close_answers(session, round_, now)
        if announces and not is_publication_waived(session, round_):
            edition = last_submitted_number(session, round_.document)
            if round_.consultation.window_opens_at is None:
                ensure_effects(session, round_, edition)
            else:
                publish_answers(session, round_, edition, actor=actor, now=now)


def publish(session: Session, round_: Round, *, edition: int | None, actor: Actor, now: dt.datetime) -> None:
    """Make the answers public, with the edition that resulted from them, and notify the invited offices.

    The caller must have checked the preconditions.
    """
    consultation = round_.consultation
    diff = ConsultationDiff(session, round_, edition)
    for effect in effects_of(session, round_, NEEDS_EFFECT):
        if proof := diff.proof_of(effect):
            publish_effect(session, round_, effect, proof, now)
    # A published answer remains even if its last opinion is withdrawn. The answer of an already empty group is not
    # published.
    session.execute(
        update(OpinionGroup).filter_by(consultation_id=round_.id).where(~HAS_OPINIONS).values(disposition=None)
    )
    consultation.published_at = now
    consultation.amended_number = edition if edition != consultation.edition_number else None
    session.flush()
    rows = answer_rows(session, round_)
    count = sum(row.count for row in rows)
    sha256 = hashlib.sha256(orjson.dumps(sorted((row.id, row.disposition, row.reason) for row in rows))).hexdigest()
    author = {"actor": actor.id, "capacity": actor.capacity, "at": now}
    session.add(OpinionHistoryEntry(consultation_id=round_.id, act="published", count=count, text=sha256, **author))
    if rows:
        attest(session, PUBLISHED, {"round": consultation.round, "opinions": count, "sha256": sha256}, by=actor)
    offices = notify_opinions_answered(session, consultation, round_.document, now=now)
    contacts.skip_notified_offices(session, offices, Opinion.consultation_id == round_.id, now=now)
    session.flush()


def publish_effect(session: Session, round_: Round, effect: Effect, proof: EffectProof, now: dt.datetime) -> None:
    """Store an effect's proof, and record a promise for a later plan as a remark."""
    effect.proof = serialise_proof(proof)
    if effect.kind == EffectKind.OBSERVATION:
        effect.observation_id = _add_remark(session, round_, effect, now)


def _add_remark(session: Session, round_: Round, effect: Effect, now: dt.datetime) -> int:
    """Record an effect that is promised for a later plan as an open remark, and return the remark's ID."""
    document = round_.document
    group = session.get_one(OpinionGroup, effect.group_id)
    remark = Observation(
        document_id=document.id,
        unit=document.unit,
        body=CONSULTATION_PROMISE_BODY,
        owner=planner_group_of(document),
        text=": ".join(filter(None, [group.topic, effect.text])),
        raised_on=round_.consultation.edition_number,
        due_fiscal_year=due_year(session.get_one(Cycle, document.cycle_id), None),
        state=RemarkState.OPEN,
        raised_at=now,
        proof="",
        about=group.about,
    )
    session.add(remark)
    session.flush()
    return remark.id
