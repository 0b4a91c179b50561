"""Supports diagrams that predate the opinion register and answer all opinions in one form.

Each row of that form answers one opinion, which gets a group of its own.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.form_values import blank_if_dash, number, rows, text
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round
from saanphaen.workflows.plans.consultation.consultations import BEFORE, MEETING, SECTOR_NAMES, parse_disposition
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion, OpinionGroup
from saanphaen.workflows.plans.states import OpinionState, Sector

_MAX_ROWS_FROM_OTHER_CHANNELS: Final = 100  # Further opinions must be answered in the register.


def rows_to_answer(session: Session, round_: Round) -> list[dict[str, object]]:
    """Return the rows of the form."""
    is_unanswered = (IS_ADMITTED & Opinion.disposition.is_(None)) | (Opinion.state == OpinionState.HELD)
    query = select(Opinion).where(Opinion.consultation_id == round_.id, is_unanswered).order_by(Opinion.id)
    is_from_task = Opinion.channel.in_((BEFORE, MEETING))
    return [
        {
            "id": opinion.id,
            "speaker": _speaker(opinion),
            "on_what": blank_if_dash(opinion.on_what),
            "text": opinion.text,
        }
        for channel_query in (
            query.where(is_from_task),
            query.where(~is_from_task).limit(_MAX_ROWS_FROM_OTHER_CHANNELS),
        )
        for opinion in session.scalars(channel_query)
    ]


def store_form_answers(session: Session, round_: Round, answers: object, *, by: str, now: dt.datetime) -> None:
    """Store the answer in each row. An opinion leaves its group if the group has a different answer.

    Raises:
        ReasonRequired: A row does not fully accept its opinion, and gives no reason.
    """
    answered = []
    for opinion, single_group, row in _match_rows(session, round_, answers):
        answer = {"disposition": parse_disposition(row), "reason": text(row, "reason")}
        if [opinion.disposition, opinion.reason] != [*answer.values()]:
            group = single_group or OpinionGroup(consultation_id=round_.id, topic=opinion.on_what, revision=0)
            _write_answer(opinion, group, **answer, answered_at=now, answered_by=by)
            answered.append((opinion, group))
    session.add_all(group for _opinion, group in answered)
    session.flush()
    for opinion, group in answered:
        opinion.group_id = group.id


def discard_form_answers(session: Session, round_: Round, answers: object) -> None:
    """Clear the answers of a form whose task was undone."""
    for opinion, single_group, _row in _match_rows(session, round_, answers):
        if single_group is not None:
            _write_answer(opinion, single_group, disposition=None, reason="", answered_at=None, answered_by=None)


def _match_rows(
    session: Session, round_: Round, answers: object
) -> Iterator[tuple[Opinion, OpinionGroup | None, Mapping[str, object]]]:
    """Yield each row's opinion, its group if the opinion is the only member, and the row."""
    if not (by_id := {number(row, "id"): row for row in rows(answers)}):
        return
    lock_round(session, round_)
    conditions = (Opinion.consultation_id == round_.id, IS_ADMITTED)
    single_group_ids = select(Opinion.group_id).where(*conditions).group_by(Opinion.group_id).having(func.count() == 1)
    groups = {
        group.id: group for group in session.scalars(select(OpinionGroup).where(OpinionGroup.id.in_(single_group_ids)))
    }
    for opinion in session.scalars(select(Opinion).where(*conditions).order_by(Opinion.id)).all():
        if opinion.id in by_id:
            yield opinion, groups.get(opinion.group_id or 0), by_id[opinion.id]


def _write_answer(opinion: Opinion, group: OpinionGroup, **answer: object) -> None:
    group.revision = group.revision + 1
    group.passed_to = ""
    for name, value in answer.items():
        setattr(opinion, name, value)
        setattr(group, name, value)


def _speaker(opinion: Opinion) -> str:
    sector = SECTOR_NAMES[Sector(opinion.sector)] if opinion.sector else ""
    return " · ".join(filter(None, [sector, blank_if_dash(opinion.speaker)]))
