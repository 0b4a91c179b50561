"""A process that forks: whoever holds connections, locks or files is told before and after."""

from __future__ import annotations

import os
import threading
from typing import Final
from weakref import WeakSet


class MindsForks:
    """What must not be shared with a child as it is; `follow_forks` lets it hear of them."""

    def before_fork(self) -> None:
        """Come to rest."""

    def after_fork(self, *, in_child: bool) -> None:
        """Go on; in the child no other thread is left."""


_followers: Final[WeakSet[MindsForks]] = WeakSet()
_resting: Final[list[MindsForks]] = []
_one_fork: Final = threading.Lock()


def follow_forks(follower: MindsForks) -> None:
    """Tell it of every fork of this process, as long as it lives."""
    with _one_fork:
        _followers.add(follower)


def _before() -> None:
    _one_fork.acquire()
    for follower in list(_followers):
        _resting.append(follower)
        follower.before_fork()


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
