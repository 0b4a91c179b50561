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
        self.way = next((one for one in Way if one == way), Way.PAPER)
        self.options = {"way": self.way}

    @override
    def read(self, opened: Opened, _kind: str, choices: Choices, /) -> Parsed:
        from workflows.participation.readers.opinions import read_opinions

        source = self.mask(opened, choices)
        listed = read_opinions(source, choices=choices)
        content = dump(StoredOpinions(lines_of(listed, self.way), listed.findings))
        return Parsed(content, listed.interpretation, source, rows=len(listed.lines))

    @override
    def mask(self, opened: Opened, choices: Choices, /) -> Opened:
        from workflows.participation.readers.opinions import mask_opinions

        return mask_opinions(opened, choices)


def load_opinions(content: str) -> StoredOpinions:
    """Return the opinions in the content of an import."""
    return build(parse(content), StoredOpinions)


def apply_opinions(
    uow: UnitOfWork, stored: StoredImport, round_: Round, tell: Callable[[int, int], None] = lambda _done, _all: None
) -> Review:
    """Import the new opinions and record the outcome. `tell` receives the progress."""
    listed = load_opinions(stored.content)
    done = Review(take(uow, round_, listed.opinions, tell), listed.findings)
    rejected = StoredOpinions([one.line for one in done.lines if one.fate in NOT_TAKEN])
    stored.undo = dump(undo_record(uow.session, round_, done.lines))
    keys = [one.line.known_by.partition(" ")[0] for one in done.lines if one.fate is Fate.KNOWN]
    mark_applied(stored, outcome=done.counts, rejected=dump(rejected), now=uow.now, item_keys=keys)
    return done
