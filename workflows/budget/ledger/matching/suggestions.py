"""Suggests the activities that a line of the national budget pays for.

A suggestion's score is the similarity of the names plus a weight for each other piece of evidence. Nothing here is
stored until a person confirms it.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import cached_property
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances.letters import amounts_by_activity
from saanphaen.workflows.budget.ledger.balances.loading import load_budgets
from saanphaen.workflows.budget.ledger.lines import AssignedLine
from saanphaen.workflows.budget.ledger.matching.similarity import ComparableName, TermIndex
from saanphaen.workflows.budget.ledger.models import StatementLine, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.states import Expense, ProjectState, ScreeningOutcome, StatementKind
from saanphaen.workflows.core.money import MILLION_BAHT
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.imports.readers.budget_names import folded

# These patterns match "unit price below N million", types of operating cost, and the administration budget. Their words
# look misspelled because they match text that `folded` has normalised.
_BUNDLE: Final = re.compile(r"ตอหนวยตากวา(\d{1,3})ลาน")
_POOLED: Final = re.compile("วัสดุ|คา(?:วัสดุ|ตอบแทน|ใชสอย|จางเหมา|เบิยเลิยง|เชา|สาธารณุปโภค|โฆษณา|รับรอง|ใชจายในการสัมมนา)")
_ADMINISTRATION: Final = re.compile("บริหารงาน(?:กลุม)?จังหวัดแบบบุรณาการ")
_WEIGHTS: Final = {"code": 2.0, "administration": 1.0, "number": 0.2, "place": 0.15, "amount": 0.2}
_MIN_LIKENESS = 0.25
_MIN_SUGGESTION_SCORE = 0.45
_MIN_CLEAR_SCORE = 0.9
_MIN_SCORE_LEAD = 0.15
_MAX_SUGGESTIONS: Final = 3


class LineKind(StrEnum):
    """How a line relates to activities."""

    NAMED = "named"
    BUNDLE = "bundle"  # small works that the budget does not name
    POOLED = "pooled"  # one type of operating cost of several activities


def classify_line(line: StatementLine) -> LineKind:
    """Classify a line by its wording."""
    text = folded(line.text)
    if _BUNDLE.search(text):
        return LineKind.BUNDLE
    return LineKind.POOLED if _POOLED.match(text) and line.expense != Expense.CAPITAL else LineKind.NAMED


def price_limit(line: StatementLine) -> int | None:
    """Return the limit in satang on each item of a bundle, or None if the line is not a bundle."""
    limit = _BUNDLE.search(folded(line.text))
    return int(limit[1]) * MILLION_BAHT if limit else None


@dataclass(eq=False)
class MatchTarget:
    """An activity that lines can be matched with, and the satang that the statement already assigns to it."""

    activity: YearActivity
    project: YearProject
    assigned_satang: int = 0
    is_only_activity: bool = False  # Whether this is the project's only activity.
    registered_satang: int = 0  # Its amount in the list from which a running year was registered.

    @property
    def expected(self) -> int | None:
        """The registered amount, or else the supported or the requested one."""
        return self.registered_satang or self.activity.supported or self.activity.requested

    @property
    def open(self) -> int:
        """The part of the expected amount that no line covers yet."""
        return max(0, (self.expected or 0) - self.assigned_satang)

    @property
    def is_planned(self) -> bool:
        """Whether the budget should fund the activity: it is active, and is supported (Y1) or not yet screened."""
        return self.activity.state == ProjectState.ACTIVE and self.activity.outcome in (None, ScreeningOutcome.Y1)

    @cached_property
    def names(self) -> list[ComparableName]:
        """The names under which a budget may list the activity."""
        place = thai_area_name(self.project.district)
        texts = dict.fromkeys([self.activity.name, *([self.project.name] if self.is_only_activity else [])])
        return [ComparableName(text, place) for text in texts]


@dataclass(frozen=True, slots=True)
class Suggestion:
    """An activity and the evidence for it: `code`, `administration`, `number`, `place`, `amount` or `text`."""

    target: MatchTarget
    score: float
    reasons: Sequence[str]


def load_match_targets(session: Session, year_id: int, lines: Sequence[AssignedLine]) -> list[MatchTarget]:
    """Return the activities that are in force or have a share, in rank order."""
    assigned = Counter[int]()
    for line in lines:
        assigned.update(line.shares)
    query = select(YearActivity, YearProject).join(YearProject).where(YearActivity.year_id == year_id)
    rows = session.execute(query.order_by(YearProject.rank.nulls_last(), YearProject.id, YearActivity.position))
    activities = [
        (activity, project)
        for activity, project in rows
        if activity.state == ProjectState.ACTIVE or activity.id in assigned
    ]
    sizes = Counter(project.id for _activity, project in activities)
    registered = amounts_by_activity(load_budgets(session, [year_id])[year_id].lines.get(StatementKind.REGISTERED, ()))
    return [
        MatchTarget(activity, project, assigned[activity.id], sizes[project.id] == 1, registered[activity.id])
        for activity, project in activities
    ]


class ActivityMatcher:
    """Compares each line with a bounded number of activities."""

    def __init__(self, targets: Sequence[MatchTarget]) -> None:
        self._targets = [target for target in targets if target.activity.state == ProjectState.ACTIVE]
        self._index = TermIndex([set[str]().union(*(name.terms for name in target.names)) for target in self._targets])
        self._exact: defaultdict[tuple[str, object], list[MatchTarget]] = defaultdict(list)
        self._suggestion_cache: dict[int, list[Suggestion]] = {}
        for target in self._targets:
            for key in _target_keys(target):
                self._exact[key].append(target)

    def suggest(self, line: StatementLine) -> list[Suggestion]:
        """Return the likely activities, best first."""
        if line.id not in self._suggestion_cache:
            name = ComparableName(line.text)
            keys: set[tuple[str, object]] = {("code", line.code), ("amount", line.amount)}
            keys.add(("administration", bool(_ADMINISTRATION.search(name.key))))
            candidates = [self._targets[position] for position in self._index.candidates(name.terms)]
            candidates += [target for key in sorted(keys) for target in self._exact.get(key, [])[:10]]
            scored = sorted(
                (_score(name, keys, target) for target in dict.fromkeys(candidates)),
                key=lambda suggestion: -suggestion.score,
            )
            self._suggestion_cache[line.id] = [
                suggestion for suggestion in scored if suggestion.score >= _MIN_SUGGESTION_SCORE
            ][:_MAX_SUGGESTIONS]
        return self._suggestion_cache[line.id]

    def unambiguous_matches(self, lines: Sequence[AssignedLine]) -> dict[int, MatchTarget]:
        """Return the unambiguous matches by line id.

        A match is unambiguous if it scores well above the line's next activity and above the activity's next line.
        """
        claims: defaultdict[MatchTarget, list[tuple[float, int]]] = defaultdict(list)
        confident_line_ids = set()
        for assigned in lines:
            if assigned.shares or not assigned.remainder or not (suggestions := self.suggest(assigned.line)):
                continue
            best = suggestions[0]
            second_score = suggestions[1].score if suggestions[1:] else 0
            claims[best.target].append((best.score, assigned.line.id))
            is_named = classify_line(assigned.line) is LineKind.NAMED or "code" in best.reasons
            is_untouched = not assigned.version and not assigned.previous and not best.target.assigned_satang
            if is_named and is_untouched and best.score >= max(_MIN_CLEAR_SCORE, second_score + _MIN_SCORE_LEAD):
                confident_line_ids.add(assigned.line.id)
        matches = {}
        for target, claimed in claims.items():
            # (0, 0) serves as the rival if only one line claims the activity.
            (score, line_id), (rival_score, _id) = sorted([*claimed, (0, 0)], reverse=True)[:2]
            if line_id in confident_line_ids and score >= rival_score + _MIN_SCORE_LEAD:
                matches[line_id] = target
        return matches


def _target_keys(target: MatchTarget) -> set[tuple[str, object]]:
    """Return the codes, amounts and administration flag on which a line can match an activity exactly."""
    project = target.project
    activity = target.activity
    keys: list[tuple[str, object]] = [("code", code) for code in (project.code, *project.codes.values())]
    keys += [("amount", activity.requested), ("amount", activity.supported), ("administration", project.administration)]
    return {key for key in keys if key[1]}


def _score(name: ComparableName, keys: set[tuple[str, object]], target: MatchTarget) -> Suggestion:
    other = max(target.names, key=name.likeness)
    likeness = name.likeness(other)
    evidence = {kind for kind, _value in keys & _target_keys(target)}
    is_other_work = name.key != other.key and any(map(name.contradicts, target.names))
    if evidence <= {"amount"} and (likeness < _MIN_LIKENESS or is_other_work):
        return Suggestion(target, 0, ())
    evidence |= name.shared_landmark_kinds(other)
    reasons = [reason for reason in _WEIGHTS if reason in evidence]
    score = likeness + sum(_WEIGHTS[reason] for reason in reasons) + (_MIN_SCORE_LEAD if name.key == other.key else 0)
    return Suggestion(target, score, [*reasons, *(["text"] if likeness >= _MIN_LIKENESS else [])])
