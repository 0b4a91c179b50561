"""When the way into somebody's account was set through something that another person held or could redirect."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy import Select, func
from sqlalchemy.orm import Session

from workflows.core.form_values import text
from workflows.organization.safeguards.account_status import OPENINGS

if TYPE_CHECKING:
    from engine import ProcessEngine


@dataclass(frozen=True, slots=True)
class Opening:
    """One such act, of a kind that the host names; `approved_by` is empty where one did it alone."""

    kind: str
    asked_by: str
    approved_by: str
    at: dt.datetime

    def written(self) -> dict[str, object]:
        """Return it as a line of the history keeps it."""
        return {
            "kind": self.kind,
            "asked_by": self.asked_by,
            "approved_by": self.approved_by,
            "at": self.at.isoformat(),
        }


def read_opening(kept: Mapping[str, object]) -> Opening:
    """Return what a line of the history keeps."""
    at = dt.datetime.fromisoformat(text(kept, "at"))
    return Opening(text(kept, "kind"), text(kept, "asked_by"), text(kept, "approved_by"), at)


def know_openings(engine: ProcessEngine, question: Select[str, str, str, str, dt.datetime]) -> None:
    """From now on ask this question for such acts: whose account, the kind, who asked, who approved, and when."""
    OPENINGS.know(engine, question)


def openings_of(session: Session, person: str, until: dt.datetime) -> tuple[Opening, ...]:
    """Return the last one of each kind by each pair of people, the latest first: a harmless one hides no other."""
    question = OPENINGS.of(session)
    if question is None:
        return ()
    whose, kind, asker, approver, at = question.selected_columns
    last = question.with_only_columns(kind, asker, approver, func.max(at)).where(whose == person, at <= until)
    found = session.execute(last.group_by(kind, asker, approver).order_by(func.max(at).desc(), kind, asker, approver))
    return tuple(Opening(what, by, "" if second == by else second, when) for what, by, second, when in found)
