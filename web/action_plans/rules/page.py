"""Prepares decision tables and their results for templates."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from engine import GridColumn, Task
from web.core.composition import Reading, directory, reading_at_hand
from web.core.task_slots import Contribution
from web.plans.workspace import reads_working_copy
from web.processes.text.cells import told_cells
from web.processes.text.known_values import contract_values
from web.text.names import translated
from workflows.action_plans.rules.checks import checks_of
from workflows.action_plans.rules.overrides import MAX_REASON
from workflows.content.queries import copy_of
from workflows.content.rule_facts import FLAGS
from workflows.content.values import Answer
from workflows.decision_tables.contracts import ACTION_PLAN, PROJECT_INPUTS
from workflows.decision_tables.evaluation import Table
from workflows.plans.editions.documents import find_document

STATUSES: Final = ("blocked", "unanswered", "overridden", "warning", "passed")
_PROVISIONAL: Final = ("ชั่วคราว", "provisional")
_TASKS: Final = frozenset({"rank", "correct", "committee_resolution", "sign_submission"})


@dataclass(frozen=True, slots=True)
class RuleLine:
    """A rule for reading, without the columns that it leaves empty."""

    conditions: list[tuple[str, str]]
    outputs: list[tuple[str, str]]
    source: str

    @property
    def is_provisional(self) -> bool:
        """Whether its remark says so."""
        return self.source.lower().startswith(_PROVISIONAL)


def rule_lines(table: Table) -> Iterator[RuleLine]:
    """Yield the rules of a table in the reader's language."""
    known = {one.name: one for one in contract_values(table.contract)}

    def pairs(columns: tuple[GridColumn, ...], cells: tuple[str, ...], texts: list[str]) -> list[tuple[str, str]]:
        return [
            (translated(column.label or column.text), translated(text))
            for column, cell, text in zip(columns, cells, texts, strict=False)
            if cell not in {"", "-"} and column.text != "topic"
        ]

    if grid := table.grid:
        for rule in grid.rules:
            conditions = pairs(grid.inputs, rule.inputs, list(told_cells(grid.inputs, rule.inputs, known)))
            outputs = pairs(grid.outputs, rule.outputs, list(told_cells(grid.outputs, rule.outputs)))
            yield RuleLine(conditions, outputs, rule.remark)


def author_of(override: Answer) -> str:
    """Return the name of the person who recorded an override."""
    with reading_at_hand() as read:
        return directory().names_of(read.session, [override.by]).get(override.by, override.by)


def rule_form() -> dict[str, object]:
    """Return the questions and limits of the forms in the macros."""
    flags = {name: PROJECT_INPUTS[name].label for name in FLAGS}
    return {"works": PROJECT_INPUTS["works"], "flags": flags, "max_reason": MAX_REASON}


def task_slots(read: Reading, task: Task) -> Contribution | None:
    """Tell those who rank, resolve and sign how many projects are blocked, unanswered or overridden."""
    if task.process_id != ACTION_PLAN or task.element_id not in _TASKS or task.ended_at is not None:
        return None
    document = find_document(read.session, task.business_key or "")
    if document is None or not reads_working_copy(read, document):
        return None
    checks = checks_of(read.session, document, copy_of(read.session, document))
    context = {"document_id": document.id, "counts": Counter(one.status for one in checks.values())}
    return Contribution("action_plans/rules/slots.html", context | {"seals": task.element_id == "committee_resolution"})
