"""Names the administrators who may approve a draft, for the pages on which it is edited and proposed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from flask_login import current_user

from saanphaen.engine import Draft
from saanphaen.web.core.composition import Reading, composition, directory, reading
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.processes.drafts import approvers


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
    possible = approvers.possible_approvers(read, draft, current_user.person_id)
    if possible is None:
        return None
    names = directory().names_of(read.session, possible.approvers | possible.authors)
    approver_names = sorted(names[person_id] for person_id in possible.approvers)
    author_names = sorted(names[person_id] for person_id in possible.authors)
    return DraftApprovers(approver_names, author_names, possible.is_last_approver)


@blueprint.app_template_global()
def editors_before_last_approver(draft_id: int) -> list[str]:
    """Return the other administrators' names if all of them have edited a draft and the current user has not."""
    with reading() as read:
        editors = approvers.editors_before_last_approver(read, draft_id, current_user.person_id)
        return sorted(directory().names_of(read.session, editors).values()) if editors else []
