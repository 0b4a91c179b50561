"""The base class through which the engine's public methods open their units of work."""

from __future__ import annotations

import datetime as dt
from abc import ABC, abstractmethod
from collections.abc import Callable
from contextlib import suppress
from typing import TypeVar

from saanphaen.engine.errors import DatabaseUnavailable, InstanceNotFound
from saanphaen.engine.ports import Actor
from saanphaen.engine.unit_of_work import Database, UnitOfWork
from saanphaen.engine.views import Instance

T = TypeVar("T")


class Units(ABC):
    """The base class of methods that run one operation in its own unit of work."""

    _database: Database

    @abstractmethod
    def _run_command(
        self, actor: Actor | str, operation: Callable[[UnitOfWork], T], now: dt.datetime | None = None
    ) -> T:
        """Run an operation in its own unit of work."""

    @abstractmethod
    def _read(self, query: Callable[[UnitOfWork], T]) -> T:
        """Run a query in its own read-only unit of work."""

    def _advance_instance(self, actor: Actor | str, operation: Callable[[UnitOfWork], Instance]) -> Instance:
        """Run an operation that advances an instance, and return the instance after its follow-up jobs."""
        instance, has_follow_up_jobs = self._run_command(actor, lambda uow: (operation(uow), bool(uow.woken)))
        if has_follow_up_jobs:
            # The operation has committed, so the caller must not repeat it. A purge may have deleted the instance.
            with suppress(DatabaseUnavailable, InstanceNotFound):
                return self._read(lambda uow: uow.instances.get(instance.id))
        return instance
