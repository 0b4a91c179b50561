"""What `saanphaen read documents` tells of a text, to people and to machines."""

from __future__ import annotations

from collections.abc import Mapping

from web.cli.output import say
from web.core.text.imports.causes import cause_as_json
from web.core.text.imports.word_documents import cause_words, note_words, notes_by_cause, notices_of
from workflows.core.richtext.walk import texts
from workflows.core.thai import canonical
from workflows.imports.readers.formats.docx.grid import one_line
from workflows.imports.readers.formats.docx.passages import Note, Passage, Shape, Text


def show_text(text: Text) -> None:
    """Tell a passage a line, a heading after as many `#` as its level, and then the notes."""
    for one in text.passages:
        mark = "#" * one.level or one.label or "-" * (one.shape is Shape.ITEM)
        for line in one.lines or [" ".join(f"{mark} {one.text}".split())]:
            say("  " * one.form.level + line)
        for footnote in _texts(one, "footnote"):
            say(f"  ^ {footnote}")
        for link in _texts(one, "link"):
            say(f"  → {link}")
    for words in notices_of(text):
        say(f"! {words}")


def as_compared(text: Text) -> Mapping[str, object]:
    """Return a text in the form in which what was read is compared: one blank for each gap, digits 0 to 9."""
    findings = [
        cause_as_json(list(map(note_as_json, cause)), cause_words(cause, text)) for cause in notes_by_cause(text.notes)
    ]
    return {"rows": list(map(_row, text.passages)), "findings": findings}


def note_as_json(note: Note) -> Mapping[str, object]:
    """Return what is odd about a document, for machines."""
    at = {"block": note.block} if note.table is None else {"table": note.table, "row": note.row}
    told = {"text": note.text, "difference": note.difference, "column": note.column, "count": note.count}
    return {"code": note.code, "at": at, **{key: one for key, one in told.items() if one}, "what": note_words(note)}


def _row(one: Passage) -> Mapping[str, object]:
    extras = {f"{role}s": found for role in ("footnote", "link") if (found := _texts(one, role))}
    if one.shape is Shape.TABLE:
        cells = [[canonical(one_line(cell)) for cell in row] for row in one.cells]
        return {"kind": one.shape, "header_rows": one.header_rows, "cells": cells, **extras}
    told = {"level": one.level, "label": canonical(one.label), "depth": one.form.level, **extras}
    return {"kind": one.shape, **{key: value for key, value in told.items() if value}, "text": canonical(one.text)}


def _texts(one: Passage, role: str) -> list[str]:
    return list(
        dict.fromkeys(text.text for block, _label in one.blocks() for text in texts(block) if text.role == role)
    )
