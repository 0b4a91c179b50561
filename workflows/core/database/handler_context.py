"""Defines the context in which an action or a service task handler changes records.

An action (`workflows.processes.contracts.Action`) is what a feature does when a step of a diagram opens or is
completed.
"""

from __future__ import annotations

import datetime as dt
from typing import NamedTuple

from sqlalchemy.orm import Session

from saanphaen.engine import Actor


class ActorContext(NamedTuple):
    """Replaces the unit of work in actions and service task handlers, which have none."""

    session: Session
    actor: Actor
    now: dt.datetime
