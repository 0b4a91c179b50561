"""Merges a page's input with a draft that another window or user has saved since the page was shown.

Input that cannot be merged, or that comes too late, is kept for its author to read.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import Task, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.task_forms import DifferentLine, TaskForm, differing
from saanphaen.web.processes.tasks.form_loading import describe_form_inputs
from saanphaen.web.processes.tasks.submission import TaskSubmission
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers, merge_answers
from saanphaen.workflows.processes.tasks.drafts import Draft, save_unsent_answers


@dataclass(frozen=True, slots=True)
class DraftMerge:
    """The merge of two drafts. `lines` are the fields that both changed, which the user must resolve."""

    other_author_name: str
    is_with_colleague: bool  # Otherwise the stored draft comes from another window of the user.
    at: dt.datetime
    version: int  # The version of the stored draft.
    merged_answers: DraftAnswers
    lines: list[DifferentLine]
    has_unseen_answers: bool  # The merge has answers that the page does not show.


def merge_with_stored_draft(
    read: Reading, task: Task, form: TaskForm, answers: DraftAnswers, stored_draft: Draft, *, keep: str
) -> DraftMerge:
    """Merge a page's answers with the stored draft. `keep` is "mine" or "theirs" once the user has chosen."""
    variables = composition().panels.variables(read, task)
    base = TaskSubmission().draft_base or ""
    preferring_mine, preferring_theirs = (
        merge_answers(base, answers, stored_draft.typed, mine_wins=wins) for wins in (True, False)
    )
    submitted_texts, my_texts, their_texts = (
        describe_form_inputs(form, variables, variant) for variant in (answers, preferring_mine, preferring_theirs)
    )
    is_own_draft = stored_draft.person_id == current_user.person_id
    if is_own_draft:
        author = str(_("Another of your windows"))
    else:
        author = directory().names_of(read.session, [stored_draft.person_id]).get(stored_draft.person_id, "")
    merged_answers, merged_texts = (preferring_theirs, their_texts) if keep == "theirs" else (preferring_mine, my_texts)
    conflicts = [] if keep else differing(my_texts, their_texts)
    return DraftMerge(
        other_author_name=author,
        is_with_colleague=not is_own_draft,
        at=stored_draft.updated_at,
        version=stored_draft.version,
        merged_answers=merged_answers,
        lines=conflicts,
        has_unseen_answers=merged_texts != submitted_texts,
    )


def keep_late_input(uow: UnitOfWork, task: Task, answers: DraftAnswers) -> bool:
    """Set the answers of the requesting page aside for the user to read. Return whether they were saved."""
    return save_unsent_answers(uow, task, answers, page_token=TaskSubmission().once)
