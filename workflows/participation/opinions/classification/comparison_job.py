"""The job that finds clusters of near-duplicate opinions and stores each opinion's cluster label.

The label is stored in `Opinion.alike`. The job compares only new opinions, and assigns no topics.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from functools import partial
from typing import Final

from sqlalchemy import bindparam, exists, func, select, update
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.core.jobs import unqueued
from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.jobs.queue import Progress, QueueRunner
from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of
from saanphaen.workflows.participation.opinions.classification.similarity import DuplicateIndex
from saanphaen.workflows.participation.opinions.rounds import lock_round, round_of
from saanphaen.workflows.plans.models import IS_ADMITTED, Consultation, Opinion

NOT_A_DUPLICATE: Final = "-"
UNCOMPARED: Final = IS_ADMITTED & (Opinion.alike == "")
IN_A_CLUSTER: Final = IS_ADMITTED & Opinion.alike.not_in(["", NOT_A_DUPLICATE])

_BATCH_SIZE: Final = 250
# the pause between jobs, so that a stream of opinions is compared in batches
_INTERVAL: Final = dt.timedelta(seconds=20)
_INTERVAL_AFTER_FAILURE: Final = dt.timedelta(hours=1)
_ROUNDS_TO_COMPARE: Final = select(Consultation.id).where(
    Consultation.published_at.is_(None),
    Consultation.closed_at.is_(None),
    exists().where(Opinion.consultation_id == Consultation.id, UNCOMPARED),
)
# The digest is the hash of the text, so an opinion that was corrected meanwhile is not labelled.
_STORE_LABEL: Final = (
    update(Opinion)
    .where(Opinion.id == bindparam("one"), Opinion.digest == bindparam("seen"), Opinion.alike == "")
    .values(alike=bindparam("label"))
)


@dataclass(frozen=True, slots=True)
class CompareOpinions:
    """The payload of a comparison job."""

    round_id: int


class Comparer(QueueRunner[CompareOpinions]):
    """The job that compares opinions in batches and commits each batch.

    Repeating a batch is harmless, so web requests may also call `compare`.
    """

    kind = "compare_opinions"
    payload_type = CompareOpinions
    retry_on = (Exception,)
    failure_event = "comparing_failed"

    @classmethod
    def has_failed(cls, session: Session, round_id: int) -> bool:
        """Return whether the latest attempt to queue or run a round's comparison failed."""
        job = cls.find(session, str(round_id))
        return bool(job and job.error) or unqueued.has_failed(session, f"{cls.kind}:{round_id}")

    @override
    def __call__(self, now: dt.datetime, /) -> None:
        """Queue a job for each round with new opinions, which keeps that write out of citizens' requests."""
        with self._engine.reading() as read:
            rounds = read.session.scalars(_ROUNDS_TO_COMPARE).all()
            rounds = [round_id for round_id in rounds if _may_repeat(self.find(read.session, str(round_id)), now)]
        for round_id in rounds:
            if (key := f"{self.kind}:{round_id}") in self._skipped():
                continue
            record = partial(unqueued.record_failure, self._engine, key)
            with self._isolated(key, record), self._engine.unit_of_work() as uow:
                self.enqueue(uow, CompareOpinions(round_id), key=str(round_id))
                unqueued.forget_failure(uow.session, key)
        super().__call__(self._engine.clock.now())

    @override
    def run(self, payload: CompareOpinions, _progress: Progress, /) -> None:
        self.compare(payload.round_id)

    def compare(self, round_id: int, *, limit: int | None = None) -> int:
        """Compare the new opinions of a round, stopping after about `limit`, and return how many were compared."""
        in_round = Opinion.consultation_id == round_id
        clusters = DuplicateIndex()
        done = 0
        first_ids = select(func.min(Opinion.id)).where(in_round, IN_A_CLUSTER).group_by(Opinion.alike).correlate(None)
        cluster_texts = select(Opinion.text, Opinion.alike).where(Opinion.id.in_(first_ids)).order_by(Opinion.id)
        with self._engine.reading() as read:
            for text, label in read.session.execute(cluster_texts.execution_options(yield_per=_BATCH_SIZE)):
                clusters.add(text, label)
        uncompared = select(Opinion.id, Opinion.digest, Opinion.text).where(in_round, UNCOMPARED).order_by(Opinion.id)
        while not self._stopping.is_set() and (limit is None or done < limit):
            with self._engine.reading() as read:
                rows = read.session.execute(uncompared.limit(_BATCH_SIZE)).all()
            updates = [
                {"one": opinion_id, "seen": digest, "label": clusters.place(text, digest_of(f"{opinion_id}/{digest}"))}
                for opinion_id, digest, text in rows
            ]
            if updates:
                with self._engine.unit_of_work() as uow:
                    lock_round(uow.session, round_of(uow.session, round_id), shared=True)
                    uow.session.connection().execute(_STORE_LABEL, updates)
            done += len(updates)
            if len(updates) < _BATCH_SIZE:
                break
        return done


def _may_repeat(last_job: QueuedJob | None, now: dt.datetime) -> bool:
    if last_job is None:
        return True
    return last_job.due_at is None and abs(now - last_job.changed_at) >= (
        _INTERVAL_AFTER_FAILURE if last_job.error else _INTERVAL
    )
