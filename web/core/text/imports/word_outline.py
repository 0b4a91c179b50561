"""Messages that ask about the outline of a Word document."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.imports.readers.formats.docx.passages import OutlineConflict, OutlineQuestion, Passage, Text

_MAX_QUOTE_LENGTH: Final = 100
OUTLINE_QUESTIONS: Final[Mapping[OutlineConflict, LazyString]] = {
    OutlineConflict.BOLD_LINE: _l(
        "These lines are short and bold, but have no number or heading style. Are they headings?"
    ),
    OutlineConflict.LAYOUT: _l(
        "The numbers of these headings suggest one level, and their indentation or size another. Which is right?"
    ),
    OutlineConflict.MISSING_PARENT: _l(
        "The numbers of these headings belong to a chapter or section that has no heading. "
        "Should they stay under the heading above them?"
    ),
    OutlineConflict.PLAIN_NUMBER: _l(
        "These lines are numbered like headings, but look like ordinary text. Are they headings?"
    ),
    OutlineConflict.STYLE: _l(
        "The numbers of these headings suggest one level, and their styles another. Which is right?"
    ),
    OutlineConflict.STYLED_TEXT: _l(
        "These paragraphs have a heading style, but read like ordinary text. Are they headings?"
    ),
    OutlineConflict.TWO_SEQUENCES: _l("The numbers of these headings fit two levels. Which is right?"),
}


def quote_line(passage: Passage) -> str:
    """Return the start of a paragraph with its number."""
    return shortened(f"{passage.label} {passage.text}".strip(), _MAX_QUOTE_LENGTH)


def describe_level(level: int) -> str:
    """Return the name of a heading level, or of ordinary text for 0."""
    return str(_("Level %(level)s", level=level) if level else _("Not a heading"))


def question_lines(question: OutlineQuestion, text: Text) -> list[str]:
    """Return a question for the command line, followed by each paragraph with the option that keeps its level."""
    passages = {position: text.passages[position - 1] for position in question.positions}
    return [
        f"? {OUTLINE_QUESTIONS[question.conflict]}",
        *(f"  --heading {position}={passage.level}  {quote_line(passage)}" for position, passage in passages.items()),
    ]
