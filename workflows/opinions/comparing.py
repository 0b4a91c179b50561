"""The job that gives each opinion the label of its near copies; it compares only what is new, and sorts nothing."""

from __future__ import annotations

import datetime as dt
import logging
from typing import Final

from sqlalchemy import bindparam, exists, func, select, update
from typing_extensions import override

from workflows.duties import OrderedWork
from workflows.opinions.likeness import Sets
from workflows.opinions.register import digest_of
from workflows.opinions.rounds import lock, round_of
from workflows.plans.models import IS_IN, Consultation, Opinion

log = logging.getLogger(__name__)

APART: Final = "-"
UNCOMPARED: Final = IS_IN & (Opinion.alike == "")
IN_A_SET: Final = IS_IN & Opinion.alike.not_in(["", APART])

_BATCH: Final = 250
_REST: Final = 20  # seconds: a stream of opinions is compared in portions
_DUE: Final = select(Consultation.id).where(
    Consultation.published_at.is_(None),
    Consultation.closed_at.is_(None),
    exists().where(Opinion.consultation_id == Consultation.id, UNCOMPARED),
)
_KEEP: Final = (
    update(Opinion)
    .where(Opinion.id == bindparam("one"), Opinion.digest == bindparam("seen"), Opinion.alike == "")
    .values(alike=bindparam("label"))
)


class Comparer(OrderedWork[int]):
    """Compares in batches, each kept at once. Two that work on one round come to the same, so none is leased."""

    def compare(self, round_id: int, *, most: int | None = None) -> int:
        """Compare the new opinions of a round, or about `most` of them; returns how many."""
        own, sets, done = Opinion.consultation_id == round_id, Sets(), 0
        firsts = select(func.min(Opinion.id)).where(own, IN_A_SET).group_by(Opinion.alike).correlate(None)
        known = select(Opinion.text, Opinion.alike).where(Opinion.id.in_(firsts)).order_by(Opinion.id)
        with self._engine.reading() as read:
            for text, label in read.session.execute(known.execution_options(yield_per=_BATCH)):
                sets.add(text, label)
        new = select(Opinion.id, Opinion.digest, Opinion.text).where(own, UNCOMPARED).order_by(Opinion.id)
        while not self._stopping.is_set() and (most is None or done < most):
            with self._engine.reading() as read:
                rows = read.session.execute(new.limit(_BATCH)).all()
            found = [
                {"one": one, "seen": digest, "label": sets.place(text, digest_of(f"{one}/{digest}"))}
                for one, digest, text in rows
            ]
            if found:
                with self._engine.unit_of_work() as uow:
                    lock(uow.session, round_of(uow.session, round_id), shared=True)
                    uow.session.connection().execute(_KEEP, found)
            done += len(found)
            if len(found) < _BATCH:
                break
        return done

    @override
    def _next(self, _now: dt.datetime, _only: int | None) -> int | None:
        with self._engine.reading() as read:
            self._rounds = read.session.scalars(_DUE).all()
        return next(iter(self._rounds), None)

    @override
    def _run(self) -> None:
        for round_id in self._rounds:
            try:
                self.compare(round_id)
            except Exception as error:  # it stays due, and other rounds do not wait behind it
                log.warning("comparing_failed", exc_info=error)
        self._stopping.wait(_REST)
