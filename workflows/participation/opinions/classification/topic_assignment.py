"""Opinions without a topic, wording by wording: a person puts many into topics in one act, and can undo it."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from workflows.participation.opinions.answers.group_commands import dissolve
from workflows.participation.opinions.answers.groups import get_group, regroup, sort_into
from workflows.participation.opinions.intake.moderation import in_parts, numbered
from workflows.participation.opinions.listing import count_members, firsts
from workflows.participation.opinions.models import OpinionAct
from workflows.participation.opinions.rounds import Round, begin_work, note
from workflows.plans.models import IS_IN, Opinion, OpinionGroup

if TYPE_CHECKING:
    from engine import UnitOfWork

UNSORTED: Final = IS_IN & Opinion.group_id.is_(None)


def count_wordings(session: Session, round_: Round) -> int:
    """Return how many lines `unsorted` has."""
    wanted = select(func.count(Opinion.digest.distinct())).where(Opinion.consultation_id == round_.id, UNSORTED)
    return session.scalars(wanted).one()


def unsorted(
    session: Session, round_: Round, *which: ColumnElement[bool], skip: int = 0, limit: int
) -> list[tuple[Opinion, int]]:
    """Return a page of wordings, as `firsts` does."""
    return firsts(session, round_, UNSORTED, *which, skip=skip, limit=limit)


def put(uow: UnitOfWork, round_: Round, chosen: Mapping[int, ColumnElement[bool]]) -> list[OpinionAct]:
    """Put unsorted opinions into groups; returns the acts by which it is undone. Raises as `sort_into` does."""
    begin_work(uow, round_)
    acts = []
    for group_id, which in chosen.items():
        group = get_group(uow.session, round_, group_id)
        wanted = select(Opinion.id).where(Opinion.consultation_id == round_.id, UNSORTED, which)
        if ids := uow.session.scalars(wanted).all():
            regroup(uow.session, round_, group, UNSORTED, which)
            acts.append(note(uow, round_, "sorted", count=len(ids), text=numbered(ids), group_id=group_id))
    uow.session.flush()
    return acts


def undo(uow: UnitOfWork, round_: Round, act_ids: Collection[int]) -> int:
    """Take out what acts of `put` have put in and is still there; a topic that nothing is left of goes."""
    begin_work(uow, round_)
    wanted = select(OpinionAct.text, OpinionGroup).join(OpinionGroup, OpinionGroup.id == OpinionAct.group_id)
    wanted = wanted.where(OpinionAct.consultation_id == round_.id, OpinionAct.act == "sorted")
    moved, left = 0, set()
    for text, group in uow.session.execute(wanted.where(OpinionAct.id.in_(act_ids))).all():
        runs = re.findall(r"#(\d+)(?:–(\d+))?", text)
        for ids in in_parts([one for first, last in runs for one in range(int(first), int(last or first) + 1)]):
            moved += sort_into(uow, round_, None, Opinion.group_id == group.id, Opinion.id.in_(ids))
            left.add(group)
    for group in left:
        if not (group.disposition or group.owner or count_members(uow.session, group.id).opinions):
            dissolve(uow, round_, group.id, into=None, revision=group.revision)
    return moved
