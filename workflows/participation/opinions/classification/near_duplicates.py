"""Lists clusters of near-duplicate opinions, which a drafter then groups or keeps apart.

A background job stores each opinion's cluster label in `Opinion.alike`. An unsorted opinion has no topic (group) yet.

An opinion is compared with the first text of each cluster, so a campaign whose wording changes gradually can appear as
several clusters.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy import ColumnElement, Subquery, func, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.opinions.classification.comparison_job import IN_A_CLUSTER, NOT_A_DUPLICATE
from saanphaen.workflows.participation.opinions.classification.similarity import mark_differences
from saanphaen.workflows.participation.opinions.classification.topic_assignment import UNSORTED, list_unsorted
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round_for_editing, record_action
from saanphaen.workflows.plans.models import Opinion

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# The pieces of a text, each with the code of its difference from the other texts.
TextSegments = list[tuple[str, str]]


class DuplicateCluster(NamedTuple):
    """The unsorted opinions of a cluster. `classified_member` is a member that already has a topic, if there is one."""

    label: str
    size: int
    newest: int
    lines: list[tuple[Opinion, int, TextSegments]]  # each distinct text, its count and its differences
    classified_member: tuple[Opinion, TextSegments] | None

    @property
    def omitted_count(self) -> int:
        """The number of opinions that `lines` does not cover."""
        return self.size - sum(count for _opinion, count, _segments in self.lines)


def count_clusters(session: Session, round_: Round, *conditions: ColumnElement[bool]) -> int:
    """Return the number of clusters that await a drafter's decision."""
    return session.scalars(select(func.count()).select_from(_pending_clusters(round_, *conditions))).one()


def list_clusters(
    session: Session, round_: Round, *conditions: ColumnElement[bool], skip: int = 0, limit: int, lines: int
) -> list[DuplicateCluster]:
    """Return a page of pending clusters, the largest first, each with at most `lines` distinct texts."""
    pending = _pending_clusters(round_, *conditions)
    clusters = []
    query = select(pending).order_by(pending.c.size.desc(), pending.c.newest).offset(skip).limit(limit)
    for label, size, newest, sorted_id in session.execute(query).all():
        if members := list_unsorted(session, round_, Opinion.alike == label, Opinion.id <= newest, limit=lines):
            sorted_opinion = session.get(Opinion, sorted_id) if sorted_id else None
            texts = [opinion.text for opinion, _count in members]
            reference_segments, *member_segments = mark_differences(
                [sorted_opinion.text if sorted_opinion else texts[0], *texts], round_.document.unit
            )
            rows = [(*member, segments) for member, segments in zip(members, member_segments, strict=True)]
            clusters.append(
                DuplicateCluster(
                    label, size, newest, rows, (sorted_opinion, reference_segments) if sorted_opinion else None
                )
            )
    return clusters


def cluster_near_group(session: Session, round_: Round, group_id: int, *, lines: int) -> DuplicateCluster | None:
    """Return the largest cluster that has opinions in this group and also unsorted opinions."""
    group_labels = select(Opinion.alike).where(Opinion.group_id == group_id).correlate(None)
    # With IS TRUE, PostgreSQL reads the labels once. Otherwise, until it has statistics, it does so for each opinion.
    conditions = (Opinion.alike.in_(group_labels).is_(True), UNSORTED | (Opinion.group_id == group_id))
    return next(iter(list_clusters(session, round_, *conditions, limit=1, lines=lines)), None)


def keep_apart(uow: UnitOfWork, round_: Round, *conditions: ColumnElement[bool]) -> int:
    """Stop suggesting these unsorted opinions as duplicates, and return their number.

    The errors of `lock_round_for_editing` can be raised.
    """
    lock_round_for_editing(uow, round_)
    statement = update(Opinion).where(Opinion.consultation_id == round_.id, UNSORTED, IN_A_CLUSTER, *conditions)
    if count := len(uow.session.scalars(statement.values(alike=NOT_A_DUPLICATE).returning(Opinion.id)).all()):
        record_action(uow, round_, "kept_apart", count=count)
    return count


def _pending_clusters(round_: Round, *conditions: ColumnElement[bool]) -> Subquery:
    size = func.count().filter(UNSORTED)
    first_sorted_id = func.min(Opinion.id).filter(~UNSORTED)
    query = select(
        Opinion.alike, size.label("size"), func.max(Opinion.id).label("newest"), first_sorted_id.label("sorted")
    )
    query = query.where(Opinion.consultation_id == round_.id, IN_A_CLUSTER, *conditions).group_by(Opinion.alike)
    return query.having(size > 0, func.count() > 1).subquery()
