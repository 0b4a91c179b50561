"""Notifies objects that hold connections, locks or files before and after the process forks."""

from __future__ import annotations

import os
import threading
from typing import Final
from weakref import WeakSet


class ForkListener:
    """An object with resources that a child process must not share. Register it with `register_fork_listener`."""

    def before_fork(self) -> None:
        """Pause any activity before the fork."""

    def after_fork(self, *, in_child: bool) -> None:
        """Resume after the fork. In the child, only the forking thread still exists."""


_listeners: Final[WeakSet[ForkListener]] = WeakSet()
_paused_listeners: Final[list[ForkListener]] = []
_fork_lock: Final = threading.Lock()


def register_fork_listener(listener: ForkListener) -> None:
    """Notify the listener of every fork of this process, until the listener is garbage-collected."""
    with _fork_lock:
        _listeners.add(listener)


def _before_fork() -> None:
    _fork_lock.acquire()
    for listener in list(_listeners):
        _paused_listeners.append(listener)
        listener.before_fork()


def _after_fork(*, in_child: bool) -> None:
    try:
        while _paused_listeners:
            _paused_listeners.pop().after_fork(in_child=in_child)
    finally:
        _fork_lock.release()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=_before_fork,
        after_in_parent=lambda: _after_fork(in_child=False),
        after_in_child=lambda: _after_fork(in_child=True),
    )
