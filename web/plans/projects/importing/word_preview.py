"""Summarises a Word import for its preview and result pages, as storable values and as sentences."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.pagination import Page, offset_page
from saanphaen.web.core.text.imports.word_documents import document_notices
from saanphaen.web.core.text.imports.word_outline import describe_level
from saanphaen.web.core.text.plan_content import STATES
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind
from saanphaen.workflows.core.richtext.numbering import list_labels
from saanphaen.workflows.core.richtext.walk import images
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.imports.readers.formats.docx.passages import Passage, Text
from saanphaen.workflows.imports.readers.formats.docx.styles import WORD_LEVEL_COUNT
from saanphaen.workflows.plans.content.imports.chapters import TextProposal
from saanphaen.workflows.plans.content.imports.imported_chapter import ImportedChapter
from saanphaen.workflows.plans.content.imports.lines import ImportOutcomeState
from saanphaen.workflows.plans.content.imports.paragraphs import RewrittenText, text_of

CHAPTER_STATES: Final[Mapping[ImportOutcomeState, LazyString]] = {
    ImportOutcomeState.NEW: STATES[ImportOutcomeState.NEW],
    ImportOutcomeState.CHANGED: _l("text changed"),
    ImportOutcomeState.UNCHANGED: STATES[ImportOutcomeState.UNCHANGED],
    ImportOutcomeState.LEFT: STATES[ImportOutcomeState.LEFT],
}
_MAX_QUOTE_LENGTH: Final = 80
_MAX_UNCHANGED_SHOWN: Final = 5
# A page is filled by size, counted in paragraphs, so that a usual document with many short chapters needs only one.
_PAGE_SIZE: Final = 1_200
_SIZE_OF_EMPTY_CHAPTER: Final = 3
_OPTIONS_PER_PARAGRAPH: Final = 3

Chapters = Sequence[Mapping[str, Any]]


@dataclass(frozen=True, slots=True)
class ChapterPage:
    """The summarised chapters on one page of a preview or a result, and those on its other pages."""

    page: Page
    visible: Chapters
    collapsed: Chapters
    elsewhere: Chapters


def summarise_text_import(proposal: TextProposal) -> dict[str, Any]:
    """Return the chapters, the text before the first chapter, and the notices about the file."""
    return {
        "chapters": list(map(_summarise_chapter, proposal.chapters)),
        "opening": [line for passage in proposal.opening for line in _passage_lines(passage)],
        "notices": document_notices(proposal.text),
    }


def chapter_page(chapters: Chapters, *, destination_count: int = 0) -> ChapterPage:
    """Return the requested page. If many chapters are unchanged, they come last and are collapsed.

    A preview offers `destination_count` targets for each chapter that the plan does not have under the same name.
    """
    unchanged = {
        chapter["at"]
        for chapter in chapters
        if chapter["state"] == ImportOutcomeState.UNCHANGED and not chapter["spared"]
    }
    collapsed = unchanged if len(unchanged) > _MAX_UNCHANGED_SHOWN else set()
    pages: list[list[Mapping[str, Any]]] = [[]]
    filled = 0
    for chapter in sorted(chapters, key=lambda chapter: chapter["at"] in collapsed):
        if filled >= _PAGE_SIZE:
            pages.append([])
            filled = 0
        pages[-1].append(chapter)
        filled += _SIZE_OF_EMPTY_CHAPTER + sum(len(chapter[texts]) for texts in ("added", "replaced", "spared"))
        if destination_count and not chapter["is_exact"]:
            filled += destination_count // _OPTIONS_PER_PARAGRAPH
    page = offset_page("page", len(pages), size=1)
    shown = pages.pop(page.offset)
    return ChapterPage(
        page,
        visible=[chapter for chapter in shown if chapter["at"] not in collapsed],
        collapsed=[chapter for chapter in shown if chapter["at"] in collapsed],
        elsewhere=[chapter for other_page in pages for chapter in other_page],
    )


def level_labels(text: Text) -> dict[int, str]:
    """Return the heading levels to offer, which go two levels deeper than the document's."""
    deepest = min(max((passage.level for passage in text.passages), default=0) + 2, WORD_LEVEL_COUNT)
    return {level: describe_level(level) for level in range(1, deepest + 1)}


def added_blocks(text: RewrittenText) -> list[Block]:
    """Return the new and changed blocks. List items show the labels that they have in the whole chapter."""
    added = {block.id for block in text.added}
    labelled = zip(text.blocks, list_labels(text.blocks), strict=True)
    return [replace(block, pattern=label) for block, label in labelled if block.id in added]


def describe_chapter_import(chapter: Mapping[str, Any]) -> Iterator[str]:
    """Yield sentences that describe what the import does to a chapter's text."""
    if chapter["is_of_others"]:
        yield _("This chapter is not assigned to your office.")
    if chapter["old_name"] is not None:
        yield _("Its name was “%(name)s”", name=chapter["old_name"])
    if chapter["is_too_long"]:
        yield _("Its text is too long for one chapter; divide it by headings, and send it again.")
    for applies, sentence in (
        (chapter.get("is_moved"), _("It moves to the place that it has in the document.")),
        (len(chapter["added"]), _("Paragraphs from the document: %(count)s", count=len(chapter["added"]))),
        (len(chapter["replaced"]), _("Paragraphs that it replaces: %(count)s", count=len(chapter["replaced"]))),
        (
            len(chapter["spared"]),
            _("Paragraphs typed in the plan, which stay: %(count)s", count=len(chapter["spared"])),
        ),
    ):
        if applies:
            yield sentence
    if chapter["tables"] and chapter["added"]:
        yield _("Tables: %(count)s", count=chapter["tables"])
    if chapter.get("images"):
        yield _("Images: %(count)s", count=chapter["images"])
    if chapter.get("renumbered"):
        yield _("Captions, and mentions of them in the text, get the plan's numbers.")
    if chapter.get("references"):
        yield _(
            "Tables and figures get new numbers. Check where the text mentions %(numbers)s.",
            numbers=", ".join(chapter["references"]),
        )


def describe_skipped_opening(opening: Sequence[str]) -> list[str]:
    """Return a warning and a remedy if there is text before the first heading, which is skipped."""
    if not opening:
        return []
    return [
        _(
            "Text that appears under no heading is left out (paragraphs: %(count)s): “%(text)s”",
            count=len(opening),
            text=shortened(" ".join(opening[:_MAX_QUOTE_LENGTH]), _MAX_QUOTE_LENGTH),
        ),
        _("To import it, choose a chapter for the whole document on its page, or put a heading above it."),
    ]


def _passage_lines(passage: Passage) -> Iterator[str]:
    yield from filter(None, passage.lines or [passage.text])
    yield from (_summarise_block(block) for block in passage.attached if block.image or block.table or block.runs)


def _summarise_block(block: Block) -> str:
    if block.kind is BlockKind.SECTION_BREAK:
        return str(_("Landscape pages") if block.landscape else _("Portrait pages"))
    if text := text_of(block):
        return text
    if block.live:
        return str(_("Live data"))
    return str(_("Table") if block.table else _("Image"))


def _summarise_chapter(chapter: ImportedChapter) -> dict[str, Any]:
    replaced = {block.id for block in chapter.text.replaced}
    mentions = chapter.mentions() if chapter.text.added else {}
    added = "\n".join(map(text_of, chapter.text.added))
    return {
        # the chapter's position in the document
        "at": chapter.at,
        "heading": chapter.heading,
        "state": chapter.state,
        "is_exact": chapter.is_exact,
        "uid": chapter.item.uid if chapter.item and chapter.number else None,
        "number": chapter.number,
        "name": chapter.item.body.name if chapter.item else "",
        "old_name": chapter.old_name,
        "is_moved": chapter.is_moved,
        "added": list(map(_summarise_block, chapter.text.added)),
        "replaced": list(map(_summarise_block, chapter.text.replaced)),
        # Paragraphs that were typed in the plan, which the import keeps.
        "spared": [_summarise_block(block) for block in chapter.text.manual_edits if block.id not in replaced],
        "tables": sum(bool(passage.cells) for passage in chapter.passages),
        "images": len(images(chapter.text.added)),
        "references": [
            mention for mention, label in mentions.items() if label not in chapter.captions and mention in added
        ],
        "renumbered": any(label in chapter.captions for label in mentions.values()),
        "is_too_long": chapter.is_too_long,
        # the chapter is not assigned to the user's office
        "is_of_others": chapter.item is None,
    }
