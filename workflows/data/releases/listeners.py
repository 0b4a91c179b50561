"""Notifies higher layers of a release or withdrawal, inside its transaction."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.hooks import Hook

Listener = Callable[[Session, str, dt.datetime], None]
RELEASE_LISTENER: Final = Hook[Listener]("release listener")
"""The listener receives the code of the catalogue whose public data changed."""


def notify(session: Session, catalogue: str, now: dt.datetime) -> None:
    """Call the listener, if there is one."""
    if (listener := RELEASE_LISTENER.find()) is not None:
        listener(session, catalogue, now)
