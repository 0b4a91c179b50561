"""Collects the interpretation during one pass over a file, and applies the user's choices."""

from __future__ import annotations

from dataclasses import replace

from workflows.lists.findings import Place
from workflows.lists.interpretation.choices import Choice, Choices, Origin, chosen
from workflows.lists.interpretation.model import Check, Interpretation, Outcome, Question, RowRole, TableLayout


class Interpreter:
    """A reader proposes every choice here and uses only the value that it gets back."""

    def __init__(self, choices: Choices | None = None) -> None:
        self.given: Choices = choices or {}
        self.tables: list[TableLayout] = []
        self.roles: dict[Place, RowRole] = {}
        self.checks: list[Check] = []
        self._choices: dict[str, Choice] = {}
        self._questions: dict[str, Question] = {}

    def decide(self, proposal: Choice) -> Choice:
        """Record a proposal and return it, with the user's value if there is one."""
        value = chosen(self.given, proposal.aspect, proposal.subject, proposal.sheet)
        choice = proposal if value is None else replace(proposal, value=value, origin=Origin.USER)
        self._choices[choice.key] = choice
        return choice

    def ask(self, proposal: Choice, reason: str, **facts: str) -> Choice:
        """Decide a doubtful proposal. It becomes a question unless the user has already chosen."""
        choice = self.decide(proposal)
        if choice.origin is not Origin.USER:
            self._questions.setdefault(choice.key, Question(choice=choice, reason=reason, facts=facts))
        return choice

    def result(self, outcome: Outcome) -> Interpretation:
        """Return what has been collected."""
        return Interpretation(
            tables=self.tables,
            choices=list(self._choices.values()),
            roles=self.roles,
            checks=self.checks,
            questions=list(self._questions.values()),
            outcome=outcome,
        )
