"""What verbs stand on: units of work that somebody opens for them."""

from __future__ import annotations

import datetime as dt
from abc import ABC, abstractmethod
from collections.abc import Callable
from contextlib import suppress
from typing import TypeVar

from engine.errors import DatabaseUnavailable
from engine.ports import Actor
from engine.unit_of_work import Database, UnitOfWork
from engine.views import Instance

T = TypeVar("T")


class Units(ABC):
    """The base class of methods that run one operation in its own unit of work."""

    _database: Database

    @abstractmethod
    def _do(self, actor: Actor | str, verb: Callable[[UnitOfWork], T], now: dt.datetime | None = None) -> T:
        """Do a verb in a unit of work of its own."""

    @abstractmethod
    def _read(self, query: Callable[[UnitOfWork], T]) -> T:
        """Ask in a reading of its own."""

    def _move(self, actor: Actor | str, verb: Callable[[UnitOfWork], Instance]) -> Instance:
        """Do a verb that moves a run, and return the run as it is after the immediate jobs that this has caused."""
        run, goes_on = self._do(actor, lambda uow: (verb(uow), bool(uow.woken)))
        if goes_on:
            with suppress(DatabaseUnavailable):  # the verb is done: its caller must not repeat it
                return self._read(lambda uow: uow.instances.get(run.id))
        return run
