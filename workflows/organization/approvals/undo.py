"""The base command and the shared checks for undoing an import.

Each kind of import has a subclass of `UndoImport`, which its area lists under `commands`. Each kind of dependent work
is a `Use`, with a sentence and a remedy in `web/core/text/imports/undo.py`. A kind whose later imports can rely on an
item without changing it passes `item_keys` to `mark_applied`, which then protects those items.
"""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, ClassVar, TypeVar

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.imports.codec import build, parse
from saanphaen.workflows.imports.models import ImportKind, ImportState, StoredImport
from saanphaen.workflows.imports.store import later_imports
from saanphaen.workflows.imports.undo import (
    AlreadyUndone,
    Dependency,
    NothingToUndo,
    UndoUnavailable,
    Use,
    mark_undone,
    require_unused,
)
from saanphaen.workflows.organization.approvals.commands import COMMANDS_BY_KIND, ChangeCommand
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, text

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

Record = TypeVar("Record")


@dataclass(frozen=True, slots=True)
class UndoImport(ChangeCommand[None]):
    """Reverse all of an import. Submit it with `workflows.organization.approvals.changes.submit`."""

    # The kinds of import that this command can undo.
    imports: ClassVar[tuple[ImportKind, ...]]
    covers: ClassVar[tuple[str, ...]] = ()
    needs_rehearsal: ClassVar[bool] = False
    # Whether the page tries the undo, to show the totals, tasks and other entries that change with it.
    is_previewed: ClassVar[bool] = False

    import_id: int
    file_name: str = ""  # for the approver; the request is kept longer than the import
    # The operator's system account, if the undo was started from the command line.
    operator: str = ""
    reason: str = field(default="", kw_only=True)

    @abstractmethod
    def authorize(self, uow: UnitOfWork, stored_import: StoredImport, /) -> None:
        """Check the permission that importing needs, and lock the target."""

    @abstractmethod
    def dependencies(self, uow: UnitOfWork, stored_import: StoredImport, /) -> Iterable[Dependency]:
        """Return the later work that depends on the import, or raise `NothingToUndo`."""

    @abstractmethod
    def written_items(self, uow: UnitOfWork, stored_import: StoredImport, /) -> Mapping[str, str]:
        """Return the names of the items that the import added or changed, keyed like `StoredImport.item_keys`."""

    @abstractmethod
    def reverse(self, uow: UnitOfWork, stored_import: StoredImport, /) -> None:
        """Restore what the import changed, and write that to the target's history."""

    def target_key(self, _session: Session, stored_import: StoredImport, /) -> str:
        """Return the key of what the file was imported into, as an operator names it."""
        return stored_import.scope

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        stored_import = self.load_import(uow)
        self.authorize(uow, stored_import)
        uow.session.flush()
        uow.session.refresh(stored_import, with_for_update=True)
        require_undoable(stored_import)
        require_unused(self.dependencies(uow, stored_import))
        require_unused(self._later_import_dependencies(uow, stored_import))

    def _later_import_dependencies(self, uow: UnitOfWork, stored_import: StoredImport) -> Iterator[Dependency]:
        """Yield a dependency for each item that this import wrote and a later import also lists."""
        imports = later_imports(uow.session, stored_import)
        item_names = self.written_items(uow, stored_import) if imports else {}
        for later_import in imports:
            if shared_keys := item_names.keys() & parse(later_import.item_keys or "[]"):
                try:
                    list(self.dependencies(uow, later_import))
                except NothingToUndo:
                    # That import has no effect and cannot be undone, so it would block this undo permanently.
                    continue
                except UndoUnavailable:
                    pass
                yield from sorted(Dependency(Use.LISTED, item_names[key]) for key in shared_keys)

    @override
    def apply(self, uow: UnitOfWork, /) -> None:
        stored_import = self.load_import(uow)
        self.reverse(uow, stored_import)
        mark_undone(uow, stored_import, self.operator)
        if self.reason:
            note_withdrawal(uow, "import", self.import_id, self.reason)

    def load_import(self, uow: UnitOfWork) -> StoredImport:
        """Load the import to undo, or raise `UndoUnavailable`."""
        stored_import = uow.session.get(StoredImport, self.import_id)
        if stored_import is None or stored_import.kind not in self.imports:
            raise UndoUnavailable
        return stored_import


@dataclass(frozen=True, slots=True)
class UndoByWithdrawal(UndoImport):
    """Undo an import that added statements or reports, by withdrawing all of them."""

    is_previewed: ClassVar[bool] = True

    # The keys of the later figures that repeat the import's, and that the user has said do not stand.
    wrong_repeats: tuple[str, ...] = field(default=(), kw_only=True)

    @override
    def written_items(self, _uow: UnitOfWork, _stored_import: StoredImport, /) -> dict[str, str]:
        return {}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        return [
            ApprovalDifference(
                (text(self.load_import(uow).name),), undo_label_cell("added"), undo_label_cell("withdrawn")
            )
        ]


def undo_command(stored_import: StoredImport, *, operator: str = "") -> UndoImport:
    """Return the command that undoes an import of any kind."""
    for command in COMMANDS_BY_KIND.values():
        if issubclass(command, UndoImport) and stored_import.kind in command.imports:
            return command(stored_import.id, stored_import.name, operator)
    raise LookupError(f"Expected an area to declare an undo command for {stored_import.kind!r}, but none does.")


def require_undoable(stored_import: StoredImport) -> None:
    """Raise an error if an import is not in effect or has no undo record."""
    if stored_import.state == ImportState.UNDONE:
        raise AlreadyUndone
    if stored_import.is_preview:
        raise NothingToUndo
    if stored_import.undo is None:
        raise UndoUnavailable


def load_undo_record(stored_import: StoredImport, record_type: type[Record]) -> Record:
    """Return the data that an import recorded so that it can be undone."""
    require_undoable(stored_import)
    return build(parse(stored_import.undo or ""), record_type)


def undo_label_cell(code: str) -> tuple[CodedValue]:
    """Return a cell with a fixed phrase, which the web layer translates."""
    return (CodedValue("undo_label", code),)
