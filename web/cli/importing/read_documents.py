"""Prints the output of `saanphaen read documents` as text or JSON."""

from __future__ import annotations

from collections.abc import Mapping

from flask_babel import gettext as _

from saanphaen.web.cli.output import print_line
from saanphaen.web.core.text.imports.causes import cause_as_json
from saanphaen.web.core.text.imports.word_documents import (
    describe_note,
    describe_note_group,
    document_notices,
    notes_by_cause,
)
from saanphaen.web.core.text.imports.word_outline import OUTLINE_QUESTIONS, question_lines, quote_line
from saanphaen.workflows.core.richtext.walk import texts
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.formats.docx.grid import flatten_cell_text
from saanphaen.workflows.imports.readers.formats.docx.passages import (
    OutlineQuestion,
    Passage,
    PassageKind,
    PassageNote,
    Text,
)
from saanphaen.workflows.imports.readers.kinds.word_documents.outline import outline_of


def show_text(text: Text) -> None:
    """Print each passage on its own line, marking headings with one `#` per level, then the outline and warnings."""
    for passage in text.passages:
        bullet = "-" if passage.shape is PassageKind.ITEM else ""
        mark = "#" * passage.level or passage.label or bullet
        for line in passage.lines or [" ".join(f"{mark} {passage.text}".split())]:
            print_line("  " * passage.form.level + line)
        for footnote in _texts_with_role(passage, "footnote"):
            print_line(f"  ^ {footnote}")
        for link in _texts_with_role(passage, "link"):
            print_line(f"  → {link}")
    if not text.is_book and (outline := outline_of(text, {})):
        print_line("")
        print_line(_("Outline of the document"))
        for position, passage in outline.items():
            print_line(f"  --heading {position}={passage.level}  {passage.text}")
    for notice in document_notices(text):
        print_line(f"! {notice}")
    show_questions(text)


def show_questions(text: Text) -> None:
    """Print the open questions about a document's outline."""
    for question in text.questions:
        for line in question_lines(question, text):
            print_line(line)


def text_as_json(text: Text) -> Mapping[str, object]:
    """Return a document for JSON output, normalised to single spaces and Arabic digits."""
    findings = [
        cause_as_json(list(map(note_as_json, cause)), describe_note_group(cause, text))
        for cause in notes_by_cause(text.notes)
    ]
    rows = [_passage_as_json(passage) for passage in text.passages]
    return {"rows": rows, "findings": [*findings, *questions_as_json(text)]}


def questions_as_json(text: Text) -> list[Mapping[str, object]]:
    """Return one finding for each open question about the outline."""
    return [_question_as_json(question, text) for question in text.questions]


def _question_as_json(question: OutlineQuestion, text: Text) -> Mapping[str, object]:
    message = str(OUTLINE_QUESTIONS[question.conflict])
    rows = [
        {
            "code": "question",
            "kind": question.conflict,
            "at": {"block": position},
            "text": quote_line(text.passages[position - 1]),
            "proposal": text.passages[position - 1].level,
            "what": message,
        }
        for position in question.positions
    ]
    return cause_as_json(rows, message)


def note_as_json(note: PassageNote) -> Mapping[str, object]:
    """Return one warning about a document for JSON output."""
    location = {"block": note.block} if note.table is None else {"table": note.table, "row": note.row}
    details = {"text": note.text, "difference": note.difference, "column": note.column, "count": note.count}
    return {
        "code": note.code,
        "at": location,
        **{key: value for key, value in details.items() if value},
        "what": describe_note(note),
    }


def _passage_as_json(passage: Passage) -> Mapping[str, object]:
    extras = {
        f"{role}s": role_texts for role in ("footnote", "link") if (role_texts := _texts_with_role(passage, role))
    }
    if passage.shape is PassageKind.TABLE:
        cells = [[canonical(flatten_cell_text(cell)) for cell in row] for row in passage.cells]
        return {"kind": passage.shape, "header_rows": passage.header_rows, "cells": cells, **extras}
    details = {"level": passage.level, "label": canonical(passage.label), "depth": passage.form.level, **extras}
    return {
        "kind": passage.shape,
        **{key: value for key, value in details.items() if value},
        "text": canonical(passage.text),
    }


def _texts_with_role(passage: Passage, role: str) -> list[str]:
    return list(
        dict.fromkeys(text.text for block, _label in passage.blocks() for text in texts(block) if text.role == role)
    )
