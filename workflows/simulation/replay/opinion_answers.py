"""Answers the opinions from a plan's consultation, so that a script can complete the planners' tasks.

In each round of consultation, the planners sort the opinions into groups by subject (`on_what`) and answer each group.
For an accepted group they also record an effect, which says what changed in the plan.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from sqlalchemy import select

from saanphaen.workflows.core.form_values import code, text
from saanphaen.workflows.participation.opinions.answers import groups
from saanphaen.workflows.participation.opinions.answers.effects import (
    ConsultationDiff,
    add_effect,
    groups_without_effect,
)
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.plans.models import IS_ADMITTED, Effect, Opinion
from saanphaen.workflows.plans.states import Disposition, EffectKind

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def answer_remaining_opinions(uow: UnitOfWork, key: str, answer_fields: Mapping[str, object]) -> None:
    """Group the unanswered opinions of a round by subject, and give each group this answer."""
    round_ = get_round(uow.session, key)
    is_unanswered = Opinion.disposition.is_(None)
    topics = select(Opinion.on_what).where(Opinion.consultation_id == round_.id, IS_ADMITTED, is_unanswered).distinct()
    for topic in sorted(uow.session.scalars(topics)):
        group_id = groups.get_or_create_group(uow, round_, topic or "ร่างแผนโดยรวม").id
        groups.move_to_group(uow, round_, group_id, is_unanswered, Opinion.on_what == topic)
        answer = groups.GroupAnswer(code(Disposition, answer_fields.get("disposition")), text(answer_fields, "reason"))
        groups.answer_group(uow, round_, group_id, answer)


def record_missing_effects(uow: UnitOfWork, key: str) -> None:
    """Record an effect on the plan for each accepted group of opinions that has none."""
    round_ = get_round(uow.session, key)
    drafts = ConsultationDiff(uow.session, round_)
    effect_fields = {"kind": EffectKind.OBSERVATION, "text": "สำนักงานจังหวัดจะนำไปปรับแผนในปีถัดไป"}
    if drafts.has_new_upload:
        effect_fields = {"kind": EffectKind.BOOK, "text": "บทที่ 3"}
    elif changed := drafts.changed():
        effect_fields = {"kind": EffectKind.CHANGED, "uid": next(iter(changed))}
    for group_id in groups_without_effect(uow.session, round_):
        add_effect(uow, round_, Effect(group_id=group_id, **effect_fields))
