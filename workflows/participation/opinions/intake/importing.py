"""Imports a list of opinions into a round.

New rows are added, rows that the round already has are recognised, and invalid rows are reported.

Each import is one entry in the round's history, whose ID is called `action_id`. An imported opinion's idempotency key
(`Opinion.once`) has the form "row hashes:action_id:random", which is how known rows and the opinions of an import are
found.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import secrets
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import cache
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, Select, func, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.imports.errors import require_answered
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation
from saanphaen.workflows.imports.readers.values.opinion_hashes import comparable_text, digest_of
from saanphaen.workflows.imports.undo import UNDO_REASON, Dependency, OpinionRecord, Use, mark_undone, require_unused
from saanphaen.workflows.participation.opinions.intake.manual_entry import (
    IMPORTED_CHANNEL,
    EnteredOpinion,
    build_new_opinion,
    ensure_open,
    lock_round_for_entry,
    screening_flags,
)
from saanphaen.workflows.participation.opinions.intake.moderation import MISTAKE, withhold
from saanphaen.workflows.participation.opinions.intake.subjects import SubjectMatcher
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.participation.opinions.register import MAX_OPINION_LENGTH, add_opinions_in_bulk
from saanphaen.workflows.participation.opinions.rounds import Round, record_action
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion
from saanphaen.workflows.plans.states import OpinionChannel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork
    from saanphaen.workflows.imports.readers.kinds.participation.opinions import OpinionList

MAX_SUBJECT_LENGTH: Final = 1_000
_BATCH_SIZE: Final = 500
_MAX_RECENT_IMPORTS: Final = 10
_EXCERPT_LENGTH: Final = 60
_IMPORTED: Final = "imported"


class RowOutcome(StrEnum):
    """The outcome of importing one row."""

    NEW = "new"
    KNOWN = "known"
    NO_TEXT = "no_text"
    TOO_LONG = "too_long"


REJECTED_OUTCOMES: Final = frozenset({RowOutcome.NO_TEXT, RowOutcome.TOO_LONG})


@dataclass(frozen=True, slots=True)
class OpinionImportRow:
    """A row of an imported list. Names have been removed from it, so it can be stored."""

    at: RowLocation
    # the opinion in the row
    heard: EnteredOpinion
    known_by: str  # space-separated hashes of the text and of each other cell, with "-" for an empty cell
    # The opinion's `export_reference`, if the row comes from an export.
    mark: str


@dataclass(frozen=True, slots=True)
class PreviewRow:
    """A row with its import outcome and the UID of the content object that it is about."""

    line: OpinionImportRow
    import_outcome: RowOutcome
    about: str | None
    is_repeated: bool  # the register already has an opinion with this text


@dataclass(frozen=True, slots=True)
class CheckedRows:
    """The outcome of each row, with the screening flags of the new ones, for one `imports_version` of a round."""

    rows: list[PreviewRow]
    new: Sequence[tuple[PreviewRow, Sequence[str]]]
    version: object


class OpinionFileRows(list[OpinionImportRow]):
    """A file's rows and interpretation, so that `import_opinions` can refuse them while a question is open."""

    def __init__(self, interpretation: Interpretation) -> None:
        super().__init__()
        self.interpretation = interpretation


def import_rows_of(opinion_list: OpinionList, default_way: OpinionChannel) -> OpinionFileRows:
    """Return the rows of a file. `default_way` is the channel for rows that do not name one."""
    rows = OpinionFileRows(opinion_list.interpretation)
    normalise_subject = cache(comparable_text)
    for source_row in opinion_list.lines:
        day: dt.date | None = source_row.received.first if source_row.received else None
        # The sender's name is masked in this text.
        entry = EnteredOpinion(
            text=source_row.nameless,
            way=source_row.way or default_way.value,
            day=day,
            sector=source_row.sector or "",
            on_what=tidy(source_row.about),
        )
        text_hash = source_row.digest or digest_of(source_row.text)
        cells = (day, source_row.sector, normalise_subject(source_row.about), source_row.way)
        cell_hashes = (hashlib.sha256(f"{text_hash}{cell}".encode()).hexdigest()[:8] if cell else "-" for cell in cells)
        rows.append(OpinionImportRow(source_row.at, entry, " ".join([text_hash, *cell_hashes]), source_row.mark))
    return rows


def export_reference(round_: Round, opinion_id: int) -> str:
    """Return the reference by which an exported opinion is recognised when its file is imported again."""
    return f"{round_.key}#{opinion_id}"


def preview(session: Session, round_: Round, rows: Sequence[OpinionImportRow]) -> list[PreviewRow]:
    """Return the outcome that importing each row would have.

    Raises:
        RoundNotOpen: The answers are closed.
    """
    ensure_open(round_)
    known_indexes = _find_known_rows(session, round_, rows)
    find_subject = cache(SubjectMatcher(session, round_).find)
    existing_digests = set(
        session.scalars(select(Opinion.digest).filter_by(consultation_id=round_.id).where(IS_ADMITTED))
    )
    return [
        PreviewRow(
            line=row,
            import_outcome=RowOutcome.KNOWN if index in known_indexes else _outcome_of(row.heard),
            about=find_subject(row.heard.on_what),
            is_repeated=row.known_by.partition(" ")[0] in existing_digests,
        )
        for index, row in enumerate(rows)
    ]


def imports_version(session: Session, round_: Round) -> object:
    """Return a value that changes with whatever decides if a row is new. Opinions from the site do not change it."""
    imported = select(func.count(), func.max(Opinion.id)).filter_by(consultation_id=round_.id, channel=IMPORTED_CHANNEL)
    count, newest = session.execute(imported.where(Opinion.once.is_not(None))).one()
    return round_.consultation.edition_number, count, newest


def check_rows(session: Session, round_: Round, rows: Sequence[OpinionImportRow]) -> CheckedRows:
    """Do the slow part of `import_opinions`, which needs no lock. Raises the same error as `preview`."""
    version = imports_version(session, round_)
    preview_rows = preview(session, round_, rows)
    new = [(row, screening_flags(row.line.heard.text)) for row in preview_rows if row.import_outcome is RowOutcome.NEW]
    return CheckedRows(preview_rows, new, version)


def import_opinions(
    uow: UnitOfWork,
    round_: Round,
    rows: Sequence[OpinionImportRow],
    report_progress: Callable[[int, int], None] = lambda _done, _total: None,
    checked: CheckedRows | None = None,
) -> list[PreviewRow]:
    """Add the new rows to the register, and return the outcome of every row.

    `checked` is an earlier result of `check_rows` for these rows, which is used if it still holds. The errors of
    `lock_round_for_entry` can be raised.
    """
    lock_round_for_entry(uow, round_)
    if isinstance(rows, OpinionFileRows):
        require_answered(rows.interpretation)
    if checked is None or checked.version != imports_version(uow.session, round_):
        checked = check_rows(uow.session, round_, rows)
    preview_rows, new_rows = checked.rows, checked.new
    if not new_rows:
        return preview_rows
    action = record_action(uow, round_, _IMPORTED, count=len(new_rows))
    uow.session.flush()
    for start in range(0, len(new_rows), _BATCH_SIZE):
        batch = [
            build_new_opinion(
                uow,
                row.line.heard,
                channel=IMPORTED_CHANNEL,
                about=row.about,
                once=f"{row.line.known_by}:{action.id}:{secrets.token_hex(8)}",
                flags=flags,
            )
            for row, flags in new_rows[start : start + _BATCH_SIZE]
        ]
        add_opinions_in_bulk(uow.session, round_, batch)
        report_progress(start + len(batch), len(new_rows))
    return preview_rows


def imports_of(session: Session, round_: Round) -> list[tuple[OpinionHistoryEntry, Opinion]]:
    """Return the latest imports that have not been undone, each with its first opinion."""
    actions = (
        select(OpinionHistoryEntry)
        .filter_by(consultation_id=round_.id, act=_IMPORTED)
        .order_by(OpinionHistoryEntry.id.desc())
    )
    imports = (
        (action, session.scalar(imported_opinions_query(round_, action.id).limit(1)))
        for action in session.scalars(actions.limit(_MAX_RECENT_IMPORTS)).all()
    )
    return [(action, first) for action, first in imports if first]


def imports_without_file(session: Session, round_: Round) -> list[tuple[OpinionHistoryEntry, Opinion]]:
    """Return the latest imports that have no stored file, because they were made before files were stored."""
    latest = {dump(OpinionRecord(action.id)): (action, first) for action, first in imports_of(session, round_)}
    records = select(StoredImport.undo).filter_by(kind=ImportKind.OPINIONS.value, scope=str(round_.id))
    stored = set(session.scalars(records.where(StoredImport.undo.in_(latest))))
    return [action_and_opinion for record, action_and_opinion in latest.items() if record not in stored]


def first_entered_at(session: Session, round_: Round, condition: ColumnElement[bool]) -> dt.datetime | None:
    """Return when the first matching opinion arrived. For an imported opinion, this is the time of the import."""
    conditions = (Opinion.consultation_id == round_.id, condition)
    is_imported = (Opinion.channel == IMPORTED_CHANNEL) & Opinion.once.like("%:%:%") & Opinion.once.is_not(None)
    times = [session.scalar(select(func.min(Opinion.given_at)).where(*conditions, ~is_imported))]
    if idempotency_key := session.scalar(
        select(Opinion.once).where(*conditions, is_imported).order_by(Opinion.id).limit(1)
    ):
        times.append(session.scalar(select(OpinionHistoryEntry.at).filter_by(id=int(idempotency_key.split(":")[-2]))))
    return min(filter(None, times), default=None)


def withhold_imported_opinions(uow: UnitOfWork, round_: Round, action_id: int) -> int:
    """Withhold an import's opinions as entered by mistake, so that the same rows count as new again.

    Raise `ImportInUse` if an opinion has been grouped, answered or published. The errors of `lock_round_for_entry` can
    also be raised.
    """
    lock_round_for_entry(uow, round_)
    require_unused(dependencies_of(uow.session, round_, action_id))
    imports = select(StoredImport).filter_by(kind=ImportKind.OPINIONS.value, scope=str(round_.id))
    if stored := uow.session.scalar(imports.filter_by(undo=dump(OpinionRecord(action_id)))):
        mark_undone(uow, stored)
    imported_ids = imported_opinions_query(round_, action_id).with_only_columns(Opinion.id).correlate(None)
    ids = uow.session.scalars(
        update(Opinion).where(Opinion.id.in_(imported_ids)).values(once=None).returning(Opinion.id)
    ).all()
    return withhold(uow, round_, ids, MISTAKE, UNDO_REASON)


def undo_record(session: Session, round_: Round, rows: Sequence[PreviewRow]) -> OpinionRecord:
    """Return the record of the import that `import_opinions` has just made in this transaction."""
    newest = select(func.max(OpinionHistoryEntry.id)).filter_by(consultation_id=round_.id, act=_IMPORTED)
    return OpinionRecord(session.scalar(newest) if any(row.import_outcome is RowOutcome.NEW for row in rows) else None)


def dependencies_of(session: Session, round_: Round, action_id: int) -> Iterator[Dependency]:
    """Yield the opinions of an import that have been grouped, answered or published."""
    used = Opinion.group_id.is_not(None) | Opinion.disposition.is_not(None) | (Opinion.public_text != "")
    for opinion in session.scalars(imported_opinions_query(round_, action_id).where(IS_ADMITTED, used)):
        if opinion.public_text:
            use = Use.PUBLISHED
        elif opinion.disposition:
            use = Use.ANSWERED
        else:
            use = Use.GROUPED
        yield Dependency(use, excerpt(round_, opinion))


def excerpt(round_: Round, opinion: Opinion) -> str:
    """Return the number of an opinion and the start of its masked text."""
    text = tidy(round_.mask(opinion.text))
    return f"#{opinion.id} {text[:_EXCERPT_LENGTH]}{'…' if len(text) > _EXCERPT_LENGTH else ''}"


def imported_opinions_query(round_: Round, action_id: int) -> Select[Opinion]:
    """Return the query for the opinions that an import has added."""
    query = select(Opinion).filter_by(consultation_id=round_.id, channel=IMPORTED_CHANNEL).order_by(Opinion.id)
    return query.where(Opinion.once.contains(f":{action_id}:"))


def _outcome_of(entry: EnteredOpinion) -> RowOutcome:
    if len(entry.text) > MAX_OPINION_LENGTH or len(entry.on_what) > MAX_SUBJECT_LENGTH:
        return RowOutcome.TOO_LONG
    return RowOutcome.NEW if entry.text.strip() else RowOutcome.NO_TEXT


def _find_known_rows(session: Session, round_: Round, rows: Sequence[OpinionImportRow]) -> set[int]:
    """Return the indexes of the rows that the register already has.

    Each opinion matches at most one row: first by its export reference, then by all cells, and then by the cells that
    are filled in both.
    """
    opinions = session.execute(select(Opinion.id, Opinion.channel, Opinion.once).filter_by(consultation_id=round_.id))
    keys_by_reference = {
        export_reference(round_, opinion.id): (opinion.once or "") if opinion.channel == IMPORTED_CHANNEL else ""
        for opinion in opinions
    }
    known_indexes = {index for index, row in enumerate(rows) if keys_by_reference.pop(row.mark, None) is not None}
    unmatched: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for key in keys_by_reference.values():
        text_hash, _blank, cells = key.partition(":")[0].partition(" ")
        unmatched[text_hash][cells] += 1
    for is_exact in (True, False):
        for index in sorted(set(range(len(rows))) - known_indexes):
            text_hash, _blank, cells = rows[index].known_by.partition(" ")
            counts = unmatched[text_hash]
            match = (
                cells
                if is_exact
                else next((other for other in counts if counts[other] and _cells_agree(other, cells)), "")
            )
            if counts[match]:
                counts[match] -= 1
                known_indexes.add(index)
    return known_indexes


def _cells_agree(cells: str, others: str) -> bool:
    return all(cell == other or "-" in (cell, other) for cell, other in zip(cells.split(), others.split(), strict=True))
