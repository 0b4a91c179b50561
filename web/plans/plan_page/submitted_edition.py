"""Warns planners who change a submitted plan that the national level keeps the signed edition."""

from __future__ import annotations

from dataclasses import dataclass

from flask_babel import gettext as _

from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.states import DocumentState, EditionState


@dataclass(frozen=True, slots=True)
class UnsentDraftNotice:
    """The numbers of the edition that the national level has and of the draft that receives changes."""

    edition: int
    draft: int
    is_review_over: bool  # The review is over, so no body can return the plan any more.

    @property
    def fact(self) -> str:
        """The message that changes do not reach the national level."""
        message = _(
            "The national level still has edition %(number)s, unchanged: edition %(next)s is a draft that is not sent.",
            number=self.edition,
            next=self.draft,
        )
        return str(message)

    @property
    def remedy(self) -> str:
        """The message that explains how to get changes to the national level."""
        if self.is_review_over:
            message = _("The review stage is over, so a change can go only with its next revision.")
        else:
            message = _(
                "If edition %(next)s should be used instead, ask the body that has the plan now to return it. Then "
                "choose edition %(next)s in the correction task, and have it signed again.",
                next=self.draft,
            )
        return str(message)


def unsent_draft_notice(page: PlanPage) -> UnsentDraftNotice | None:
    """Return the notice for a submitted plan that has a newer draft, or None for any other plan."""
    summary = page.summary
    submitted_numbers = [edition.number for edition in page.editions if edition.state != EditionState.DRAFT]
    if summary.state not in (DocumentState.SUBMITTED, DocumentState.APPROVED) or not submitted_numbers:
        return None
    if page.editions[0].state != EditionState.DRAFT:
        return None
    submitted_number = page.sendings[-1].edition if page.sendings else submitted_numbers[0]
    has_passed = summary.awaits_circular or summary.state == DocumentState.APPROVED
    return UnsentDraftNotice(submitted_number, page.editions[0].number, has_passed)
