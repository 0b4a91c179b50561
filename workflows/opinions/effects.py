"""What accepted opinions have changed."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from workflows.opinions.errors import EffectsMissing
from workflows.opinions.models import Effect
from workflows.opinions.rounds import Round
from workflows.plans.consultations import TAKEN
from workflows.plans.models import IS_IN, Opinion, OpinionGroup


def without_effect(session: Session, round_: Round) -> Sequence[int]:
    """Return the groups that have opinions, are accepted in whole or part, and name no effect."""
    wanted = select(OpinionGroup.id).where(
        OpinionGroup.consultation_id == round_.id,
        OpinionGroup.disposition.in_(TAKEN),
        exists().where(Opinion.group_id == OpinionGroup.id, IS_IN),
        ~exists().where(Effect.group_id == OpinionGroup.id),
    )
    return session.scalars(wanted.order_by(OpinionGroup.id)).all()


def ensure_effects(session: Session, round_: Round, edition: int | None) -> None:
    """See that all that is accepted has an effect to show.

    Raises:
        EffectsMissing: A group has none.
    """
    if lacking := without_effect(session, round_):
        raise EffectsMissing(round=round_.key, edition=edition, groups=len(lacking))
