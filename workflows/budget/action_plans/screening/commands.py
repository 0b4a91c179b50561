"""Records screening results and passes them on to the budget year."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from workflows.budget.action_plans.screening.errors import InvalidResults, Problem, SourceMissing
from workflows.budget.action_plans.screening.models import ScreeningEntry
from workflows.budget.action_plans.screening.results import NO_RESULT, Result, problem_of, results_in
from workflows.budget.action_plans.screening.submission import get_submission
from workflows.budget.ledger.models import BudgetYear
from workflows.budget.ledger.states import Outcome
from workflows.budget.ledger.years import set_screening
from workflows.core.calendar import day_of
from workflows.core.province_table import NATION
from workflows.organization.authority import Authority
from workflows.organization.positions.capacities import Directory, filled
from workflows.organization.structure.installation_scope import served
from workflows.plans.editions.lifecycle import drafters_of
from workflows.plans.models import Document

if TYPE_CHECKING:
    from engine import UnitOfWork

SCREENERS: Final = "central_team@TH"
LONGEST_SOURCE: Final = 300


def recorder_of(read: UnitOfWork, document: Document) -> str:
    """Return the position that enters results: the screeners if they work here, or else the unit's planners."""
    is_online = served(read.session) == NATION and filled(read.session, [SCREENERS], read.now)
    return SCREENERS if is_online else drafters_of(document)


def lock_for_screening(uow: UnitOfWork, document_id: int) -> Document:
    """Check the actor's permission and lock the plan."""
    document = uow.session.get_one(Document, document_id, with_for_update={"key_share": True}, populate_existing=True)
    position = recorder_of(uow, document)
    Authority(Directory()).check_position(uow.session, "record_screening", uow.actor, uow.now, position=position)
    return document


def record_results(
    uow: UnitOfWork, document_id: int, results: Mapping[str, Result], *, source: str,
    edition: int | None = None, revision: int | None = None,
) -> int:  # fmt: skip
    """Append the results that differ from the present ones, and return their number.

    `edition` and `revision` say what the user saw. A result that a colleague has changed since then is refused.
    """
    session, document = uow.session, lock_for_screening(uow, document_id)
    submission = get_submission(session, document, edition)
    present = results_in(session, submission.edition)
    seen = present if revision is None else results_in(session, submission.edition, revision)
    changes = {uid: one for uid, one in results.items() if one != present.get(uid, NO_RESULT)}
    problems = {
        uid: found for uid, one in changes.items() if (found := problem_of(submission.activities.get(uid), one))
    }
    problems |= {uid: Problem.CHANGED for uid in changes if seen.get(uid) != present.get(uid)}
    if problems:
        raise InvalidResults(problems)
    if not changes:
        return 0
    if len(source) > LONGEST_SOURCE or not (source.strip() or recorder_of(uow, document) == SCREENERS):
        raise SourceMissing(field="source")
    session.add_all(
        ScreeningEntry(
            edition_id=submission.edition.id, activity=uid, outcome=one.outcome, satang=one.satang, reason=one.reason,
            source=source, actor=uow.actor.id, capacity=uow.actor.capacity, at=uow.now,
        )
        for uid, one in changes.items()
    )  # fmt: skip
    session.flush()
    if year := session.scalar(select(BudgetYear.id).filter_by(document_id=document.id)):
        supported = {uid: (Outcome(one.outcome), one.satang) if one.outcome else None for uid, one in changes.items()}
        set_screening(uow, year, supported, on=day_of(uow.now))
    return len(changes)
