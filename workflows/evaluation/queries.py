"""Reads evaluations. Whoever reads a unit's ledger may read them, which callers check."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable

from sqlalchemy import select
from sqlalchemy.orm import Session, contains_eager

from workflows.evaluation.figures import OVERALL, Figures, IssueResult
from workflows.evaluation.gathering import gather, with_checks
from workflows.evaluation.models import Evaluation, Note
from workflows.evaluation.scopes import Scope
from workflows.payloads import load_payload


def find_evaluation(session: Session, scope: Scope) -> Evaluation | None:
    """Return the stored evaluation, if anyone has written in it."""
    return session.scalar(select(Evaluation).filter_by(unit=scope.unit, first_year=scope.first, last_year=scope.last))


def figures_of(session: Session, scope: Scope, today: dt.date, *, latest: bool = False) -> Figures:
    """Return the frozen figures, or else the current ones. With `latest`, frozen interim figures do not count."""
    evaluation = find_evaluation(session, scope)
    if evaluation and evaluation.concluded_on and (scope.is_over(evaluation.concluded_on) or not latest):
        return with_checks(session, load_payload(evaluation.figures or "", Figures), today)
    figures = gather(session, scope, today)
    judged = {
        one.about: one.about_name
        for one in notes_of(session, scope)
        if one.text and not one.is_lesson and one.evaluation is evaluation
    }
    # A judgement stays visible when its issue gets another key or disappears, as after a plan is registered.
    unjudged = {one.name: one for one in figures.issues if one.key not in judged}
    for key in sorted(judged.keys() - {OVERALL, *(one.key for one in figures.issues)}):
        if namesake := unjudged.pop(judged[key], None):
            namesake.key = key
        else:
            figures.issues.append(IssueResult(key, judged[key]))
    return figures


def judgements_by_issue(notes: Iterable[Note], figures: Figures) -> dict[str, list[Note]]:
    """Group judgements by issue. One whose issue has neither a known key nor a known name goes under `OVERALL`."""
    keys, by_name = {OVERALL, *(one.key for one in figures.issues)}, {one.name: one.key for one in figures.issues}
    found: dict[str, list[Note]] = {key: [] for key in keys}
    for one in sorted(notes, key=lambda one: (one.evaluation.first_year, -one.evaluation.last_year)):
        if one.text and not one.is_lesson:
            found[one.about if one.about in keys else by_name.get(one.about_name, OVERALL)].append(one)
    return found


def notes_of(session: Session, scope: Scope) -> list[Note]:
    """Return the judgements and lessons of an evaluation, and for a plan also those of its years."""
    wanted = select(Note).join(Evaluation).options(contains_eager(Note.evaluation)).order_by(Note.id)
    within = (Evaluation.first_year >= scope.first) & (Evaluation.last_year <= scope.last)
    return list(session.scalars(wanted.where(Evaluation.unit == scope.unit, within)))
