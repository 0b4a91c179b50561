"""Merges a page's input with a draft that another window or user has saved since the page was shown."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from flask import request
from flask_babel import gettext as _
from flask_login import current_user

from engine import Task
from web.core.composition import Reading, composition, directory
from web.core.task_forms import DifferentLine, TaskForm, differing
from web.processes.tasks.form_drafts.merging import merged
from web.processes.tasks.form_drafts.store import Draft, Typed
from web.processes.tasks.page import describe_typed


@dataclass(frozen=True, slots=True)
class Met:
    """The merge of two drafts. `lines` are the fields that both changed, which the user must resolve."""

    whom: str
    at: dt.datetime
    version: int  # The version of the stored draft.
    typed: Typed
    lines: list[DifferentLine]
    brings_news: bool  # The merge has answers that the page does not show.


def meet(read: Reading, task: Task, form: TaskForm, typed: Typed, present: Draft, *, keep: str) -> Met:
    """Merge a page's answers with the stored draft. `keep` is "mine" or "theirs" once the user has chosen."""
    variables = composition().panels.variables(read, task)
    base = request.form.get("draft_base", "")
    preferring_mine, preferring_theirs = (merged(base, typed, present.typed, mine_wins=wins) for wins in (True, False))
    submitted_texts, my_texts, their_texts = (
        describe_typed(form, variables, variant) for variant in (typed, preferring_mine, preferring_theirs)
    )
    if present.person_id == current_user.person_id:
        author = str(_("Another of your windows"))
    else:
        author = directory().names_of(read.session, [present.person_id]).get(present.person_id, "")
    merged_answers, merged_texts = (preferring_theirs, their_texts) if keep == "theirs" else (preferring_mine, my_texts)
    conflicts = [] if keep else differing(my_texts, their_texts)
    return Met(
        whom=author,
        at=present.updated_at,
        version=present.version,
        typed=merged_answers,
        lines=conflicts,
        brings_news=merged_texts != submitted_texts,
    )
