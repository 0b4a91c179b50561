"""Describes the answers of a completed task with the labels of its form."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from web.core.task_forms import BoundForm, told
from web.core.task_forms.descriptions import said_in


@dataclass(frozen=True, slots=True)
class AnsweredTable:
    """A list that was filled in as a table."""

    label: str
    heads: Sequence[str]
    rows: Sequence[Sequence[str]]


@dataclass(frozen=True, slots=True)
class Answers:
    """Label and text of each field, and the tables."""

    lines: Sequence[tuple[str, str]]
    tables: Sequence[AnsweredTable]


def answers_of(form: BoundForm) -> Answers | None:
    """Describe the answers in a completed form, or return None if it has none."""
    tables = [
        AnsweredTable(
            control.field.label,
            [child.label for child in control.field.children],
            rows,
        )
        for control in form.controls
        if control.field.table
        and (
            rows := [
                cells
                for row in control.children
                if any(cells := [said_in(cell, recorded=True) for cell in row.children])
            ]
        )
    ]
    lines = told(
        replace(form, controls=tuple(control for control in form.controls if not control.field.table)), recorded=True
    )
    return Answers(lines, tables) if lines or tables else None
