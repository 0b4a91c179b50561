"""Stores each person's current test run as a script, which any web process can replay on the next request."""

from __future__ import annotations

import datetime as dt
import hashlib
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import select, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.workflows.simulation.test_runs.models import DraftTestRunRow
from saanphaen.workflows.simulation.test_runs.script import Script, read_script, serialize_script

MAX_SCRIPT_LENGTH: Final = 1_000_000  # characters
_COLUMNS: Final = DraftTestRunRow.__table__.c
_INSERT: Final[dict[str, Any]] = {"sqlite": sqlite.insert, "postgresql": postgresql.insert}


@dataclass(frozen=True, slots=True)
class StoredTestRun:
    """A test run as it was read from the database."""

    id: int
    draft_id: int
    script: Script
    revision: int
    """The draft's revision when the test run started."""
    script_text: str
    """The script's stored text. An update succeeds only if the database still has this text."""

    @property
    def script_hash(self) -> str:
        """A hash of the script that forms send back, so that an outdated page cannot change the test run."""
        return hashlib.sha256(self.script_text.encode()).hexdigest()[:16]


def find_test_run(session: Session, draft_id: int, person_id: str) -> StoredTestRun | None:
    """Return a person's current test run of a draft, or None if there is none."""
    row = session.execute(
        select(_COLUMNS.id, _COLUMNS.script, _COLUMNS.revision).where(
            _COLUMNS.draft_id == draft_id, _COLUMNS.person_id == person_id
        )
    ).first()
    return StoredTestRun(row.id, draft_id, read_script(row.script), row.revision, row.script) if row else None


def begin_test_run(
    session: Session, draft_id: int, person_id: str, script: Script, *, revision: int, now: dt.datetime
) -> None:
    """Start a test run, replacing the person's previous test run of the draft."""
    values = {"revision": revision, "script": serialize_script(script), "changed_at": now}
    statement = _INSERT[session.connection().dialect.name](DraftTestRunRow)
    statement = statement.values(draft_id=draft_id, person_id=person_id, **values)
    session.execute(statement.on_conflict_do_update(index_elements=["draft_id", "person_id"], set_=values))


def change_test_run(session: Session, test_run: StoredTestRun, new_script: Script, *, now: dt.datetime) -> bool:
    """Store a new script. Return False if it is too long, or if the test run changed in another window."""
    text = serialize_script(new_script)
    if len(text) > MAX_SCRIPT_LENGTH:
        return False
    statement = (
        update(DraftTestRunRow)
        .where(_COLUMNS.id == test_run.id, _COLUMNS.script == test_run.script_text)
        .values(script=text, changed_at=now)
        .returning(_COLUMNS.id)
    )
    return session.execute(statement, execution_options={"synchronize_session": False}).first() is not None
