"""The errors for uploaded files that cannot be read as a list, which means a table of records."""

from __future__ import annotations

from collections.abc import Sequence
from enum import StrEnum
from typing import Final

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.imports.readers.findings import ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.model import FoundTable, Interpretation
from saanphaen.workflows.imports.readers.sheets import MAX_CELLS, MAX_COLUMNS, MAX_FILE_BYTES, MAX_ROWS


class UnreadableReason(StrEnum):
    """Why a file cannot be read as a list. Programs and user messages rely on these codes."""

    EMPTY = "empty"
    OLD_FORMAT = "old_format"  # a spreadsheet or document of a kind that is no longer read, such as .doc
    ENCRYPTED = "encrypted"
    NOT_A_LIST = "not_a_list"  # another type of file, such as a PDF or a picture; the fact `kind` says which
    NOT_A_DOCUMENT = "not_a_document"  # like `NOT_A_LIST`, when a text document was expected
    BROKEN = "broken"
    GARBLED = "garbled"  # its text contains control characters
    TOO_LARGE = "too_large"
    NO_DATA = "no_data"  # a file has no rows for `unit`, only for the units in `text`
    AMBIGUOUS_UNIT = "ambiguous_unit"  # the name `text` fits the `unit` and another one
    SPENDING_REPORT = "spending_report"  # the Comptroller General's report was given to another reader
    INVALID_SPENDING = "invalid_spending"  # that report cannot be used; `problem` and `text` say why
    NO_TABLE = "no_table"  # a spreadsheet that does not contain the expected kind of list


class SizeLimit(StrEnum):
    """What a file has too much of."""

    ROWS = "rows"
    COLUMNS = "columns"
    CELLS = "cells"
    MEGABYTES = "megabytes"
    UNPACKED = "unpacked_megabytes"
    DAYS = "days_off"
    PARAGRAPHS = "paragraphs"
    HEADINGS = "headings"
    ELEMENTS = "elements"
    DEPTH = "nested_levels"
    FOOTNOTES = "footnote_characters"


_LIST_LIMITS: Final = {
    SizeLimit.ROWS: MAX_ROWS,
    SizeLimit.COLUMNS: MAX_COLUMNS,
    SizeLimit.CELLS: MAX_CELLS,
    SizeLimit.MEGABYTES: MAX_FILE_BYTES // 1_000_000,
    SizeLimit.UNPACKED: MAX_FILE_BYTES // 1_000_000,
}


class FileUnreadable(DomainError):
    """Expected a list, but the file cannot be read as one; nothing has changed."""

    code = "list_unreadable"
    user_message = N_("This file cannot be read as a list. Save it as .xlsx or .csv, and choose it again.")
    causes: Sequence[ReaderFinding] = ()
    """Findings about the parts of the file that were not read and may contain the list."""
    interpretation: Interpretation | None = None
    """The guessed tables, or the owners whose rows were left out, which a user can correct."""
    found_table: FoundTable | None = None
    """The table that came closest to the expected list."""
    first_row: str = ""
    """The quoted cells of the first row of a file without the expected list, which reveal garbled text."""

    def __init__(self, message: str | None = None, *, reason: UnreadableReason, **facts: object) -> None:
        super().__init__(message, reason=reason, **facts)
        self.reason = reason


def old_format(kind: str) -> FileUnreadable:
    """Return the error for a `spreadsheet` or `document` that must be saved in a newer format."""
    return FileUnreadable(
        f"Expected a list in a form of today, but the file is a {kind} of an older one.",
        reason=UnreadableReason.OLD_FORMAT,
        kind=kind,
    )


def too_large(limit: SizeLimit, most: int | None = None) -> FileUnreadable:
    """Return the error for a file that exceeds a limit. `most` defaults to the limit of a list."""
    most = most or _LIST_LIMITS[limit]
    return FileUnreadable(
        f"Expected a file of at most {most} {limit.replace('_', ' ')}, but it has more.",
        reason=UnreadableReason.TOO_LARGE,
        limit=limit,
        most=most,
        rows=MAX_ROWS,
        columns=MAX_COLUMNS,
        megabytes=MAX_FILE_BYTES // 1_000_000,
    )


def encrypted() -> FileUnreadable:
    """Return the error for a password-protected file."""
    return FileUnreadable("Expected a workbook without a password, but it has one.", reason=UnreadableReason.ENCRYPTED)


def not_a_list(kind: str) -> FileUnreadable:
    """Return the error for a `pdf`, `document`, `picture`, `archive` or `slides` file."""
    return FileUnreadable(
        f"Expected a list, but the file is of another kind: {kind}.", reason=UnreadableReason.NOT_A_LIST, kind=kind
    )


def no_table(kind: str, causes: Sequence[ReaderFinding], **facts: object) -> FileUnreadable:
    """Return the error for a spreadsheet without any `people`, `projects`, `indicators` or `opinions`."""
    error = FileUnreadable(
        f"Expected a list of {kind} below its headings, but there is none in the file.",
        reason=UnreadableReason.NO_TABLE,
        kind=kind,
        **facts,
    )
    error.causes = causes
    return error
