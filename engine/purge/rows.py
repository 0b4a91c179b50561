"""Deletes the rows of purged instances, and the spent rows that belong to no instance.

The outbox is not touched, because the application still has to send its entries. Idempotency keys stay until they
expire, so that a repeated command does not run again.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Any, Final

from sqlalchemy import ColumnElement, Table, bindparam, delete, or_, select, tuple_, update

from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.purge.references import is_unreferenced
from saanphaen.engine.states import JobState
from saanphaen.engine.store import Base
from saanphaen.engine.store.last_id import remember_last_ids
from saanphaen.engine.store.message import BUFFERED, PURGED, SPENT
from saanphaen.engine.store.task import EXCLUDED

ROWS_PER_STATEMENT: Final = 5_000
SPENT_ROWS_PER_BATCH: Final = 1_000

_TABLES: Final = Base.metadata.tables
_INSTANCES: Final = _TABLES["bpm_process_instance"]
_CANDIDATES: Final = _TABLES["bpm_task_candidate"]
_COMMANDS: Final = _TABLES["bpm_command"]
_INCIDENTS: Final = _TABLES["bpm_incident"]
_JOBS: Final = _TABLES["bpm_job"]
_MESSAGES: Final = _TABLES["bpm_message"]
_STATE_PARTS: Final = _TABLES["bpm_state_part"]
_SUBJECTS: Final = _TABLES["bpm_subject"]
_TASKS: Final = _TABLES["bpm_task"]


def _of_instances(table: Table) -> ColumnElement[bool]:
    return table.c.instance_id.in_(bindparam("instances", expanding=True))


# An ended task has no candidates, but the application's exclusions can outlast it.
_EXCLUSIONS: Final = (_CANDIDATES.c.candidate == EXCLUDED) & _CANDIDATES.c.task_id.in_(
    select(_TASKS.c.id).where(_of_instances(_TASKS))
)
OWNED_ROWS: Final[Mapping[Table, ColumnElement[bool]]] = {
    _CANDIDATES: _EXCLUSIONS,
    **{
        _TABLES[name]: _of_instances(_TABLES[name])
        for name in (
            "bpm_task",
            "bpm_incident",
            "bpm_job",
            "bpm_subscription",
            "bpm_state_part",
            "bpm_element_instance",
            "bpm_migration_item",
            "bpm_history",
        )
    },
    # A message whose sender gave it an ID is emptied instead, so that a repeat is still recognised.
    _MESSAGES: _of_instances(_MESSAGES) & _MESSAGES.c.message_id.is_(None),
}
"""The rows that go with the instances in the parameter `instances`, in an order that their foreign keys allow."""

_EMPTY_MESSAGES: Final = update(_MESSAGES).where(_of_instances(_MESSAGES)).values(state=PURGED, variables="{}")


def delete_instances(tx: Transaction, instance_ids: Sequence[int]) -> None:
    """Delete locked instances with all their rows. Their removal records must exist, and their children be included."""
    remember_last_ids(tx.connection)
    values = {"instances": instance_ids}
    for table, condition in OWNED_ROWS.items():
        while _delete_some(tx, table, condition, ROWS_PER_STATEMENT, values) == ROWS_PER_STATEMENT:
            pass
    tx.connection.execute(_EMPTY_MESSAGES, values)
    deleted = delete(_INSTANCES).where(_INSTANCES.c.id.in_(instance_ids)).returning(_INSTANCES.c.business_key)
    _delete_unused_subjects(tx, set(filter(None, tx.connection.scalars(deleted))))


def make_end_final(tx: Transaction, root_id: int) -> None:
    """Delete the journal from which an instance's last task could be reopened."""
    tx.connection.execute(delete(_STATE_PARTS).where(_STATE_PARTS.c.instance_id == root_id))


def delete_spent_rows(tx: Transaction, before: dt.datetime, definition_ids: Sequence[int] | None) -> int:
    """Delete one batch of finished start jobs, spent messages and old idempotency keys, and return their number."""
    remember_last_ids(tx.connection)
    job = _JOBS.c
    start_jobs = select(job.id).where(
        job.instance_id.is_(None),
        job.state.in_((JobState.DONE, JobState.CANCELLED)),
        job.created_at < before,
        or_(job.due_at < before, job.state == JobState.CANCELLED),
        is_unreferenced(tx.connection, _JOBS),
    )
    if definition_ids is not None:
        start_jobs = start_jobs.where(job.definition_id.in_(definition_ids))
    job_ids = tx.connection.scalars(start_jobs.limit(SPENT_ROWS_PER_BATCH).with_for_update(skip_locked=True)).all()
    tx.connection.execute(delete(_INCIDENTS).where(_INCIDENTS.c.job_id.in_(job_ids)))
    count = tx.connection.execute(delete(_JOBS).where(job.id.in_(job_ids))).rowcount
    message = _MESSAGES.c
    is_free = is_unreferenced(tx.connection, _MESSAGES)
    remembered_since = tx.now - tx.config.command_memory
    for table, is_spent in (
        (_MESSAGES, (message.expires_at <= tx.now) & (message.published_at < before) & BUFFERED & is_free),
        (_MESSAGES, (message.state == "expired") & (message.published_at < before) & SPENT & is_free),
        (_MESSAGES, (message.state == PURGED) & (message.published_at < remembered_since) & SPENT & is_free),
        (_COMMANDS, _COMMANDS.c.at < remembered_since),
    ):
        count += _delete_some(tx, table, is_spent, SPENT_ROWS_PER_BATCH, {})
    return count


def _delete_some(
    tx: Transaction, table: Table, condition: ColumnElement[bool], limit: int, values: Mapping[str, Any]
) -> int:
    key = table.primary_key.columns
    chosen = select(*key).where(condition).limit(limit).correlate(None)
    return tx.connection.execute(delete(table).where(condition, tuple_(*key).in_(chosen)), values).rowcount


def _delete_unused_subjects(tx: Transaction, business_keys: set[str]) -> None:
    """Delete the search texts of the business keys that no instance has any longer."""
    has_key = _SUBJECTS.c.key.in_(business_keys)
    # The lock waits for a concurrent start or purge with the same key, whose instance the next statement then sees.
    tx.connection.execute(select(_SUBJECTS.c.id).where(has_key).order_by(_SUBJECTS.c.id).with_for_update())
    is_used = select(_INSTANCES.c.id).where(_INSTANCES.c.business_key == _SUBJECTS.c.key).exists()
    tx.connection.execute(delete(_SUBJECTS).where(has_key, ~is_used))
