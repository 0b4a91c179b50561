"""The base classes through which a feature plugs into the import flow.

See docs/recipes/add-an-import.md.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Collection, Hashable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, ClassVar, Final, Self

from flask import abort, request
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.change_commands import submit_change
from saanphaen.web.core.inputs import Action, Flag
from saanphaen.web.core.text.imports.spreadsheets import describe_unreadable_spreadsheet
from saanphaen.web.core.withdrawals.kinds import RepeatQuestion
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.errors import FileUnreadable
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.sheets import OpenedFile
from saanphaen.workflows.imports.reading import TableReader, read_table
from saanphaen.workflows.imports.store import ParsedFile, find_import
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.roles import split_group

SHEET_ENDINGS: Final = (".xlsx", ".xlsm", ".xls", ".ods", ".csv", ".tsv", ".txt", ".html", ".htm")
TABLE_ENDINGS: Final = (*SHEET_ENDINGS, ".docx")
IMPORTERS: Final[dict[str, type[Importer]]] = {}


@dataclass(frozen=True, slots=True)
class ImportPage:
    """A template that extends one of the frames in `templates/imports/`, and its variables."""

    template: str
    context: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class Outlook:
    """What a preview says that an import would do."""

    warnings: Collection[Hashable] = ()
    """The doubts about amounts, which a preview withholds while their unit is in question."""
    effects: Collection[Hashable] = ()
    """Whatever else the user must see before the import, apart from the figures, such as the rows that it changes."""
    fingerprint: str = ""
    """The value with which the preview's form detects that the target has changed."""


@dataclass(frozen=True, slots=True, kw_only=True)
class AccountOutcome:
    """What became of the answers that a request gave in the account."""

    revision: int | None = None
    """The revision of the preview, if the answers made a new one."""
    fingerprints: Mapping[str, str] = field(default_factory=dict)
    """The fingerprint of the new reading, by that of the reading which the user saw."""
    is_held: bool = False
    """Whether the user must see the preview again before anything is imported."""
    entries: Mapping[str, str] = field(default_factory=dict)
    errors: Mapping[str, str] = field(default_factory=dict)
    """The message for each answer that is missing or invalid, by the key of its choice."""


class UploadOptions(Action):
    """Whether to read hidden sheets and columns. The upload form asks, because they are otherwise never stored."""

    with_hidden = Flag()


class Importer(ABC):
    """One kind of import into one target, for one request. Its constructor checks the user's permission."""

    kind: ClassVar[ImportKind]
    title: ClassVar[LazyString]
    outdated_message: ClassVar[LazyString] = _l("This import has changed since the page was opened. Review it again.")
    """The message for `PreviewOutdated(target=True)`."""
    file_extensions: ClassVar[tuple[str, ...]] = TABLE_ENDINGS
    can_read_hidden: ClassVar[bool] = False
    # The maximum number of rows in one import.
    max_rows: ClassVar[int] = 5_000

    # Identifies the target of the import, such as a plan's id or a province's code.
    scope: str
    only_own_uploads: bool = False
    """Whether the user sees only the files that they have uploaded."""
    answered = AccountOutcome()
    """Set by `answer_account`."""

    @override
    def __init_subclass__(cls) -> None:
        if "kind" in vars(cls):
            IMPORTERS[cls.kind] = cls

    @classmethod
    @abstractmethod
    def for_scope(cls, read: Reading, scope: str, /) -> Self:
        """Return the importer of a stored import, if the user may use it."""

    @abstractmethod
    def url(self, import_id: int | None = None, /) -> str:
        """Return the URL of an import, or of the upload form."""

    @abstractmethod
    def form(self, read: Reading, /) -> ImportPage:
        """Return the upload form."""

    @abstractmethod
    def read(self, read: Reading, name: str, file: bytes, /) -> ParsedFile:
        """Read an upload, or raise `FileUnreadable`."""

    @abstractmethod
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        """Return the page that shows what an import would do."""

    @abstractmethod
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> ChangeCommand[Any] | None:
        """Handle the preview's form: import the rows and call `mark_applied`, or return a command that does both.

        It may instead only save answers, or raise `PreviewOutdated`. The import is locked and has no open question.
        """

    @abstractmethod
    def result(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        """Return the page that shows what an import has done."""

    def prepare(self, _read: Reading, _stored: StoredImport, /) -> None:  # noqa: B027 (optional)
        """Parse, match and check before the write lock is taken, and keep the result in an attribute for `apply`.

        Keep plain values, because the reading's ORM objects end with it. `apply` must not modify them, since it runs
        again after a write conflict. This may raise the same errors as `apply`.
        """

    def target_version(self, _read: Reading, _stored: StoredImport, /) -> object:
        """Return a cheap value that changes whenever something changes that `prepare` reads outside the import.

        The flow compares it under the lock. If it differs, the import is prepared again instead of being applied.
        """
        return None

    def store_files(self, _uow: UnitOfWork, parsed: ParsedFile, /) -> ParsedFile:
        """Store the files that `read` has found inside the upload, and return the preview to store with them."""
        return parsed

    def lock(self, _uow: UnitOfWork, /) -> None:  # noqa: B027 (optional)
        """Lock the target, unless the command that `apply` returns does so."""

    def submit(self, command: ChangeCommand[Any], /) -> None:
        """Submit the command that `apply` has returned."""
        submit_change(command)

    def refusal(self, error: FileUnreadable, name: str, /) -> list[str]:
        """Return why a file cannot be read, and the remedy."""
        return describe_unreadable_spreadsheet(error, name)

    def changing_figures(self, _import_id: int, /) -> list[tuple[str, str, str]]:
        """Return the labels of totals with their values before and after the import. No transaction is open yet."""
        return []

    def undo_figures(self, _session: Session, _stored: StoredImport, /) -> Mapping[str, str]:
        """Return the formatted totals that the preview of an undo compares, by their labels."""
        return {}

    @classmethod
    def undo_dependents(cls, _session: Session, _stored: StoredImport, /) -> Mapping[Hashable, str]:
        """Return `Entry.dependents` for the preview of an undo that `is_previewed`."""
        return {}

    def undo_questions(self, _session: Session, _stored: StoredImport, /) -> Sequence[RepeatQuestion]:
        """Return the questions about later figures that repeat those of an `UndoByWithdrawal`."""
        return ()

    def undo_warnings(self, _read: Reading, _stored: StoredImport, /) -> list[tuple[str, str]]:
        """Return a sentence and a link for each use of the import that an undo leaves unchanged."""
        return []

    def find(self, read: Reading, import_id: int, *, lock: bool = False) -> StoredImport:
        """Return an import that the user may see, or answer 404. With `lock`, lock the target and then the import."""
        if lock:
            self.lock(read)
        stored = find_import(read.session, self.kind, self.scope, import_id, lock=lock)
        if stored is None or (self.only_own_uploads and stored.person_id != current_user.actor.id):
            abort(404)
        return stored


class TableImporter(Importer):
    """An import of rows. Its preview shows the sheet, where the user can correct how it is read."""

    can_read_hidden = True
    province: str = ""
    """The code of the province or cluster whose areas the preview offers."""
    table_kinds: ClassVar[Mapping[str, LazyString]] = {}
    """The labels of the kinds of table, if the user can choose between several."""
    kinds_by_meaning: ClassVar[Mapping[str, str]] = {}
    """The meanings that only one of these kinds has. Giving one to a column reads the file as that kind."""
    has_account: ClassVar[bool] = False
    """Whether the preview's form holds the account of the file's numbers. The importer then implements `outlook`."""

    def templates(self) -> Sequence[Sequence[str]]:
        """Return the headings of the sheets that we hand out, whose layout no office has to confirm."""
        return ()

    @abstractmethod
    def reader(self, name: str, options: Mapping[str, Any], /) -> TableReader:
        """Return the reader for the fields of the upload form, or for the options that were stored from them."""

    @abstractmethod
    def rejected(self, read: Reading, stored: StoredImport, /) -> bytes:
        """Return the rejected rows with their reasons as a workbook."""

    def prepare_draft(self, _read: Reading, _stored: StoredImport, /) -> None:
        """Do the slow part of `save_draft` before the write lock is taken, as `prepare` does for `apply`."""

    def save_draft(self, _uow: UnitOfWork, _stored: StoredImport, /) -> None:
        """Store the entries of the preview's form without importing anything."""

    def outlook(self, _read: Reading, _stored: StoredImport, /) -> Outlook:
        """Return what the preview would say. The import waits if an answer in the account adds to this."""
        return Outlook()

    def sent_fingerprint(self, sent: str) -> str:
        """Return the fingerprint that the form carries, renewed if only the user's own answers have outdated it."""
        return self.answered.fingerprints.get(sent, sent)

    def carry_over(self, _read: Reading, parsed: ParsedFile, _previous: StoredImport | None, /) -> ParsedFile:
        """Add to a reading whatever remains valid from earlier files, or from this file's previous reading."""
        return parsed

    @override
    def read(self, read: Reading, name: str, file: bytes, /) -> ParsedFile:
        parsed = read_table(
            read.session, self.reader(name, request.form), open_upload(file), {}, office=current_user_office()
        )
        return self.carry_over(read, parsed, None)


def open_upload(file: bytes) -> OpenedFile:
    """Return the sheets of an uploaded file, as the upload form requests them."""
    return open_file(file, with_hidden=UploadOptions().with_hidden)


def current_user_office() -> str:
    """Return the code of the office in which the signed-in person is currently working."""
    # The capacity is the person's current position (a role at an office), with an optional "#" suffix.
    return split_group(current_user.actor.capacity.partition("#")[0])[1]
