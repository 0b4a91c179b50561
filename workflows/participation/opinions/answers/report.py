"""What you said, what we did: the rows that page, files and annex are all made of. No sender's text is in them."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cache
from typing import Final

import orjson
from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from engine import mended
from workflows.core.personal_data.masking import PUBLIC, PUBLIC_ANSWER
from workflows.participation.opinions.answers.changed_lines import Line
from workflows.participation.opinions.answers.effect_status import EffectCheck, EffectStatus
from workflows.participation.opinions.answers.effects import Drafts, Proof, effects_of
from workflows.participation.opinions.answers.unreleased_baselines import UnreleasedBaselines
from workflows.participation.opinions.models import OpinionAct
from workflows.participation.opinions.rounds import Round
from workflows.plans.access.partner_masking import veil_of
from workflows.plans.consultation.consultations import TAKEN
from workflows.plans.models import HAS_OPINIONS, IS_IN, Effect, Opinion, OpinionGroup
from workflows.plans.states import Disposition
from workflows.plans.tracking.skipped_reviews import finished_with_skips

STRUCK: Final = "[ปิดข้อมูลส่วนบุคคล]"


@dataclass(frozen=True, slots=True)
class Row:
    """One topic with its answer."""

    id: int
    count: int
    disposition: str
    topic: str
    reason: str
    passed_to: str
    reply: str
    effects: Sequence[tuple[Proof, EffectStatus | None]]
    has_skipped_review: bool = False  # of the plan

    @property
    def losses(self) -> list[tuple[Proof, EffectStatus]]:
        """The lost effects. A change that was recorded as two kinds of effect appears once."""
        lost = [(proof, status) for proof, status in self.effects if status and status.loss]
        distinct: list[tuple[Proof, EffectStatus]] = []
        for proof, status in sorted(lost, key=lambda one: -len(one[1].lines)):
            alike = (other for its, other in distinct if (its.name, other.reason) == (proof.name, status.reason))
            if not any(set(status.lines) <= set(other.lines) for other in alike):
                distinct.append((proof, status))
        return distinct


def index_of(session: Session, round_: Round) -> list[tuple[int, str, int]]:
    """Return id, disposition and length of each row, in their order: what pages are made of."""
    length = func.length(OpinionGroup.topic) + func.length(OpinionGroup.reason) + func.length(OpinionGroup.reply)
    found = session.execute(select(OpinionGroup.id, OpinionGroup.disposition, length).where(*_reported(round_)))
    return sorted(((one[0], str(one[1]), one[2]) for one in found), key=lambda one: _place(one[0], one[1]))


def rows_of(session: Session, round_: Round, *which: ColumnElement[bool], edition: int | None = None) -> list[Row]:
    """Return the rows of some groups, without what leads to a person; unpublished, as they would be.

    Published effects get their status in `edition`, by default the current one.
    """
    over = veil_of(session, round_.document.id).over
    check, redactor = cache(lambda: EffectCheck(session, round_, edition)), cache(lambda: _redactor(session, round_))
    drafts = None if round_.consultation.published_at else Drafts(session, round_)
    effects, typed = defaultdict(list), cache(lambda text: PUBLIC_ANSWER.mask(over(text)) if text else text)
    unreleased = UnreleasedBaselines(session, round_, edition)
    for effect in effects_of(session, round_, OpinionGroup.disposition.in_(TAKEN), *which):
        if proof := drafts.proof_of(effect) if drafts else kept_proof(effect):
            status = None if drafts else check().status_of(effect)
            if status and status.loss:
                status = replace(
                    status,
                    lines=_masked(_masked(unreleased.hide_in(status.lines), redactor()), over),
                    reason=typed(status.reason),
                )
            name = over(proof.name) if effect.uid else typed(proof.name)
            lines = _masked(unreleased.hide_in(proof.lines), over)
            effects[effect.group_id].append((replace(proof, name=name, lines=lines), status))
    skipped = bool(finished_with_skips(session, [round_.document]))
    members = select(func.count()).where(Opinion.group_id == OpinionGroup.id).scalar_subquery()
    rows = (
        Row(
            one.id, count, str(one.disposition), typed(one.topic) if one.about else PUBLIC.mask(over(one.topic)),
            typed(one.reason), typed(one.passed_to), typed(one.reply) if one.passed_to else "", effects[one.id],
            skipped,
        )
        for one, count in session.execute(select(OpinionGroup, members).where(*_reported(round_), *which))
    )  # fmt: skip
    return sorted(rows, key=lambda one: _place(one.id, one.disposition))


def released_in(session: Session, group_id: int) -> dict[int, int]:
    """Return how long each released wording of a group is, by the id of the first opinion that has it."""
    first = func.min(Opinion.id)
    wanted = select(first, func.length(Opinion.public_text)).group_by(Opinion.public_text).order_by(first.desc())
    found = session.execute(wanted.where(Opinion.group_id == group_id, IS_IN, Opinion.public_text != ""))
    return {row[0]: row[1] for row in found}


def written(proof: Proof) -> str:
    """Return a proof as a published effect keeps it."""
    return orjson.dumps([proof.name, [*map(tuple, proof.lines)]]).decode()


def kept_proof(effect: Effect) -> Proof | None:
    """Return what an effect was published with; None where it was not."""
    if not effect.proof:
        return None
    name, lines = orjson.loads(effect.proof)
    return Proof(effect.kind, name, [*map(Line._make, lines)])


def _reported(round_: Round) -> list[ColumnElement[bool]]:
    answered: list[ColumnElement[bool]] = [
        OpinionGroup.consultation_id == round_.id,
        OpinionGroup.disposition.is_not(None),
    ]
    return answered if round_.consultation.published_at else [*answered, HAS_OPINIONS]


def _place(group_id: int, disposition: str) -> tuple[int, int]:
    return list(Disposition).index(Disposition(disposition)), group_id


def _masked(lines: Sequence[Line], mask: Callable[[str], str]) -> list[Line]:
    return [Line(one.label, mask(one.was), mask(one.now)) for one in lines]


def _redactor(session: Session, round_: Round) -> Callable[[str], str]:
    """Return a function that removes the words that were struck from a round. Sealed editions still contain them."""
    struck = select(OpinionAct.text).filter_by(consultation_id=round_.id, act="struck")
    pattern = "|".join(map(re.escape, session.scalars(struck)))
    return lambda text: re.sub(pattern, STRUCK, mended(text)) if pattern else text
