"""What writers are told who change a plan that has left them: the centre keeps the edition that was signed."""

from __future__ import annotations

from dataclasses import dataclass

from flask_babel import gettext as _

from workflows.plans.queries import PlanPage
from workflows.plans.states import DocumentState, EditionState


@dataclass(frozen=True, slots=True)
class AtTheCentre:
    """The edition that the centre has, and the one into which changes go."""

    edition: int
    draft: int
    has_passed: bool  # no body can return it any more

    @property
    def fact(self) -> str:
        """That a change does not reach the centre."""
        told = _(
            "The national level still has edition %(number)s, unchanged: edition %(next)s is a draft that is not sent.",
            number=self.edition,
            next=self.draft,
        )
        return str(told)

    @property
    def remedy(self) -> str:
        """How it can get there."""
        if self.has_passed:
            told = _("The review stage is over, so a change can go only with its next revision.")
        else:
            told = _(
                "If edition %(next)s should be used instead, ask the body that has the plan now to return it. Then "
                "choose edition %(next)s in the correction task, and have it signed again.",
                next=self.draft,
            )
        return str(told)


def at_the_centre(page: PlanPage) -> AtTheCentre | None:
    """Return what the centre has of a plan on which a newer draft is begun; None where there is no such one."""
    summary = page.summary
    sealed = [one.number for one in page.editions if one.state != EditionState.DRAFT]
    if summary.state not in (DocumentState.SUBMITTED, DocumentState.APPROVED) or not sealed:
        return None
    if page.editions[0].state != EditionState.DRAFT:
        return None
    sent = page.sendings[-1].edition if page.sendings else sealed[0]
    has_passed = summary.awaits_circular or summary.state == DocumentState.APPROVED
    return AtTheCentre(sent, page.editions[0].number, has_passed)
