"""The table of jobs: timers, external work, and work that one transaction leaves to a later one."""

from __future__ import annotations

from sqlalchemy import ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.engine.store.base import BIG, Base, Json, Key, Moment, Txt

# These are SQL literals, because a query uses a partial index only if it repeats the index's condition exactly.
DUE = text("state = 'waiting' AND NOT held AND kind <> 'external'")
EXTERNAL = text("state IN ('waiting', 'locked') AND kind = 'external'")
LEASED = text("state = 'locked'")
OPEN = text("state IN ('waiting', 'locked', 'failed')")
TROUBLED = text("error IS NOT NULL AND state IN ('waiting', 'locked', 'failed')")


class JobRow(Base):
    """One job. `held` stops the jobs of a suspended instance. Only this row determines when a job runs."""

    __tablename__ = "bpm_job"
    __table_args__ = (
        # The next jobs to run.
        Index("ix_bpm_job_due", "due_at", "id", sqlite_where=DUE, postgresql_where=DUE),
        Index("ix_bpm_job_external", "type", "due_at", "id", sqlite_where=EXTERNAL, postgresql_where=EXTERNAL),
        Index("ix_bpm_job_leased", "type", "lock_until", sqlite_where=LEASED, postgresql_where=LEASED),
        # For an instance's open jobs, and for all its jobs when it is purged.
        Index("ix_bpm_job_instance_id", "instance_id", "state", "wait_id"),
        # Open jobs that have failed.
        Index("ix_bpm_job_troubled", "id", sqlite_where=TROUBLED, postgresql_where=TROUBLED),
        Index("ix_bpm_job_open", "id", sqlite_where=OPEN, postgresql_where=OPEN),
        Index("ix_bpm_job_open_definition", "definition_id", sqlite_where=OPEN, postgresql_where=OPEN),
    )

    id: Mapped[Key]
    kind: Mapped[Txt]
    type: Mapped[Txt | None]
    definition_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_process_definition.id"))
    instance_id: Mapped[int | None] = mapped_column(BIG, ForeignKey("bpm_process_instance.id"))
    element_id: Mapped[Txt | None]
    # The interpreter's ID for the point at which a token waits for this job.
    wait_id: Mapped[Txt | None]
    # The part of the instance's stored state that contains that token.
    part: Mapped[Txt | None]
    state: Mapped[Txt]
    held: Mapped[bool]
    created_at: Mapped[Moment]
    due_at: Mapped[Moment]
    retries: Mapped[int]  # attempts left
    attempts: Mapped[int]  # attempts that failed
    lock_owner: Mapped[Txt | None]
    lock_until: Mapped[Moment | None]
    error: Mapped[Txt | None]
    # Depends on the kind: variables, headers, a message, a signal or a process to start.
    payload: Mapped[Json | None]
