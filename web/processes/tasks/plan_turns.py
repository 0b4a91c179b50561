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

_LONGEST_TURN_SECONDS: Final = 3  # The request ahead may itself be waiting for a lock, or have a very large plan.
_changed: Final = threading.Condition()
_line: Final[list[object]] = []
"""A ticket for each request. The first has the turn, and the others wait in this order."""


@contextmanager
def plan_turn(task: Task) -> Iterator[None]:
    """Wait for this process's earlier requests about the tasks of plans. Call it before any write.

    A request that takes too long loses its turn to the next one, and continues beside it. The others keep waiting, so a
    long line never starts all at once.
    """
    is_of_plan = "/" in (task.business_key or "")  # Only a plan's key has a slash.
    if not is_of_plan:
        yield
        return
    ticket = object()
    try:
        with _changed:
            _line.append(ticket)
            while ticket in _line[1:]:
                _wait_for_end_of_turn(_line[0])
        yield
    finally:
        _leave_line(ticket)


def _wait_for_end_of_turn(ticket: object) -> None:
    _changed.wait_for(lambda: ticket not in _line, timeout=_LONGEST_TURN_SECONDS)
    _leave_line(ticket)


def _leave_line(ticket: object) -> None:
    with _changed:
        if ticket in _line:
            _line.remove(ticket)
            _changed.notify_all()
