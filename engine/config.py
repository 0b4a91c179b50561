"""The engine's settings, which are validated on creation. The defaults work without a host application."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final

_POSITIVE_SETTINGS: Final = (
    "step_budget",
    "repeated_sends",
    "steps_without_wait",
    "max_items",
    "job_retries",
    "inline_jobs",
    "page_limit",
    "model_cache",
    "attempts",
    "busy_timeout_ms",
    "pool_size",
    "max_file_bytes",
    "max_elements",
    "max_depth",
    "max_name",
    "max_variables_bytes",
    "max_call_depth",
)


@dataclass(frozen=True, slots=True, kw_only=True)
class EngineConfig:
    """The settings of an engine. Pass them to `ProcessEngine.open`."""

    zone: dt.tzinfo = dt.UTC  #: The time zone for dates and for times without an offset.
    step_budget: int = 1_000  #: The number of automatic elements run per transaction. A job runs the rest.
    repeated_sends: int = 1_000
    """The number of messages that multi-instance send tasks publish per transaction. The worker sends the rest."""
    steps_without_wait: int = 100_000  #: After this many elements without a wait, an endless loop incident is created.
    max_items: int = 10_000  #: The maximum number of items of a multi-instance activity.
    max_call_depth: int = 50  #: The maximum nesting depth of call activities.
    job_retries: int = 3  #: The number of attempts for a job, unless its diagram sets `retries`.
    retry_base: dt.timedelta = dt.timedelta(seconds=10)
    """The first retry delay. It grows fourfold per attempt, up to `retry_longest`."""
    retry_longest: dt.timedelta = dt.timedelta(hours=1)  #: The longest delay between two attempts of a job.
    lock_duration: dt.timedelta = dt.timedelta(minutes=5)  #: The default lease on an external job.
    unserved_after: dt.timedelta | None = dt.timedelta(minutes=1)
    """How long external jobs may go unfetched before an incident is created. None disables the check."""
    lapsed_leases: int | None = 5  #: The number of expired leases on a job that causes an incident, or None.
    message_time_to_live: dt.timedelta = dt.timedelta(days=1)
    """How long a message without a receiver is buffered by default."""
    command_memory: dt.timedelta = dt.timedelta(days=30)  #: How long an idempotency key is remembered.
    inline_jobs: int = 1_000  #: How many follow-up jobs a command's caller runs. The worker runs the rest.
    page_limit: int = 1_000  #: The maximum page size of list methods.
    model_cache: int = 256  #: The number of parsed process versions to cache.
    attempts: int = 5  #: The number of attempts for a command that conflicts with another transaction.
    busy_timeout_ms: int = 10_000  #: How long SQLite waits for another writer.
    pool_size: int = 5  #: The number of PostgreSQL connections to keep open.
    patience: dt.timedelta | None = None  #: The timeout for each PostgreSQL response, or None for no timeout.
    heartbeat: dt.timedelta = dt.timedelta(seconds=10)  #: The longest interval between a worker's polls.
    path_events: bool = True  #: Whether listeners receive an `ElementEntered` event for every element.
    element_instances: bool = False  #: Whether to record each visit to an element for `queries.element_instances`.
    outbox: frozenset[str] = frozenset()  #: The events, such as `TaskCreated`, that are also stored in the outbox.
    max_file_bytes: int = 25_000_000  #: The maximum size of a deployed file.
    max_elements: int = 20_000  #: The maximum number of elements in a deployed file.
    max_depth: int = 200  #: The maximum nesting depth of the XML in a deployed file.
    max_name: int = 255  #: The maximum length of an ID or name in a deployed file.
    max_variables_bytes: int = 5_000_000  #: The maximum size of the variables passed to one command.
    strict_groups: bool = True
    """Whether an actor without groups is refused a task that has candidates. `Ports.authority` replaces this check."""

    def __post_init__(self) -> None:
        invalid_names = [name for name in _POSITIVE_SETTINGS if getattr(self, name) <= 0]
        if self.unserved_after is not None and self.unserved_after <= dt.timedelta():
            invalid_names.append("unserved_after")
        if self.lapsed_leases is not None and self.lapsed_leases <= 0:
            invalid_names.append("lapsed_leases")
        if invalid_names:
            raise ValueError(f"Expected positive settings, but {', '.join(invalid_names)} are not.")
