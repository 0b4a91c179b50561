"""Holds the goals while a tree, such as the national strategy, is imported, and collects questions."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Final

from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.imports.readers.findings import ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion, RowRole
from saanphaen.workflows.imports.readers.sheets import CellRef

_MAX_QUESTIONS: Final = 20


@dataclass(eq=False, slots=True)
class GoalEntry:
    """One goal. `cell` holds its code."""

    at: RowLocation
    cell: CellRef
    code: str
    name: str
    parent: GoalEntry | None = None
    parent_by_depth: GoalEntry | None = None  # the parent according to a column of level numbers
    parent_code: str = ""
    parent_cell: CellRef | None = None
    kpis: list[str] = field(default_factory=list)
    # Whether plans may link to this goal.
    selectable: bool = True
    # Whether the code had lost a trailing zero in Excel, as when 1.10 becomes 1.1.
    has_restored_code: bool = False


class TreeReport:
    """Collects notices and questions. A faulty row blocks the import, because a partial tree would drop codes."""

    def __init__(self, interpreter: Interpreter) -> None:
        self.interpreter = interpreter
        self.findings: list[ReaderFinding] = []
        self.corrected_cells: set[CellRef] = set()
        self._question_count = 0

    def ask_cell(self, cell: CellRef, reason: str, text: str, **facts: str) -> None:
        """Ask for the right content of a cell. The question remains until the content is usable."""
        choice = InterpretationChoice(aspect=Aspect.CELL, subject=cell.address, sheet=cell.sheet, value="", source=cell)
        self._ask(InterpretationQuestion(choice=choice, reason=reason, facts={"text": shortened(text, 80), **facts}))

    def ask_row(self, place: RowLocation, reason: str, text: str) -> None:
        """Ask whether a row can be left out."""
        role = RowRole.REJECTED.value
        source = CellRef(place.sheet, place.row)
        choice = InterpretationChoice(
            aspect=Aspect.ROW, subject=str(place.row), sheet=place.sheet, value=role, source=source, options=(role,)
        )
        self._ask(InterpretationQuestion(choice=choice, reason=reason, facts={"text": shortened(text, 80)}))

    def _ask(self, question: InterpretationQuestion) -> None:
        self._question_count += 1
        if self._question_count <= _MAX_QUESTIONS:
            self.interpreter.add_question(question)
