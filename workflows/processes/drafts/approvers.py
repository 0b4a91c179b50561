"""Decides who may approve a draft.

A draft needs the approval of an administrator who is not one of its authors. Editing or proposing a draft makes an
administrator an author. An installation that is set to a single administrator needs no second person.
"""

from __future__ import annotations

from dataclasses import dataclass

from saanphaen.engine import Draft, DraftChanged, DraftState, InvalidArgument, UnitOfWork
from saanphaen.workflows.organization.approvals.notices import approvers
from saanphaen.workflows.organization.safeguards.last_administrator import can_sign_in
from saanphaen.workflows.organization.safeguards.two_person_rule import has_single_administrator


@dataclass(frozen=True, slots=True)
class PossibleApprovers:
    """The IDs of the administrators who may approve a draft, and of those who may not as its authors."""

    approvers: frozenset[str]
    authors: frozenset[str]
    is_last_approver: bool  # The person is the last possible approver, unless they propose or edit the draft.


def possible_approvers(read: UnitOfWork, draft: Draft | None, person_id: str) -> PossibleApprovers | None:
    """Return who may approve a draft, or a change that a person is about to propose. None needs no second person."""
    if has_single_administrator(read.session):
        return None
    authors = set(read.drafts.authors(draft.id) if draft is not None else ())
    administrators = frozenset(_administrators(read))
    is_last_approver = bool(administrators & authors) and administrators - authors == {person_id}
    if not is_last_approver and (draft is None or draft.state is DraftState.EDITING):
        authors.add(person_id)
    return PossibleApprovers(administrators - authors, administrators & authors, is_last_approver)


def editors_before_last_approver(read: UnitOfWork, draft_id: int, person_id: str) -> set[str]:
    """Return the other administrators if all of them have edited a draft, and this person has not."""
    editors = set() if has_single_administrator(read.session) else read.drafts.editors(draft_id)
    if not editors or person_id in editors or read.drafts.get(draft_id).state is not DraftState.EDITING:
        return set()
    others = _administrators(read) - {person_id}
    return others if others <= editors else set()


def adopt_draft(uow: UnitOfWork, draft_id: int, revision: int, *, has_read: bool) -> Draft:
    """Let one author take responsibility for the whole draft, if nobody could otherwise approve it.

    Raises:
        DraftChanged: The draft now has a possible approver.
        InvalidArgument: The author has not confirmed reading the changes.
    """
    possible = possible_approvers(uow, uow.drafts.get(draft_id), uow.actor.id)
    if possible is None or possible.approvers:
        raise DraftChanged(revision=revision)
    if not has_read:
        raise InvalidArgument("Expected a confirmation that the changes were read, but there is none.", field="read")
    return uow.proposals.adopt(draft_id, revision=revision)


def _administrators(read: UnitOfWork) -> set[str]:
    return set(can_sign_in(read.session, approvers(read.session, read.now)))
