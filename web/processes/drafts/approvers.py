"""Determines who may approve a proposal, for the pages on which a process draft is proposed.

A draft needs the approval of an administrator who is not one of its authors. Editing or proposing a draft makes an
administrator an author.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from flask_login import current_user

from engine import Draft, DraftChanged, DraftState, InvalidArgument, UnitOfWork
from web.core.composition import Reading, composition, directory, reading
from web.processes.blueprint import blueprint
from workflows.organization.approvals.notices import approvers
from workflows.organization.geography import NATION
from workflows.organization.safeguards.last_administrator import can_sign_in


@dataclass(frozen=True, slots=True)
class DraftApprovers:
    """The names of the administrators who may approve a draft, and of those who may not as its authors."""

    names: Sequence[str]
    authors: Sequence[str]
    is_last_approver: bool = False  # The current user is the last possible approver, unless they propose or edit it.
    unit: str = NATION  # The unit in which administrators are appointed.


@blueprint.app_template_global()
def approves_alone() -> bool:
    """Return whether a process's editor also approves it, in which case pages mention no second person."""
    return composition().settings.single_administrator


def find_draft_approvers(read: Reading, draft: Draft | None = None) -> DraftApprovers | None:
    """Return who may approve a draft, or a change that the current user is about to propose.

    The result is None in an installation with a single administrator.
    """
    if approves_alone():
        return None
    authors = set(read.drafts.authors(draft.id) if draft is not None else ())
    administrators = can_sign_in(read.session, approvers(read.session, read.now))
    is_last_approver = bool(administrators & authors) and administrators - authors == {current_user.person_id}
    if not is_last_approver and (draft is None or draft.state is DraftState.EDITING):
        authors.add(current_user.person_id)
    names = directory().names_of(read.session, administrators)
    approver_names = sorted(names[person_id] for person_id in administrators - authors)
    author_names = sorted(names[person_id] for person_id in administrators & authors)
    return DraftApprovers(approver_names, author_names, is_last_approver)


def adopt_draft(uow: UnitOfWork, draft_id: int, revision: int, *, has_read: bool) -> Draft:
    """Let one author take responsibility for the whole draft, if nobody could otherwise approve it.

    Raises:
        DraftChanged: The draft now has a possible approver.
        InvalidArgument: The author has not confirmed reading the changes.
    """
    possible_approvers = find_draft_approvers(uow, uow.drafts.get(draft_id))
    if possible_approvers is None or possible_approvers.names:
        raise DraftChanged(revision=revision)
    if not has_read:
        raise InvalidArgument("Expected a confirmation that the changes were read, but there is none.", field="read")
    return uow.proposals.adopt(draft_id, revision=revision)


def editors_before_last_approver(draft_id: int) -> list[str]:
    """Return the other administrators' names if all of them have edited a draft and the current user has not."""
    if composition().settings.single_administrator:
        return []
    with reading() as read:
        editors = read.drafts.editors(draft_id)
        if not editors or current_user.person_id in editors:
            return []
        if read.drafts.get(draft_id).state is not DraftState.EDITING:
            return []
        others = can_sign_in(read.session, approvers(read.session, read.now)) - {current_user.person_id}
        return sorted(directory().names_of(read.session, others).values()) if others <= editors else []


blueprint.add_app_template_global(editors_before_last_approver)
