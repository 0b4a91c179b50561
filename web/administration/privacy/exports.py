"""Exports one person's data as readable JSON: their part of each row, and the lines of others that name them."""

from __future__ import annotations

import datetime as dt
import json
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Final

from sqlalchemy import and_
from sqlalchemy.orm import Session

from saanphaen.web.administration.privacy import person_rows
from saanphaen.web.administration.privacy.mentions import REGISTER, Cell, Mentions, other_people, passage_scope
from saanphaen.web.administration.privacy.other_people import OtherPeopleMask
from saanphaen.web.administration.privacy.passages import Answers, PassageFinder
from saanphaen.web.administration.privacy.person import DataSubject, bare_name
from saanphaen.web.administration.privacy.table_descriptions import ColumnKind, TableDescription, Treatment

EXPORT_FORMAT: Final = "saanphaen-person/1"
_TABLES_WITH_OWN_DATA: Final = frozenset({"web_task_draft", "note_notification", "bpm_history"})
"""The tables whose data columns hold only what the person entered or was sent.

In other tables, those columns hold what everybody in a process entered.
"""
_TEXTS_ABOUT_OTHERS: Final = {
    "second_person_request": ("says",),
    "plan_opinion": ("on_what", "text", "public_text"),
    "committee_meeting": ("guests",),
    "site_visit": ("visitors",),
    "budget_contract": ("contractor",),
    "service_account": ("responsible",),
}
"""The text columns that list other people or hold their words, although the person recorded the row."""
_GUEST_TABLES: Final = frozenset({"plan_opinion", "plan_attendance", "plan_invitation", "invitation_walk_in"})
"""The tables whose rows are about the speaker or guest whom they name, and who has no ID."""
Progress = Callable[[int, int], None]


def export(
    session: Session,
    subject: DataSubject,
    now: dt.datetime,
    *,
    mentions: Mentions | None = None,
    answers: Answers | None = None,
    progress: Progress | None = None,
) -> Iterator[str]:
    """Yield the JSON export of a person's data in chunks.

    Args:
        session: The database session.
        subject: The person whose data is exported.
        now: The time to record in the export.
        mentions: The texts that name the person, of which the lines with the name are exported. A person's own export
            must not have them, because it would show what others wrote in plans that the person may not see.
        answers: The administrator's decision on each passage that could be about somebody else.
        progress: Receives the number of tables exported and their total.

    Raises:
        PassagesUndecided: A doubtful passage has no answer.
    """
    from saanphaen.web.administration.privacy.inventory import INVENTORY

    answers = answers or {}
    cells: dict[str, list[Cell]] = defaultdict(list)
    if mentions is not None:
        mentions.ensure_decided(answers, for_erasure=False)
        for cell in mentions.cells:
            cells[cell.description.table].append(cell)
    others = other_people(session, subject)
    mask = OtherPeopleMask(session, subject, mentions.finder if mentions else PassageFinder(subject, others), others)
    header = {"form": EXPORT_FORMAT, "made_at": now.isoformat(), "person": subject.id, "name": subject.name}
    # Cut off the header's closing brace, so that the tables can follow in the same object.
    yield json.dumps(header, ensure_ascii=False, indent=1)[:-2] + ',\n "tables": {'
    separator = ""
    for done, description in enumerate(INVENTORY, 1):
        rows = list(_own_parts(session, description, subject, mask, answers))
        if description.table in _GUEST_TABLES:
            rows += _parts_as_guest(session, cells[description.table], mask, answers)
        lines = list(_mentioning_lines(cells[description.table], mask, answers))
        if rows or lines:
            metadata = {"why": description.purpose, "basis": description.basis, "kept": description.retention}
            content = json.dumps(metadata | {"rows": rows, "mentions": lines}, ensure_ascii=False, indent=1)
            yield f"{separator}\n  {json.dumps(description.table)}: {content}"
            separator = ","
        if progress is not None:
            progress(done, len(INVENTORY))
    yield "\n }\n}\n"


def counts(session: Session, subject: DataSubject) -> dict[str, int]:
    """Count a person's own rows, table by table; tables without any are left out."""
    from saanphaen.web.administration.privacy.inventory import PERSONAL

    row_counts = person_rows.counts(
        session, ((description, person_rows.belongs_to(description, subject)) for description in PERSONAL)
    )
    return {name: number for name, number in row_counts.items() if number}


def _own_parts(
    session: Session, description: TableDescription, subject: DataSubject, mask: OtherPeopleMask, answers: Answers
) -> Iterator[Mapping[str, object]]:
    """Yield the person's part of each row that has their ID."""
    condition = person_rows.belongs_to(description, subject)
    if condition is None or description.treatment is Treatment.NONE:
        return
    hidden = [*_TEXTS_ABOUT_OTHERS.get(description.table, ())]
    if description.table not in _TABLES_WITH_OWN_DATA:
        hidden += description.columns_of_kind(ColumnKind.DATA)
    people = description.columns_of_kind(ColumnKind.PERSON)
    texts = description.columns_of_kind(*person_rows.FREE_TEXT_KINDS, ColumnKind.PLAIN)
    keys = person_rows.table_of(description).primary_key.columns.keys()
    own_ids = {subject.id, f"u:{subject.id}", f"h:{subject.id}"}
    for row in person_rows.iter_rows(session, description, condition, hidden=hidden):
        part = {name: value for name, value in row.items() if name not in people or not value or value in own_ids}
        # A row is about the person in its first such column. The others only recorded, answered or stood in.
        if people and row[people[0]] and people[0] not in part:
            yield {name: value for name, value in part.items() if name in (*people, *keys) or _is_moment(name)}
            continue
        for name in description.columns_of_kind(ColumnKind.NAME) if description.table not in REGISTER else ():
            if not mask.names_person(str(part[name])):
                del part[name]
        record = passage_scope(description.table, row)
        yield {name: mask.in_own(value, record, answers) if name in texts else value for name, value in part.items()}


def _parts_as_guest(
    session: Session, cells: Sequence[Cell], mask: OtherPeopleMask, answers: Answers
) -> Iterator[Mapping[str, object]]:
    """Yield the rows whose speaker or guest is the person, without the staff who recorded or answered them."""
    for cell in cells:
        description = cell.description
        own_names = {bare_name(passage.text) for passage in cell.passages() if passage.is_the_person(answers)}
        if description.columns[cell.column] is not ColumnKind.NAME or bare_name(cell.value) not in own_names:
            continue
        columns = person_rows.table_of(description).c
        is_row = and_(*(columns[name] == value for name, value in cell.row_key.items()))
        texts = description.columns_of_kind(*person_rows.FREE_TEXT_KINDS, ColumnKind.PLAIN)
        staff = description.columns_of_kind(ColumnKind.PERSON)
        record = passage_scope(description.table, cell.row_key)
        for row in person_rows.iter_rows(session, description, is_row, hidden=staff):
            yield {name: mask.in_own(value, record, answers) if name in texts else value for name, value in row.items()}


def _is_moment(column: str) -> bool:
    return column == "at" or column.endswith("_at")


def _mentioning_lines(cells: Sequence[Cell], mask: OtherPeopleMask, answers: Answers) -> Iterator[Mapping[str, str]]:
    for cell in cells:
        lines = (line for found in cell.texts for line in mask.lines_about_person(found.text, found.passages, answers))
        for line in dict.fromkeys(lines):
            yield {"record": mask.in_key(cell.row_key.values()), "column": cell.column, "text": line}
