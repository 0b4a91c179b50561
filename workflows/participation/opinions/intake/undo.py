"""Undoes an import of opinions. They stay in the register, withheld as entered by mistake."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import (
    Dependency,
    NothingToUndo,
    OpinionRecord,
)
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, text
from saanphaen.workflows.organization.approvals.undo import UndoImport, load_undo_record, undo_label_cell
from saanphaen.workflows.participation.opinions.intake.importing import (
    dependencies_of,
    excerpt,
    imported_opinions_query,
    withhold_imported_opinions,
)
from saanphaen.workflows.participation.opinions.intake.manual_entry import ensure_open
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter, lock_round, round_of

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class UndoOpinionImport(UndoImport):
    """Withhold the imported opinions, so that the same rows count as new again."""

    kind: ClassVar[str] = "undo_opinion_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.OPINIONS,)

    @override
    def target_key(self, session: Session, stored: StoredImport, /) -> str:
        return round_of(session, int(stored.scope)).key

    @override
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        round_ = round_of(uow.session, int(stored.scope))
        check_drafter(uow, round_)
        lock_round(uow.session, round_)

    @override
    def dependencies(self, uow: UnitOfWork, stored: StoredImport, /) -> Iterable[Dependency]:
        round_, action_id = _round_and_action(uow, stored)
        dependencies = list(dependencies_of(uow.session, round_, action_id))
        if not dependencies:
            ensure_open(round_)
        return dependencies

    @override
    def written_items(self, uow: UnitOfWork, stored: StoredImport, /) -> dict[str, str]:
        round_, action_id = _round_and_action(uow, stored)
        return {
            opinion.digest: excerpt(round_, opinion)
            for opinion in uow.session.scalars(imported_opinions_query(round_, action_id))
            if opinion.digest
        }

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        round_, action_id = _round_and_action(uow, self.load_import(uow))
        opinions = uow.session.scalars(imported_opinions_query(round_, action_id))
        return [
            ApprovalDifference((text(excerpt(round_, opinion)),), undo_label_cell("added"), undo_label_cell("withheld"))
            for opinion in opinions
        ]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        withhold_imported_opinions(uow, *_round_and_action(uow, stored))


def _round_and_action(uow: UnitOfWork, stored: StoredImport) -> tuple[Round, int]:
    action_id = load_undo_record(stored, OpinionRecord).act
    if action_id is None:
        raise NothingToUndo
    return round_of(uow.session, int(stored.scope)), action_id
