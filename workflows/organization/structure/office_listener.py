"""Notifies the packages in higher layers that a province has new, renamed or removed offices."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.core.places.geography import province_of

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

OFFICE_LISTENER: Final = Hook[Callable[["UnitOfWork", str], None]]("office listener")


def announce_offices(uow: UnitOfWork, *units: str) -> None:
    """Let plans and budgets link to the offices of provinces. Each unit is a province or an office in it."""
    if listener := OFFICE_LISTENER.find():
        for province in sorted(set(filter(None, map(province_of, units)))):
            listener(uow, province)
