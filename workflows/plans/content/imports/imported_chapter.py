"""One heading of an imported document, with its text and what the import makes of it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from saanphaen.workflows.core.richtext.numbering import Caption
from saanphaen.workflows.imports.pairing import Pair
from saanphaen.workflows.imports.readers.formats.docx.passages import Passage
from saanphaen.workflows.imports.readers.kinds.word_documents.mentions import Label, mentions_in
from saanphaen.workflows.plans.content.imports.lines import ImportOutcomeState
from saanphaen.workflows.plans.content.imports.near_headings import heading_key
from saanphaen.workflows.plans.content.imports.paragraphs import ParagraphConflict, RewrittenText
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Item


@dataclass(slots=True, kw_only=True)
class ImportedChapter:
    """A heading of a document with the text below it, and the chapter that it becomes."""

    at: int  # the heading's position among the passages, from 1; 0 for the chapter that receives everything
    heading: str
    # the heading's bookmark in a plan book
    mark: str = ""
    item: Item[Section] | None  # the chapter after the import; None if it is outside the office's share
    passages: list[Passage] = field(default_factory=list)
    # LEFT means not imported
    state: ImportOutcomeState = ImportOutcomeState.LEFT
    number: str = ""  # in the plan
    parent: str | None = None  # the chapter of the heading above it in the document
    is_moved: bool = False  # the heading is paired, and the document has it in another place than the plan
    before: str | None = None  # for a new or moved chapter, the chapter before which it is inserted
    text: RewrittenText = field(default_factory=lambda: RewrittenText(()))
    old_name: str | None = None  # set if the document renames the chapter
    is_pairable: bool = False  # the heading is paired, or its chapter is new or has no text yet
    pair: Pair | None = None  # with a chapter that the document lacks
    is_too_long: bool = False
    captions: Mapping[Label, Caption] = field(default_factory=dict)  # by their labels in the document

    @property
    def is_exact(self) -> bool:
        """Whether the text goes into an existing chapter of the same name."""
        return bool(self.item and self.item.revision and heading_key(self.heading) == heading_key(self.item.body.name))

    @property
    def conflicts(self) -> dict[str, ParagraphConflict]:
        """The paragraphs that have changed in both the plan and the document, by their keys in forms and commands."""
        return {conflict.key(self.at): conflict for conflict in self.text.conflicts}

    def mentions(self) -> dict[str, Label]:
        """Return the labels of tables and figures in its text and captions, by the words that were typed."""
        texts = (text for passage in self.passages for text in (passage.text, *passage.lines))
        return {text[mention.start : mention.end]: mention.label for text in texts for mention in mentions_in(text)}
