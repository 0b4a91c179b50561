"""Reads a file as a document of Word, by its content, whatever its name says."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import groupby
from typing import Final

from workflows.core.numbers import format_trimmed
from workflows.lists.documents.contents import with_typed_contents
from workflows.lists.documents.headings import with_headings, with_styled_headings
from workflows.lists.documents.own_book import with_lists, without_printed
from workflows.lists.documents.page_marks import without_page_marks
from workflows.lists.documents.personal_data import personal_data
from workflows.lists.documents.totals import wrong_totals
from workflows.lists.errors import FileUnreadable, Reason
from workflows.lists.formats.docx.asides import asides_of, links_of, page_headers
from workflows.lists.formats.docx.body import Body, open_body
from workflows.lists.formats.docx.drawings import Drawings
from workflows.lists.formats.docx.passages import LOST_PICTURES, MOST_HEADINGS, Note, Odd, Seen, Shape, Text, too_long
from workflows.lists.formats.docx.runs import Runs
from workflows.lists.formats.format_detection import is_xls, text_of
from workflows.lists.formats.xlsx import related_parts
from workflows.lists.formats.zip_archives import Package
from workflows.richtext.blocks import Block
from workflows.richtext.walk import images
from workflows.thai import shortened, tidy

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
    seen = body.read() if body.is_book else without_page_marks(body.read())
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
