"""Reads and applies a stored list of opinions. The pages and `saanphaen opinions import` share this module."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from typing_extensions import override

from engine import UnitOfWork
from web.participation.opinions.import_review import Review
from workflows.imports.codec import build, dump, parse
from workflows.imports.models import ImportKind, StoredImport
from workflows.imports.readers.findings import Finding
from workflows.imports.readers.interpretation.choices import Choices
from workflows.imports.readers.sheets import Opened
from workflows.imports.reading import TableReader
from workflows.imports.store import Parsed, mark_applied
from workflows.participation.opinions.intake.importing import NOT_TAKEN, Fate, Line, lines_of, take, undo_record
from workflows.participation.opinions.rounds import Round
from workflows.plans.states import Way


@dataclass(frozen=True, slots=True)
class StoredOpinions:
    """The content of an import of opinions."""

    opinions: Sequence[Line]
    findings: Sequence[Finding] = ()


class OpinionReader(TableReader):
    """Reads opinions. It loads the reader on first use, because its patterns take memory in every process."""

    kinds = (ImportKind.OPINIONS.value,)

    def __init__(self, way: str | None) -> None:
        self.way = next((channel for channel in Way if channel == way), Way.PAPER)
        self.options = {"way": self.way}

    @override
    def read(self, opened: Opened, _kind: str, choices: Choices, /) -> Parsed:
        from workflows.participation.readers.opinions import read_opinions

        source = self.mask(opened, choices)
        opinion_list = read_opinions(source, choices=choices)
        content = dump(StoredOpinions(lines_of(opinion_list, self.way), opinion_list.findings))
        return Parsed(content, opinion_list.interpretation, source, rows=len(opinion_list.lines))

    @override
    def mask(self, opened: Opened, choices: Choices, /) -> Opened:
        from workflows.participation.readers.opinions import mask_opinions

        return mask_opinions(opened, choices)


def load_opinions(content: str) -> StoredOpinions:
    """Return the opinions in the content of an import."""
    return build(parse(content), StoredOpinions)


def apply_opinions(
    uow: UnitOfWork,
    stored: StoredImport,
    round_: Round,
    report_progress: Callable[[int, int], None] = lambda _done, _total: None,
) -> Review:
    """Import the new opinions and record the outcome."""
    opinion_list = load_opinions(stored.content)
    review = Review(take(uow, round_, opinion_list.opinions, report_progress), opinion_list.findings)
    rejected = StoredOpinions([row.line for row in review.lines if row.fate in NOT_TAKEN])
    stored.undo = dump(undo_record(uow.session, round_, review.lines))
    keys = [row.line.known_by.partition(" ")[0] for row in review.lines if row.fate is Fate.KNOWN]
    mark_applied(stored, outcome=review.counts, rejected=dump(rejected), now=uow.now, item_keys=keys)
    return review
