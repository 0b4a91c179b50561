"""Diagrams from before the register answer each opinion in a row of one form; each row becomes a group of one."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.core.form_values import number, rows, text, unless_dash
from workflows.participation.opinions.rounds import Round, lock
from workflows.plans.consultation.consultations import BEFORE, MEETING, SECTOR_NAMES, disposition_of
from workflows.plans.models import IS_IN, Opinion, OpinionGroup
from workflows.plans.states import OpinionState, Sector

_FROM_ELSEWHERE: Final = 100  # rows for what no task has brought; the gate names the rest, and the register has them


def rows_to_answer(session: Session, round_: Round) -> list[dict[str, object]]:
    """Return the rows of the form."""
    waits = (IS_IN & Opinion.disposition.is_(None)) | (Opinion.state == OpinionState.HELD)
    wanted = select(Opinion).where(Opinion.consultation_id == round_.id, waits).order_by(Opinion.id)
    of_tasks = Opinion.channel.in_((BEFORE, MEETING))
    return [
        {"id": one.id, "speaker": _speaker(one), "on_what": unless_dash(one.on_what), "text": one.text}
        for some in (wanted.where(of_tasks), wanted.where(~of_tasks).limit(_FROM_ELSEWHERE))
        for one in session.scalars(some)
    ]


def keep_rows(session: Session, round_: Round, answers: object, *, by: str, now: dt.datetime) -> None:
    """Answer the opinions that rows name; one leaves its group where that has another answer.

    Raises:
        ReasonRequired: A row does not accept all of its opinion, and does not say why.
    """
    answered = []
    for opinion, own, row in _named(session, round_, answers):
        said = {"disposition": disposition_of(row), "reason": text(row, "reason")}
        if [opinion.disposition, opinion.reason] != [*said.values()]:
            group = own or OpinionGroup(consultation_id=round_.id, topic=opinion.on_what, revision=0)
            _write(opinion, group, **said, answered_at=now, answered_by=by)
            answered.append((opinion, group))
    session.add_all(group for _opinion, group in answered)
    session.flush()
    for opinion, group in answered:
        opinion.group_id = group.id


def drop_rows(session: Session, round_: Round, answers: object) -> None:
    """Forget the answers of a form that is taken back."""
    for opinion, own, _row in _named(session, round_, answers):
        if own is not None:
            _write(opinion, own, disposition=None, reason="", answered_at=None, answered_by=None)


def _named(
    session: Session, round_: Round, answers: object
) -> Iterator[tuple[Opinion, OpinionGroup | None, Mapping[str, object]]]:
    """Yield the opinion of each row, with its group where it is alone in that."""
    if not (by_id := {number(row, "id"): row for row in rows(answers)}):
        return
    lock(session, round_)
    of_round = (Opinion.consultation_id == round_.id, IS_IN)
    alone = select(Opinion.group_id).where(*of_round).group_by(Opinion.group_id).having(func.count() == 1)
    groups = {one.id: one for one in session.scalars(select(OpinionGroup).where(OpinionGroup.id.in_(alone)))}
    for opinion in session.scalars(select(Opinion).where(*of_round).order_by(Opinion.id)).all():
        if opinion.id in by_id:
            yield opinion, groups.get(opinion.group_id or 0), by_id[opinion.id]


def _write(opinion: Opinion, group: OpinionGroup, **answer: object) -> None:
    group.revision, group.passed_to = group.revision + 1, ""
    for name, value in answer.items():
        setattr(opinion, name, value)
        setattr(group, name, value)


def _speaker(opinion: Opinion) -> str:
    sector = SECTOR_NAMES[Sector(opinion.sector)] if opinion.sector else ""
    return " · ".join(filter(None, [sector, unless_dash(opinion.speaker)]))
