"""Holds the goals while a tree is being read, and collects the questions about them."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Final

from workflows.core.thai import shortened
from workflows.imports.readers.findings import Finding, Place
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, Choice
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import Question, RowRole

_MOST_QUESTIONS: Final = 20


@dataclass(eq=False, slots=True)
class Entry:
    """One goal. `cell` holds its code."""

    at: Place
    cell: CellRef
    code: str
    name: str
    parent: Entry | None = None
    above: Entry | None = None  # the parent according to a column of level numbers
    parent_code: str = ""
    parent_cell: CellRef | None = None
    kpis: list[str] = field(default_factory=list)
    selectable: bool = True
    is_restored: bool = False


class Report:
    """Collects notices and questions. A faulty row blocks the import, because a partial tree would drop codes."""

    def __init__(self, interpreter: Interpreter) -> None:
        self.interpreter = interpreter
        self.findings: list[Finding] = []
        self.corrected: set[CellRef] = set()
        self._asked = 0

    def ask_cell(self, cell: CellRef, reason: str, text: str, **facts: str) -> None:
        """Ask for the right content of a cell. The question remains until the content is usable."""
        choice = Choice(aspect=Aspect.CELL, subject=cell.address, sheet=cell.sheet, value="", source=cell)
        self._ask(Question(choice=choice, reason=reason, facts={"text": shortened(text, 80), **facts}))

    def ask_row(self, place: Place, reason: str, text: str) -> None:
        """Ask whether a row can be left out."""
        role = RowRole.REJECTED.value
        source = CellRef(place.sheet, place.row)
        choice = Choice(
            aspect=Aspect.ROW, subject=str(place.row), sheet=place.sheet, value=role, source=source, options=(role,)
        )
        self._ask(Question(choice=choice, reason=reason, facts={"text": shortened(text, 80)}))

    def _ask(self, question: Question) -> None:
        self._asked += 1
        if self._asked <= _MOST_QUESTIONS:
            self.interpreter.add_question(question)
