"""Corrects published answers. A planner gives a topic another answer, or moves opinions to the right topic.

Each correction keeps the answer that it replaced, and the senders are notified as they were of that answer.
"""

from __future__ import annotations

from dataclasses import dataclass
from http import HTTPStatus
from typing import TYPE_CHECKING

from sqlalchemy import ColumnElement, select, update

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.participation.opinions import contacts
from saanphaen.workflows.participation.opinions.answers import groups
from saanphaen.workflows.participation.opinions.answers.effects import MAX_EFFECT_LENGTH, ConsultationDiff, effects_of
from saanphaen.workflows.participation.opinions.errors import NothingChosen
from saanphaen.workflows.participation.opinions.models import AnswerCorrection
from saanphaen.workflows.participation.opinions.process.closing import publish_effect
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter, lock_round, record_action
from saanphaen.workflows.plans.consultation.answer_notifications import notify_answers_corrected
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS
from saanphaen.workflows.plans.models import IS_ADMITTED, Effect, Observation, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import EffectKind, RemarkState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class AnswerNotPublished(DomainError):
    """Expected a published answer, but this topic has none; answer it on its page instead."""

    code = "answer_not_published"
    status = HTTPStatus.CONFLICT
    user_message = N_("This topic has no published answer to correct. Return to the topic.")


class CorrectionNeedsEffect(DomainError):
    """Expected an effect for an answer that accepts, but got none that the plan confirms; name one."""

    code = "correction_needs_effect"
    user_message = N_("An accepted topic needs an effect. Choose a changed part of the plan, or describe the effect.")


class TopicNameTaken(DomainError):
    """Expected the name of a new topic, but a published topic has it; choose that topic, or another name."""

    code = "topic_name_taken"
    user_message = N_("A topic has this name already. Choose it from the list, or enter another name.")


@dataclass(frozen=True, slots=True)
class CorrectedAnswer:
    """The right answer. The effect is needed only if the answer accepts a topic that has no published effect."""

    answer: groups.GroupAnswer
    effect: str = ""  # the UID of a changed part of the plan, or `EffectKind.BOOK` or `EffectKind.OBSERVATION`
    effect_text: str = ""


@dataclass(frozen=True, slots=True)
class NewTopic:
    """A topic that is opened after publication, because no published one fits."""

    name: str
    corrected: CorrectedAnswer


def lock_published_topic(uow: UnitOfWork, round_: Round, group_id: int) -> OpinionGroup:
    """Lock a round, and return a topic whose answer may be corrected.

    Raises:
        NotAuthorized: The actor is not a drafter.
        AnswerNotPublished: The round or the topic's answer is not published.
    """
    check_drafter(uow, round_)
    lock_round(uow.session, round_)
    group = groups.get_group(uow.session, round_, group_id)
    if not (round_.consultation.published_at and group.disposition):
        raise AnswerNotPublished
    return group


def has_published_effect(read: UnitOfWork, round_: Round, group_id: int) -> bool:
    """Return whether a topic has an effect with which it can be accepted."""
    return bool(effects_of(read.session, round_, OpinionGroup.id == group_id, Effect.proof.is_not(None)))


def correct_answer(uow: UnitOfWork, round_: Round, group_id: int, corrected: CorrectedAnswer) -> bool:
    """Replace a topic's published answer. Return false if the topic has this answer already.

    The errors of `lock_published_topic` and `validate_answer`, and `CorrectionNeedsEffect`, can be raised.
    """
    group = lock_published_topic(uow, round_, group_id)
    if groups.has_answer(group, groups.validate_answer(corrected.answer)):
        return False
    correction = _record_of(uow, group, group)
    _publish_answer(uow, round_, group, corrected)
    _update_promise_remarks(uow, group)
    count = groups.copy_answer_to_members(uow.session, group)
    uow.session.add(correction)
    record_action(uow, round_, "corrected", count=count, text=group.reason, group_id=group.id)
    _notify_senders(uow, round_, correction, Opinion.group_id == group.id)
    return True


def move_published_opinions(
    uow: UnitOfWork, round_: Round, group_id: int, digest: str, into: int | NewTopic
) -> tuple[int, OpinionGroup]:
    """Move a topic's opinions with one text to another topic. Return their number and the topic to show.

    Opinions that have left the topic in the meantime stay where they are. The errors of `correct_answer`, and
    `TopicNameTaken`, can be raised.
    """
    session = uow.session
    source = lock_published_topic(uow, round_, group_id)
    is_moving = (Opinion.group_id == source.id) & (Opinion.digest == digest) & IS_ADMITTED
    opinion_ids = session.scalars(select(Opinion.id).where(is_moving)).all()
    if not opinion_ids:
        return 0, source
    if into == source.id:
        raise NothingChosen(field="into")
    is_new = isinstance(into, NewTopic)
    target = _open_topic(uow, round_, into) if isinstance(into, NewTopic) else lock_published_topic(uow, round_, into)
    corrections = [_record_of(uow, source, target, opinion_id, opens_topic=is_new) for opinion_id in opinion_ids]
    session.add_all(corrections)
    groups.regroup(session, round_, target, is_moving)
    record_action(uow, round_, "moved_out", count=len(opinion_ids), text=target.topic, group_id=source.id)
    record_action(uow, round_, "moved_in", count=len(opinion_ids), text=source.topic, group_id=target.id)
    moved_ids = select(AnswerCorrection.opinion_id).filter_by(consultation_id=round_.id)
    _notify_senders(
        uow, round_, corrections[0], Opinion.id.in_(moved_ids.where(AnswerCorrection.id >= corrections[0].id))
    )
    return len(opinion_ids), target


def _open_topic(uow: UnitOfWork, round_: Round, topic: NewTopic) -> OpinionGroup:
    fields = {"consultation_id": round_.id, "topic": groups.validate_topic(topic.name)}
    if uow.session.scalar(select(OpinionGroup.id).filter_by(**fields).where(OpinionGroup.disposition.is_not(None))):
        raise TopicNameTaken(field="topic")
    group = OpinionGroup(**fields)
    uow.session.add(group)
    uow.session.flush()
    _publish_answer(uow, round_, group, topic.corrected)
    record_action(uow, round_, str(group.disposition), count=0, text=group.reason, group_id=group.id)
    return group


def _publish_answer(uow: UnitOfWork, round_: Round, group: OpinionGroup, corrected: CorrectedAnswer) -> None:
    groups.write_answer(uow, round_, group, groups.validate_answer(corrected.answer))
    if group.disposition not in ACCEPTING_DISPOSITIONS or has_published_effect(uow, round_, group.id):
        return
    is_described = corrected.effect in {EffectKind.BOOK, EffectKind.OBSERVATION}
    if is_described:
        effect = Effect(group_id=group.id, kind=corrected.effect, text=tidy(corrected.effect_text))
    else:
        effect = Effect(group_id=group.id, kind=EffectKind.CHANGED, uid=corrected.effect, text="")
    proof = ConsultationDiff(uow.session, round_).proof_of(effect)
    if proof is None or len(effect.text) > MAX_EFFECT_LENGTH:
        raise CorrectionNeedsEffect(field="effect_text" if is_described else "effect")
    publish_effect(uow.session, round_, effect, proof, uow.now)
    uow.session.add(effect)
    record_action(uow, round_, "effect_named", count=0, text=proof.name, group_id=group.id)


def _update_promise_remarks(uow: UnitOfWork, group: OpinionGroup) -> None:
    """Withdraw the unanswered remarks of a topic's promises if it is no longer accepted, and reopen them if it is."""
    promised = select(Effect.observation_id).filter_by(group_id=group.id)
    statement = update(Observation).where(Observation.id.in_(promised), Observation.state != RemarkState.CLOSED)
    is_accepted = group.disposition in ACCEPTING_DISPOSITIONS
    uow.session.execute(statement.values(state=RemarkState.OPEN if is_accepted else RemarkState.WITHDRAWN))


def _record_of(
    uow: UnitOfWork,
    earlier: OpinionGroup,
    right: OpinionGroup,
    opinion_id: int | None = None,
    *,
    opens_topic: bool = False,
) -> AnswerCorrection:
    return AnswerCorrection(
        consultation_id=earlier.consultation_id,
        group_id=right.id,
        earlier_group_id=earlier.id,
        opinion_id=opinion_id,
        opens_topic=opens_topic,
        topic=earlier.topic,
        disposition=earlier.disposition,
        reason=earlier.reason,
        passed_to=earlier.passed_to,
        reply=earlier.reply,
        at=uow.now,
    )


def _notify_senders(
    uow: UnitOfWork, round_: Round, correction: AnswerCorrection, is_corrected: ColumnElement[bool]
) -> None:
    session = uow.session
    session.flush()
    session.execute(update(Opinion).where(is_corrected).values(corrected_at=uow.now))
    contacts.queue_update(session, is_corrected, now=uow.now)
    offices = notify_answers_corrected(
        session, round_.consultation, round_.document, correction.id, is_corrected, now=uow.now
    )
    contacts.skip_notified_offices(session, offices, is_corrected, now=uow.now)
