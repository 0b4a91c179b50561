"""Describes the answers of a completed task with the labels of its form."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from saanphaen.web.core.task_forms import BoundForm, told
from saanphaen.web.core.task_forms.descriptions import describe_answer


@dataclass(frozen=True, slots=True)
class AnsweredTable:
    """A list that was filled in as a table."""

    label: str
    headings: Sequence[str]
    rows: Sequence[Sequence[str]]


@dataclass(frozen=True, slots=True)
class Answers:
    """Label and text of each field, and the tables."""

    lines: Sequence[tuple[str, str]]
    tables: Sequence[AnsweredTable]


def describe_form_answers(form: BoundForm) -> Answers | None:
    """Describe the answers in a completed form, or return None if it has none."""
    tables: list[AnsweredTable] = []
    for control in form.controls:
        if not control.field.table:
            continue
        rows = [[describe_answer(cell, recorded=True) for cell in row.children] for row in control.children]
        answered_rows = [cells for cells in rows if any(cells)]
        if answered_rows:
            headings = [child.label for child in control.field.children]
            tables.append(AnsweredTable(control.field.label, headings, answered_rows))
    plain_controls = tuple(control for control in form.controls if not control.field.table)
    lines = told(replace(form, controls=plain_controls), recorded=True)
    return Answers(lines, tables) if lines or tables else None
