"""Notifies objects that hold connections, locks or files before and after the process forks."""

from __future__ import annotations

import os
import threading
from typing import Final
from weakref import WeakSet


class MindsForks:
    """An object with resources that a child process must not share. Register it with `follow_forks`."""

    def before_fork(self) -> None:
        """Pause any activity before the fork."""

    def after_fork(self, *, in_child: bool) -> None:
        """Resume after the fork. In the child, only the forking thread still exists."""


_followers: Final[WeakSet[MindsForks]] = WeakSet()
_resting: Final[list[MindsForks]] = []
_one_fork: Final = threading.Lock()


def follow_forks(listener: MindsForks) -> None:
    """Notify the listener of every fork of this process, until the listener is garbage-collected."""
    with _one_fork:
        _followers.add(listener)


def _before() -> None:
    _one_fork.acquire()
    for listener in list(_followers):
        _resting.append(listener)
        listener.before_fork()


def _after(*, in_child: bool) -> None:
    try:
        while _resting:
            _resting.pop().after_fork(in_child=in_child)
    finally:
        _one_fork.release()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=_before, after_in_parent=lambda: _after(in_child=False), after_in_child=lambda: _after(in_child=True)
    )
