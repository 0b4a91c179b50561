"""Passes an engine event only to the listeners of its process, so that a feature costs other processes nothing."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from sqlalchemy.orm import Session

from saanphaen import engine


@dataclass(frozen=True, slots=True)
class ProcessListener:
    """A listener and the IDs of the processes whose events it needs."""

    process_ids: frozenset[str]
    handle: engine.EventListener


def for_processes(*process_ids: str) -> Callable[[engine.EventListener], ProcessListener]:
    """Declare that the decorated listener needs only the events of these processes' instances."""
    return partial(ProcessListener, frozenset(process_ids))


def dispatch_by_process(*listeners: ProcessListener) -> engine.EventListener:
    """Combine listeners into one engine listener. Listeners of the same process run in the given order."""
    handlers: dict[str, list[engine.EventListener]] = {}
    for listener in listeners:
        for process_id in listener.process_ids:
            handlers.setdefault(process_id, []).append(listener.handle)

    def dispatch(session: Session, event: object, now: dt.datetime) -> None:
        if isinstance(event, engine.events.InstanceEvent):
            for handle in handlers.get(event.process_id, ()):
                handle(session, event, now)

    return dispatch
