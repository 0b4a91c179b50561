"""What the rows of a draft are about: a withdrawn task has no variables, and its successor may have other rows."""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from engine import Task, TaskFilter, TaskState
from web.core.composition import Reading
from web.core.task_forms import BoundForm, Control
from web.core.task_forms.descriptions import about_row, said_in
from web.processes.tasks.form_drafts.store import Draft, Typed, find_draft

_LOOKED_AT: Final = 5  # withdrawn tasks of one step


@dataclass(slots=True)
class Earlier:
    """A withdrawn task of the same step into which the reader had typed, and how many rows were brought back."""

    task_id: str
    draft: Draft
    brought: int = 0
    left: tuple[str, ...] = ()  # the names of answered rows that are no longer the same


def rows_of(form: BoundForm) -> dict[str, list[str]]:
    """Return name and mark of the given rows that have an answer, to be kept with a draft."""
    answered = (row for row in _given(form) if any(said_in(cell) for cell in row.children if cell.field.has_value))
    return {_place(row): [about_row(row), _mark(row)] for row in answered}


def name_rows(form: BoundForm, rows: Typed) -> None:
    """Let the rows of a form that knows them no longer be called as the draft has them."""
    for row in _given(form):
        naming = next((cell for cell in row.children if cell.field.shown), None)
        if naming is not None and not about_row(row) and _place(row) in rows:
            naming.text = rows[_place(row)][0]


def earlier_draft(read: Reading, task: Task, person_id: str) -> Earlier | None:
    """Return what somebody had typed when this step was withdrawn before."""
    same = TaskFilter(instance_id=task.instance_id, element_id=task.element_id, state=TaskState.CANCELLED)
    for old in read.tasks.find(same, order="ended", limit=_LOOKED_AT):
        is_before = old.ended_at is not None and old.ended_at <= task.created_at
        if is_before and (old.name, old.candidate_groups) == (task.name, task.candidate_groups):
            draft = find_draft(read.session, old.id)
            if draft is not None and draft.person_id == person_id:
                return Earlier(old.id, draft)
    return None


def brought_along(form: BoundForm, earlier: Earlier) -> dict[str, list[str]]:
    """Return the earlier answers of those rows of tables that still say the same, wherever they stand now."""
    was: dict[str, list[str]] = defaultdict(list)
    for place, (_name, mark) in _in_order(earlier):
        was[mark].append(place)
    inputs: dict[str, list[str]] = {}
    for row in _given(form):
        if not row.field.table or not was[mark := _mark(row)]:
            continue
        old = was[mark].pop(0)
        names = (name for cell in row.children if cell.field.has_value for name in cell.field.names())
        said = {name: texts for name in names if (texts := earlier.draft.typed.get(name.replace(_place(row), old, 1)))}
        earlier.brought += bool(said)
        inputs |= said
    return inputs


def left_behind(form: BoundForm, earlier: Earlier) -> tuple[str, ...]:
    """Return the names of the rows of tables that had an answer, and have been changed or taken out since."""
    rows = [row for row in _given(form) if row.field.table]
    tables, marks = tuple(f"{row.field.name}:" for row in rows), Counter(map(_mark, rows))
    left = []
    for place, (name, mark) in _in_order(earlier):
        marks[mark] -= 1
        if marks[mark] < 0 and place.startswith(tables):
            left.append(name)
    return tuple(left)


def _in_order(earlier: Earlier) -> list[tuple[str, Sequence[str]]]:
    return sorted(earlier.draft.rows.items(), key=lambda one: (len(one[0]), one[0]))


def _given(form: BoundForm) -> Iterator[Control]:
    return (control for control in form.walk() if control.row and control.field.fixed_rows)


def _place(row: Control) -> str:
    """Return how the names of a row's inputs begin."""
    return f"{row.field.name}:{row.row}:"


def _mark(row: Control) -> str:
    shown = [row.field.name, *(cell.source_text for cell in row.children if cell.field.shown)]
    return hashlib.sha256(repr(shown).encode()).hexdigest()[:16]
