"""Describes an added approval in one sentence, which stands for its gateway, its paths and its form."""

from __future__ import annotations

from typing import TYPE_CHECKING

from flask_babel import gettext as _

from saanphaen.engine import Change, ChangeKind
from saanphaen.web.processes.text.versions import VersionDescriber
from saanphaen.web.processes.text.word_lists import any_of

if TYPE_CHECKING:
    from saanphaen.workflows.processes.step_edits import AddedApproval


def is_told_by_approval(change: Change, before: VersionDescriber, after: VersionDescriber) -> bool:
    """Return whether the sentence about an added approval already says what a change does."""
    approvals = after.added_approvals(before).values()
    if change.kind is ChangeKind.ADDED:
        return any(change.element_id in approval.parts for approval in approvals)
    if change.kind is not ChangeKind.REMOVED or not change.target:
        return False
    inserted = after.step_of(after.first_inserted_step(change.source, change.target, before))
    return any(approval.step == inserted and change.source in approval.follows for approval in approvals)


def describe_added_approval(approval: AddedApproval, version: VersionDescriber) -> tuple[str, str]:
    """Return where an approval stands, and what its approver can do besides agreeing."""

    def name(element: str) -> str:
        return version.name(version.step_of(element))

    place = _(
        "New approval “%(step)s” after %(earlier)s and before “%(next)s”",
        step=name(approval.step),
        earlier=any_of([f"“{name(element)}”" for element in approval.follows]) or _("nothing"),
        next=name(approval.leads_to),
    )
    powers = [_("can return the work to “%(step)s”", step=name(approval.returns_to))] if approval.returns_to else []
    powers += [_("can refuse the request")] if approval.can_refuse else []
    return place, " · ".join(powers)
