"""Notifies the packages in higher layers that a province has new, renamed or removed offices."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Final

from workflows.core.hooks import Hook
from workflows.organization.geography import province_of

if TYPE_CHECKING:
    from engine import UnitOfWork

OFFICE_LISTENER: Final = Hook[Callable[["UnitOfWork", str], None]]("office listener")


def announce_offices(uow: UnitOfWork, unit: str) -> None:
    """Let plans and budgets link to a province's offices. `unit` is the province or an office in it."""
    listener = OFFICE_LISTENER.find()
    if listener and (province := province_of(unit)):
        listener(uow, province)
