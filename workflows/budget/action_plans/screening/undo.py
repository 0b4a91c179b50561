"""Undoes an import of screening results by appending the earlier results again.

A screening result says how much of an activity's request the national review supports. The `scope` of the stored import
is the action plan's document id.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar, NamedTuple

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.budget.action_plans.screening.commands import lock_for_screening, record_results
from saanphaen.workflows.budget.action_plans.screening.imports import THAI_OUTCOMES, ScreeningRecord
from saanphaen.workflows.budget.action_plans.screening.results import NO_RESULT, ScreeningResult, edition_results
from saanphaen.workflows.budget.action_plans.screening.submission import get_submission
from saanphaen.workflows.core.money import format_fixed_baht
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import UNDO_REASON, Dependency, NothingToUndo, Use
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, text
from saanphaen.workflows.organization.approvals.undo import UndoImport, load_undo_record
from saanphaen.workflows.plans.content.objects.rows import load_plan_frame
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class _ResultChange(NamedTuple):
    """An activity's result before the import, directly after it, and now."""

    uid: str
    name: str
    before: ScreeningResult
    imported: ScreeningResult
    present: ScreeningResult


@dataclass(frozen=True, slots=True)
class UndoScreeningImport(UndoImport):
    """Restore the results that a file replaced."""

    kind: ClassVar[str] = "undo_screening_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.SCREENING,)

    @override
    def target_key(self, session: Session, stored: StoredImport, /) -> str:
        return load_plan_frame(session, session.get_one(Document, int(stored.scope))).plan

    @override
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        lock_for_screening(uow, int(stored.scope))

    @override
    def dependencies(self, uow: UnitOfWork, stored: StoredImport, /) -> Iterable[Dependency]:
        return [
            Dependency(Use.EDITED, change.name)
            for change in _imported_changes(uow, stored)
            if change.present != change.imported
        ]

    @override
    def written_items(self, uow: UnitOfWork, stored: StoredImport, /) -> dict[str, str]:
        return {change.uid: change.name for change in _imported_changes(uow, stored)}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        changes = _imported_changes(uow, self.load_import(uow))
        return [
            ApprovalDifference((text(change.name),), _preview_cell(change.imported), _preview_cell(change.before))
            for change in changes
        ]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        earlier = {change.uid: change.before for change in _imported_changes(uow, stored)}
        record_results(uow, int(stored.scope), earlier, source=UNDO_REASON)


def _imported_changes(uow: UnitOfWork, stored: StoredImport) -> list[_ResultChange]:
    record = load_undo_record(stored, ScreeningRecord)
    session = uow.session
    submission = get_submission(session, session.get_one(Document, int(stored.scope)))
    if record.before == record.after or record.edition != submission.edition.number:
        raise NothingToUndo
    states = [
        edition_results(session, submission.edition, revision) for revision in (record.before, record.after, None)
    ]
    changes = (
        _ResultChange(uid, activity.label, *(state.get(uid, NO_RESULT) for state in states))
        for uid, activity in submission.activities.items()
    )
    return [change for change in changes if change.before != change.imported]


def _preview_cell(result: ScreeningResult) -> tuple[CodedValue, ...]:
    if not result.outcome:
        return ()
    return text(THAI_OUTCOMES[result.outcome]), text(format_fixed_baht(result.satang))
