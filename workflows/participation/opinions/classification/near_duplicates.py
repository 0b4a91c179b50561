"""Near copies as they are proposed to a person, who joins them or keeps them apart."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy import ColumnElement, Subquery, func, select, update
from sqlalchemy.orm import Session

from workflows.participation.opinions.classification.comparison_job import APART, IN_A_SET
from workflows.participation.opinions.classification.similarity import differences
from workflows.participation.opinions.classification.topic_assignment import UNSORTED, unsorted
from workflows.participation.opinions.rounds import Round, begin_work, note
from workflows.plans.models import Opinion

if TYPE_CHECKING:
    from engine import UnitOfWork

Pieces = list[tuple[str, str]]


class Copies(NamedTuple):
    """The unsorted opinions of a set, beside one of it that has a topic, if any has."""

    label: str
    size: int
    newest: int
    lines: list[tuple[Opinion, int, Pieces]]  # a wording, how often it was sent, where it differs
    beside: tuple[Opinion, Pieces] | None

    @property
    def unshown(self) -> int:
        """How many are in none of the lines."""
        return self.size - sum(times for _one, times, _cut in self.lines)


def count_sets(session: Session, round_: Round, *which: ColumnElement[bool]) -> int:
    """Return how many sets wait for a person."""
    return session.scalars(select(func.count()).select_from(_waiting(round_, *which))).one()


def sets(
    session: Session, round_: Round, *which: ColumnElement[bool], skip: int = 0, limit: int, lines: int
) -> list[Copies]:
    """Return a page of them, the largest first, each with so many wordings."""
    waiting, found = _waiting(round_, *which), []
    wanted = select(waiting).order_by(waiting.c.size.desc(), waiting.c.newest).offset(skip).limit(limit)
    for label, size, newest, sorted_id in session.execute(wanted).all():
        if own := unsorted(session, round_, Opinion.alike == label, Opinion.id <= newest, limit=lines):
            other = session.get(Opinion, sorted_id) if sorted_id else None
            texts = [one.text for one, _times in own]
            first, *cut = differences([other.text if other else texts[0], *texts], round_.document.unit)
            shown = [(*line, pieces) for line, pieces in zip(own, cut, strict=True)]
            found.append(Copies(label, size, newest, shown, (other, first) if other else None))
    return found


def near_group(session: Session, round_: Round, group_id: int, *, lines: int) -> Copies | None:
    """Return the largest set of which some are in a group, and others in none."""
    its = select(Opinion.alike).where(Opinion.group_id == group_id).correlate(None)
    which = (Opinion.alike.in_(its), UNSORTED | (Opinion.group_id == group_id))
    return next(iter(sets(session, round_, *which, limit=1, lines=lines)), None)


def keep_apart(uow: UnitOfWork, round_: Round, *which: ColumnElement[bool]) -> int:
    """Propose unsorted opinions as copies no more; returns how many. Raises as `begin_work` does."""
    begin_work(uow, round_)
    parting = update(Opinion).where(Opinion.consultation_id == round_.id, UNSORTED, IN_A_SET, *which)
    if count := len(uow.session.scalars(parting.values(alike=APART).returning(Opinion.id)).all()):
        note(uow, round_, "kept_apart", count=count)
    return count


def _waiting(round_: Round, *which: ColumnElement[bool]) -> Subquery:
    size, has_topic = func.count().filter(UNSORTED), func.min(Opinion.id).filter(~UNSORTED)
    wanted = select(Opinion.alike, size.label("size"), func.max(Opinion.id).label("newest"), has_topic.label("sorted"))
    wanted = wanted.where(Opinion.consultation_id == round_.id, IN_A_SET, *which).group_by(Opinion.alike)
    return wanted.having(size > 0, func.count() > 1).subquery()
