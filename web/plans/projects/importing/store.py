"""Reads and applies a plan's stored imports of spreadsheets ("lists") and Word documents ("texts").

The pages and `saanphaen content import` share this module. A row in the state `LEFT` is rejected, and a `DOUBTFUL` row
has a warning.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple

import orjson
from typing_extensions import override

from saanphaen.engine import Actor, UnitOfWork
from saanphaen.web.plans.projects.importing.preview import ListReview
from saanphaen.workflows.core.files.errors import ImageRefused
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.richtext.blocks import Block
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.formats.docx.passages import (
    Look,
    NoteCode,
    OutlineConflict,
    OutlineQuestion,
    Passage,
    PassageKind,
    PassageNote,
    Text,
    TextFragment,
)
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader
from saanphaen.workflows.imports.store import ParsedFile, mark_applied
from saanphaen.workflows.plans.content.history.undo_import import recording_content
from saanphaen.workflows.plans.content.imports.applying import apply_list_import, apply_text_import, preview_list_import
from saanphaen.workflows.plans.content.imports.lines import (
    FILE_KINDS,
    ImportOutcomeState,
    ListKind,
    ListRow,
    ParsedList,
)
from saanphaen.workflows.plans.content.imports.preview import ListImportProposal
from saanphaen.workflows.plans.content.imports.refused_images import without_images
from saanphaen.workflows.plans.content.imports.workbook import is_exported_workbook
from saanphaen.workflows.plans.content.objects.codec import from_plain, to_plain
from saanphaen.workflows.plans.content.objects.tree import PlanFrame
from saanphaen.workflows.plans.content.storage.images import add_image

if TYPE_CHECKING:
    from saanphaen.workflows.plans.content.imports import chapters


class ListReader(TableReader):
    """Reads projects or indicators for a plan. Without a valid `kind`, it tries both."""

    def __init__(self, frame: PlanFrame, kind: str | None) -> None:
        self.frame = frame
        self.kind = next((file_kind for file_kind in FILE_KINDS if file_kind == kind), None)
        self.kinds = [file_kind.value for file_kind in FILE_KINDS if self.kind in (None, file_kind)]

    @override
    def read(self, opened: OpenedFile, kind: str, choices: Choices, /) -> ParsedFile:
        from saanphaen.workflows.plans.content.imports.reading import read_as, read_list

        is_export = is_exported_workbook(opened)  # An export may hold both kinds, and has nothing to correct.
        listed = (
            read_list(opened, self.frame, self.kind)
            if is_export
            else read_as(opened, self.frame, ListKind(kind), choices)
        )
        source = None if is_export else self.mask(opened, choices)
        return ParsedFile(dump_list(listed), listed.interpretation, source, rows=len(listed.lines))

    @override
    def refusal(self, opened: OpenedFile, errors: Sequence[FileUnreadable], /) -> FileUnreadable:
        from saanphaen.workflows.plans.content.imports.reading import unreadable_list_error

        return unreadable_list_error(opened, self.frame, self.kind, errors)


def dump_list(listed: ParsedList) -> str:
    """Serialise a list for storage as the content of an import."""
    return dump(
        {
            "lines": listed.lines,
            "findings": listed.findings,
            "confirmed": sorted(listed.confirmed),
            "answers": listed.answers,
        }
    )


def load_list(content: str) -> ParsedList:
    """Deserialise a list from the content of a stored import."""
    return build(parse(content), ParsedList)


@dataclass(frozen=True, slots=True)
class PreparedList:
    """A list with the changes that it makes, and what its import records about them."""

    listed: ParsedList
    proposal: ListImportProposal
    outcome: Mapping[str, object]
    rejected: str


def prepare_list(
    read: UnitOfWork,
    plan_key: str,
    listed: ParsedList,
    *,
    actor: Actor | None = None,
    review: ListReview | None = None,
    skipped: Collection[RowLocation] = (),
    overriding: Collection[RowLocation] = (),
    skip_doubtful: bool = False,
) -> PreparedList:
    """Work out an import without writing anything. Pass the `review` of the whole list if it is already known.

    The rows in `overriding` may overwrite edits that were made in the plan.
    """
    propose = partial(preview_list_import, read, plan_key, listed, actor=actor, overriding=overriding)
    review = review or ListReview(propose())
    doubtful_rows = {line.at for line in review.lines(ImportOutcomeState.DOUBTFUL)} if skip_doubtful else set()
    left_out = {*doubtful_rows, *skipped}
    applied = ListReview(propose(without=left_out)) if left_out else review
    rejected_rows = rejected_lines(
        listed, review, also=ImportOutcomeState.DOUBTFUL if doubtful_rows else ImportOutcomeState.LEFT
    )
    outcome = {
        "done": applied.counts_by_state(),
        "reasons": [reason for _line, reason in rejected_rows],
        "notices": review.notices(),
        "row_notices": review.row_notices(),
        "without_set": applied.count_without_set(),
        "in_part": applied.count_partly_imported(),
        # Names whose suggested match the user did not confirm.
        "as_typed": sum(guess.key not in listed.confirmed for guess, _lines in applied.proposal.guesses()),
        # the UIDs of the objects that the list refers to
        "meant": applied.referenced_uids() or review.referenced_uids(),
    }
    rejected = dump_list(replace(listed, lines=[line for line, _reason in rejected_rows]))
    return PreparedList(listed, applied.proposal, outcome, rejected)


def apply_list(uow: UnitOfWork, stored: StoredImport, plan_key: str, prepared: PreparedList) -> None:
    """Import a list that was prepared for the plan's present state, and record the outcome."""
    with recording_content(uow, stored, plan_key):
        apply_list_import(uow, plan_key, prepared.listed, prepared.proposal)
    keys = [line.uid for line in prepared.proposal.lines if line.uid]
    mark_applied(stored, outcome=prepared.outcome, rejected=prepared.rejected, now=uow.now, item_keys=keys)


def rejected_lines(listed: ParsedList, review: ListReview, *, also: ImportOutcomeState) -> list[tuple[ListRow, str]]:
    """Return the rows that cannot be imported or are in the state `also`, with their reasons."""
    rejected_places = {line.at for state in (ImportOutcomeState.LEFT, also) for line in review.lines(state)}
    pairs = zip(listed.lines, review.lines(), strict=True)
    return [(line, review.reasons(proposed)) for line, proposed in pairs if line.at in rejected_places]


def dump_text(text: Text) -> str:
    """Serialise a document as the content of an import. `store_images` stores its images separately."""
    passages = [
        {field.name: to_plain(getattr(passage, field.name)) for field in fields(passage)} for passage in text.passages
    ]
    return orjson.dumps(
        {
            "text": {
                "passages": passages,
                "notes": text.notes,
                "leading": to_plain(text.leading),
                "questions": to_plain(text.questions),
            }
        }
    ).decode()


def load_text(content: str) -> Text:
    """Deserialise a document from the content of a stored import."""
    stored = orjson.loads(content)["text"]
    notes = [PassageNote(**note | {"code": NoteCode(note["code"])}) for note in stored["notes"]]
    return Text(
        list(map(_load_passage, stored["passages"])),
        notes,
        [from_plain(Block, block) for block in stored.get("leading", ())],
        questions=[
            OutlineQuestion(OutlineConflict(conflict), positions) for conflict, positions in stored.get("questions", ())
        ],
    )


def _load_passage(stored: dict[str, Any]) -> Passage:
    built: dict[str, Any] = {
        "shape": PassageKind(stored["shape"]),
        "pieces": [TextFragment(*piece) for piece in stored["pieces"]],
        "form": from_plain(Block, stored.get("form", {})),
        "attached": [from_plain(Block, block) for block in stored.get("attached", ())],
        "look": Look(*stored["look"]) if stored.get("look") else None,
    }
    return Passage(**stored | built)


def store_images(uow: UnitOfWork, store: FileStore, plan_key: str, text: Text) -> Text:
    """Store the images of a document that has just been read, and return it without those past the plan's limit."""
    refused = set()
    for sha256, image in text.images.items():
        try:
            add_image(uow, store, plan_key, image)
        except ImageRefused:
            refused.add(sha256)
    return without_images(text, refused) if refused else text


class PreparedText(NamedTuple):
    """The changes that a document makes, and what its import records about them."""

    proposal: chapters.TextProposal
    outcome: Mapping[str, object]

    @classmethod
    def of(cls, proposal: chapters.TextProposal) -> PreparedText:
        """Summarise a proposal for the result page."""
        from saanphaen.web.plans.projects.importing import word_preview

        return cls(proposal, word_preview.summarise_text_import(proposal))


def apply_text(uow: UnitOfWork, stored: StoredImport, plan_key: str, prepared: PreparedText) -> None:
    """Import a document that was prepared for the plan's present state, and record the outcome."""
    with recording_content(uow, stored, plan_key):
        apply_text_import(uow, plan_key, prepared.proposal)
    mark_applied(stored, outcome=prepared.outcome, rejected=dump_text(Text((), ())), now=uow.now)
