"""Shared helpers of the `import` commands, which read a file with the user's choices and record the import."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

import click
from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.web.cli.importing.choice_options import question_lines
from saanphaen.web.core.text.imports.spreadsheets import describe_unreadable_spreadsheet
from saanphaen.workflows.imports.errors import QuestionsOpen
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader, read_table
from saanphaen.workflows.imports.store import ParsedFile, new_import


@contextmanager
def report_unreadable(file: Path) -> Iterator[None]:
    """Convert `FileUnreadable` into a command-line error that explains the problem."""
    try:
        yield
    except FileUnreadable as error:
        raise click.ClickException(" ".join(describe_unreadable_spreadsheet(error, file.name))) from error


def read_rows(
    session: Session, reader: TableReader, opened: OpenedFile, choices: Choices, *, office: str = "", dry_run: bool
) -> ParsedFile:
    """Read a table. Print its questions with the options that answer them; only a dry run continues after that."""
    parsed = read_table(session, reader, opened, choices, office=office)
    if remembered := [f"{key}={value}" for key, value in parsed.choices.items() if key not in choices]:
        click.echo(_("Remembered from your office's last import: %(choices)s", choices=", ".join(remembered)), err=True)
    for question in parsed.interpretation.questions:
        click.echo("\n".join(question_lines(question, parsed.table_kind)), err=True)
    if parsed.refusal is not None:
        raise parsed.refusal
    if parsed.interpretation.questions and not dry_run:
        raise unanswered_error()
    return parsed


def unanswered_error() -> click.ClickException:
    """Return the error of an import that stops at a question about its file."""
    refusal = _("Nothing was imported. Answer the question about the file first.")
    return click.ClickException(f"{refusal} [{QuestionsOpen.code}]")


def begin_import(uow: UnitOfWork, kind: ImportKind, scope: str, file: Path, parsed: ParsedFile) -> StoredImport:
    """Return the record of an import. Add it to the session if it changes anything, so that it can be undone."""
    sha256 = hashlib.sha256(file.read_bytes()).hexdigest() if file.is_file() else None  # A pipe is read only once.
    return new_import(uow, kind, scope, file.name, replace(parsed, source=None, sha256=sha256))
