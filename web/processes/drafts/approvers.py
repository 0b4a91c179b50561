"""Who may approve a proposal, for every page from which one is sent."""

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
class SecondPeople:
    """The administrators who may approve and those who may not, by name."""

    names: Sequence[str]
    authors: Sequence[str]
    only_looked: bool = False  # the signed-in one is the last who may approve, unless they propose or edit it
    unit: str = NATION  # in which administrators are appointed


@blueprint.app_template_global()
def approves_alone() -> bool:
    """Tell whether who changes a process approves it too, so that no page speaks of a second person."""
    return composition().settings.single_administrator


def second_people(read: Reading, draft: Draft | None = None) -> SecondPeople | None:
    """Return who may approve a draft, or what the signed-in person is about to propose; None where one does alone."""
    if approves_alone():
        return None
    authors = set(read.drafts.authors(draft.id) if draft is not None else ())
    administrators = can_sign_in(read.session, approvers(read.session, read.now))
    only_looked = bool(administrators & authors) and administrators - authors == {current_user.person_id}
    if not only_looked and (draft is None or draft.state is DraftState.EDITING):
        authors.add(current_user.person_id)
    names = directory().names_of(read.session, administrators)
    others, own = (sorted(names[one] for one in some) for some in (administrators - authors, administrators & authors))
    return SecondPeople(others, own, only_looked)


def adopt(uow: UnitOfWork, draft_id: int, revision: int, *, has_read: bool) -> Draft:
    """Let one of the authors answer for the whole draft, where otherwise nobody could approve it.

    Raises:
        DraftChanged: Somebody can approve it by now.
        InvalidArgument: They do not say that they have read it.
    """
    second = second_people(uow, uow.drafts.get(draft_id))
    if second is None or second.names:
        raise DraftChanged(revision=revision)
    if not has_read:
        raise InvalidArgument("Expected a confirmation that the changes were read, but there is none.", field="read")
    return uow.proposals.adopt(draft_id, revision=revision)


def editors_before_last_approver(draft_id: int) -> list[str]:
    """Return the other administrators by name, where all of them have edited a draft and the signed-in one has not."""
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
