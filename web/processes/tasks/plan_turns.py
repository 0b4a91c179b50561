"""Lets the tasks of plans take turns in a web process, so that none holds its plan's locks while others compute.

Python runs one thread at a time, so these requests gain nothing from running together. A transaction among them would
wait for the interpreter after each of its statements, and keep its locks many times as long.
"""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from saanphaen.engine import Task

_MAX_WAIT_SECONDS: Final = 3  # The request ahead may itself be waiting for a lock, or have a very large plan.
_turn: Final = threading.Lock()


@contextmanager
def plan_turn(task: Task) -> Iterator[None]:
    """Wait a short time for this process's other requests about the tasks of plans. Call it before any write."""
    is_of_plan = "/" in (task.business_key or "")  # Only a plan's key has a slash.
    has_turn = is_of_plan and _turn.acquire(timeout=_MAX_WAIT_SECONDS)
    try:
        yield
    finally:
        if has_turn:
            _turn.release()
