"""Reads and validates screening results.

National screening rates each activity of a submitted action plan as Y1 (supported), Y2 (in reserve for money that
becomes free) or unsupported. Y1 and Y2 have an amount in satang (1/100 baht).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.action_plans.screening.errors import ScreeningProblem
from saanphaen.workflows.budget.action_plans.screening.models import ScreeningEntry
from saanphaen.workflows.budget.action_plans.screening.submission import (
    RequestedActivity,
    SubmittedActionPlan,
)
from saanphaen.workflows.budget.ledger.states import ScreeningOutcome
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.plans.content.annual.requests import requested_by_activity
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.sealing import editions_with_content, read_content_bytes
from saanphaen.workflows.plans.models import Document, Edition

Y1: Final = ScreeningOutcome.Y1.value
Y2: Final = ScreeningOutcome.Y2.value
UNSUPPORTED: Final = ScreeningOutcome.UNSUPPORTED.value
OUTCOMES: Final = (Y1, Y2, UNSUPPORTED)


@dataclass(frozen=True, slots=True)
class ScreeningResult:
    """The result for one activity. Without an outcome, the activity is not screened."""

    outcome: str = ""
    satang: int = 0
    reason: str = ""


NO_RESULT: Final = ScreeningResult()


def result_for_full_request(activity: RequestedActivity, outcome: str, reason: str = "") -> ScreeningResult:
    """Return a result that applies to the whole requested amount."""
    return ScreeningResult(outcome, activity.satang if outcome in (Y1, Y2) else 0, reason)


def find_result_problem(activity: RequestedActivity | None, result: ScreeningResult) -> ScreeningProblem | None:
    """Return the first problem with a result, or None if the result is valid."""
    if activity is None:
        return ScreeningProblem.UNKNOWN
    rules = {
        ScreeningProblem.OUTCOME: result.outcome not in OUTCOMES and result != NO_RESULT,
        ScreeningProblem.UNSUPPORTED_AMOUNT: result.outcome == UNSUPPORTED and result.satang != 0,
        ScreeningProblem.AMOUNT: result.outcome in (Y1, Y2) and result.satang <= 0,
        ScreeningProblem.TOO_MUCH: result.satang > activity.satang,
        ScreeningProblem.REASON: len(result.reason) > MAX_REASON_LENGTH,
    }
    return next((problem for problem, is_broken in rules.items() if is_broken), None)


def edition_results(session: Session, edition: Edition, revision: int | None = None) -> dict[str, ScreeningResult]:
    """Return the results for an edition, now or after its first `revision` entries."""
    entries = select(ScreeningEntry.id, ScreeningEntry.activity).filter_by(edition_id=edition.id)
    entries_in_revision = entries.order_by(ScreeningEntry.id).limit(revision).subquery()
    latest_ids = select(func.max(entries_in_revision.c.id)).group_by(entries_in_revision.c.activity)
    rows = session.scalars(
        select(ScreeningEntry).where(ScreeningEntry.id.in_(latest_ids), ScreeningEntry.outcome != "")
    )
    return {row.activity: ScreeningResult(row.outcome, row.satang, row.reason) for row in rows}


def supported_by_project(session: Session, document: Document, number: int, content: Content) -> dict[str, int]:
    """Return the supported (Y1) satang of each project of an edition whose activities have all been screened."""
    edition = session.scalars(select(Edition).filter_by(document_id=document.id, number=number)).one()
    results = edition_results(session, edition)
    supported = {uid: result.satang if result.outcome == Y1 else 0 for uid, result in results.items()}
    return {
        project.uid: sum(supported[activity.uid] for activity in project.activities)
        for project in SubmittedActionPlan(edition, content).projects
        if all(activity.uid in supported for activity in project.activities)
    }


def screening_revision(session: Session, edition: Edition) -> int:
    """Return the revision of an edition's results, which is the number of its screening entries."""
    return session.scalars(select(func.count()).where(ScreeningEntry.edition_id == edition.id)).one()


def screening_history(session: Session, edition: Edition, *, offset: int = 0, limit: int) -> Sequence[ScreeningEntry]:
    """Return an edition's entries, newest first."""
    query = select(ScreeningEntry).filter_by(edition_id=edition.id).order_by(ScreeningEntry.id.desc())
    return session.scalars(query.offset(offset).limit(limit)).all()


def reusable_results(
    session: Session, document: Document, submission: SubmittedActionPlan
) -> dict[str, ScreeningResult]:
    """Return the previous screened edition's results for the activities that still request the same amount."""
    for edition, file in reversed(editions_with_content(session, document)):
        if edition.number < submission.edition.number and (results := edition_results(session, edition)):
            content = content_from_file(read_content_bytes(session, file))
            earlier_requests = {
                pair for project in content.every(Project) for pair in requested_by_activity(content, project).items()
            }
            unchanged_uids = (
                uid for uid, activity in submission.activities.items() if (uid, activity.satang) in earlier_requests
            )
            return {uid: results[uid] for uid in unchanged_uids if uid in results}
    return {}


def totals_by_outcome(submission: SubmittedActionPlan, results: Mapping[str, ScreeningResult]) -> dict[str, int]:
    """Divide the requested satang by outcome.

    Cuts count as unsupported. The empty key holds the amount that is not yet screened.
    """
    sums = dict.fromkeys((*OUTCOMES, ""), 0)
    for uid, activity in submission.activities.items():
        result = results.get(uid, NO_RESULT)
        sums[result.outcome] += result.satang
        sums[UNSUPPORTED if result.outcome else ""] += activity.satang - result.satang
    return sums
