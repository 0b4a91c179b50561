"""Undoes an import into a data catalogue. Its values stay in the history, because plans can cite them.

An import records its values in batches, one for each source. A release is a copy of a statistic that was published as
open data.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from typing_extensions import override

from saanphaen.workflows.data import decisions
from saanphaen.workflows.data.models import Measure, Series, SeriesValue
from saanphaen.workflows.data.permissions import access_of
from saanphaen.workflows.data.releases.queries import releases_containing_batches
from saanphaen.workflows.data.versions import Version, lock_catalogue
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import UNDO_REASON, DataRecord, Dependency, NothingToUndo
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue
from saanphaen.workflows.organization.approvals.undo import UndoImport, load_undo_record

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class UndoDataImport(UndoImport):
    """Restore the values that were current before the import. Later revisions stay.

    A release that shows one of the import's numbers is withdrawn with it.
    """

    kind: ClassVar[str] = "undo_data_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.DATA,)
    is_previewed: ClassVar[bool] = True

    @override
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        lock_catalogue(uow.session, stored.scope)
        access = access_of(uow.session, uow.actor, uow.now)
        if not access.may_manage(stored.scope):
            series = select(SeriesValue.series_id).where(
                SeriesValue.batch_id.in_(load_undo_record(stored, DataRecord).batches)
            )
            for measure in uow.session.scalars(select(Measure).join(Series).where(Series.id.in_(series)).distinct()):
                access.require_edit(measure)

    @override
    def dependencies(self, _uow: UnitOfWork, stored: StoredImport, /) -> Sequence[Dependency]:
        if not load_undo_record(stored, DataRecord).batches:
            raise NothingToUndo
        return ()

    @override
    def written_items(self, _uow: UnitOfWork, stored: StoredImport, /) -> dict[str, str]:
        return {name: name for name, _count in load_undo_record(stored, DataRecord).measures}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        batches = load_undo_record(self.load_import(uow), DataRecord).batches
        changes = decisions.undo_changes(uow.session, batches)
        changes.sort(key=lambda change: change[1].number is None)  # restored numbers come first
        return [
            ApprovalDifference(
                (CodedValue("data_cell", f"{before.series_id}:{before.period}"),),
                _display_value(before),
                _display_value(after),
            )
            for before, after in changes
        ]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        batches = load_undo_record(stored, DataRecord).batches
        # imported late, to keep it out of the engine's start-up
        from saanphaen.workflows.data.releases.commands import withdraw

        for release in releases_containing_batches(uow.session, batches):
            withdraw(uow, release.measure_id, self.reason or UNDO_REASON)
        decisions.undo_batches(uow.session, batches, actor=uow.actor, now=uow.now, note=UNDO_REASON)


def _display_value(version: Version) -> tuple[CodedValue]:
    return (
        CodedValue("data_number", version.number)
        if version.number
        else CodedValue("data_missing", version.missing or ""),
    )
