"""The errors and warnings of document generation."""

from __future__ import annotations

from enum import StrEnum
from typing import Final

import orjson

from saanphaen.workflows.core.errors import N_, DomainError


class PrintProblem(StrEnum):
    """Why a form could not be printed."""

    # The PDF template has an error.
    TEMPLATE = "template"
    # The template imports another file or package.
    IMPORTS = "imports"
    WORD = "word"  # This member and the next three are errors in the layout.
    SHAPE = "shape"
    LACKS = "lacks"
    TOO_OFTEN = "too_often"
    TIME = "time"
    MEMORY = "memory"
    # The edition's stored content is damaged.
    SEAL = "seal"
    # The server, rather than the template, failed.
    MACHINE = "machine"
    CHARACTER = "character"  # This member and the following ones are warnings about a book that was printed.
    OLD_TEMPLATE = "old_template"
    NOT_ARCHIVAL = "not_archival"
    SMALL_TABLE = "small_table"
    MENTION = "mention"


LAYOUT_ERROR_PREFIXES: Final = {
    PrintProblem.WORD: "it takes a word such as ",
    PrintProblem.SHAPE: "it takes a line like ",
    PrintProblem.LACKS: "it lacks ",
    PrintProblem.TOO_OFTEN: "it takes at most ",
}
"""The layout errors, each with the text that precedes its detail in the message."""
_WARNINGS: Final = {
    PrintProblem.CHARACTER: "No font has these characters, so the PDF shows their codes: ",
    PrintProblem.OLD_TEMPLATE: "The built-in PDF template was used, because this version cannot print rich chapters: ",
    PrintProblem.NOT_ARCHIVAL: "The PDF does not conform to PDF/A: ",
    PrintProblem.SMALL_TABLE: "These tables are so wide that their text is smaller than 8 pt: ",
    PrintProblem.MENTION: "These mentions do not match the tables or figures near them: ",
}


class NotPrinted(DomainError):
    """Expected a form, but it could not be printed."""

    code = "not_printed"
    user_message = N_("The forms could not be printed. Try again, or tell the administrator.")

    def __init__(self, trouble: PrintProblem, detail: str, line: int | None = None, *, word: str = "") -> None:
        source = "layout" if trouble in LAYOUT_ERROR_PREFIXES else "template"
        where = f" in line {line} of its {source}" if line else ""
        explanation = f"{where}: {LAYOUT_ERROR_PREFIXES.get(trouble, '')}{detail}"
        message = (
            _WARNINGS[trouble] + detail
            if trouble in _WARNINGS
            else f"Expected a form, but printing it failed{explanation}."
        )
        super().__init__(message, trouble=str(trouble), line=line)
        self.trouble = trouble
        self.said = detail
        self.line = line
        self.word = word  # The unknown word of `PrintProblem.WORD`.


class DocumentsNotReady(DomainError):
    """Expected the edition's documents before a decision on it, but they are not ready; wait, or return it."""

    code = "papers_not_ready"
    user_message = N_("The forms of this edition are not ready yet. Decide when they are, or return it.")


class DocumentsSettled(DomainError):
    """Expected documents that failed to generate, but they are ready or in progress; check their status."""

    code = "papers_settled"
    user_message = N_("The forms are ready, or are being generated. Check the current status.")


class FormsChanged(DomainError):
    """Expected the versions of the forms that the page showed, but somebody else has added one."""

    code = "forms_changed"
    user_message = N_("Somebody has changed some of this in the meantime. Review it again, then save.")


class FontRefused(DomainError):
    """Expected a TrueType or OpenType font, but got another file."""

    code = "font_refused"
    user_message = N_("This file is not a font. Choose a TrueType or OpenType file (.ttf, .otf).")


class EmblemRefused(DomainError):
    """Expected a PNG or JPEG picture of at most 500 KB and 4,000 pixels a side, but got another file."""

    code = "emblem_refused"
    user_message = N_("This image cannot be printed. Choose a PNG or JPEG file of at most 500 KB.")


class LetterNumberRefused(DomainError):
    """The text is not the number of a letter."""

    code = "letter_number_refused"
    user_message = N_("Enter the number that the registry gave, such as 0017.2/1234.")


class LetterNumberChanged(DomainError):
    """The letter has changed since its page was opened."""

    code = "letter_number_changed"
    user_message = N_("A colleague has changed this letter. Check its number above before you save again.")


def with_trouble(troubles: str, version: str, error: NotPrinted) -> str:
    """Return the JSON of a print job's `troubles` with one more error of a version of the forms."""
    entries = orjson.loads(troubles)
    entry = {"version": version, "trouble": error.trouble, "said": error.said, "line": error.line}
    return troubles if entry in entries else orjson.dumps([*entries, entry]).decode()
