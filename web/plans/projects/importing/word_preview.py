"""What is told of a document and a plan, before and after it is taken: as values that can be kept, and in words."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.text.imports.word_documents import notices_of
from web.core.text.plan_content import STATES
from workflows.core.richtext.blocks import Block, BlockKind
from workflows.core.richtext.numbering import list_labels
from workflows.core.richtext.walk import images
from workflows.core.thai import shortened
from workflows.imports.readers.formats.docx.passages import Passage
from workflows.plans.content.imports.chapters import Chapter, TextProposal
from workflows.plans.content.imports.lines import State
from workflows.plans.content.imports.paragraphs import Rewritten, text_of

CHAPTER_STATES: Final[Mapping[State, LazyString]] = {
    State.NEW: STATES[State.NEW],
    State.CHANGED: _l("text changed"),
    State.UNCHANGED: STATES[State.UNCHANGED],
    State.LEFT: STATES[State.LEFT],
}
_LONGEST_QUOTE: Final = 80
_MOST_UNFOLDED: Final = 5


def told_of(proposal: TextProposal) -> dict[str, Any]:
    """Return the chapters, the text before the first, and the notes on the file."""
    return {
        "chapters": list(map(_chapter, proposal.chapters)),
        "opening": [line for one in proposal.opening for line in _lines(one)],
        "notices": notices_of(proposal.text),
    }


def shown_and_folded(chapters: Sequence[Mapping[str, Any]]) -> tuple[Sequence[object], Sequence[object]]:
    """Return the chapters that are to be seen at once, and those of which nothing is to be said, if they are many."""
    same = {one["at"]: one for one in chapters if one["state"] == State.UNCHANGED and not one["spared"]}
    if len(same) <= _MOST_UNFOLDED:
        return chapters, ()
    return [one for one in chapters if one["at"] not in same], list(same.values())


def added_blocks(text: Rewritten) -> list[Block]:
    """Return the new and changed blocks. List items show the labels that they have in the whole chapter."""
    added, labelled = {one.id for one in text.added}, zip(text.blocks, list_labels(text.blocks), strict=True)
    return [replace(one, pattern=label) for one, label in labelled if one.id in added]


def chapter_words(told: Mapping[str, Any]) -> Iterator[str]:
    """Yield what becomes of a chapter's text, a sentence each."""
    if told["is_of_others"]:
        yield _("This chapter is not assigned to your office.")
    if told["old_name"] is not None:
        yield _("Its name was “%(name)s”", name=told["old_name"])
    if told["is_too_long"]:
        yield _("Its text is too long for one chapter; divide it by headings, and send it again.")
    for count, words in (
        (len(told["added"]), _("Paragraphs from the document: %(count)s", count=len(told["added"]))),
        (len(told["replaced"]), _("Paragraphs that it replaces: %(count)s", count=len(told["replaced"]))),
        (len(told["spared"]), _("Paragraphs typed in the plan, which stay: %(count)s", count=len(told["spared"]))),
    ):
        if count:
            yield words
    if told["tables"] and told["added"]:
        yield _("Tables: %(count)s", count=told["tables"])
    if told.get("images"):
        yield _("Images: %(count)s", count=told["images"])
    if told.get("renumbered"):
        yield _("Captions, and mentions of them in the text, get the plan's numbers.")
    if told.get("references"):
        yield _(
            "Tables and figures get new numbers. Check where the text mentions %(numbers)s.",
            numbers=", ".join(told["references"]),
        )


def opening_words(opening: Sequence[str]) -> list[str]:
    """Return that the text before the first heading is left out, and the remedy; nothing where there is none."""
    if not opening:
        return []
    return [
        _(
            "Text that appears under no heading is left out (paragraphs: %(count)s): “%(text)s”",
            count=len(opening),
            text=shortened(" ".join(opening[:_LONGEST_QUOTE]), _LONGEST_QUOTE),
        ),
        _("To import it, choose a chapter for the whole document on its page, or put a heading above it."),
    ]


def _lines(passage: Passage) -> Iterator[str]:
    yield from filter(None, passage.lines or [passage.text])
    yield from (_summary(one) for one in passage.attached if one.image or one.table or one.runs)


def _summary(block: Block) -> str:
    if block.kind is BlockKind.SECTION_BREAK:
        return str(_("Landscape pages") if block.landscape else _("Portrait pages"))
    return text_of(block) or (_("Live data") if block.live else _("Table") if block.table else _("Image"))


def _chapter(one: Chapter) -> dict[str, Any]:
    replaced = {block.id for block in one.text.replaced}
    mentions = one.mentions() if one.text.added else {}
    added = "\n".join(map(text_of, one.text.added))
    return {
        "at": one.at,
        "heading": one.heading,
        "state": one.state,
        "is_exact": one.is_exact,
        "uid": one.item.uid if one.item and one.number else None,
        "number": one.number,
        "name": one.item.body.name if one.item else "",
        "old_name": one.old_name,
        "added": list(map(_summary, one.text.added)),
        "replaced": list(map(_summary, one.text.replaced)),
        "spared": [_summary(block) for block in one.text.typed if block.id not in replaced],
        "tables": sum(bool(passage.cells) for passage in one.passages),
        "images": len(images(one.text.added)),
        "references": [words for words, label in mentions.items() if label not in one.captions and words in added],
        "renumbered": any(label in one.captions for label in mentions.values()),
        "is_too_long": one.is_too_long,
        "is_of_others": one.item is None,
    }
