"""Whose account is closed, as the host says: they are in their positions, and no task reaches them."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING, Final

from sqlalchemy import Select
from sqlalchemy.orm import Session

from workflows.organization.safeguards.account_status import HostQuestion

if TYPE_CHECKING:
    from engine import ProcessEngine

_CLOSED: Final = HostQuestion()


def know_closed(engine: ProcessEngine, whose_is_closed: Select[str]) -> None:
    """From now on ask this question for the ids of all people whose account is closed."""
    _CLOSED.know(engine, whose_is_closed)


def closed_among(session: Session, people: Collection[str]) -> set[str]:
    """Return those of some people whose account is closed."""
    return _CLOSED.among(session, people)
