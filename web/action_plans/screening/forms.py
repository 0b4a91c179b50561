"""Reads the screening grid. Only the rows that the user has edited count, so colleagues can work at once."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final, NamedTuple

from flask_babel import gettext as _

from web.action_plans.screening.words import PROBLEMS
from web.task_forms.values import clean_text
from workflows.action_plans.screening.errors import Problem
from workflows.action_plans.screening.results import NO_RESULT, OUTCOMES, UNSUPPORTED, Result, as_requested, problem_of
from workflows.action_plans.screening.submission import RequestedActivity, Submission
from workflows.core.money import format_baht
from workflows.lists.values.amounts import read_number, typed_money

_CELL_OF: Final = {
    Problem.AMOUNT: "amount",
    Problem.TOO_MUCH: "amount",
    Problem.UNSUPPORTED_AMOUNT: "amount",
    Problem.REASON: "reason",
}


class Cells(NamedTuple):
    """The inputs of one activity. An empty amount means "as requested"."""

    outcome: str
    amount: str
    reason: str


def cells_of(activity: RequestedActivity, results: Mapping[str, Result]) -> Cells:
    """Return the inputs for an activity's stored result."""
    result = results.get(activity.uid, NO_RESULT)
    return Cells(
        result.outcome, "" if result.satang in (0, activity.satang) else format_baht(result.satang), result.reason
    )


class GridForm:
    """A submitted grid. An activity's own row overrides its project's row, which overrides the range of ranks."""

    def __init__(self, submission: Submission, shown: Mapping[str, Result], form: Mapping[str, str]) -> None:
        self._form, self._shown = form, shown
        self.edited: dict[str, Cells] = {}
        self.results: dict[str, Result] = {}
        self.errors: dict[str, str] = {}
        """The messages by the name of their input."""
        ranks = self._ranks(max((one.rank or 0 for one in submission.projects), default=0))
        for project in submission.projects:
            for activity in project.activities:
                in_range = (project.rank or 0) in ranks and ("replace" in form or activity.uid not in shown)
                outcome = self._text(f"outcome-{project.uid}") or (self._text("range") if in_range else "")
                self._read(activity, outcome, self._text(f"reason-{project.uid}"))

    def mark(self, problems: Mapping[str, Problem]) -> None:
        """Put each problem at its cell."""
        self.errors |= {f"{_CELL_OF.get(one, 'outcome')}-{uid}": str(PROBLEMS[one]) for uid, one in problems.items()}

    def _text(self, name: str, default: str = "") -> str:
        return clean_text(self._form.get(name, default))

    def _ranks(self, most: int) -> range:
        if not self._text("last"):
            return range(0)
        first, last = (read_number(self._text(name)) or 0 for name in ("first", "last"))
        if 1 <= first <= last <= most and not (first % 1 or last % 1) and self._text("range") in OUTCOMES:
            return range(int(first), int(last) + 1)
        self.errors["last"] = _("Enter ranks from 1 to %(most)s, the smaller number first.", most=most)
        return range(0)

    def _read(self, activity: RequestedActivity, shared_outcome: str, shared_reason: str) -> None:
        before = Cells(*map(clean_text, cells_of(activity, self._shown)))
        typed = Cells(*(self._text(f"{name}-{activity.uid}", value) for name, value in before._asdict().items()))
        if typed != before:
            self.edited[activity.uid] = typed
        elif not (shared_outcome or shared_reason):
            return
        outcome = typed.outcome if typed.outcome != before.outcome else shared_outcome or typed.outcome
        reason = typed.reason if typed.reason != before.reason else shared_reason or (typed.reason if outcome else "")
        result = as_requested(activity, outcome, reason)
        if typed.amount and (typed.amount != before.amount or outcome not in ("", UNSUPPORTED)):
            satang = typed_money(typed.amount)
            result = Result(outcome, -1 if satang is None else satang, reason)
        self.results[activity.uid] = result
        if problem := problem_of(activity, result):
            self.mark({activity.uid: problem})
