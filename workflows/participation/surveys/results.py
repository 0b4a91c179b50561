"""Calculates a survey's results, for either the public's or the invited stakeholders' replies.

The two are never added together.

A district or a sector is shown only if that does not reveal the answers of a small group.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from decimal import ROUND_HALF_UP, Decimal
from itertools import combinations
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply
from saanphaen.workflows.participation.surveys.queries import is_counted_reply
from saanphaen.workflows.participation.surveys.questions import OTHER, QuestionKind, SurveyQuestion
from saanphaen.workflows.participation.surveys.scales import Scores

Sizes = Mapping[tuple[str, str], int]
"""The number of answers by district and sector. An empty code means "not stated"."""


@dataclass(frozen=True, slots=True)
class Tally:
    """The counts of one group's answers to one question."""

    question: SurveyQuestion
    answered: int
    counts: Mapping[int, int]

    def percent(self, option: int) -> Decimal:
        """Return an option's share of those who answered the question."""
        return (Decimal(100 * self.counts[option]) / self.answered).quantize(Decimal("0.1"), ROUND_HALF_UP)

    @property
    def ranked(self) -> list[int]:
        """The options from the most chosen down, or a rating's from the highest score down. "Other" comes last."""
        weights = self._scores if self.question.kind is QuestionKind.RATING else self.counts
        listed = range(1, len(self.question.options) + 1)
        return sorted(listed, key=lambda option: -weights.get(option, -1)) + ([OTHER] if self.counts[OTHER] else [])

    @property
    def rated(self) -> int:
        """The number of a rating's answers that have a score."""
        return sum(self.counts[option] for option in self._scores)

    @property
    def unrated(self) -> int:
        """The number of a rating's answers that have no score, such as "don't know" and "other"."""
        return self.answered - self.rated if self.question.kind is QuestionKind.RATING else 0

    @property
    def average(self) -> Decimal | None:
        """The mean of the answers that have a score. There is none while the scores await a planner's confirmation."""
        if self.question.former_scores or not self.rated:
            return None
        points = sum(score * self.counts[option] for option, score in self._scores.items())
        return (Decimal(points) / self.rated).quantize(Decimal("0.01"), ROUND_HALF_UP)

    @property
    def average_in_thai(self) -> str:
        """The average for the plan and its reports, with the answers that it leaves out. It is empty without one."""
        if self.average is None:
            return ""
        unrated = f" ไม่รวมคำตอบที่ไม่มีคะแนน {self.unrated:,} คน" if self.unrated else ""
        return f"คะแนนเฉลี่ย {self.average} จาก {self.question.top_score}{unrated}"

    def scored_with(self, scores: Scores) -> Tally:
        """Return the same counts as if these scores were confirmed."""
        return replace(self, question=replace(self.question, scores=scores, former_scores=()))

    @property
    def _scores(self) -> dict[int, int]:
        return {option: score for option, score in enumerate(self.question.scores, 1) if score is not None}


class SurveyBreakdown(NamedTuple):
    """Tallies by code. The empty code holds the hidden groups and the replies that state none."""

    districts: dict[str, Tally]
    sectors: dict[str, Tally]


class SurveyResults:
    """A survey's results, counted in one query. It returns only tallies that are safe to show."""

    def __init__(self, session: Session, survey: Survey, *, invited: bool) -> None:
        query = select(
            SurveyReply.district, SurveyReply.sector, func.count(), func.aggregate_strings(SurveyReply.choices, " ")
        )
        rows = session.execute(
            query.where(is_counted_reply(survey, invited=invited)).group_by(SurveyReply.district, SurveyReply.sector)
        ).all()
        self.invited = invited
        self.questions = survey.questions
        self._smallest = survey.smallest_group
        self.replies: int = sum(row[2] for row in rows)
        # Each cell counts tokens: "3" for an answer to question 3, and "3.1" for its first option.
        self._cells = {(district, sector): Counter(choices.split()) for district, sector, _size, choices in rows}

    def total(self, question: SurveyQuestion) -> Tally | None:
        """Return how everybody answered, or None if too few did."""
        tally = _tally(question, self._cells.values())
        return tally if tally.answered >= self._smallest else None

    def breakdown(self, question: SurveyQuestion) -> SurveyBreakdown:
        """Return the tallies by district and by sector. A table in which no group can be shown is empty."""
        sizes = {cell: size for cell, counts in self._cells.items() if (size := counts[str(question.key)])}
        tables = []
        for axis, visible_codes in enumerate(visible_groups(sizes, self._smallest)):
            groups = defaultdict(list)
            if visible_codes:
                for cell in sizes:
                    groups[cell[axis] if cell[axis] in visible_codes else ""].append(self._cells[cell])
            tables.append(
                {code: _tally(question, groups[code]) for code in (*sorted(visible_codes), "") if code in groups}
            )
        return SurveyBreakdown(*tables)


def _tally(question: SurveyQuestion, cells: Collection[Counter[str]]) -> Tally:
    tokens = [str(question.key), *(f"{question.key}.{option}" for option in range(len(question.options) + 1))]
    answered, *counts = (sum(cell.get(token, 0) for cell in cells) for token in tokens)
    return Tally(question, answered, dict(enumerate(counts)))


def visible_groups(sizes: Sizes, smallest: int) -> tuple[list[str], list[str]]:
    """Return the districts and the sectors that get their own row. All others share one row in each table."""
    districts = _large_groups(sizes, 0, smallest)
    sectors = _large_groups(sizes, 1, smallest)
    while sectors and _tables_reveal(sizes, districts, sectors, smallest):
        sectors.pop()
    return districts, sectors


def _large_groups(sizes: Sizes, axis: int, smallest: int) -> list[str]:
    """Return groups from the largest down, leaving a remainder that is either empty or large enough."""
    totals = Counter[str]()
    for cell, size in sorted(sizes.items()):
        totals[cell[axis]] += size
    visible_codes = [code for code, size in totals.most_common() if code and size >= smallest]
    remainder = totals.total() - sum(totals[code] for code in visible_codes)
    return visible_codes[:-1] if 0 < remainder < smallest else visible_codes


def _tables_reveal(sizes: Sizes, districts: list[str], sectors: list[str], smallest: int) -> bool:
    """Return whether some district rows and some sector rows cover the same people except for a few.

    Subtracting those rows would then reveal the answers of the few.
    """
    rows: dict[str, Counter[str]] = defaultdict(Counter)
    for (district, sector), size in sizes.items():
        rows[district if district in districts else ""][sector] += size
    for count in range(1, len(sectors) + 1):
        for chosen in combinations(sectors, count):
            inside = ((sum(row[sector] for sector in chosen), row.total()) for row in rows.values())
            if 0 < sum(min(size, total - size) for size, total in inside) < smallest:
                return True
    return False
