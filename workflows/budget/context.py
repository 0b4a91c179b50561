"""What a ledger command needs from its transaction."""

from __future__ import annotations

from typing import TypeAlias

from engine import UnitOfWork
from workflows.bindings.binding import Acting

__all__ = ["Acting", "Context"]

Context: TypeAlias = UnitOfWork | Acting
