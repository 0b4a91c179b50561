"""What drafters do in the register of opinions before a script finishes their tasks."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from sqlalchemy import select

from workflows.core.form_values import code, text
from workflows.participation.opinions.answers import groups
from workflows.participation.opinions.answers.effects import Drafts, name_effect, without_effect
from workflows.participation.opinions.rounds import get_round
from workflows.plans.models import IS_IN, Effect, Opinion
from workflows.plans.states import Disposition, EffectKind

if TYPE_CHECKING:
    from engine import UnitOfWork


def answer_rest(uow: UnitOfWork, key: str, said: Mapping[str, object]) -> None:
    """Group the unanswered opinions of a round by what they are on, and give each group this answer."""
    round_, waits = get_round(uow.session, key), Opinion.disposition.is_(None)
    topics = select(Opinion.on_what).where(Opinion.consultation_id == round_.id, IS_IN, waits).distinct()
    for topic in sorted(uow.session.scalars(topics)):
        group = groups.make_group(uow, round_, topic or "ร่างแผนโดยรวม").id
        groups.sort_into(uow, round_, group, waits, Opinion.on_what == topic)
        answer = groups.Answer(code(Disposition, said.get("disposition")), text(said, "reason"))
        groups.answer(uow, round_, group, answer)


def show_effects(uow: UnitOfWork, key: str) -> None:
    """Name an effect for each accepted group of a round that has none."""
    round_ = get_round(uow.session, key)
    drafts = Drafts(uow.session, round_)
    said = {"kind": EffectKind.OBSERVATION, "text": "สำนักงานจังหวัดจะนำไปปรับแผนในปีถัดไป"}
    if drafts.has_other_book:
        said = {"kind": EffectKind.BOOK, "text": "บทที่ 3"}
    elif changed := drafts.changed():
        said = {"kind": EffectKind.CHANGED, "uid": next(iter(changed))}
    for group in without_effect(uow.session, round_):
        name_effect(uow, round_, Effect(group_id=group, **said))
