"""The command that imports an uploaded staff list. It needs no Flask context."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, ClassVar

from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.store import find_import, require_preview, require_ready
from saanphaen.workflows.organization.staffing.accounts import AccountUpdates, update_accounts
from saanphaen.workflows.organization.staffing.judgement import StaffChange
from saanphaen.workflows.organization.staffing.preview import KeptDryRun, StaffingCommand
from saanphaen.workflows.organization.staffing.rules import StaffingRules
from saanphaen.workflows.organization.staffing.undo_record import recording_staff
from saanphaen.workflows.organization.structure.office_listener import announce_offices

if TYPE_CHECKING:
    from saanphaen.workflows.organization.staff_import.applying import StaffMatcher
    from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices


@dataclass(frozen=True, slots=True)
class Selection:
    """A `StaffImportChoices` in a form that can be stored."""

    answers: Mapping[str, str] = field(default_factory=dict)
    # The numbers of the lines that the user excluded.
    left_out: frozenset[int] = frozenset()
    # The ids of the appointments that the user chose to end.
    ending: frozenset[int] = frozenset()

    @classmethod
    def of(cls, choice: StaffImportChoices) -> Selection:
        """Convert a choice."""
        return cls(choice.answers, frozenset(choice.left_out), frozenset(choice.ending))

    @property
    def choice(self) -> StaffImportChoices:
        """The selection as a `StaffImportChoices`."""
        from saanphaen.workflows.organization.staff_import.preview import StaffImportChoices

        return StaffImportChoices(self.answers, self.left_out, self.ending)


@dataclass(frozen=True, slots=True)
class StaffImportPreview:
    """The preview that the requester saw.

    `mark` is the fingerprint of its changes. It is valid for one day, because undated rows start "today".
    """

    selection: Selection
    mark: str
    day: dt.date


@dataclass(frozen=True, slots=True)
class ImportStaffList(StaffingCommand[AccountUpdates]):
    """Import a list with the requester's answers. Later answers to the stored list do not change the command."""

    kind: ClassVar[str] = "import_staff_list"
    covers: ClassVar[tuple[str, ...]] = ("appoint", "dismiss", "account_access")
    is_bulk: ClassVar[bool] = True

    province: str
    list_id: int
    selection: Selection = field(default_factory=Selection)
    reason: str = ""
    preview: StaffImportPreview | None = None
    file_name: str = ""  # Shown to the approver, because the request is kept longer than the list.
    revision: int = 0  # The revision of the import to whose rows the selection refers.
    # The rest is not stored with the command. A matcher is kept under the content of the import that it was made from.
    _matchers: dict[str, Any] = field(default_factory=dict, init=False, repr=False, compare=False)
    _dry_run: KeptDryRun = field(default_factory=KeptDryRun, init=False, repr=False, compare=False)

    @override
    def prepare(self, read: UnitOfWork, /) -> None:
        stored = find_import(read.session, ImportKind.STAFF, self.province, self.list_id)
        if stored is not None and stored.is_preview and stored.content:
            may_staff = StaffingRules(read).may_staff
            selections = [self.selection]
            if self.preview and self.preview.selection != self.selection:
                selections.append(self.preview.selection)
            for selection in selections:
                self._matcher_of(stored).propose(read.session, selection.choice, may_staff=may_staff, now=read.now)

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(rules.heads_unit(self.province))
        require_ready(self._lock_import(uow))

    @override
    def try_out(self, uow: UnitOfWork, apply: Callable[[UnitOfWork], object], /) -> StaffChange:
        matcher = self._matcher_of(self._lock_import(uow))
        may_staff = StaffingRules(uow).may_staff
        proposal = matcher.propose(uow.session, self.selection.choice, may_staff=may_staff, now=uow.now)
        return self._dry_run.try_change(uow, apply, proposal)

    @override
    def apply(self, uow: UnitOfWork, /) -> AccountUpdates:
        from saanphaen.web.organization.staffing.staff_import.store import finish_import
        from saanphaen.workflows.organization.staff_import.applying import SeenPreview, import_staff_list

        stored = self._lock_import(uow)
        matcher = self._matcher_of(stored)
        preview = self.preview
        seen_preview = (
            SeenPreview(preview.selection.choice, preview.mark) if preview and preview.day == day_of(uow.now) else None
        )
        with recording_staff(uow, stored):
            result = import_staff_list(
                uow.session,
                matcher.staff_list,
                self.province,
                self.selection.choice,
                seen=seen_preview,
                matcher=matcher,
                may_staff=StaffingRules(uow).may_staff,
                reason=self.reason or stored.name,
                actor=uow.actor,
                now=uow.now,
            )
        announce_offices(uow, self.province, *result.proposal.changed_units)
        finish_import(stored, self.selection.choice, result, now=uow.now)
        return update_accounts(uow, renamed=result.renamed, readdressed=result.people_with_new_email)

    def _matcher_of(self, stored: StoredImport) -> StaffMatcher:
        from saanphaen.web.organization.staffing.staff_import.store import load_staff
        from saanphaen.workflows.organization.staff_import.applying import StaffMatcher

        if stored.content not in self._matchers:
            self._matchers[stored.content] = StaffMatcher(load_staff(stored.content), self.province)
        matcher: StaffMatcher = self._matchers[stored.content]
        return matcher

    def _lock_import(self, uow: UnitOfWork) -> StoredImport:
        from saanphaen.workflows.organization.staff_import.applying import ListChanged

        stored = find_import(uow.session, ImportKind.STAFF, self.province, self.list_id, lock=True)
        if stored is None or not stored.is_preview:
            raise ListChanged("Expected a list that waits to be imported, but it is imported or deleted.", gone=True)
        require_preview(stored, self.revision)
        return stored
