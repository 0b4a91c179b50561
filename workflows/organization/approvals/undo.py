"""The steps that every undo shares."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar, TypeVar

from sqlalchemy.orm import Session
from typing_extensions import override

from workflows.imports.codec import build, parse
from workflows.imports.models import ImportKind, ImportState, StoredImport
from workflows.imports.store import later_imports
from workflows.imports.undo import (
    AlreadyUndone,
    Dependency,
    NothingToUndo,
    UndoUnavailable,
    Use,
    mark_undone,
    require_unused,
)
from workflows.organization.approvals.commands import REGISTERED, ChangeCommand
from workflows.organization.approvals.differences import Value

if TYPE_CHECKING:
    from engine import UnitOfWork

Record = TypeVar("Record")


@dataclass(frozen=True, slots=True)
class UndoImport(ChangeCommand[None]):
    """Reverse all of an import. Submit it with `workflows.organization.approvals.changes.submit`."""

    imports: ClassVar[tuple[ImportKind, ...]]
    covers: ClassVar[tuple[str, ...]] = ()
    needs_rehearsal: ClassVar[bool] = False

    import_id: int
    file_name: str = ""  # for the approver; the request is kept longer than the import
    operator: str = ""

    @abstractmethod
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        """Check the permission that importing needs, and lock the target."""

    @abstractmethod
    def dependencies(self, uow: UnitOfWork, stored: StoredImport, /) -> Iterable[Dependency]:
        """Return the later work that depends on the import, or raise `NothingToUndo`."""

    @abstractmethod
    def written_items(self, uow: UnitOfWork, stored: StoredImport, /) -> Mapping[str, str]:
        """Return the names of the items that the import added or changed, by their keys as in `item_keys`."""

    @abstractmethod
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        """Restore what the import changed, and write that to the target's history."""

    def with_withdrawal(self, _uow: UnitOfWork, /) -> UndoImport | None:
        """Return the command that also withdraws the public data from this import, or None if nothing is public."""
        return None

    def target_key(self, _session: Session, stored: StoredImport, /) -> str:
        """Return the key of what the file was imported into, as an operator names it."""
        return stored.scope

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        stored = self.stored(uow)
        self.authorize(uow, stored)
        uow.session.flush()
        uow.session.refresh(stored, with_for_update=True)
        require_undoable(stored)
        require_unused(self.dependencies(uow, stored))
        require_unused(self._listed_later(uow, stored))

    def _listed_later(self, uow: UnitOfWork, stored: StoredImport) -> Iterator[Dependency]:
        imports = later_imports(uow.session, stored)
        written = self.written_items(uow, stored) if imports else {}
        for later in imports:
            if shared := written.keys() & parse(later.item_keys or "[]"):
                try:
                    list(self.dependencies(uow, later))
                except NothingToUndo:
                    continue  # It has no effect and cannot be undone, so it would block this undo for good.
                except UndoUnavailable:
                    pass
                yield from sorted(Dependency(Use.LISTED, written[key]) for key in shared)

    @override
    def apply(self, uow: UnitOfWork, /) -> None:
        stored = self.stored(uow)
        self.reverse(uow, stored)
        mark_undone(uow, stored, self.operator)

    def stored(self, uow: UnitOfWork) -> StoredImport:
        """Return the import."""
        stored = uow.session.get(StoredImport, self.import_id)
        if stored is None or stored.kind not in self.imports:
            raise UndoUnavailable
        return stored


def undo_command(stored: StoredImport, *, operator: str = "") -> UndoImport:
    """Return the command for an import of any kind."""
    for command in REGISTERED.values():
        if issubclass(command, UndoImport) and stored.kind in command.imports:
            return command(stored.id, stored.name, operator)
    raise LookupError(f"Expected an area to declare an undo command for {stored.kind!r}, but none does.")


def require_undoable(stored: StoredImport) -> None:
    """Refuse an import that is not in effect or has no record."""
    if stored.state == ImportState.UNDONE:
        raise AlreadyUndone
    if stored.is_preview:
        raise NothingToUndo
    if stored.undo is None:
        raise UndoUnavailable


def record_of(stored: StoredImport, record_type: type[Record]) -> Record:
    """Return what an import has recorded."""
    require_undoable(stored)
    return build(parse(stored.undo or ""), record_type)


def label(code: str) -> tuple[Value]:
    """Return a cell with a fixed phrase, which the web layer translates."""
    return (Value("undo_label", code),)
