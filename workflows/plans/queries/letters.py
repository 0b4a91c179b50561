"""Each time that a plan was handed in, with the letter by which it went."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from workflows.plans.enclosures import SIGNING
from workflows.plans.queries.plan import PlanPage
from workflows.plans.states import SIGNERS, Outcome
from workflows.plans.values import mapping, text

if TYPE_CHECKING:
    from engine import UnitOfWork

_MOST_STEPS: Final = 1_000


@dataclass(frozen=True, slots=True)
class HandedIn:
    """One submission; `letter` is empty where it was signed without a number, or nobody has signed."""

    at: dt.datetime
    letter: str


def handed_in(read: UnitOfWork, page: PlanPage) -> tuple[HandedIn, ...]:
    """Return the submissions of a plan, oldest first; of several, the audit trail knows each one's letter."""
    if page.submitted_at is None:
        return ()
    went = [one for one in page.decisions if one.body in SIGNERS and one.outcome in (Outcome.SIGN, Outcome.SKIPPED)]
    if len(went) <= 1 or page.summary.instance_id is None:
        return (HandedIn(page.submitted_at, page.submission_number or ""),)
    done = read.history.latest(page.summary.instance_id, limit=_MOST_STEPS, kinds=("task_completed",))
    signed = [line for line in done if line.element_id == SIGNING]

    def letter(at: dt.datetime) -> str:
        said = next((line.details.get("variables") for line in signed if line.at <= at), None)
        return text(mapping(said), "document_number")

    return tuple(HandedIn(one.at, letter(one.at) if one.outcome == Outcome.SIGN else "") for one in went)
