"""Records screening results and passes them on to the budget year.

Screening is the national review that decides how much of each activity's request is supported.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.workflows.budget.action_plans.screening.errors import InvalidResults, ScreeningProblem, SourceMissing
from saanphaen.workflows.budget.action_plans.screening.models import ScreeningEntry
from saanphaen.workflows.budget.action_plans.screening.results import (
    NO_RESULT,
    ScreeningResult,
    edition_results,
    find_result_problem,
)
from saanphaen.workflows.budget.action_plans.screening.submission import get_submission
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.notifications import announcing_screening
from saanphaen.workflows.budget.ledger.states import ScreeningOutcome
from saanphaen.workflows.budget.ledger.years import set_screening
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import NothingToChange
from saanphaen.workflows.core.places.province_table import NATION
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.positions.capacities import Directory, filter_filled_positions
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

SCREENERS: Final = "central_team@TH"
MAX_SOURCE_LENGTH: Final = 300


def recording_position(read: UnitOfWork, document: Document) -> str:
    """Return the position that enters screening results.

    That is the central team if it has staff in a national installation, and otherwise the unit's planners.
    """
    has_screeners = served_unit_code(read.session) == NATION and filter_filled_positions(
        read.session, [SCREENERS], read.now
    )
    return SCREENERS if has_screeners else planner_group_of(document)


def lock_for_screening(uow: UnitOfWork, document_id: int) -> Document:
    """Check the actor's permission and lock the plan."""
    document = uow.session.get_one(Document, document_id, with_for_update={"key_share": True}, populate_existing=True)
    position = recording_position(uow, document)
    Authority(Directory()).check_position(uow.session, "record_screening", uow.actor, uow.now, position=position)
    return document


def record_results(
    uow: UnitOfWork,
    document_id: int,
    results: Mapping[str, ScreeningResult],
    *,
    source: str,
    edition: int | None = None,
    revision: int | None = None,
) -> int:
    """Append the results that differ from the current ones, and return how many were appended.

    `results` is keyed by activity uid. `source` names the letter, meeting or file that states them.

    `edition` and `revision` identify the state that the user saw. A result that a colleague has changed since then is
    rejected.
    """
    session = uow.session
    document = lock_for_screening(uow, document_id)
    submission = get_submission(session, document, edition)
    current_results = edition_results(session, submission.edition)
    seen_results = current_results if revision is None else edition_results(session, submission.edition, revision)
    changes = {uid: result for uid, result in results.items() if result != current_results.get(uid, NO_RESULT)}
    problems = {
        uid: problem
        for uid, result in changes.items()
        if (problem := find_result_problem(submission.activities.get(uid), result))
    }
    problems |= {uid: ScreeningProblem.CHANGED for uid in changes if seen_results.get(uid) != current_results.get(uid)}
    if problems:
        raise InvalidResults(problems)
    if not changes:
        same_source = select(ScreeningEntry.id).filter_by(edition_id=submission.edition.id, source=source).limit(1)
        if source.strip() and not session.scalar(same_source):
            raise NothingToChange
        return 0
    if len(source) > MAX_SOURCE_LENGTH or not (source.strip() or recording_position(uow, document) == SCREENERS):
        raise SourceMissing(field="source")
    session.add_all(
        ScreeningEntry(
            edition_id=submission.edition.id,
            activity=uid,
            outcome=result.outcome,
            satang=result.satang,
            reason=result.reason,
            source=source,
            actor=uow.actor.id,
            capacity=uow.actor.capacity,
            at=uow.now,
        )
        for uid, result in changes.items()
    )
    session.flush()
    if year_id := session.scalar(select(BudgetYear.id).filter_by(document_id=document.id)):
        supported = {
            uid: (ScreeningOutcome(result.outcome), result.satang) if result.outcome else None
            for uid, result in changes.items()
        }
        with announcing_screening(uow, year_id):
            set_screening(uow, year_id, supported, on=day_of(uow.now))
    return len(changes)
