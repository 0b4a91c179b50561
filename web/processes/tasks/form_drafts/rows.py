"""Identifies the rows of a draft (a task's autosaved answers), so that they can be shown or restored later.

A withdrawn task has no variables, and the task that replaces it may have different rows. Fixed rows come from the
process's data, such as one row per plan. Their read-only cells (`field.shown`) identify them.
"""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.engine import Task, TaskFilter, TaskState
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_forms import BoundForm, Control
from saanphaen.web.core.task_forms.descriptions import describe_answer, describe_row
from saanphaen.web.core.task_forms.schema import FormSchema
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers, Inputs
from saanphaen.workflows.processes.tasks.drafts import Draft, task_drafts

_MAX_WITHDRAWN_TASKS: Final = 5  # Per step.


@dataclass(slots=True)
class EarlierDraft:
    """The user's draft in a withdrawn task of the same step, and how many of its rows were restored."""

    task_id: str
    draft: Draft
    restored_count: int = 0
    unrestored_names: tuple[str, ...] = ()  # the names of answered rows that are no longer the same


def identify_answered_rows(form: BoundForm) -> dict[str, list[str]]:
    """Return the name and fingerprint of each fixed row that has an answer, to store with a draft."""
    answered = (
        row for row in _fixed_rows(form) if any(describe_answer(cell) for cell in row.children if cell.field.has_value)
    )
    return {_input_prefix(row): [describe_row(row), _row_fingerprint(row)] for row in answered}


def restore_row_names(form: BoundForm, rows: DraftAnswers) -> None:
    """Restore the row names from a draft in a form that no longer has them."""
    for row in _fixed_rows(form):
        name_cell = next((cell for cell in row.children if cell.field.shown), None)
        if name_cell is not None and not describe_row(row) and _input_prefix(row) in rows:
            name_cell.text = rows[_input_prefix(row)][0]


def fixed_row_ids(form: BoundForm) -> Inputs:
    """Return the IDs of the rows that a form's fixed lists show, as its page submits them."""
    lists = (control for control in form.walk() if control.field.fixed_rows and not control.row)
    return {f"{control.field.name}:row": [row.row for row in control.children] for control in lists}


def inputs_of_removed_rows(schema: FormSchema, draft: Draft | None, present: DraftAnswers) -> Inputs:
    """Return a draft's answers in the rows that a fixed list has lost, such as that of a recalled plan.

    `present` has the lists' row IDs. The result has those of the lost rows.
    """
    inputs: Inputs = {}
    for field in schema.walk():
        row_list = f"{field.name}:row"
        if draft is None or not field.fixed_rows or row_list not in present:
            continue
        present_rows = set(present[row_list])
        lost_rows = [row for row in draft.typed.get(row_list, ()) if row not in present_rows]
        prefixes = tuple(f"{field.name}:{row}:" for row in lost_rows)
        if cells := {name: texts for name, texts in draft.typed.items() if name.startswith(prefixes)}:
            inputs |= {row_list: lost_rows, **cells}
    return inputs


def earlier_draft(read: Reading, task: Task, person_id: str) -> EarlierDraft | None:
    """Return a person's draft from an earlier, withdrawn task of the same step."""
    same_step = TaskFilter(instance_id=task.instance_id, element_id=task.element_id, state=TaskState.CANCELLED)
    for withdrawn in read.tasks.find(same_step, order="ended", limit=_MAX_WITHDRAWN_TASKS):
        is_before = withdrawn.ended_at is not None and withdrawn.ended_at <= task.created_at
        if is_before and (withdrawn.name, withdrawn.candidate_groups) == (task.name, task.candidate_groups):
            own = [draft for draft in task_drafts(read.session, withdrawn.id) if draft.person_id == person_id]
            if own:
                draft = max(own, key=lambda draft: (draft.updated_at, draft.is_aside))
                return EarlierDraft(withdrawn.id, draft)
    return None


def restore_row_answers(form: BoundForm, earlier: EarlierDraft) -> dict[str, list[str]]:
    """Return the earlier answers for the table rows that are unchanged, even if they have moved."""
    old_prefixes: dict[str, list[str]] = defaultdict(list)
    for prefix, (_name, fingerprint) in _sorted_rows(earlier):
        old_prefixes[fingerprint].append(prefix)
    inputs: dict[str, list[str]] = {}
    for row in _fixed_rows(form):
        if not row.field.table:
            continue
        fingerprint = _row_fingerprint(row)
        if not old_prefixes[fingerprint]:
            continue
        old_prefix = old_prefixes[fingerprint].pop(0)
        names = (name for cell in row.children if cell.field.has_value for name in cell.field.names())
        answers: dict[str, list[str]] = {}
        for name in names:
            if texts := earlier.draft.typed.get(name.replace(_input_prefix(row), old_prefix, 1)):
                answers[name] = texts
        if answers:
            earlier.restored_count += 1
        inputs |= answers
    return inputs


def unrestored_row_names(form: BoundForm, earlier: EarlierDraft) -> tuple[str, ...]:
    """Return the names of the answered table rows that have since been changed or removed."""
    rows = [row for row in _fixed_rows(form) if row.field.table]
    table_prefixes = tuple(f"{row.field.name}:" for row in rows)
    fingerprints = Counter(map(_row_fingerprint, rows))
    names = []
    for prefix, (name, fingerprint) in _sorted_rows(earlier):
        fingerprints[fingerprint] -= 1
        if fingerprints[fingerprint] < 0 and prefix.startswith(table_prefixes):
            names.append(name)
    return tuple(names)


def _sorted_rows(earlier: EarlierDraft) -> list[tuple[str, Sequence[str]]]:
    """Return a draft's rows in their original order. Sorting by length first puts row 10 after row 9."""
    return sorted(earlier.draft.rows.items(), key=lambda row: (len(row[0]), row[0]))


def _fixed_rows(form: BoundForm) -> Iterator[Control]:
    return (control for control in form.walk() if control.row and control.field.fixed_rows)


def _input_prefix(row: Control) -> str:
    """Return the prefix of the names of a row's inputs."""
    return f"{row.field.name}:{row.row}:"


def _row_fingerprint(row: Control) -> str:
    """Return a hash of a row's read-only cells, which identifies the row at any position."""
    texts = [row.field.name, *(cell.source_text for cell in row.children if cell.field.shown)]
    return hashlib.sha256(repr(texts).encode()).hexdigest()[:16]
