"""What a ledger command needs from its transaction."""

from __future__ import annotations

import datetime as dt
from typing import NamedTuple, TypeAlias

from sqlalchemy.orm import Session

from engine import Actor, UnitOfWork


class Acting(NamedTuple):
    """Replaces the unit of work in service task handlers and event listeners, which have none."""

    session: Session
    actor: Actor
    now: dt.datetime


Context: TypeAlias = UnitOfWork | Acting
