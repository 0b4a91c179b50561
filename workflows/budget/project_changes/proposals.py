"""Validates a request for a project change and turns it into a proposal, without writing anything.

A proposal holds each project before and after the change, and the committees that must approve it. Y2 projects are
ranked reserve projects, which should get free money in that order. An activity uid of None means the year's free funds.
"""

from __future__ import annotations

import uuid
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.command_support import check_amount, checked_text
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound, InsufficientFunds, InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, readable_year
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.project_changes.approval_routes import approval_route_for, classify_change
from saanphaen.workflows.budget.project_changes.compensation import LapsedContract, checked_compensation
from saanphaen.workflows.budget.project_changes.errors import FormOutdated, NothingChanged, SkipUnexplained
from saanphaen.workflows.budget.project_changes.fund_sources import trace_sources
from saanphaen.workflows.budget.project_changes.obstacles import why_year_is_over
from saanphaen.workflows.budget.project_changes.projects import find_project, take_project_snapshot
from saanphaen.workflows.budget.project_changes.queries import pending_changes, standby_projects, why_not_change_project
from saanphaen.workflows.budget.project_changes.values import (
    ActivityState,
    Brief,
    Case,
    ProjectChangeProposal,
    ProjectDifference,
    ProjectSnapshot,
    digest,
)
from saanphaen.workflows.core.errors import DomainError, ensure_possible
from saanphaen.workflows.core.places.districts import districts_of
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.organization.units import units_below
from saanphaen.workflows.plans.content.objects.codec import clean_content_text

MAX_BRIEF_TEXT: Final = 20_000


@dataclass(frozen=True, slots=True)
class ProjectEdit:
    """The requested edits to one project. An edit without a uid adds a project outside the plan."""

    uid: str = ""
    texts: Mapping[str, str] = field(default_factory=dict)  # by field of `Brief`
    budgets: Mapping[str, int] = field(default_factory=dict)  # by activity uid
    names: Mapping[str, str] = field(default_factory=dict)  # by activity uid
    added: Sequence[tuple[str, int]] = ()  # the names and budgets of new activities
    cancel: bool = False
    seen: str = ""  # the digest of the snapshot that the form showed


@dataclass(frozen=True, slots=True)
class ChangeRequest:
    """A request for a change. The year's free funds supply or receive what its edits leave unbalanced."""

    year_id: int
    edits: Sequence[ProjectEdit]
    reason: str
    skip_reason: str = ""
    compensates: int | None = None  # the id of an earlier year's activity, whose lapsed contract the last edit pays


def continuation_edit(contract: LapsedContract, amount: int | None = None) -> ProjectEdit:
    """Return the edit that continues a lapsed contract as a project of a later year, by default in full."""
    texts = {name: getattr(contract.project, name) for name in ("name", "owner", "owner_name", "district")}
    return ProjectEdit(texts=texts, added=[(contract.name, amount or contract.amount)])


def requesting_position(year: BudgetYear, access: BudgetAccess) -> str:
    """Return the position in which a reader of the year may request changes, or an empty text."""
    if access.may_write(year.unit):
        return planner_of(year.unit)
    return min((group for group in access.groups if split_group(group)[1] in access.offices), default="")


def why_not_request_change(
    access: BudgetAccess, year: BudgetYear, pending_id: int | None = None
) -> DomainError | NotAuthorized | None:
    """Return why a user cannot request a change. `pending_id` is the pending change of the project in question.

    It checks permission.
    """
    if not requesting_position(year, access):
        return NotAuthorized(
            "Only the planning office or a project's owner may request a change.", act="change_project"
        )
    return why_not_change_project(pending_id)


def possible_owner_offices(session: Session, unit: str) -> dict[str, str]:
    """Return the names of the offices that can own a unit's projects, by code."""
    return {office.code: office.name_th for office in units_below(session, provinces_overlapping(unit))}


def district_codes(unit: str) -> list[str]:
    """Return the districts in which a unit's projects can lie."""
    return [
        district.code.rpartition("-")[2]
        for province in provinces_overlapping(unit)
        for district in districts_of(province)
    ]


def build_change_proposal(session: Session, access: BudgetAccess, request: ChangeRequest) -> ProjectChangeProposal:
    """Return the proposal that submitting a request would store, or raise an error if it is invalid."""
    year = readable_year(session, request.year_id, access, require_full_access=False)
    if refusal := why_not_request_change(access, year):
        raise refusal
    builder = _ProposalBuilder(session, year, access)
    differences = tuple(
        difference for difference in map(builder.difference, request.edits) if difference.before != difference.after
    )
    if not differences:
        raise NothingChanged
    if len({difference.after.uid for difference in differences}) < len(differences):
        raise InvalidEntry(field="target")
    ensure_not_pending(session, year.id, differences)
    # The case and the route are placeholders until the last step.
    draft = ProjectChangeProposal(differences, checked_text(request.reason, "reason", required=True), Case.EDIT, ())
    if request.compensates is not None:
        amount = sum(differences[-1].amounts.values()) if differences[-1].is_new else 0
        draft = replace(draft, compensation=checked_compensation(session, year, request.compensates, amount, access))
    ensure_possible(why_year_is_over(builder.position, draft))
    builder.check_funds(draft.amounts)
    sources = trace_sources(session, year.id, draft.drawn, {edit.uid for edit in request.edits})
    draft = replace(draft, leftover=min(builder.position.leftover, draft.drawn), sources=sources)
    skipped = builder.skipped_ranks(draft.amounts)
    skip_reason = checked_text(request.skip_reason, "skip_reason") if skipped else ""
    if skipped and not skip_reason:
        raise SkipUnexplained(field="skip_reason")
    case, route = approval_route_for(session, year.unit, classify_change(draft), draft.moved)
    return replace(draft, case=case, route=route, skipped=skipped, skip_reason=skip_reason)


def ensure_not_pending(session: Session, year_id: int, differences: Sequence[ProjectDifference]) -> None:
    """Raise `ChangePending` if one of these projects has a pending change."""
    pending = pending_changes(session, year_id)
    for difference in differences:
        if refusal := why_not_change_project(pending.get(difference.after.uid)):
            raise refusal


class _ProposalBuilder:
    """Checks requested edits against the current projects and balances of a budget year."""

    def __init__(self, session: Session, year: BudgetYear, access: BudgetAccess) -> None:
        self.session = session
        self.year = year
        self.access = access
        self.activities = activities_of(session, year.id)
        self.position = load_year_position(session, year.id)

    def difference(self, edit: ProjectEdit) -> ProjectDifference:
        """Validate an edit, and return the project as it is before and after the edit."""
        before = self._snapshot_before(edit)
        if edit.cancel and edit.uid:
            # A cancelled project gives up its available money and keeps the rest.
            remaining_activities = (
                replace(activity, budget=activity.budget and activity.budget - self._available(activity.uid))
                for activity in before.activities
            )
            return ProjectDifference(before, replace(before, activities=tuple(remaining_activities), active=False))
        if not before.active or not {*edit.budgets, *edit.names} <= {activity.uid for activity in before.activities}:
            raise FormOutdated
        for amount in (*edit.budgets.values(), *(amount for _name, amount in edit.added)):
            check_amount(amount)
        activities = [
            replace(
                activity,
                name=_edited_text(activity.name, edit.names.get(activity.uid) or activity.name),
                budget=edit.budgets.get(activity.uid, activity.budget),
            )
            for activity in before.activities
        ]
        for name, amount in edit.added:
            uid = self._new_uid(f"{before.uid}/{len(activities)}")
            activities.append(
                ActivityState(uid, checked_text(clean_content_text(name), "added_name", required=True), amount)
            )
        if not activities or not all(amount for _name, amount in edit.added):
            raise InvalidEntry(field="added_budget" if edit.uid else "amount")
        return ProjectDifference(
            before, replace(before, brief=self._validated_brief(before.brief, edit), activities=tuple(activities))
        )

    def check_funds(self, amounts: Mapping[str | None, int]) -> None:
        """Raise `InsufficientFunds` if an activity or the free funds would lose more than is available."""
        for uid, gain in amounts.items():
            if gain < 0 and -gain > (available := self._available(uid)):
                name = self.activities[uid].name if uid else ""
                raise InsufficientFunds(uid=uid, name=name, available=available, missing=-gain - available)

    def skipped_ranks(self, amounts: Mapping[str | None, int]) -> tuple[int, ...]:
        """Return the ranks of the Y2 projects that stay underfunded while a lower-ranked one gets money."""
        waiting: list[int] = []
        skipped: tuple[int, ...] = ()
        for standby in standby_projects(self.session, self.year.id, self.position):
            if any(amounts.get(uid, 0) > 0 for uid in standby.needs):
                skipped = tuple(waiting)
            if standby.project.rank and any(amounts.get(uid, 0) < need for uid, need in standby.needs.items()):
                waiting.append(standby.project.rank)
        return skipped

    def _available(self, uid: str | None) -> int:
        position = self.position.activity_or_pool(self.activities[uid].id if uid else None)
        return max(0, min(position.available or 0, position.budget or 0))

    def _new_uid(self, name: str) -> str:
        """Derive a uid that is the same in the preview and on submission.

        Later changes get different uids, because every applied addition changes the number of activities.
        """
        return str(uuid.uuid5(uuid.NAMESPACE_OID, f"{self.year.id}/{len(self.activities)}/{name}"))

    def _snapshot_before(self, edit: ProjectEdit) -> ProjectSnapshot:
        """Return the project's current state, after checking the permission and that the form is current."""
        is_planner = self.access.may_write(self.year.unit)
        if not edit.uid:
            if not is_planner and edit.texts.get("owner") not in self.access.offices:
                raise InvalidEntry(field="new_owner")
            return ProjectSnapshot(self._new_uid("/".join((edit.texts.get("name", ""), *dict(edit.added)))), Brief())
        project = find_project(self.session, self.year.id, edit.uid)
        if project is None or not (is_planner or project.owner in self.access.offices):
            raise BudgetNotFound(uid=edit.uid)
        before = take_project_snapshot(self.session, project, self.position)
        if edit.seen and edit.seen != digest(before):
            raise FormOutdated
        return before

    def _validated_brief(self, old: Brief, edit: ProjectEdit) -> Brief:
        prefix = "brief_" if edit.uid else "new_"
        new = replace(old, **{name: _edited_text(getattr(old, name), text) for name, text in edit.texts.items()})
        offices = possible_owner_offices(self.session, self.year.unit)
        valid = {
            name: getattr(new, name) == getattr(old, name) or len(text) <= MAX_BRIEF_TEXT
            for name, text in edit.texts.items()
        }
        valid["name"] = valid.get("name", True) and bool(new.name)
        valid["owner"] = new.owner in {"", old.owner, *offices}
        valid["district"] = new.district in {"", old.district} or new.district in district_codes(self.year.unit)
        for name, is_valid in valid.items():
            if not is_valid:
                raise InvalidEntry(field=prefix + name)
        if new.owner:
            return replace(new, owner_name=old.owner_name if new.owner == old.owner else offices[new.owner])
        return new


def _edited_text(old: str, typed: str) -> str:
    """Keep the stored text if a form only changed its white space."""
    new = clean_content_text(typed).strip()
    return old if new.split() == clean_content_text(old).split() else new
