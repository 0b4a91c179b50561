"""Records how an imported file is read during one pass, and applies the user's corrections.

A choice is one decision, such as the meaning of a column. A doubtful choice becomes a question that the user must
answer. A check compares a total or count in the file with the rows that were read.
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import replace

from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import (
    CONTINUED_ROW,
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    get_chosen_value,
)
from saanphaen.workflows.imports.readers.interpretation.clues import CLUES_DIFFER, Clue, join_quotes, quote_clues
from saanphaen.workflows.imports.readers.interpretation.model import (
    Check,
    FoundTable,
    Interpretation,
    InterpretationOutcome,
    InterpretationQuestion,
    OwnerGroup,
    RowRole,
    StatedDate,
    TableLayout,
)
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetTable


class Interpreter:
    """A reader proposes every choice here and uses only the value that it gets back."""

    def __init__(self, choices: Choices | None = None) -> None:
        self.user_choices: Choices = choices or {}
        self.tables: list[TableLayout] = []
        self.table_cells: list[SheetTable] = []
        """The headings and rows of each of the `tables`."""
        self.dismissed_columns: set[str] = set()
        """The keys of the columns that the reader understands and leaves out, such as an earlier month's payments."""
        self.scales: dict[str, int] = {}
        """The unit of each column of money in baht, by its key. A column with several units has the smallest."""
        self.possible_subtotals: set[RowLocation] = set()
        """The rows of which the user is asked whether they add up others."""
        self.roles: dict[RowLocation, RowRole] = {}
        self.checks: list[Check] = []
        self.dates: list[StatedDate] = []
        self.owner_groups: dict[tuple[str | None, str], OwnerGroup] = {}  # by sheet and key
        self.alternating_columns: list[tuple[CellRef, CellRef]] = []
        self.listed_owners: set[str] = set()
        self.unknown_table_questions: list[InterpretationQuestion] = []
        """Questions about tables with unknown headings. They are asked only if such a table is needed."""
        self.found_tables: list[FoundTable] = []
        """The first table of each sheet, for the refusal of a file that gives no records."""
        self._choices: dict[str, InterpretationChoice] = {}
        self._questions: dict[str, InterpretationQuestion] = {}
        self._first_choice_by_cause: dict[Hashable, InterpretationChoice] = {}
        self._quotes: dict[str, dict[tuple[str | None, str], None]] = {}  # by question, each with its sheet

    def decide(self, proposal: InterpretationChoice) -> InterpretationChoice:
        """Record a proposal and return it, with the user's value if there is one."""
        value = get_chosen_value(self.user_choices, proposal.aspect, proposal.subject, proposal.sheet)
        choice = proposal if value is None else replace(proposal, value=value, origin=ChoiceOrigin.USER)
        if not choice.options and choice.key in self._choices:
            choice = replace(choice, options=self._choices[choice.key].options)
        self._choices[choice.key] = choice
        return choice

    def ask(self, proposal: InterpretationChoice, reason: str, **facts: str) -> InterpretationChoice:
        """Decide a doubtful proposal. It becomes a question unless the user has already chosen."""
        choice = self.decide(proposal)
        if choice.origin is not ChoiceOrigin.USER:
            self.add_question(InterpretationQuestion(choice=choice, reason=reason, facts=facts))
        return choice

    def weigh(
        self,
        proposal: InterpretationChoice,
        clues: Sequence[Clue],
        reason: str = CLUES_DIFFER,
        *,
        cause: Hashable = None,
        **facts: str,
    ) -> InterpretationChoice:
        """Decide a proposal from all its clues. It counts as read from the file only if they all support it.

        Without clues, the proposal is assumed. If a clue speaks for another value, the user is asked, and the fact
        `clues` quotes the conflicting cells. The values of the clues are the options, unless the proposal has its own.

        Conflicts with the same `cause` share the question and the answer of the first, and the question quotes them
        all. By default, the cause is the aspect together with the conflicting values and the kinds of their clues.
        """
        values = tuple(dict.fromkeys([proposal.value, *(clue.value for clue in clues)]))
        source = proposal.source or next((clue.source for clue in clues if clue.value == proposal.value), None)
        if len(values) == 1:
            origin = ChoiceOrigin.FILE if clues else ChoiceOrigin.ASSUMED
            return self.decide(replace(proposal, origin=origin, source=source))
        proposal = replace(
            proposal,
            origin=ChoiceOrigin.ASSUMED,
            source=source or clues[0].source,
            options=proposal.options or values,
            conflict=values,
        )
        kinds = frozenset((clue.value, clue.kind, clue.source.row is None) for clue in clues)
        cause = (proposal.aspect, (values, kinds) if cause is None else cause)
        first = self._first_choice_by_cause.get(cause)
        self._quotes.setdefault((first or proposal).key, {})[proposal.sheet, quote_clues(clues)] = None
        if first:
            is_answered = first.origin is ChoiceOrigin.USER
            return self.decide(replace(proposal, value=first.value, origin=first.origin) if is_answered else proposal)
        choice = self._first_choice_by_cause[cause] = self.ask(proposal, reason, clues=quote_clues(clues), **facts)
        return choice

    def add_question(self, question: InterpretationQuestion) -> None:
        """Record a question, unless its choice already has one."""
        self._questions.setdefault(question.choice.key, question)

    def chosen_role(self, place: RowLocation) -> RowRole | None:
        """Return the role that the user has given a row."""
        value = (
            get_chosen_value(self.user_choices, Aspect.ROW, str(place.row), place.sheet) if self.user_choices else None
        )
        if value == CONTINUED_ROW:
            return RowRole.DATA
        return RowRole(value) if value else None

    def result(self, outcome: InterpretationOutcome) -> Interpretation:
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
            dates=self.dates,
            checks=self.checks,
            questions=[
                replace(question, facts={**question.facts, "clues": join_quotes(self._quotes[key])})
                if key in self._quotes and "clues" in question.facts
                else question
                for key, question in self._questions.items()
            ],
            outcome=outcome,
        )
