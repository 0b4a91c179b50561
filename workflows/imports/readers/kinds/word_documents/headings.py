"""Marks the headings of a Word file, and the paragraphs whose clues about their level conflict.

A passage is a paragraph or table of the file. Its `level` is its heading level, or 0 for other text. Its `label` is the
number that Word generates for it, and its `pieces` are its runs of text.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterator, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.richtext.blocks import Block
from saanphaen.workflows.imports.readers.formats.docx.passages import (
    MAX_HEADINGS,
    OutlineConflict,
    Passage,
    PassageKind,
    RawPassage,
    TextFragment,
)
from saanphaen.workflows.imports.readers.formats.docx.runs import merge_pieces
from saanphaen.workflows.imports.readers.formats.docx.styles import WORD_LEVEL_COUNT
from saanphaen.workflows.imports.readers.kinds.word_documents.bold_lines import bold_line_levels
from saanphaen.workflows.imports.readers.kinds.word_documents.captions import CAPTION
from saanphaen.workflows.imports.readers.kinds.word_documents.heading_clues import (
    MAX_HEADING_LENGTH,
    MAX_PLAIN_HEADING_LENGTH,
    NUMBER,
    UNNUMBERED,
    HeadingNumber,
    body_size_of,
    clues_of,
    is_bold,
    line_text,
    look_of,
    parse_numbering,
)
from saanphaen.workflows.imports.readers.kinds.word_documents.numbered_levels import (
    Placement,
    lacks_parent,
    place_by_number,
    resumed_numbers,
)
from saanphaen.workflows.imports.readers.kinds.word_documents.styled_lines import place_by_style, usual_traits

_JOINING_WORDS: Final = ("และ", "หรือ", "เพื่อ", " ของ", " and", " of")
_MAX_TITLE_LINES: Final = 4


def with_headings(passages: Sequence[RawPassage]) -> list[RawPassage]:
    """Mark the headings and the conflicts among non-empty passages.

    A numbered line must stand out to be a heading, unless the document has no heading that does.
    """
    body_size = body_size_of(passages)
    passages = [
        replace(paragraph, passage=replace(paragraph.passage, look=look))
        if (look := look_of(paragraph, body_size))
        else paragraph
        for paragraph in passages
    ]

    def stands_out(paragraph: RawPassage) -> bool:
        return (
            is_bold(paragraph.passage)
            or paragraph.size > body_size > 0
            or (paragraph.is_centred and bool(parse_numbering(line_text(paragraph)).word))
        )

    has_chapters = any(parse_numbering(line_text(paragraph)).word for paragraph in passages)

    def is_short(paragraph: RawPassage) -> bool:
        numbering = parse_numbering(line_text(paragraph))
        is_section = len(numbering.number) > 1 and (has_chapters or paragraph.passage.shape is not PassageKind.ITEM)
        return len(line_text(paragraph)) <= MAX_PLAIN_HEADING_LENGTH and (bool(numbering.word) or is_section)

    marked = list(_mark_headings(passages, stands_out))
    if not any(paragraph.passage.level for paragraph in marked):
        marked = list(_mark_headings(passages, is_short))
    if not any(paragraph.passage.level for paragraph in marked):
        marked = _mark_headings_by_size(marked, body_size)
    return _mark_bold_lines(list(_join_title_lines(marked, stands_out)), body_size)


def with_styled_headings(passages: Sequence[RawPassage]) -> list[RawPassage]:
    """Return passages in which only styles make headings."""
    return [
        _as_heading(paragraph, paragraph.passage.level) if paragraph.passage.level else paragraph
        for paragraph in passages
    ]


def _mark_headings(
    passages: Sequence[RawPassage], may_be_heading: Callable[[RawPassage], bool]
) -> Iterator[RawPassage]:
    """Give each styled or numbered line the level that its clues support."""
    lines = list(map(line_text, passages))
    clues = list(map(clues_of, passages))
    # These lines have a number or a title that needs none, and are headings by their style or their look.
    in_sequence = [
        index
        for index, (paragraph, line) in enumerate(zip(passages, lines, strict=True))
        if (clues[index].number or UNNUMBERED.fullmatch(line)) and _is_candidate(paragraph, line, may_be_heading)
    ]
    styled = (index for index, paragraph in enumerate(passages) if paragraph.passage.level)
    candidates = sorted({*in_sequence, *styled})
    resumed = dict(zip(in_sequence, resumed_numbers([clues[index] for index in in_sequence]), strict=True))
    usual = usual_traits([passages[index] for index in candidates])
    next_numbers = _next_numbered_headings(clues, set(in_sequence))
    ancestors: list[HeadingNumber] = []  # the headings that contain the current line, outermost first
    last_item = HeadingNumber(0)  # the last line of ordinary text with a number such as "2."
    for index, (paragraph, heading, next_numbered) in enumerate(zip(passages, clues, next_numbers, strict=True)):
        if heading.level:
            placement = place_by_style(
                paragraph, heading, ancestors, usual=usual[heading.level], next_numbered=next_numbered
            )
        elif heading.brackets and (paragraph.passage.shape is PassageKind.ITEM or not ancestors):
            placement = Placement(0)  # A number such as "(1)" begins a list item here.
        elif index in resumed:
            placement = place_by_number(heading, ancestors, resumed[index]) if heading.number else Placement(1)
        else:
            # Ordinary text is doubtful if it has a number that the outline lacks, and that no list or heading explains.
            is_number_explained = heading.follows(last_item) or heading.number == next_numbered.number
            if not is_number_explained and _continues_outline(paragraph, heading, ancestors):
                placement = Placement(0, OutlineConflict.PLAIN_NUMBER)
            else:
                placement = Placement(0)
                last_item = heading if heading.is_plain else last_item
        level = placement.level
        if not placement.conflict and lacks_parent(heading, level, ancestors):
            placement = Placement(level, OutlineConflict.MISSING_PARENT)
        if placement.conflict is OutlineConflict.STYLE:  # A doubtful style must not pass its level to later headings.
            level = place_by_number(heading, ancestors, resumed[index]).level
        if level := min(level, WORD_LEVEL_COUNT):
            ancestors = [*(other for other in ancestors if other.level < level), replace(heading, level=level)]
            last_item = HeadingNumber(0)
        yield _placed(paragraph, placement)


def _is_candidate(paragraph: RawPassage, line: str, may_be_heading: Callable[[RawPassage], bool]) -> bool:
    """Return whether a paragraph has a heading's style, or is short enough and looks like a heading."""
    return bool(paragraph.passage.level) or (len(line) <= MAX_HEADING_LENGTH and may_be_heading(paragraph))


def _next_numbered_headings(clues: Sequence[HeadingNumber], candidates: Container[int]) -> list[HeadingNumber]:
    """Return for each line the next candidate below it that has a number. After the last, the number is empty."""
    next_headings = []
    next_heading = HeadingNumber(0)
    for index in reversed(range(len(clues))):
        next_headings.append(next_heading)
        if index in candidates and clues[index].number:
            next_heading = clues[index]
    return next_headings[::-1]


def _continues_outline(paragraph: RawPassage, line: HeadingNumber, ancestors: Sequence[HeadingNumber]) -> bool:
    """Return whether a line of text has the next heading's number, or is short and numbered as a chapter or section."""
    if not line.number or line.brackets:
        return False
    is_short = len(line_text(paragraph)) <= MAX_PLAIN_HEADING_LENGTH and paragraph.passage.shape is not PassageKind.ITEM
    if is_short and line.word:
        return all((line.word, line.number) != (other.word, other.number) for other in ancestors)
    return any(line.follows(other) or (is_short and line.extends(other)) for other in ancestors)


def _mark_bold_lines(passages: Sequence[RawPassage], body_size: int) -> list[RawPassage]:
    """Mark the bold lines that may be titles. They stay text if the document would get too many headings."""
    levels = bold_line_levels(passages, body_size)
    fits = len(levels) + sum(bool(paragraph.passage.level) for paragraph in passages) <= MAX_HEADINGS
    return [
        _placed(paragraph, Placement(levels[index] if fits else 0, OutlineConflict.BOLD_LINE))
        if index in levels
        else paragraph
        for index, paragraph in enumerate(passages)
    ]


def _placed(paragraph: RawPassage, placement: Placement) -> RawPassage:
    if placement.level or paragraph.passage.level:
        paragraph = _as_heading(paragraph, min(placement.level, WORD_LEVEL_COUNT))
    return replace(paragraph, conflict=placement.conflict) if placement.conflict else paragraph


def _join_title_lines(passages: Sequence[RawPassage], stands_out: Callable[[RawPassage], bool]) -> Iterator[RawPassage]:
    """Join the lines of each title."""
    index = 0
    while index < len(passages):
        paragraph = last = passages[index]
        index += 1
        next_lines = passages[index : index + _MAX_TITLE_LINES - 1] if paragraph.passage.level else ()
        for following in next_lines:
            line = line_text(following)
            level = following.passage.level
            is_other = parse_numbering(line).number or CAPTION.match(line) or level not in {0, paragraph.passage.level}
            if is_other or len(line) > MAX_HEADING_LENGTH or not any(map(str.isalnum, line)):
                break
            if NUMBER.fullmatch(line_text(paragraph)):
                if not (level or stands_out(following) or following.is_centred):
                    break
            elif not _continues_title(last, following):
                break
            pieces = [
                *paragraph.passage.pieces,
                TextFragment(f" {following.passage.label} "),
                *following.passage.pieces,
            ]
            merged = replace(
                paragraph.passage, pieces=pieces, attached=(*paragraph.passage.attached, *following.passage.attached)
            )
            paragraph = replace(
                paragraph, passage=with_level(merged, merged.level), notes=[*paragraph.notes, *following.notes]
            )
            last = following
            index = index + 1
        yield paragraph


def _continues_title(line: RawPassage, following: RawPassage) -> bool:
    """Return whether a title continues on the very next line.

    It does if both lines are centred and look the same, or if a word such as "and" or "of" joins them.
    """
    is_next = not (following.follows_gap or following.has_page_break or UNNUMBERED.fullmatch(line_text(following)))
    is_alike = line.is_centred and following.is_centred and line.size == following.size
    is_open = line_text(line).endswith(_JOINING_WORDS) or line_text(following).startswith("และ")
    return is_next and (is_alike or is_open) and bool(following.passage.level or is_bold(following.passage))


def _mark_headings_by_size(passages: Sequence[RawPassage], body_size: int) -> list[RawPassage]:
    def is_heading(paragraph: RawPassage) -> bool:
        line = line_text(paragraph)
        return (
            paragraph.size > body_size
            and is_bold(paragraph.passage)
            and len(line) <= MAX_PLAIN_HEADING_LENGTH
            and not CAPTION.match(line)
        )

    sizes = sorted({paragraph.size for paragraph in passages if is_heading(paragraph)}, reverse=True)[:WORD_LEVEL_COUNT]
    return [
        _as_heading(paragraph, sizes.index(paragraph.size) + 1)
        if paragraph.size in sizes and is_heading(paragraph)
        else paragraph
        for paragraph in passages
    ]


def _as_heading(paragraph: RawPassage, level: int) -> RawPassage:
    return replace(paragraph, passage=with_level(paragraph.passage, level))


def with_level(passage: Passage, level: int) -> Passage:
    """Return a heading, or a paragraph for level 0, on one line with its number and without the style's emphasis.

    A line that was typed in bold is bold again as a paragraph.
    """
    bold = not level and passage.look is not None and passage.look.is_bold and not passage.look.style
    pieces = (TextFragment(f"{passage.label} "), *passage.pieces)
    plain = [
        piece._replace(text=piece.text.replace("\n", " "), bold=bold, italic=False, underline=False) for piece in pieces
    ]
    shape = PassageKind.HEADING if level else PassageKind.PARAGRAPH
    form = Block(align=passage.form.align)
    return replace(passage, shape=shape, pieces=merge_pieces(plain), level=level, label="", form=form)
