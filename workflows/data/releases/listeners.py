"""Tells higher layers about a release or withdrawal, inside its transaction."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from typing import Final

from sqlalchemy.orm import Session

Listener = Callable[[Session, str, dt.datetime], None]
_LISTENERS: Final[set[Listener]] = set()


def on_release(listener: Listener) -> None:
    """Register a function that gets the catalogue whose public data changed."""
    _LISTENERS.add(listener)


def notify(session: Session, catalogue: str, now: dt.datetime) -> None:
    """Call the registered functions."""
    for listener in _LISTENERS:
        listener(session, catalogue, now)
