"""Exports one person's data as readable JSON, with the rows of each table and the reason for storing them."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Callable, Iterator
from typing import Final

from sqlalchemy import or_
from sqlalchemy.orm import Session

from saanphaen.web.administration.privacy import person_rows
from saanphaen.web.administration.privacy.person import DataSubject
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind, TableDescription

EXPORT_FORMAT: Final = "saanphaen-person/1"
_TABLES_WITH_OWN_DATA: Final = frozenset({"web_task_draft", "note_notification", "bpm_history"})
"""The tables whose data columns hold only what the person entered or was sent.

In other tables, those columns hold what everybody in a process entered.
"""
Progress = Callable[[int, int], None]


def export(
    session: Session,
    subject: DataSubject,
    now: dt.datetime,
    *,
    include_mentions: bool,
    progress: Progress | None = None,
) -> Iterator[str]:
    """Yield the JSON export of a person's data in chunks.

    Args:
        session: The database session.
        subject: The person whose data is exported.
        now: The time to record in the export.
        include_mentions: Also include other people's rows that mention the person. This must be off for a person's own
            export, which would otherwise show what others wrote in plans that the person may not see.
        progress: Receives the number of tables exported and their total.
    """
    from saanphaen.web.administration.privacy.inventory import PERSONAL

    header = {"form": EXPORT_FORMAT, "made_at": now.isoformat(), "person": subject.id, "name": subject.name}
    # Cut off the header's closing brace, so that the tables can follow in the same object.
    yield json.dumps(header, ensure_ascii=False, indent=1)[:-2] + ',\n "tables": {'
    has_output = False
    for done, description in enumerate(PERSONAL, 1):
        for chunk in _export_table(session, description, subject, include_mentions=include_mentions):
            # Each table begins with a comma, which the first table must not have.
            yield chunk if has_output or chunk[0] != "," else chunk[1:]
            has_output = True
        if progress is not None:
            progress(done, len(PERSONAL))
    yield "\n }\n}\n"


def counts(session: Session, subject: DataSubject) -> dict[str, int]:
    """Count a person's own rows, table by table; tables without any are left out."""
    from saanphaen.web.administration.privacy.inventory import PERSONAL

    row_counts = person_rows.counts(
        session, ((description, person_rows.belongs_to(description, subject)) for description in PERSONAL)
    )
    return {name: number for name, number in row_counts.items() if number}


def _export_table(
    session: Session, description: TableDescription, subject: DataSubject, *, include_mentions: bool
) -> Iterator[str]:
    conditions = [
        person_rows.belongs_to(description, subject),
        person_rows.mentions(session, description, subject) if include_mentions else None,
    ]
    applicable = [condition for condition in conditions if condition is not None]
    if not applicable:
        return
    metadata = {"why": description.purpose, "basis": description.basis, "kept": description.retention}
    hidden = (
        ()
        if include_mentions or description.table in _TABLES_WITH_OWN_DATA
        else description.columns_of_kind(ColumnKind.DATA)
    )
    opening = json.dumps(metadata, ensure_ascii=False)[:-1]
    separator = ""
    for row in person_rows.iter_rows(session, description, or_(*applicable), hidden=hidden):
        if not separator:
            yield f',\n  {json.dumps(description.table)}: {opening}, "rows": ['
        yield f"{separator}\n   {json.dumps(row, ensure_ascii=False)}"
        separator = ","
    if separator:
        yield "]}"
