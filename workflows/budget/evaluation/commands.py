"""The commands with which a unit's planners write, conclude and reopen its evaluations.

An evaluation reviews one fiscal year or one plan period. Its notes are judgements, which assess a development issue,
and lessons for the next plan. Concluding it freezes its figures.
"""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Final

from sqlalchemy import select

from saanphaen import engine
from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.evaluation.errors import EvaluationChanged, EvaluationConcluded, InvalidText
from saanphaen.workflows.budget.evaluation.figures import OVERALL
from saanphaen.workflows.budget.evaluation.models import Evaluation, EvaluationNote, RevisedRow
from saanphaen.workflows.budget.evaluation.queries import evaluation_figures, find_evaluation
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope, budget_years_in_scope, evaluation_scopes
from saanphaen.workflows.budget.ledger.command_support import MAX_TEXT
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound
from saanphaen.workflows.budget.ledger.follow_up import (
    EVALUATE,
    EVALUATE_AGAIN,
    REENTRY,
    YEAR,
    ask_again,
    close_reentries,
    lock_reentries,
    lock_year_process,
)
from saanphaen.workflows.budget.ledger.models import BudgetYear, ReentryRequest
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.database.payloads import dump_payload
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.processes.bindings.binding import ActionEffects


def save_judgement(uow: Context, scope: EvaluationScope, issue: str, text: str) -> bool:
    """Save the judgement of an issue, or the `OVERALL` one. An empty text removes it.

    Return whether anything changed.
    """
    return _save_note(uow, scope, EvaluationNote(is_lesson=False, key=issue, about=issue, text=text)) is not None


def save_lesson(uow: Context, scope: EvaluationScope, key: str, about: str, text: str) -> int | None:
    """Add or change a lesson and return its id, or None if nothing changed. An empty text removes it.

    The caller chooses a new lesson's key, so that one form serves to add it and to correct it.
    """
    if not re.fullmatch(r"[\w-]{1,64}", key):
        raise EvaluationChanged
    return _save_note(uow, scope, EvaluationNote(is_lesson=True, key=key, about=about, text=text))


def lock_note(uow: Context, scope: EvaluationScope, key: str, *, is_lesson: bool) -> EvaluationNote | None:
    """Lock the evaluation, and return a judgement or lesson if it exists."""
    evaluation = _authorize_and_lock(uow, scope)
    return uow.session.scalar(
        select(EvaluationNote).filter_by(evaluation_id=evaluation.id, is_lesson=is_lesson, key=key)
    )


def conclude_evaluation(uow: UnitOfWork, scope: EvaluationScope) -> bool:
    """Freeze today's figures and the texts, and close the year's task if it is open.

    Return False if the evaluation was already concluded after its period had ended.
    """
    years = _lock_year_processes(uow, scope)
    is_concluded = _freeze_figures(uow, scope, _authorize_and_lock(uow, scope))
    with uow.as_system():
        for year in years:
            if YEAR.open_task(uow, year, EVALUATE):
                uow.messages.correlate("year-evaluated", f"budget-{year.id}")
    for year in years:
        close_reentries(uow, year, {EVALUATE.name})
    return is_concluded


def reopen_evaluation(uow: UnitOfWork, scope: EvaluationScope, reason: str = "") -> bool:
    """Discard the frozen figures and allow changes again. A year that is over gets its task back.

    Return False if the evaluation is not concluded.
    """
    years = _lock_year_processes(uow, scope)
    evaluation = _authorize_and_lock(uow, scope)
    if evaluation.concluded_on is None:
        return False
    if scope.is_over(evaluation.concluded_on):
        for year in years:
            ask_again(uow, year, EVALUATE)
    evaluation.concluded_on = evaluation.figures = None
    save_revision(uow, evaluation)
    note_withdrawal(uow, "evaluation", evaluation.id, reason)
    return True


def _lock_year_processes(uow: UnitOfWork, scope: EvaluationScope) -> list[BudgetYear]:
    """Lock the process of the evaluated year, and return the year. A plan's evaluation has none."""
    years = list(budget_years_in_scope(uow.session, scope)) if scope.is_year else []
    for year in years:
        lock_year_process(uow, year.id)
        lock_reentries(uow, year, EVALUATE)
    return years


def _conclude_with_task(acting: ActorContext, year: BudgetYear, _event: engine.events.TaskCompleted) -> None:
    scope = EvaluationScope(year.unit, year.fiscal_year, year.fiscal_year)
    _freeze_figures(acting, scope, _lock_evaluation(acting, scope))


def _conclude_again(acting: ActorContext, request: ReentryRequest, event: engine.events.TaskCompleted) -> None:
    _conclude_with_task(acting, acting.session.get_one(BudgetYear, request.year_id), event)


# Completing the evaluation task of the budget year's process also concludes the evaluation.
YEAR_EVALUATION: Final = replace(YEAR, effects={EVALUATE: ActionEffects(completed=_conclude_with_task)})
REPEATED_EVALUATION: Final = replace(REENTRY, effects={EVALUATE_AGAIN: ActionEffects(completed=_conclude_again)})


def save_revision(uow: Context, row: RevisedRow) -> None:
    """Save a row with the next revision number, and record the actor as its author."""
    row.revision = (row.revision or 0) + 1
    row.recorded_by = uow.actor.id
    row.capacity = uow.actor.capacity or ""
    row.recorded_at = uow.now
    uow.session.add(row)
    uow.session.flush()


def validate_text(text: str, field: str, *, required: bool) -> str:
    """Return a tidied text, or raise `InvalidText`."""
    text = "\n".join(text.replace("\0", "").splitlines()).strip()
    if len(text) > MAX_TEXT or (required and not text):
        raise InvalidText(field=field)
    return text


def _save_note(uow: Context, scope: EvaluationScope, new_note: EvaluationNote) -> int | None:
    evaluation = _authorize_and_lock(uow, scope)
    if evaluation.concluded_on:
        raise EvaluationConcluded
    old_note = uow.session.scalar(
        select(EvaluationNote).filter_by(evaluation_id=evaluation.id, is_lesson=new_note.is_lesson, key=new_note.key)
    )
    text = validate_text(new_note.text, "text", required=old_note is None)
    if old_note and (old_note.text, old_note.about) == (text, new_note.about):
        return None
    name = old_note.about_name if old_note and old_note.about == new_note.about else _subject_name(uow, scope, new_note)
    note = old_note or new_note
    note.evaluation_id = evaluation.id
    note.about = new_note.about
    note.about_name = name
    note.text = text
    save_revision(uow, note)
    return note.id


def _subject_name(uow: Context, scope: EvaluationScope, note: EvaluationNote) -> str:
    """Return the name of the issue, indicator or project that a note is about."""
    if note.about == OVERALL:
        return ""
    figures = evaluation_figures(uow.session, scope, day_of(uow.now))
    names = {issue.key: issue.name for issue in figures.issues}
    if note.is_lesson:
        names |= {indicator.key: indicator.name for indicator in figures.indicators} | {
            project.key: project.name for project in figures.projects
        }
    if note.about not in names:
        raise EvaluationChanged
    return names[note.about]


def _freeze_figures(uow: Context, scope: EvaluationScope, evaluation: Evaluation) -> bool:
    """Store today's figures, unless the evaluation was already concluded after its period had ended."""
    is_open = evaluation.concluded_on is None or not scope.is_over(evaluation.concluded_on)
    if is_open:
        evaluation.figures = dump_payload(evaluation_figures(uow.session, scope, day_of(uow.now), ignore_interim=True))
        evaluation.concluded_on = day_of(uow.now)
        save_revision(uow, evaluation)
    return is_open


def _authorize_and_lock(uow: Context, scope: EvaluationScope) -> Evaluation:
    budget_access_of(uow).require_write(scope.unit)
    if scope not in evaluation_scopes(uow.session, scope.unit):
        raise BudgetNotFound
    return _lock_evaluation(uow, scope)


def _lock_evaluation(uow: Context, scope: EvaluationScope) -> Evaluation:
    """Return the evaluation, creating it if necessary.

    The lock is taken on the unit's row, because the evaluation's row may not exist yet.
    """
    uow.session.get_one(Unit, scope.unit, with_for_update={"key_share": True})
    if (evaluation := find_evaluation(uow.session, scope)) is None:
        evaluation = Evaluation(unit=scope.unit, first_year=scope.first, last_year=scope.last)
        save_revision(uow, evaluation)
    return evaluation
