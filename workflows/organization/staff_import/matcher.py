"""Matches a staff list with the register once, although an import needs the result several times.

A command matches the list before it takes the write lock. Its dry run and its real run then only check that everything
from which the proposal was made is still the same.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy.orm import Session

from saanphaen.workflows.organization.positions.recorded_work import WorkPeriod
from saanphaen.workflows.organization.staff_import.preview import (
    MayStaff,
    StaffImportChoices,
    StaffImportProposal,
    propose,
)
from saanphaen.workflows.organization.staff_import.reader import StaffList
from saanphaen.workflows.organization.staff_import.register_loading import load_register_snapshot, work_in
from saanphaen.workflows.organization.staff_import.register_snapshot import KnownTerm
from saanphaen.workflows.organization.structure.register_version import RegisterVersion


@dataclass(frozen=True, slots=True)
class _Match:
    """A proposal, with the version of the register and the answers to all that `propose` asked on the way."""

    proposal: StaffImportProposal
    choice: StaffImportChoices
    version: RegisterVersion
    permissions: Mapping[str, bool]
    work: Sequence[tuple[Sequence[KnownTerm], Mapping[int, WorkPeriod]]]


class StaffMatcher:
    """Proposes the changes of one list, and keeps each proposal for as long as it holds."""

    def __init__(self, staff_list: StaffList, province: str) -> None:
        self.staff_list = staff_list
        self._province = province
        self._matches: list[_Match] = []

    def propose(
        self, session: Session, choice: StaffImportChoices, *, may_staff: MayStaff, now: dt.datetime
    ) -> StaffImportProposal:
        """Return what importing the list would change now. The caller must not modify the result."""
        for match in reversed(self._matches):
            if (
                match.choice == choice
                and match.version.holds(session, now)
                and all(may_staff(position) == answer for position, answer in match.permissions.items())
                and all(work_in(session, terms) == work for terms, work in match.work)
            ):
                return match.proposal
        self._matches.append(self._match(session, choice, may_staff, now))
        return self._matches[-1].proposal

    def _match(self, session: Session, choice: StaffImportChoices, may_staff: MayStaff, now: dt.datetime) -> _Match:
        permissions: dict[str, bool] = {}
        work: list[tuple[Sequence[KnownTerm], Mapping[int, WorkPeriod]]] = []

        def noting_permission(position: str) -> bool:
            permissions[position] = may_staff(position)
            return permissions[position]

        def noting_work(terms: Sequence[KnownTerm]) -> Mapping[int, WorkPeriod]:
            work.append((terms, periods := work_in(session, terms)))
            return periods

        version = RegisterVersion.of(session, now)  # It is read first, so that it is never newer than the snapshot.
        register = load_register_snapshot(session, self._province, self.staff_list.emails, now)
        register.work_in = noting_work
        proposal = propose(self.staff_list, register, choice, may_staff=noting_permission)
        return _Match(proposal, choice, version, permissions, work)
