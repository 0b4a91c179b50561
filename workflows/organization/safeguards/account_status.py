"""What only the host knows of people, as questions that it leaves here: who can sign in, whose account is closed."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import TYPE_CHECKING, Any, Final, TypeAlias
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, Select
from sqlalchemy.orm import Session

if TYPE_CHECKING:
    from engine import ProcessEngine

Question: TypeAlias = "Select[*tuple[Any, ...]]"
"""Its first column is the id of a person."""


class HostQuestion:
    """A question for ids of people, by installation: one process may hold several, and a demo counts otherwise."""

    def __init__(self) -> None:
        self._asked: WeakKeyDictionary[Engine, Question] = WeakKeyDictionary()

    def know(self, engine: ProcessEngine, question: Question) -> None:
        """From now on ask this question in the database of an engine."""
        with engine.reading() as read:
            self._asked[read.session.connection().engine] = question

    def of(self, session: Session) -> Question | None:
        """Return the question; None where the host has left none."""
        return self._asked.get(session.connection().engine)

    def among(self, session: Session, people: Collection[str], *, otherwise: Collection[str] = ()) -> set[str]:
        """Return those of some people whom it finds; `otherwise` where the host has left none."""
        question = self.of(session)
        if question is None:
            return set(otherwise)
        return set(session.scalars(question.where(question.selected_columns[0].in_(people)))) if people else set()


OPENINGS: Final = HostQuestion()
"""The actions that let another person into an account: its owner, the kind, the requester, the approver, the time."""
RECENT: Final = dt.timedelta(days=30)
"""How long a new appointment or a new way into an account counts as recent."""
