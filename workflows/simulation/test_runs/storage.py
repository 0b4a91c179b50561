"""The trial that a person has in hand, kept as its script: whichever process answers next plays it again."""

from __future__ import annotations

import datetime as dt
import hashlib
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import select, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from workflows.simulation.test_runs.models import TrialRun
from workflows.simulation.test_runs.script import Script, read_script, written

LONGEST_SCRIPT: Final = 1_000_000  # characters
_T: Final = TrialRun.__table__.c
_INSERT: Final[dict[str, Any]] = {"sqlite": sqlite.insert, "postgresql": postgresql.insert}


@dataclass(frozen=True, slots=True)
class Kept:
    """A trial as it was read."""

    id: int
    draft_id: int
    script: Script
    revision: int
    """Of the draft, when the trial was begun."""
    stored: str
    """The script as it stands in the database: whoever changes it says so that it is the same still."""

    @property
    def mark(self) -> str:
        """What a page sends along, so that an old one changes nothing."""
        return hashlib.sha256(self.stored.encode()).hexdigest()[:16]


def find_trial(session: Session, draft_id: int, person_id: str) -> Kept | None:
    """Return the trial of a draft that a person has in hand, None where there is none."""
    found = session.execute(
        select(_T.id, _T.script, _T.revision).where(_T.draft_id == draft_id, _T.person_id == person_id)
    ).first()
    return Kept(found.id, draft_id, read_script(found.script), found.revision, found.script) if found else None


def begin_trial(
    session: Session, draft_id: int, person_id: str, script: Script, *, revision: int, now: dt.datetime
) -> None:
    """Begin a trial; it takes the place of the one that the person had in hand."""
    values = {"revision": revision, "script": written(script), "changed_at": now}
    statement = _INSERT[session.connection().dialect.name](TrialRun)
    statement = statement.values(draft_id=draft_id, person_id=person_id, **values)
    session.execute(statement.on_conflict_do_update(index_elements=["draft_id", "person_id"], set_=values))


def change_trial(session: Session, kept: Kept, after: Script, *, now: dt.datetime) -> bool:
    """Keep what was done in a trial; False when it has changed in another window, or has grown too long."""
    text = written(after)
    if len(text) > LONGEST_SCRIPT:
        return False
    statement = (
        update(TrialRun)
        .where(_T.id == kept.id, _T.script == kept.stored)
        .values(script=text, changed_at=now)
        .returning(_T.id)
    )
    return session.execute(statement, execution_options={"synchronize_session": False}).first() is not None
