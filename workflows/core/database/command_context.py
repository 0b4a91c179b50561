"""What a command needs from its transaction: the session, the actor and the time."""

from __future__ import annotations

from typing import TypeAlias

from engine import UnitOfWork
from workflows.core.database.handler_context import Acting

Context: TypeAlias = UnitOfWork | Acting
