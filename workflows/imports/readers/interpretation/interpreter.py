"""Collects the interpretation during one pass over a file, and applies the user's choices."""

from __future__ import annotations

from dataclasses import replace

from workflows.imports.readers.findings import Place
from workflows.imports.readers.interpretation.choices import Aspect, Choice, Choices, Origin, chosen
from workflows.imports.readers.interpretation.model import (
    Check,
    Interpretation,
    Outcome,
    Question,
    RowRole,
    TableLayout,
)


class Interpreter:
    """A reader proposes every choice here and uses only the value that it gets back."""

    def __init__(self, choices: Choices | None = None) -> None:
        self.given: Choices = choices or {}
        self.tables: list[TableLayout] = []
        self.roles: dict[Place, RowRole] = {}
        self.checks: list[Check] = []
        self.unrecognised: list[Question] = []
        """Questions about tables with unknown headings. They are asked only if such a table is needed."""
        self._choices: dict[str, Choice] = {}
        self._questions: dict[str, Question] = {}

    def decide(self, proposal: Choice) -> Choice:
        """Record a proposal and return it, with the user's value if there is one."""
        value = chosen(self.given, proposal.aspect, proposal.subject, proposal.sheet)
        choice = proposal if value is None else replace(proposal, value=value, origin=Origin.USER)
        if not choice.options and choice.key in self._choices:
            choice = replace(choice, options=self._choices[choice.key].options)
        self._choices[choice.key] = choice
        return choice

    def ask(self, proposal: Choice, reason: str, **facts: str) -> Choice:
        """Decide a doubtful proposal. It becomes a question unless the user has already chosen."""
        choice = self.decide(proposal)
        if choice.origin is not Origin.USER:
            self.add_question(Question(choice=choice, reason=reason, facts=facts))
        return choice

    def add_question(self, question: Question) -> None:
        """Record a question, unless its choice already has one."""
        self._questions.setdefault(question.choice.key, question)

    def chosen_role(self, place: Place) -> RowRole | None:
        """Return the role that the user has given a row."""
        value = chosen(self.given, Aspect.ROW, str(place.row), place.sheet) if self.given else None
        return RowRole(value) if value else None

    def result(self, outcome: Outcome) -> Interpretation:
        """Return the collected interpretation."""
        return Interpretation(
            tables=[
                replace(
                    table,
                    columns={column: self._choices.get(choice.key, choice) for column, choice in table.columns.items()},
                )
                for table in self.tables
            ],
            choices=list(self._choices.values()),
            roles=self.roles,
            checks=self.checks,
            questions=list(self._questions.values()),
            outcome=outcome,
        )
