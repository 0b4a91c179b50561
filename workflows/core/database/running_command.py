"""Tracks the change command that is being applied, for the write guards and for the records that it writes.

A change command is an administrative change that can require a second person's approval, in which case it is stored as
a change request. A write guard rejects a protected write unless a command for that action is running.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Final

from sqlalchemy.orm import Mapped, mapped_column

from saanphaen.workflows.core.database.columns import BIG

_RUNNING: Final[ContextVar[tuple[frozenset[str], int | None]]] = ContextVar("command", default=(frozenset(), None))


@contextmanager
def applying_command(actions: Collection[str], request_id: int | None) -> Iterator[None]:
    """Allow the guarded writes of these actions inside the block.

    Only `workflows.organization.approvals` may call this.
    """
    token = _RUNNING.set((frozenset(actions), request_id))
    try:
        yield
    finally:
        _RUNNING.reset(token)


def running_actions() -> frozenset[str]:
    """Return the actions whose guarded writes are allowed now."""
    return _RUNNING.get()[0]


def running_request() -> int | None:
    """Return the id of the change request that is being applied, if there is one."""
    return _RUNNING.get()[1]


class FromRequest:
    """A mixin for tables whose rows name the change request that created them."""

    request_id: Mapped[int | None] = mapped_column(BIG, default=running_request, sort_order=1)
