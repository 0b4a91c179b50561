"""The retry policy for failed jobs, which uses exponential backoff with jitter."""

from __future__ import annotations

import datetime as dt
import random
from dataclasses import dataclass
from typing import Final

from saanphaen.engine.config import EngineConfig

# Retrying cannot fix these errors. They need a repair of the data or the diagram.
NON_RETRYABLE_CODES: Final = frozenset(
    {
        "expression_error",
        "no_flow",
        "mapping_error",
        "timer_error",
        "due_date_error",
        "dead_join",
        "item_limit",
        "step_limit",
        "call_depth",
        "process_not_found",
        "task_outside_tenant",
        "job_type_reserved",
        "no_start",
        "start_refused",
        "decision_error",
        "decision_not_found",
        "ad_hoc_elements",
        "handler_unfit",
        "unhandled_error",
        "invalid_variables",
    }
)
_BACKOFF_FACTOR: Final = 4
_MAX_BACKOFF_EXPONENT: Final = 12  # A much larger exponent would overflow `timedelta`.
_jitter = random.SystemRandom()


@dataclass(frozen=True, slots=True)
class RetryDecision:
    """The attempts that a failed job has left, and when it is retried. `due_at` is None if it is given up."""

    retries: int
    due_at: dt.datetime | None


def decide(config: EngineConfig, *, retries: int, code: str, now: dt.datetime, attempt: int = 0) -> RetryDecision:
    """Decide whether and when to retry a failed job.

    `retries` is the number of attempts that were left before this failure, and `attempt` is the number of earlier
    failures.
    """
    remaining = 0 if code in NON_RETRYABLE_CODES else max(0, retries - 1)
    if remaining == 0:
        return RetryDecision(0, None)
    pause = min(config.retry_base * _BACKOFF_FACTOR ** min(attempt, _MAX_BACKOFF_EXPONENT), config.retry_longest)
    # Add up to 25% of jitter, so that jobs that failed together are not retried together.
    return RetryDecision(remaining, now + pause * (1 + _jitter.random() / 4))
