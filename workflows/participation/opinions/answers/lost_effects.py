"""Rechecks published effects when an edition is submitted, and records why an effect was lost.

An effect is a change to the plan that an answer promised. It is lost if a later edition does not contain it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping
from functools import lru_cache
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy import ColumnElement, Select, bindparam, delete, exists, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.participation.opinions import contacts
from saanphaen.workflows.participation.opinions.answers.effect_status import EffectCheck, EffectStatus, current_edition
from saanphaen.workflows.participation.opinions.answers.effects import effects_of
from saanphaen.workflows.participation.opinions.errors import EffectsLost, LossChanged, LossReasonRefused
from saanphaen.workflows.participation.opinions.models import LossReason
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter, lock_round, record_action
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS
from saanphaen.workflows.plans.editions.lifecycle import get_edition
from saanphaen.workflows.plans.models import Consultation, Document, Effect, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import FINAL_STATES, EffectKind

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# A topic that a correction no longer accepts promises nothing.
_IS_PROMISED: Final = Effect.proof.is_not(None) & OpinionGroup.disposition.in_(ACCEPTING_DISPOSITIONS)
_CAN_BE_LOST: Final = _IS_PROMISED & (Effect.kind != EffectKind.OBSERVATION)
# `reported_loss` is None before the first check, empty if the effect was intact, and otherwise the hash of the loss.
_UNCHECKED_OR_LOST: Final = Effect.reported_loss.is_distinct_from("")
_POSSIBLY_LOST: Final = _UNCHECKED_OR_LOST | (Effect.kind == EffectKind.BOOK)


class LostEffect(NamedTuple):
    """A published effect that an edition no longer contains."""

    effect: Effect
    status: EffectStatus

    @property
    def is_editable(self) -> bool:
        """Whether the reason can be edited. A reason is final once the approvers and the public can read it."""
        return self.status.needs_reason or self.effect.reported_loss != self.status.loss_hash


def list_effect_statuses(
    session: Session, round_: Round, *conditions: ColumnElement[bool], edition: int | None = None
) -> list[tuple[Effect, EffectStatus]]:
    """Return the published effects of a round that have a status in an edition, by default the current edition."""
    if not round_.consultation.published_at or not (effects := effects_of(session, round_, _CAN_BE_LOST, *conditions)):
        return []
    check = EffectCheck(session, round_, edition)
    return [(effect, status) for effect in effects if (status := check.status_of(effect))]


def list_lost_effects(
    session: Session, round_: Round, *conditions: ColumnElement[bool], edition: int | None = None
) -> list[LostEffect]:
    """Return the effects of a round that an edition has lost, by default the current edition."""
    return [
        LostEffect(effect, status)
        for effect, status in list_effect_statuses(session, round_, *conditions, edition=edition)
        if status.loss_hash
    ]


def rounds_with_effects(session: Session, plan_keys: Iterable[str], *conditions: ColumnElement[bool]) -> list[Round]:
    """Return the rounds of these plans that have published an effect, the oldest first."""
    return [Round(*row) for row in session.execute(_rounds_query(*conditions), {"keys": list(plan_keys)})]


@lru_cache(maxsize=8)
def _rounds_query(*conditions: ColumnElement[bool]) -> Select[Consultation, Document]:
    has_effect = exists().where(
        Effect.group_id == OpinionGroup.id, OpinionGroup.consultation_id == Consultation.id, _CAN_BE_LOST, *conditions
    )
    query = select(Consultation, Document).join(Document, Document.id == Consultation.document_id)
    return query.where(Document.plan_key.in_(bindparam("keys")), has_effect).order_by(Consultation.id)


def rounds_with_possible_losses(session: Session, editions: Mapping[str, int]) -> list[Round]:
    """Return the rounds in which these submitted editions may have lost an effect, without reading any content."""
    rounds = rounds_with_effects(session, editions, _POSSIBLY_LOST)
    # `amended_number` is the edition with which the answers were published, so it has lost nothing.
    return [round_ for round_ in rounds if editions[round_.document.plan_key] != round_.consultation.amended_number]


def unexplained_rounds(session: Session) -> Iterator[tuple[Round, int]]:
    """Yield each round whose unexplained losses block a running plan, with the number of topics concerned.

    This happens if the edition was submitted before an upgrade, or before the answers were published.
    """
    running = session.scalars(select(Document.plan_key).where(Document.state.not_in(FINAL_STATES)))
    for round_ in rounds_with_effects(session, running, _UNCHECKED_OR_LOST):
        if current_edition(session, round_.document) == round_.consultation.amended_number:
            continue
        if topics := {loss.effect.group_id for loss in list_lost_effects(session, round_) if loss.status.needs_reason}:
            yield round_, len(topics)


def recheck_effects(session: Session, plan_key: str, *, now: dt.datetime, edition: int | None = None) -> None:
    """Check an edition that is being submitted, and queue emails about effects that were lost or restored.

    Raises:
        EffectsLost: The edition has lost an effect, and no reason is recorded for that loss.
    """
    for round_ in rounds_with_effects(session, [plan_key]):
        lock_round(session, round_)
        if unexplained := [
            loss for loss in list_lost_effects(session, round_, edition=edition) if loss.status.needs_reason
        ]:
            raise EffectsLost(round=round_.key, edition=unexplained[0].status.edition, effects=len(unexplained))
        _report_changes(session, round_, now)


def losses_revision(losses: Iterable[LostEffect]) -> str:
    """Return a string that changes whenever the editable losses change."""
    return " ".join(loss.status.loss_hash for loss in losses if loss.is_editable)


def explain_losses(
    uow: UnitOfWork, round_: Round, group_id: int, reason: str, *, edition: int, revision: str | None = None
) -> None:
    """Record why an edition does not keep a topic's effects. The reason is public once that edition is submitted.

    Raises:
        NotAuthorized: The actor is not a drafter of the plan.
        LossChanged: There is nothing to explain, or the losses differ from `revision`.
        LossReasonRefused: The reason is empty or too long.
    """
    session = uow.session
    reason = tidy(reason)
    check_drafter(uow, round_)
    lock_round(session, round_)
    number = get_edition(session, round_.document, edition).number
    losses = [
        loss
        for loss in list_lost_effects(session, round_, OpinionGroup.id == group_id, edition=number)
        if loss.is_editable
    ]
    if not losses or revision not in {None, losses_revision(losses)}:
        raise LossChanged
    if not any(map(str.isalpha, reason)) or len(reason) > MAX_REASON_LENGTH:
        raise LossReasonRefused(field="reason")
    for effect, status in losses:
        session.execute(delete(LossReason).filter_by(effect_id=effect.id, loss=status.loss_hash))
        session.add(LossReason(effect_id=effect.id, loss=status.loss_hash, text=reason))
    record_action(uow, round_, "loss_explained", count=0, text=reason, group_id=group_id)
    session.flush()
    _report_changes(session, round_, uow.now)


def _report_changes(session: Session, round_: Round, now: dt.datetime) -> None:
    """Queue an email to the senders of each topic whose effects have changed since they were last reported."""
    lost = {effect.id: status for effect, status in list_lost_effects(session, round_)}
    changed_group_ids = set()
    for effect in effects_of(session, round_, _CAN_BE_LOST):
        status = lost.get(effect.id)
        if status and status.needs_reason:
            continue
        loss = status.loss_hash if status else ""
        if loss != (effect.reported_loss or ""):
            changed_group_ids.add(effect.group_id)
            if effect.reported_loss:  # If the same loss happens again, it needs a new reason.
                session.execute(delete(LossReason).filter_by(effect_id=effect.id, loss=effect.reported_loss))
        effect.reported_loss = loss
    if changed_group_ids:
        contacts.queue_update(session, Opinion.group_id.in_(changed_group_ids), now=now)
    session.flush()
