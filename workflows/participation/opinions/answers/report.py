"""Builds the rows of a round's public report, which lists each topic with its answer.

The web page, the downloads and the annex all use these rows. They contain no text written by a sender.

A topic is a group of opinions. An effect is a change to the plan that the answer promised, and its proof quotes the
changed lines. An effect is lost if a later edition does not contain it.
"""

from __future__ import annotations

import datetime as dt
import re
from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cache
from typing import Final, NamedTuple

import orjson
from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import mended
from saanphaen.workflows.core.personal_data.masking import PUBLIC, PUBLIC_ANSWER, mask_around
from saanphaen.workflows.participation.opinions.answers.changed_lines import ChangedLine
from saanphaen.workflows.participation.opinions.answers.earlier_answers import (
    corrections_of_opinion,
    list_corrections,
    report_before,
)
from saanphaen.workflows.participation.opinions.answers.effect_status import EffectCheck, EffectStatus
from saanphaen.workflows.participation.opinions.answers.effects import ConsultationDiff, EffectProof, effects_of
from saanphaen.workflows.participation.opinions.answers.office_phones import public_phones
from saanphaen.workflows.participation.opinions.answers.unreleased_baselines import UnreleasedBaselines
from saanphaen.workflows.participation.opinions.models import AnswerCorrection, OpinionHistoryEntry
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.access.partner_masking import load_partner_mask
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS
from saanphaen.workflows.plans.models import HAS_OPINIONS, IS_ADMITTED, Effect, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import Disposition
from saanphaen.workflows.plans.tracking.skipped_reviews import finished_with_skips

REDACTED: Final = "[ปิดข้อมูลส่วนบุคคล]"


class EarlierAnswer(NamedTuple):
    """A published answer that a correction has replaced."""

    corrected_at: dt.datetime
    topic: str | None  # set if the opinion was moved out of that topic
    disposition: str
    reason: str
    passed_to: str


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
    office_phones: Sequence[str] = ()  # the numbers that are not masked
    earlier_answers: Sequence[EarlierAnswer] = ()  # the newest first
    regrouped_at: dt.datetime | None = None  # when a correction last moved an opinion into or out of the topic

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
    session: Session,
    round_: Round,
    *conditions: ColumnElement[bool],
    edition: int | None = None,
    sealed_at: dt.datetime | None = None,
) -> list[AnswerRow]:
    """Return the rows of the selected groups, with personal data masked.

    For an unpublished round, the rows are a preview. Published effects get their status in `edition`, by default the
    current one. With `sealed_at`, the rows leave out later corrections and show no phone number, so that neither can
    change the annex of a frozen edition.
    """
    mask_partners = load_partner_mask(session, round_.document.id).mask_text
    check = cache(lambda: EffectCheck(session, round_, edition))
    redactor = cache(lambda: _redactor(session, round_))
    diff = None if round_.consultation.published_at else ConsultationDiff(session, round_)
    effects = defaultdict(list)
    mask_answer = cache(lambda text: PUBLIC_ANSWER.mask(mask_partners(text)) if text else text)
    unreleased = UnreleasedBaselines(session, round_, edition)
    corrections = list_corrections(session, round_)
    earlier = report_before(corrections, sealed_at)
    known = [correction for correction in corrections if not sealed_at or correction.at < sealed_at]
    regrouped_at = {
        group_id: move.at
        for move in reversed(known)
        if move.opinion_id
        for group_id in (move.group_id, move.earlier_group_id)
    }
    replaced = [correction for correction in known if correction.opinion_id is None]
    may_accept = OpinionGroup.disposition.in_(ACCEPTING_DISPOSITIONS) | OpinionGroup.id.in_(earlier.answers)
    for effect in effects_of(session, round_, may_accept, *conditions):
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

    def row_of(group: OpinionGroup, count: int) -> AnswerRow:
        answer = earlier.answers.get(group.id) or group
        phones = [] if sealed_at else public_phones(group)
        return AnswerRow(
            id=group.id,
            count=count + earlier.extra_opinions[group.id],
            disposition=str(answer.disposition),
            topic=mask_answer(group.topic) if group.about else PUBLIC.mask(mask_partners(group.topic)),
            reason=mask_around(answer.reason, phones, mask_answer),
            passed_to=mask_around(answer.passed_to, phones, mask_answer),
            reply=mask_around(answer.reply, phones, mask_answer) if answer.passed_to else "",
            effects=effects[group.id] if answer.disposition in ACCEPTING_DISPOSITIONS else [],
            has_skipped_review=skipped,
            office_phones=phones,
            earlier_answers=[_earlier_answer(old, mask_partners) for old in replaced if old.group_id == group.id],
            regrouped_at=regrouped_at.get(group.id),
        )

    counted = session.execute(select(OpinionGroup, opinion_count).where(*_report_conditions(round_), *conditions))
    rows = (row_of(group, count) for group, count in counted if group.id not in earlier.missing_topics)
    return sorted(rows, key=lambda row: _sort_key(row.id, row.disposition))


def answers_to_opinions(session: Session, round_: Round, opinions: Sequence[Opinion]) -> dict[int, AnswerRow]:
    """Return the published answers that a sender reads, by opinion ID, each with that opinion's corrections."""
    group_ids = {opinion.group_id for opinion in opinions if opinion.disposition and opinion.group_id}
    if not (round_.consultation.published_at and group_ids):
        return {}
    rows = {row.id: row for row in answer_rows(session, round_, OpinionGroup.id.in_(group_ids))}
    corrections = list_corrections(session, round_) if any(opinion.corrected_at for opinion in opinions) else ()
    mask_partners = load_partner_mask(session, round_.document.id).mask_text
    return {
        opinion.id: replace(
            rows[opinion.group_id],
            earlier_answers=[
                _earlier_answer(old, mask_partners) for old in corrections_of_opinion(corrections, opinion)
            ],
            regrouped_at=None,
        )
        for opinion in opinions
        if opinion.group_id in rows
    }


def _earlier_answer(correction: AnswerCorrection, mask_partners: Callable[[str], str]) -> EarlierAnswer:
    return EarlierAnswer(
        corrected_at=correction.at,
        topic=PUBLIC.mask(mask_partners(correction.topic)) if correction.opinion_id else None,
        disposition=correction.disposition,
        reason=PUBLIC_ANSWER.mask(mask_partners(correction.reason)),
        passed_to=PUBLIC_ANSWER.mask(mask_partners(correction.passed_to)),
    )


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
    """Return a function that removes a round's redacted phrases, which frozen editions still contain."""
    phrases = select(OpinionHistoryEntry.text).filter_by(consultation_id=round_.id, act="struck")
    pattern = "|".join(map(re.escape, session.scalars(phrases)))
    return lambda text: re.sub(pattern, REDACTED, mended(text)) if pattern else text
