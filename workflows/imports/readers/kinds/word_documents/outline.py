"""Lists the outline of a Word document and its questions, and applies the levels that a user gives its headings.

A passage is a paragraph or a table, and its position counts from 1. The level 0 means ordinary text.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Final

from saanphaen.workflows.imports.readers.formats.docx.passages import (
    MAX_HEADINGS,
    Look,
    NoteCode,
    OutlineConflict,
    OutlineQuestion,
    Passage,
    PassageNote,
    RawPassage,
    Text,
)
from saanphaen.workflows.imports.readers.formats.docx.styles import WORD_LEVEL_COUNT
from saanphaen.workflows.imports.readers.kinds.word_documents.heading_clues import (
    MAX_HEADING_LENGTH,
    heading_without_number,
)
from saanphaen.workflows.imports.readers.kinds.word_documents.headings import with_level
from saanphaen.workflows.imports.readers.pipeline.validation import InvalidChoice

_MAX_POSSIBLE_HEADINGS: Final = 200


def with_levels(text: Text, levels: Mapping[int, int]) -> Text:
    """Return a document with the levels that were chosen for some positions, or raise `InvalidChoice`.

    A chosen level answers the question about its paragraph.
    A plan book accepts no levels, because its bookmarks decide where each chapter belongs.
    """
    if not levels:
        return text
    passages = list(text.passages)
    positions = range(0) if text.is_book else range(1, len(passages) + 1)
    heading_count = sum(bool(levels.get(position, passage.level)) for position, passage in enumerate(passages, 1))
    for position, level in levels.items():
        is_paragraph = position in positions and not passages[position - 1].cells
        if not is_paragraph or not 0 <= level <= WORD_LEVEL_COUNT or heading_count > MAX_HEADINGS:
            key = f"heading:{position}"
            raise InvalidChoice(key, str(level), ())
        if level != passages[position - 1].level:
            passages[position - 1] = with_level(passages[position - 1], level)
    notes = [*(note for note in text.notes if note.code is not NoteCode.LEVEL_SKIPPED), *skipped_levels(passages)]
    questions = [
        OutlineQuestion(conflict, unanswered)
        for conflict, asked in text.questions
        if (unanswered := [position for position in asked if position not in levels])
    ]
    return replace(text, passages=passages, notes=sorted(notes, key=lambda note: note.block), questions=questions)


def outline_questions(paragraphs: Iterable[RawPassage]) -> list[OutlineQuestion]:
    """Return one question for each kind of conflict."""
    positions: dict[OutlineConflict, list[int]] = {}
    for position, paragraph in enumerate(paragraphs, 1):
        if paragraph.conflict:
            positions.setdefault(paragraph.conflict, []).append(position)
    return [OutlineQuestion(*question) for question in positions.items()]


def lookalikes(text: Text, former_levels: Mapping[int, int]) -> dict[int, list[int]]:
    """Return for each changed paragraph the others that look like it and still have its former level.

    If several changed paragraphs share their lookalikes, only the first is returned.
    """
    groups: dict[tuple[Look | None, int], list[int]] = {}
    for position, passage in enumerate(text.passages, 1):
        if passage.look and position not in former_levels:
            groups.setdefault((passage.look, passage.level), []).append(position)
    return {
        position: others
        for position, level in former_levels.items()
        if text.passages[position - 1].level != level
        and (others := groups.pop((text.passages[position - 1].look, level), None))
    }


def skipped_levels(passages: Iterable[Passage]) -> Iterator[PassageNote]:
    """Yield a note for each heading that is two or more levels below the one before it."""
    level = 0
    for position, passage in enumerate(passages, 1):
        if 0 < level < passage.level - 1:
            yield PassageNote(code=NoteCode.LEVEL_SKIPPED, block=position, text=passage.text)
        level = passage.level or level


def outline_of(text: Text, levels: Mapping[int, int]) -> dict[int, Passage]:
    """Return the headings by position, with the lines that the user has changed and the first ones of each question."""
    listed = {
        *levels,
        *(position for question in text.questions for position in question.positions[:_MAX_POSSIBLE_HEADINGS]),
    }
    numbered = enumerate(text.passages, 1)
    return {position: passage for position, passage in numbered if passage.level or position in listed}


def possible_headings(text: Text, levels: Mapping[int, int]) -> dict[int, Passage]:
    """Return the short paragraphs outside the outline. If there are many, emphasised and numbered ones are kept."""
    outline = outline_of(text, levels)
    short = {
        position: passage
        for position, passage in enumerate(text.passages, 1)
        if position not in outline and 0 < len(passage.text) <= MAX_HEADING_LENGTH
    }
    likeliest = sorted(short, key=lambda position: _heading_clues(short[position]), reverse=True)
    return {position: short[position] for position in sorted(likeliest[:_MAX_POSSIBLE_HEADINGS])}


def _heading_clues(passage: Passage) -> tuple[bool, bool]:
    is_emphasised = any(piece.bold or piece.underline for piece in passage.pieces)
    return is_emphasised, bool(passage.label) or heading_without_number(passage.text) != passage.text
