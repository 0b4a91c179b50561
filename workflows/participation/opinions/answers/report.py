"""Builds the rows of a round's public report, which lists each topic with its answer.

The web page, the downloads and the annex all use these rows. They contain no text written by a sender.

A topic is a group of opinions. An effect is a change to the plan that the answer promised, and its proof quotes the
changed lines. An effect is lost if a later edition does not contain it.
"""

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

from saanphaen.engine import mended
from saanphaen.workflows.core.personal_data.masking import PUBLIC, PUBLIC_ANSWER
from saanphaen.workflows.participation.opinions.answers.changed_lines import ChangedLine
from saanphaen.workflows.participation.opinions.answers.effect_status import EffectCheck, EffectStatus
from saanphaen.workflows.participation.opinions.answers.effects import ConsultationDiff, EffectProof, effects_of
from saanphaen.workflows.participation.opinions.answers.unreleased_baselines import UnreleasedBaselines
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.access.partner_masking import load_partner_mask
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS
from saanphaen.workflows.plans.models import HAS_OPINIONS, IS_ADMITTED, Effect, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import Disposition
from saanphaen.workflows.plans.tracking.skipped_reviews import finished_with_skips

REDACTED: Final = "[ปิดข้อมูลส่วนบุคคล]"


@dataclass(frozen=True, slots=True)
class AnswerRow:
    """One topic with its answer."""

    id: int
    # the number of opinions
    count: int
    disposition: str
    topic: str
    reason: str
    # the office to which the topic was forwarded
    passed_to: str
    # that office's reply
    reply: str
    effects: Sequence[tuple[EffectProof, EffectStatus | None]]
    has_skipped_review: bool = False  # whether a review step of the plan was skipped

    @property
    def losses(self) -> list[tuple[EffectProof, EffectStatus]]:
        """The lost effects. A change that was recorded as two kinds of effect appears once."""
        lost = [(proof, status) for proof, status in self.effects if status and status.loss_hash]
        distinct: list[tuple[EffectProof, EffectStatus]] = []
        for proof, status in sorted(lost, key=lambda loss: -len(loss[1].lines)):
            similar_statuses = (
                other
                for other_proof, other in distinct
                if (other_proof.name, other.reason) == (proof.name, status.reason)
            )
            if not any(set(status.lines) <= set(other.lines) for other in similar_statuses):
                distinct.append((proof, status))
        return distinct


def answer_row_index(session: Session, round_: Round) -> list[tuple[int, str, int]]:
    """Return the ID, disposition and text length of each row in report order, for pagination."""
    length = func.length(OpinionGroup.topic) + func.length(OpinionGroup.reason) + func.length(OpinionGroup.reply)
    rows = session.execute(select(OpinionGroup.id, OpinionGroup.disposition, length).where(*_report_conditions(round_)))
    return sorted(((row[0], str(row[1]), row[2]) for row in rows), key=lambda row: _sort_key(row[0], row[1]))


def answer_rows(
    session: Session, round_: Round, *conditions: ColumnElement[bool], edition: int | None = None
) -> list[AnswerRow]:
    """Return the rows of the selected groups, with personal data masked.

    For an unpublished round, the rows are a preview. Published effects get their status in `edition`, by default the
    current one.
    """
    mask_partners = load_partner_mask(session, round_.document.id).mask_text
    check = cache(lambda: EffectCheck(session, round_, edition))
    redactor = cache(lambda: _redactor(session, round_))
    diff = None if round_.consultation.published_at else ConsultationDiff(session, round_)
    effects = defaultdict(list)
    mask_answer = cache(lambda text: PUBLIC_ANSWER.mask(mask_partners(text)) if text else text)
    unreleased = UnreleasedBaselines(session, round_, edition)
    for effect in effects_of(session, round_, OpinionGroup.disposition.in_(ACCEPTING_DISPOSITIONS), *conditions):
        proof = diff.proof_of(effect) if diff else stored_proof(effect)
        if proof:
            status = None if diff else check().status_of(effect)
            if status and status.loss_hash:
                status = replace(
                    status,
                    lines=_mask_lines(_mask_lines(unreleased.hide_in(status.lines), redactor()), mask_partners),
                    reason=mask_answer(status.reason),
                )
            name = mask_partners(proof.name) if effect.uid else mask_answer(proof.name)
            lines = _mask_lines(unreleased.hide_in(proof.lines), mask_partners)
            effects[effect.group_id].append((replace(proof, name=name, lines=lines), status))
    skipped = bool(finished_with_skips(session, [round_.document]))
    opinion_count = select(func.count()).where(Opinion.group_id == OpinionGroup.id).scalar_subquery()
    rows = (
        AnswerRow(
            id=group.id,
            count=count,
            disposition=str(group.disposition),
            topic=mask_answer(group.topic) if group.about else PUBLIC.mask(mask_partners(group.topic)),
            reason=mask_answer(group.reason),
            passed_to=mask_answer(group.passed_to),
            reply=mask_answer(group.reply) if group.passed_to else "",
            effects=effects[group.id],
            has_skipped_review=skipped,
        )
        for group, count in session.execute(
            select(OpinionGroup, opinion_count).where(*_report_conditions(round_), *conditions)
        )
    )
    return sorted(rows, key=lambda row: _sort_key(row.id, row.disposition))


def released_text_lengths(session: Session, group_id: int) -> dict[int, int]:
    """Return the length of each distinct released text in a group, by the ID of the first opinion that has it."""
    first = func.min(Opinion.id)
    query = select(first, func.length(Opinion.public_text)).group_by(Opinion.public_text).order_by(first.desc())
    rows = session.execute(query.where(Opinion.group_id == group_id, IS_ADMITTED, Opinion.public_text != ""))
    return {row[0]: row[1] for row in rows}


def serialise_proof(proof: EffectProof) -> str:
    """Return a proof as the JSON that a published effect stores."""
    return orjson.dumps([proof.name, [*map(tuple, proof.lines)]]).decode()


def stored_proof(effect: Effect) -> EffectProof | None:
    """Return the proof with which an effect was published, or None if it was not published."""
    if not effect.proof:
        return None
    name, lines = orjson.loads(effect.proof)
    return EffectProof(effect.kind, name, [*map(ChangedLine._make, lines)])


def _report_conditions(round_: Round) -> list[ColumnElement[bool]]:
    answered: list[ColumnElement[bool]] = [
        OpinionGroup.consultation_id == round_.id,
        OpinionGroup.disposition.is_not(None),
    ]
    return answered if round_.consultation.published_at else [*answered, HAS_OPINIONS]


def _sort_key(group_id: int, disposition: str) -> tuple[int, int]:
    return list(Disposition).index(Disposition(disposition)), group_id


def _mask_lines(lines: Sequence[ChangedLine], mask: Callable[[str], str]) -> list[ChangedLine]:
    return [ChangedLine(line.label, mask(line.was), mask(line.now)) for line in lines]


def _redactor(session: Session, round_: Round) -> Callable[[str], str]:
    """Return a function that removes a round's redacted phrases, which sealed editions still contain."""
    phrases = select(OpinionHistoryEntry.text).filter_by(consultation_id=round_.id, act="struck")
    pattern = "|".join(map(re.escape, session.scalars(phrases)))
    return lambda text: re.sub(pattern, REDACTED, mended(text)) if pattern else text
