"""Reads and applies a stored list of opinions. The pages and `saanphaen opinions import` share this module."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.participation.opinions.import_review import OpinionImportReview
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.findings import ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader
from saanphaen.workflows.imports.store import ParsedFile, mark_applied
from saanphaen.workflows.participation.opinions.intake.importing import (
    REJECTED_OUTCOMES,
    CheckedRows,
    OpinionImportRow,
    RowOutcome,
    check_rows,
    import_opinions,
    import_rows_of,
    undo_record,
)
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.states import OpinionChannel


@dataclass(frozen=True, slots=True)
class StoredOpinions:
    """The content of an import of opinions."""

    opinions: Sequence[OpinionImportRow]
    findings: Sequence[ReaderFinding] = ()


class OpinionReader(TableReader):
    """Reads opinions. It loads the reader on first use, because its patterns take memory in every process."""

    kinds = (ImportKind.OPINIONS.value,)

    def __init__(self, way: str | None) -> None:
        # the channel for rows that do not name one
        self.way = next((channel for channel in OpinionChannel if channel == way), OpinionChannel.PAPER)
        self.options = {"way": self.way}

    @override
    def read(self, opened: OpenedFile, _kind: str, choices: Choices, /) -> ParsedFile:
        from saanphaen.workflows.imports.readers.kinds.participation.opinions import read_opinions

        source = self.mask(opened, choices)
        opinion_list = read_opinions(source, choices=choices)
        content = dump(StoredOpinions(import_rows_of(opinion_list, self.way), opinion_list.findings))
        return ParsedFile(content, opinion_list.interpretation, source, rows=len(opinion_list.lines))

    @override
    def mask(self, opened: OpenedFile, choices: Choices, /) -> OpenedFile:
        from saanphaen.workflows.imports.readers.kinds.participation.opinions import mask_opinions

        return mask_opinions(opened, choices)


def load_opinions(content: str) -> StoredOpinions:
    """Return the opinions in the content of an import."""
    return build(parse(content), StoredOpinions)


@dataclass(frozen=True, slots=True)
class PreparedOpinions:
    """The content of an import, with its rows checked against a round."""

    content: StoredOpinions
    checked: CheckedRows


def prepare_opinions(session: Session, content: str, round_: Round) -> PreparedOpinions:
    """Parse and check the content of an import. Call this before the write lock is taken."""
    opinion_list = load_opinions(content)
    return PreparedOpinions(opinion_list, check_rows(session, round_, opinion_list.opinions))


def apply_opinions(
    uow: UnitOfWork,
    stored: StoredImport,
    round_: Round,
    prepared: PreparedOpinions,
    report_progress: Callable[[int, int], None] = lambda _done, _total: None,
) -> OpinionImportReview:
    """Import the new opinions and record the outcome."""
    rows = import_opinions(uow, round_, prepared.content.opinions, report_progress, prepared.checked)
    review = OpinionImportReview(rows, prepared.content.findings)
    rejected = StoredOpinions([row.line for row in review.lines if row.import_outcome in REJECTED_OUTCOMES])
    stored.undo = dump(undo_record(uow.session, round_, review.lines))
    # `known_by` begins with the hash of the opinion's text.
    keys = [row.line.known_by.partition(" ")[0] for row in review.lines if row.import_outcome is RowOutcome.KNOWN]
    mark_applied(stored, outcome=review.counts, rejected=dump(rejected), now=uow.now, item_keys=keys)
    return review
