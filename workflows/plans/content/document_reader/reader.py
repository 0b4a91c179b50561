"""Reads a file as a Word document, by its content and whatever its name says.

The reader leaves out a table of contents, and removes the page numbers and catchwords that people type at page breaks,
as in official letters. It reports phone and ID numbers, by column if they are in a table.

When the product's own plan book comes back, only its written chapters count, and its lists become lists again.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import groupby
from typing import Final

from workflows.core.numbers import format_trimmed
from workflows.core.richtext.blocks import Align, Block, BlockKind
from workflows.core.richtext.walk import images, texts
from workflows.core.thai import canonical, shortened, tidy
from workflows.imports.readers.errors import FileUnreadable, Reason
from workflows.imports.readers.formats.docx.body import Body, open_body
from workflows.imports.readers.formats.docx.bookmarks import PART, of_line, printed_as
from workflows.imports.readers.formats.docx.drawings import Drawings
from workflows.imports.readers.formats.docx.linked_parts import asides_of, links_of, page_headers
from workflows.imports.readers.formats.docx.passages import (
    LOST_PICTURES,
    MOST_HEADINGS,
    NOTHING,
    Note,
    Odd,
    Passage,
    Piece,
    Seen,
    Shape,
    Text,
    flat_text,
    too_long,
)
from workflows.imports.readers.formats.docx.runs import Runs, joined
from workflows.imports.readers.formats.format_detection import is_xls, text_of
from workflows.imports.readers.formats.xlsx import related_parts
from workflows.imports.readers.formats.zip_archives import Package
from workflows.imports.readers.personal_numbers import find_number
from workflows.plans.content.document_reader.headings import with_headings, with_styled_headings
from workflows.plans.content.document_reader.totals import wrong_totals
from workflows.plans.content.document_reader.typed_contents import with_typed_contents

_DASHED: Final = re.compile(r"[-–—](?:(?:หน้า)?\d{1,3}|[ก-ฮ])[-–—]")
_BARE: Final = re.compile(r"(?:หน้า(?:ที่)?)?\(?\d{1,3}\)?(?:(?:/|จาก)\d{1,3})?")
_LONGEST: Final = 60

_MARKER: Final = re.compile(r"(?:•|(\d{1,5}\.))\s+(?=\S)")

_TOLD_ONCE: Final = (Odd.TRACKED, Odd.PAGE_MARK)
_OTHERS: Final = {"xl": "spreadsheet", "ppt": "slides", "visio": "picture"}
_IN_PIECES: Final = (Odd.HIDDEN_TEXT, Odd.STRUCK)
_LONGEST_QUOTE: Final = 300


def read_text(content: bytes) -> Text:
    """Return the passages of a document, and what is odd about it or was left out.

    Raises:
        FileUnreadable: It is none that can be read; `reason` says why, `kind` among the facts what it is.
    """
    package = _opened(content)
    main = _main_part(package)
    element, styles, numbering = open_body(package, main)
    new_runs = partial(Runs, styles, dict(asides_of(package, main, styles)), links_of(package, main))
    drawings = Drawings(package, main)
    body = Body(element, styles, numbering, drawings, new_runs)
    seen = list(body.read()) if body.is_book else without_page_marks(body.read())
    leading, kept, last = _with_text(without_printed(with_typed_contents(seen)))
    if not kept:
        is_scan = bool(drawings.images) or any(code in LOST_PICTURES for code, _text in last)
        raise FileUnreadable("Expected a text, but there is none.", reason=Reason.EMPTY, kind="scan" * is_scan)
    is_book = any(one.passage.mark for one in kept)
    kept = with_styled_headings(list(with_lists(kept))) if is_book else with_headings(kept)
    if sum(one.passage.shape is Shape.HEADING for one in kept) > MOST_HEADINGS:
        raise too_long()
    notes = [*_left_out([*(one.odd for one in kept), last]), *_checked(kept, is_book=is_book), *_tabbed(kept)]
    if not body.is_book and (headers := page_headers(package, main)):
        notes.append(Note(code=Odd.PAGE_HEADER, block=1, text=shortened(tidy(headers), _LONGEST_QUOTE)))
    used = images([*leading, *(block for one in kept for block in (one.passage.form, *one.passage.attached))])
    files = {one.sha256: drawings.images[one.sha256] for one in used}
    return Text([one.passage for one in kept], sorted(notes, key=lambda one: one.block), leading, files)


def is_document(content: bytes, name: str) -> bool:
    """Tell whether a file is meant as a text: by its content, and where that cannot be opened by its name."""
    try:
        return bool(_main_part(_opened(content)))
    except FileUnreadable as error:
        is_named = name.lower().endswith((".docx", ".docm", ".doc", ".odt", ".rtf"))
        return error.facts.get("kind") == "document" or (is_named and error.facts.get("kind") != "spreadsheet")


def _opened(content: bytes) -> Package:
    try:
        if text_of(content) is None and not is_xls(content):
            return Package(content)
    except FileUnreadable as error:
        kind = str(error.facts.get("kind", "text"))
        if kind == "document":  # .doc and .rtf
            raise _another(kind, Reason.OLD_FORMAT) from error
        if error.reason in {Reason.NOT_A_LIST, Reason.OLD_FORMAT, Reason.GARBLED}:
            raise _another("text" if b"MIME-Version:" in content[:100] else kind) from error
        raise too_long() if error.reason is Reason.TOO_LARGE else error from None
    raise _another("spreadsheet" if is_xls(content) else "text")


def _main_part(package: Package) -> str:
    if "content.xml" in package:
        raise _another("open_document")
    main = dict(related_parts(package, "").values()).get("officeDocument") if "_rels/.rels" in package else None
    if main is None:
        raise _another("archive")
    if kind := _OTHERS.get(main.partition("/")[0]):
        raise _another(kind)
    return main


def _another(kind: str, reason: Reason = Reason.NOT_A_DOCUMENT) -> FileUnreadable:
    return FileUnreadable(f"Expected a document as .docx, but got another kind: {kind}.", reason=reason, kind=kind)


def _with_text(seen: Iterable[Seen]) -> tuple[list[Block], list[Seen], list[tuple[Odd, str]]]:
    """Return the figures before all text, the passages with text, and the notes after the last of them.

    Each passage gets the notes since the one before it, and the figures up to the next.
    """
    kept: list[Seen] = []
    leading: list[Block] = []
    attached, follows_gap = leading, False
    odd: list[tuple[Odd, str]] = []
    for one in seen:
        odd += [note for note in one.odd if not one.is_contents or note[0] is not Odd.HIDDEN_TEXT]
        is_chapter = one.passage.level and one.passage.label  # Word writes บทที่ 1, and the title follows
        if not (one.passage.pieces or one.passage.cells or is_chapter):
            attached += one.passage.attached
            follows_gap = True
            continue
        if one.is_contents:
            odd.append((Odd.CONTENTS, one.passage.lines[-1] if one.passage.lines else one.passage.text))
        else:
            attached = []
            kept.append(replace(one, passage=replace(one.passage, attached=attached), odd=odd, follows_gap=follows_gap))
            odd, follows_gap = [], False
    return leading, kept, odd


def _left_out(places: Sequence[Sequence[tuple[Odd, str]]]) -> Iterator[Note]:
    told: set[Odd] = set()
    for block, odd in enumerate(places, 1):
        found: list[tuple[Odd, str]] = []
        for code, same in groupby(odd, lambda one: one[0]):
            texts = [text for _code, text in same]
            texts = ["".join(texts)] if code in _IN_PIECES else texts[-1:] if code is Odd.CONTENTS else texts
            found += [(code, text) for text in texts]
        for code, text in dict.fromkeys(found):
            if code not in _TOLD_ONCE or code not in told:
                told.add(code)
                yield Note(code=code, block=block, text=shortened(tidy(text), _LONGEST_QUOTE))


def _tabbed(passages: Sequence[Seen]) -> Iterator[Note]:
    """Report adjacent lines with tabs once. A single tab aligns nothing."""
    for has_tabs, group in groupby(enumerate(passages, 1), lambda it: it[1].inner_tabs > 0 and not it[1].passage.level):
        lines = list(group)
        if has_tabs and sum(one.inner_tabs for _block, one in lines) > 1:
            block, first = lines[0]
            yield Note(code=Odd.TABS, block=block, text=shortened(tidy(first.passage.text), _LONGEST_QUOTE))


def _checked(passages: Sequence[Seen], *, is_book: bool) -> Iterator[Note]:
    """The book gives all headings within a chapter its last level."""
    level, tables, before = 0, 0, ""
    for block, passage in enumerate((one.passage for one in passages), 1):
        yield from personal_data(passage, block)
        if 0 < level < passage.level - 1 and not is_book:
            yield Note(code=Odd.LEVEL_SKIPPED, block=block, text=passage.text)
        if passage.shape is Shape.TABLE:
            tables += 1
            for row, _heading, _stated, difference, satang in wrong_totals(passage.cells, passage.header_rows, before):
                text = format_trimmed(difference)
                yield Note(code=Odd.TOTAL_MISMATCH, block=block, text=text, table=tables, row=row, difference=satang)
        level, before = passage.level or level, passage.text


def without_printed(passages: Iterable[Seen]) -> Iterator[Seen]:
    """Yield all; what the layout has added or made from the plan's data is empty, and only chapters keep a mark."""
    within = 0  # the level of the part that is left out
    for one in passages:
        said = one.passage
        if printed_as(said.mark) and said.level:
            within = 0
            yield one
            continue
        within = 0 if 0 < said.level <= within and said.text else within
        if said.mark == PART and said.level and not within:
            within = said.level
            yield Seen(passage=NOTHING, odd=[*one.odd, (Odd.PRINTED, said.text)])
        elif within or (said.mark and said.mark == of_line(said.text)):
            breaks = [block for block in said.attached if block.kind is BlockKind.SECTION_BREAK]
            yield Seen(passage=replace(NOTHING, attached=breaks), odd=one.odd)
        else:
            yield replace(one, passage=replace(said, mark="")) if said.mark else one


def with_lists(passages: Iterable[Seen]) -> Iterator[Seen]:
    """Yield all; books of earlier releases have list markers as text, and nobody counts them anew after a change."""
    count = 0
    for one in passages:
        said = one.passage
        marker = _MARKER.match(said.text) if one.is_listed and said.shape is Shape.PARAGRAPH else None
        count = count + 1 if marker and marker[1] else 0
        if marker:
            form = Block(kind=BlockKind.NUMBERED, start=count) if count else Block(kind=BlockKind.BULLET)
            pieces = _after(said.pieces, marker.end())
            said = replace(said, shape=Shape.ITEM, pieces=pieces, label=f"{count}." * bool(count), form=form)
        yield replace(one, passage=said)


def _after(pieces: Sequence[Piece], signs: int) -> list[Piece]:
    found = []
    for one in pieces:
        found += [one._replace(text=one.text[signs:])] if signs < len(one.text) or one.footnote else []
        signs = max(signs - len(one.text), 0)
    return found


def without_page_marks(passages: Iterable[Seen]) -> list[Seen]:
    """Return all passages, with a note in place of each page number and catchword."""
    found = list(passages)
    filled = [at for at, one in enumerate(found) if one.passage.pieces or one.passage.cells]
    following = ""
    for before, index, after in reversed(list(zip([0, *filled], filled, [*filled[1:], len(found)], strict=False))):
        one = found[index] = _without_marked_lines(found[index], following)
        passage, text = one.passage, _start_of(one)
        if len(text) <= _LONGEST and not (passage.cells or passage.label):
            at_break = any(near.has_page_break for near in found[before : after + 1])
            at_top = _is_catchword(_start_of(found[before]), following, is_placed=_is_right(found[before]))
            is_aside = (one.is_centred or _is_right(one)) and not passage.level
            is_number = _DASHED.fullmatch(text) or ((at_break or at_top) and is_aside and _BARE.fullmatch(text))
            if is_number or _is_catchword(text, following, is_placed=at_break or _is_right(one)):
                found[index] = replace(one, passage=NOTHING, odd=[*one.odd, (Odd.PAGE_MARK, passage.text)])
                continue
        following = text
    return found


def _without_marked_lines(one: Seen, following: str) -> Seen:
    """Remove the marks that only a line break separates from the rest of their paragraph."""
    if not any("\n" in piece.text for piece in one.passage.pieces):
        return one
    lines: list[list[Piece]] = [[]]
    for piece in one.passage.pieces:
        first, *others = piece.text.split("\n")
        lines[-1].append(piece._replace(text=first))
        lines += [[piece._replace(text=f"\n{text}")] for text in others]
    marks = []
    for line in reversed(lines):
        text = _compact(flat_text(line))
        if len(text) <= _LONGEST and (_DASHED.fullmatch(text) or _is_catchword(text, following, is_placed=False)):
            marks.append((Odd.PAGE_MARK, flat_text(line)))
            line.clear()
        else:
            following = text or following
    passage = replace(one.passage, pieces=joined([piece for line in lines for piece in line]))
    return replace(one, passage=passage, odd=[*one.odd, *reversed(marks)]) if marks else one


def _is_right(one: Seen) -> bool:
    return one.is_pushed_right or one.passage.form.align is Align.RIGHT


def _start_of(one: Seen) -> str:
    passage = one.passage
    return _compact(passage.label + "".join(passage.cells[0] if passage.cells else [passage.text]))


def _compact(text: str) -> str:
    return canonical(text[:200]).replace(" ", "")


def _is_catchword(text: str, following: str, *, is_placed: bool) -> bool:
    """A catchword repeats the first words of the next page, with a slash, dots or both."""
    words = text.strip("/.…")
    has_slash, has_dots = text.strip(".…") != words, text.rstrip("/").endswith(("..", "…"))
    if not any(map(str.isalnum, words)):
        return False
    if following.startswith(words):
        return has_slash or (has_dots and is_placed)
    return text.startswith("/") and has_dots and is_placed


def personal_data(passage: Passage, block: int) -> Iterator[Note]:
    """Yield one note for each affected column of a table, and one for the other text of a passage."""
    for index, column in enumerate(zip(*passage.cells, strict=True), 1):
        if numbers := _numbers(column):
            heading = tidy(" ".join(one for one in column[: passage.header_rows] if not find_number(one)))
            yield Note(
                code=Odd.PERSONAL_DATA, block=block, text=numbers[0], column=index, heading=shortened(heading, 60),
                count=len(numbers),
            )  # fmt: skip
    others = [passage.text, *(piece.footnote for piece in passage.pieces)]
    others += [one.text for one in texts(passage.form) if one.role in {"footnote", "alt"}]
    others += [one.text for attached in passage.attached for one in texts(attached)]
    yield from (Note(code=Odd.PERSONAL_DATA, block=block, text=number) for number in _numbers(others)[:1])


def _numbers(cells: Sequence[str]) -> list[str]:
    found = (next(filter(None, map(find_number, cell.split("\n"))), None) for cell in cells if cell)
    return [one[1] for one in found if one]
