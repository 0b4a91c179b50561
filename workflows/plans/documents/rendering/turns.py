"""Lets a process print one document at a time, so that all its printing shares one memory limit.

A thread holds the turn while it lays out a document and while the typesetter runs. It must not wait for the turn inside
a transaction that writes, because the holder may need to write too.
"""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Final

_changed: Final = threading.Condition()
_line: Final[list[tuple[int, bool]]] = []
"""Each thread and whether it is urgent. The first has the turn, and the others wait in this order."""
_skips_line: Final = ContextVar("skips_line", default=False)


@contextmanager
def without_turn() -> Iterator[None]:
    """Print without waiting for others or delaying them. The caller limits how many threads do so."""
    token = _skips_line.set(True)
    try:
        yield
    finally:
        _skips_line.reset(token)


@contextmanager
def printing_turn(*, urgent: bool = False) -> Iterator[None]:
    """Wait until no other thread prints. A thread that already has the turn keeps it.

    Urgent threads go before all others that wait, but do not interrupt the document that is being printed.
    """
    thread = threading.get_ident()
    with _changed:
        is_nested = bool(_line) and _line[0][0] == thread
    if is_nested or _skips_line.get():
        yield
        return
    try:
        with _changed:
            _line.append((thread, urgent))
            _line[1:] = sorted(_line[1:], key=lambda waiting: not waiting[1])
            _changed.wait_for(lambda: _line[0][0] == thread)
        yield
    finally:
        with _changed:
            _line.remove((thread, urgent))
            _changed.notify_all()
