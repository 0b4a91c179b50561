"""Lists unsorted opinions by distinct text, assigns them to topics in bulk, and undoes that.

A topic is a group of opinions that share one answer, and an unsorted opinion has none yet. The history entry of an
assignment lists the opinion IDs, such as "#3–7 #9", and the undo reads them from there.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.opinions.answers.group_commands import dissolve_group
from saanphaen.workflows.participation.opinions.answers.groups import get_group, move_to_group, regroup
from saanphaen.workflows.participation.opinions.intake.moderation import batch_ids, format_id_ranges
from saanphaen.workflows.participation.opinions.listing import count_members, list_distinct_texts
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round_for_editing, record_action
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion, OpinionGroup

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

UNSORTED: Final = IS_ADMITTED & Opinion.group_id.is_(None)


def count_wordings(session: Session, round_: Round) -> int:
    """Return the number of distinct texts among the unsorted opinions."""
    query = select(func.count(Opinion.digest.distinct())).where(Opinion.consultation_id == round_.id, UNSORTED)
    return session.scalars(query).one()


def list_unsorted(
    session: Session, round_: Round, *conditions: ColumnElement[bool], skip: int = 0, limit: int
) -> list[tuple[Opinion, int]]:
    """Return a page of the distinct texts of unsorted opinions, in the format of `list_distinct_texts`."""
    return list_distinct_texts(session, round_, UNSORTED, *conditions, skip=skip, limit=limit)


def assign_topics(
    uow: UnitOfWork, round_: Round, conditions_by_group: Mapping[int, ColumnElement[bool]]
) -> list[OpinionHistoryEntry]:
    """Put unsorted opinions into groups, and return the history entries with which this can be undone.

    The errors of `move_to_group` can be raised.
    """
    lock_round_for_editing(uow, round_)
    actions = []
    for group_id, condition in conditions_by_group.items():
        group = get_group(uow.session, round_, group_id)
        query = select(Opinion.id).where(Opinion.consultation_id == round_.id, UNSORTED, condition)
        if ids := uow.session.scalars(query).all():
            regroup(uow.session, round_, group, UNSORTED, condition)
            actions.append(
                record_action(uow, round_, "sorted", count=len(ids), text=format_id_ranges(ids), group_id=group_id)
            )
    uow.session.flush()
    return actions


def undo_topic_assignment(uow: UnitOfWork, round_: Round, action_ids: Collection[int]) -> int:
    """Remove opinions from the groups to which `assign_topics` assigned them, and return how many were still there.

    A group that is left without opinions, an answer and an assigned office is deleted.
    """
    lock_round_for_editing(uow, round_)
    query = select(OpinionHistoryEntry.text, OpinionGroup).join(
        OpinionGroup, OpinionGroup.id == OpinionHistoryEntry.group_id
    )
    query = query.where(OpinionHistoryEntry.consultation_id == round_.id, OpinionHistoryEntry.act == "sorted")
    moved = 0
    affected_groups = set()
    for text, group in uow.session.execute(query.where(OpinionHistoryEntry.id.in_(action_ids))).all():
        id_ranges = re.findall(r"#(\d+)(?:–(\d+))?", text)
        for ids in batch_ids(
            [opinion_id for first, last in id_ranges for opinion_id in range(int(first), int(last or first) + 1)]
        ):
            moved += move_to_group(uow, round_, None, Opinion.group_id == group.id, Opinion.id.in_(ids))
            affected_groups.add(group)
    for group in affected_groups:
        if not (group.disposition or group.owner or count_members(uow.session, group.id).opinions):
            dissolve_group(uow, round_, group.id, into=None, revision=group.revision)
    return moved
