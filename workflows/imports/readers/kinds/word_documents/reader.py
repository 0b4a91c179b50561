"""Reads a Word document, which it recognises by content rather than by file name.

The result is a list of passages (paragraphs and tables) for importing into a plan. The reader leaves out a table of
contents, and removes page marks: the page numbers and catchwords (the next page's first words) that people type at page
breaks. It reports phone and ID numbers, by column if they are in a table.

If the file is a plan book that this application generated, only its written chapters are read, and its lists are
restored. Bookmarks (`mark`) identify such a book's chapters and its generated parts.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import groupby
from typing import Final

from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.richtext.blocks import Align, Block, BlockKind
from saanphaen.workflows.core.richtext.walk import images, texts
from saanphaen.workflows.core.thai import canonical, shortened, tidy
from saanphaen.workflows.imports.readers.errors import FileUnreadable, SizeLimit, UnreadableReason, too_large
from saanphaen.workflows.imports.readers.formats.docx.body import DocumentBodyReader, open_body
from saanphaen.workflows.imports.readers.formats.docx.bookmarks import PART, line_mark, parse_chapter_mark
from saanphaen.workflows.imports.readers.formats.docx.drawings import Drawings
from saanphaen.workflows.imports.readers.formats.docx.linked_parts import links_of, page_headers, read_annotations
from saanphaen.workflows.imports.readers.formats.docx.passages import (
    EMPTY_PASSAGE,
    LOST_PICTURES,
    MAX_HEADINGS,
    NoteCode,
    Passage,
    PassageKind,
    PassageNote,
    RawPassage,
    Text,
    TextFragment,
    flat_text,
)
from saanphaen.workflows.imports.readers.formats.docx.runs import RunReader, merge_pieces
from saanphaen.workflows.imports.readers.formats.format_detection import decode_if_text, is_xls
from saanphaen.workflows.imports.readers.formats.xlsx import related_parts
from saanphaen.workflows.imports.readers.formats.zip_archives import ZipPackage
from saanphaen.workflows.imports.readers.kinds.word_documents.headings import with_headings, with_styled_headings
from saanphaen.workflows.imports.readers.kinds.word_documents.outline import outline_questions, skipped_levels
from saanphaen.workflows.imports.readers.kinds.word_documents.totals import wrong_totals
from saanphaen.workflows.imports.readers.kinds.word_documents.typed_contents import with_typed_contents
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number

_DASHED_PAGE_NUMBER: Final = re.compile(r"[-–—](?:(?:หน้า)?\d{1,3}|[ก-ฮ])[-–—]")
_BARE_PAGE_NUMBER: Final = re.compile(r"(?:หน้า(?:ที่)?)?\(?\d{1,3}\)?(?:(?:/|จาก)\d{1,3})?")
_MAX_PAGE_MARK_LENGTH: Final = 60

_LIST_MARKER: Final = re.compile(r"(?:•|(\d{1,5}\.))\s+(?=\S)")

_REPORTED_ONCE: Final = (NoteCode.TRACKED, NoteCode.PAGE_MARK)
_OTHER_KINDS_BY_FOLDER: Final = {"xl": "spreadsheet", "ppt": "slides", "visio": "picture"}
_JOINED_NOTE_CODES: Final = (NoteCode.HIDDEN_TEXT, NoteCode.STRUCK)
_MAX_QUOTE_LENGTH: Final = 300


def read_text(content: bytes) -> Text:
    """Return a document's passages, with notes on anomalies and skipped content.

    Raises:
        FileUnreadable: The file is not a readable document. `reason` says why, and the fact `kind` gives its type.
    """
    package = _open_package(content)
    main = _main_part(package)
    element, styles, numbering = open_body(package, main)
    new_runs = partial(RunReader, styles, dict(read_annotations(package, main, styles)), links_of(package, main))
    drawings = Drawings(package, main)
    body = DocumentBodyReader(element, styles, numbering, drawings, new_runs)
    all_paragraphs = list(body.read()) if body.is_book else without_page_marks(body.read())
    leading, paragraphs, trailing_notes = _collect_text_passages(
        without_generated_text(with_typed_contents(all_paragraphs))
    )
    if not paragraphs:
        is_scan = bool(drawings.images) or any(code in LOST_PICTURES for code, _text in trailing_notes)
        raise FileUnreadable(
            "Expected a text, but there is none.", reason=UnreadableReason.EMPTY, kind="scan" if is_scan else ""
        )
    is_book = any(paragraph.passage.mark for paragraph in paragraphs)
    paragraphs = with_styled_headings(list(with_lists(paragraphs))) if is_book else with_headings(paragraphs)
    if sum(paragraph.passage.shape is PassageKind.HEADING for paragraph in paragraphs) > MAX_HEADINGS:
        raise too_large(SizeLimit.HEADINGS, MAX_HEADINGS)
    notes = [
        *_notes_on_skipped_content([*(paragraph.notes for paragraph in paragraphs), trailing_notes]),
        *_check_passages(paragraphs),
        # A plan book gives all headings within a chapter the lowest level.
        *(() if is_book else skipped_levels(paragraph.passage for paragraph in paragraphs)),
        *_notes_on_tabs(paragraphs),
    ]
    if not body.is_book and (headers := page_headers(package, main)):
        notes.append(PassageNote(code=NoteCode.PAGE_HEADER, block=1, text=shortened(tidy(headers), _MAX_QUOTE_LENGTH)))
    used_images = images(
        [
            *leading,
            *(block for paragraph in paragraphs for block in (paragraph.passage.form, *paragraph.passage.attached)),
        ]
    )
    files = {image.sha256: drawings.images[image.sha256] for image in used_images}
    return Text(
        [paragraph.passage for paragraph in paragraphs],
        sorted(notes, key=lambda note: note.block),
        leading,
        files,
        outline_questions(paragraphs),
    )


def is_document(content: bytes, name: str) -> bool:
    """Return whether a file is a text document, judging by its name only if it cannot be opened."""
    try:
        return bool(_main_part(_open_package(content)))
    except FileUnreadable as error:
        is_named = name.lower().endswith((".docx", ".docm", ".doc", ".odt", ".rtf"))
        return error.facts.get("kind") == "document" or (is_named and error.facts.get("kind") != "spreadsheet")


def _open_package(content: bytes) -> ZipPackage:
    try:
        if decode_if_text(content) is None and not is_xls(content):
            return ZipPackage(content)
    except FileUnreadable as error:
        kind = str(error.facts.get("kind", "text"))
        if kind == "document":  # .doc and .rtf
            raise _wrong_kind_error(kind, UnreadableReason.OLD_FORMAT) from error
        if error.reason in {UnreadableReason.NOT_A_LIST, UnreadableReason.OLD_FORMAT, UnreadableReason.GARBLED}:
            raise _wrong_kind_error("text" if b"MIME-Version:" in content[:100] else kind) from error
        raise
    raise _wrong_kind_error("spreadsheet" if is_xls(content) else "text")


def _main_part(package: ZipPackage) -> str:
    if "content.xml" in package:
        raise _wrong_kind_error("open_document")
    main = dict(related_parts(package, "").values()).get("officeDocument") if "_rels/.rels" in package else None
    if main is None:
        raise _wrong_kind_error("archive")
    if kind := _OTHER_KINDS_BY_FOLDER.get(main.partition("/")[0]):
        raise _wrong_kind_error(kind)
    return main


def _wrong_kind_error(kind: str, reason: UnreadableReason = UnreadableReason.NOT_A_DOCUMENT) -> FileUnreadable:
    return FileUnreadable(f"Expected a document as .docx, but got another kind: {kind}.", reason=reason, kind=kind)


def _collect_text_passages(
    paragraphs: Iterable[RawPassage],
) -> tuple[list[Block], list[RawPassage], list[tuple[NoteCode, str]]]:
    """Return the figures before all text, the passages with text, and the notes after the last of them.

    Each passage gets the notes since the one before it, and the figures up to the next.
    """
    with_text: list[RawPassage] = []
    leading: list[Block] = []
    attached = leading
    follows_gap = False
    pending_notes: list[tuple[NoteCode, str]] = []
    for paragraph in paragraphs:
        pending_notes += [
            note for note in paragraph.notes if not paragraph.is_contents or note[0] is not NoteCode.HIDDEN_TEXT
        ]
        is_chapter = paragraph.passage.level and paragraph.passage.label  # Word writes บทที่ 1, and the title follows
        if not (paragraph.passage.pieces or paragraph.passage.cells or is_chapter):
            attached += paragraph.passage.attached
            follows_gap = True
            continue
        if paragraph.is_contents:
            pending_notes.append(
                (NoteCode.CONTENTS, paragraph.passage.lines[-1] if paragraph.passage.lines else paragraph.passage.text)
            )
        else:
            attached = []
            with_text.append(
                replace(
                    paragraph,
                    passage=replace(paragraph.passage, attached=attached),
                    notes=pending_notes,
                    follows_gap=follows_gap,
                )
            )
            pending_notes = []
            follows_gap = False
    return leading, with_text, pending_notes


def _notes_on_skipped_content(notes_by_block: Sequence[Sequence[tuple[NoteCode, str]]]) -> Iterator[PassageNote]:
    reported_codes: set[NoteCode] = set()
    for block, raw_notes in enumerate(notes_by_block, 1):
        merged: list[tuple[NoteCode, str]] = []
        for code, group in groupby(raw_notes, lambda note: note[0]):
            texts = [text for _code, text in group]
            if code in _JOINED_NOTE_CODES:
                texts = ["".join(texts)]
            elif code is NoteCode.CONTENTS:
                texts = texts[-1:]
            merged += [(code, text) for text in texts]
        for code, text in dict.fromkeys(merged):
            if code not in _REPORTED_ONCE or code not in reported_codes:
                reported_codes.add(code)
                yield PassageNote(code=code, block=block, text=shortened(tidy(text), _MAX_QUOTE_LENGTH))


def _notes_on_tabs(passages: Sequence[RawPassage]) -> Iterator[PassageNote]:
    """Report adjacent lines with tabs once. A single tab aligns nothing."""
    for has_tabs, group in groupby(
        enumerate(passages, 1), lambda pair: pair[1].inner_tabs > 0 and not pair[1].passage.level
    ):
        lines = list(group)
        if has_tabs and sum(paragraph.inner_tabs for _block, paragraph in lines) > 1:
            block, first = lines[0]
            yield PassageNote(
                code=NoteCode.TABS, block=block, text=shortened(tidy(first.passage.text), _MAX_QUOTE_LENGTH)
            )


def _check_passages(passages: Sequence[RawPassage]) -> Iterator[PassageNote]:
    """Yield notes on personal data and wrong totals."""
    tables = 0
    previous_text = ""
    for block, passage in enumerate((paragraph.passage for paragraph in passages), 1):
        yield from personal_data_notes(passage, block)
        if passage.shape is PassageKind.TABLE:
            tables += 1
            for row, _heading, _stated, difference, satang in wrong_totals(
                passage.cells, passage.header_rows, previous_text
            ):
                text = format_trimmed(difference)
                yield PassageNote(
                    code=NoteCode.TOTAL_MISMATCH, block=block, text=text, table=tables, row=row, difference=satang
                )
        previous_text = passage.text


def without_generated_text(passages: Iterable[RawPassage]) -> Iterator[RawPassage]:
    """Yield all passages, emptying those that the book's layout added or generated from plan data.

    Only chapter headings keep their bookmark.
    """
    skipped_level = 0  # the heading level of the part being skipped, or 0
    for paragraph in passages:
        passage = paragraph.passage
        if parse_chapter_mark(passage.mark) and passage.level:
            skipped_level = 0
            yield paragraph
            continue
        if 0 < passage.level <= skipped_level and passage.text:
            skipped_level = 0
        if passage.mark == PART and passage.level and not skipped_level:
            skipped_level = passage.level
            yield RawPassage(passage=EMPTY_PASSAGE, notes=[*paragraph.notes, (NoteCode.PRINTED, passage.text)])
        elif skipped_level or (passage.mark and passage.mark == line_mark(passage.text)):
            breaks = [block for block in passage.attached if block.kind is BlockKind.SECTION_BREAK]
            yield RawPassage(passage=replace(EMPTY_PASSAGE, attached=breaks), notes=paragraph.notes)
        else:
            yield replace(paragraph, passage=replace(passage, mark="")) if passage.mark else paragraph


def with_lists(passages: Iterable[RawPassage]) -> Iterator[RawPassage]:
    """Yield all passages, turning typed list markers into list items with fresh numbers.

    Books from earlier releases have list markers as text, which users do not renumber after a change.
    """
    count = 0
    for paragraph in passages:
        passage = paragraph.passage
        marker = (
            _LIST_MARKER.match(passage.text) if paragraph.is_listed and passage.shape is PassageKind.PARAGRAPH else None
        )
        count = count + 1 if marker and marker[1] else 0
        if marker:
            form = Block(kind=BlockKind.NUMBERED, start=count) if count else Block(kind=BlockKind.BULLET)
            pieces = _drop_leading_characters(passage.pieces, marker.end())
            label = f"{count}." if count else ""
            passage = replace(passage, shape=PassageKind.ITEM, pieces=pieces, label=label, form=form)
        yield replace(paragraph, passage=passage)


def _drop_leading_characters(pieces: Sequence[TextFragment], count: int) -> list[TextFragment]:
    remaining = []
    for piece in pieces:
        if count < len(piece.text) or piece.footnote:
            remaining.append(piece._replace(text=piece.text[count:]))
        count = max(count - len(piece.text), 0)
    return remaining


def without_page_marks(passages: Iterable[RawPassage]) -> list[RawPassage]:
    """Return all passages, with a note in place of each page number and catchword."""
    paragraphs = list(passages)
    non_empty = [
        index for index, paragraph in enumerate(paragraphs) if paragraph.passage.pieces or paragraph.passage.cells
    ]
    # Go backwards, because a catchword is recognised by the text that follows it.
    following = ""
    neighbours = list(zip([0, *non_empty], non_empty, [*non_empty[1:], len(paragraphs)], strict=False))
    for before, index, after in reversed(neighbours):
        paragraph = paragraphs[index] = _without_marked_lines(paragraphs[index], following)
        passage = paragraph.passage
        text = _start_of(paragraph)
        may_be_mark = len(text) <= _MAX_PAGE_MARK_LENGTH and not (passage.cells or passage.label)
        if may_be_mark and _is_page_mark(paragraph, text, following, around=paragraphs[before : after + 1]):
            notes = [*paragraph.notes, (NoteCode.PAGE_MARK, passage.text)]
            paragraphs[index] = replace(paragraph, passage=EMPTY_PASSAGE, notes=notes)
            continue
        following = text
    return paragraphs


def _is_page_mark(paragraph: RawPassage, text: str, following: str, *, around: Sequence[RawPassage]) -> bool:
    """Return whether a short line is a page number or a catchword. `around` runs from the line above to the next.

    A number such as `- 2 -` counts anywhere. A bare `2` must be centred or on the right, where a page ends or begins.
    """
    if _DASHED_PAGE_NUMBER.fullmatch(text):
        return True
    is_at_break = any(neighbour.has_page_break for neighbour in around)
    is_on_right = _is_right_aligned(paragraph)
    is_placed_like_number = (paragraph.is_centred or is_on_right) and not paragraph.passage.level
    if is_placed_like_number and _BARE_PAGE_NUMBER.fullmatch(text):
        above = around[0]
        if is_at_break or _is_catchword(_start_of(above), following, is_placed=_is_right_aligned(above)):
            return True
    return _is_catchword(text, following, is_placed=is_at_break or is_on_right)


def _without_marked_lines(paragraph: RawPassage, following: str) -> RawPassage:
    """Remove the marks that only a line break separates from the rest of their paragraph."""
    if not any("\n" in piece.text for piece in paragraph.passage.pieces):
        return paragraph
    lines: list[list[TextFragment]] = [[]]
    for piece in paragraph.passage.pieces:
        first, *others = piece.text.split("\n")
        lines[-1].append(piece._replace(text=first))
        lines += [[piece._replace(text=f"\n{text}")] for text in others]
    marks = []
    for line in reversed(lines):
        text = _compact(flat_text(line))
        if len(text) <= _MAX_PAGE_MARK_LENGTH and (
            _DASHED_PAGE_NUMBER.fullmatch(text) or _is_catchword(text, following, is_placed=False)
        ):
            marks.append((NoteCode.PAGE_MARK, flat_text(line)))
            line.clear()
        else:
            following = text or following
    passage = replace(paragraph.passage, pieces=merge_pieces([piece for line in lines for piece in line]))
    return replace(paragraph, passage=passage, notes=[*paragraph.notes, *reversed(marks)]) if marks else paragraph


def _is_right_aligned(paragraph: RawPassage) -> bool:
    return paragraph.is_pushed_right or paragraph.passage.form.align is Align.RIGHT


def _start_of(paragraph: RawPassage) -> str:
    passage = paragraph.passage
    return _compact(passage.label + "".join(passage.cells[0] if passage.cells else [passage.text]))


def _compact(text: str) -> str:
    return canonical(text[:200]).replace(" ", "")


def _is_catchword(text: str, following: str, *, is_placed: bool) -> bool:
    """Return whether a text is a catchword: the next page's first words, with a slash, dots or both.

    `is_placed` means that the text is where catchwords usually are: right-aligned or at a page break.
    """
    words = text.strip("/.…")
    has_slash = text.strip(".…") != words
    has_dots = text.rstrip("/").endswith(("..", "…"))
    if not any(map(str.isalnum, words)):
        return False
    if following.startswith(words):
        return has_slash or (has_dots and is_placed)
    return text.startswith("/") and has_dots and is_placed


def personal_data_notes(passage: Passage, block: int) -> Iterator[PassageNote]:
    """Yield one note for each affected column of a table, and one for the other text of a passage."""
    for index, column in enumerate(zip(*passage.cells, strict=True), 1):
        if numbers := _personal_numbers_in(column):
            heading = tidy(" ".join(cell for cell in column[: passage.header_rows] if not find_personal_number(cell)))
            yield PassageNote(
                code=NoteCode.PERSONAL_DATA,
                block=block,
                text=numbers[0],
                column=index,
                heading=shortened(heading, 60),
                count=len(numbers),
            )
    others = [passage.text, *(piece.footnote for piece in passage.pieces)]
    others += [fragment.text for fragment in texts(passage.form) if fragment.role in {"footnote", "alt"}]
    others += [fragment.text for attached in passage.attached for fragment in texts(attached)]
    yield from (
        PassageNote(code=NoteCode.PERSONAL_DATA, block=block, text=number)
        for number in _personal_numbers_in(others)[:1]
    )


def _personal_numbers_in(cells: Sequence[str]) -> list[str]:
    matches = (next(filter(None, map(find_personal_number, cell.split("\n"))), None) for cell in cells if cell)
    return [match[1] for match in matches if match]
