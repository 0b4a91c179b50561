"""What another window or person has saved since a page was shown, met with what is typed on that page."""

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
    """Two drafts as one; `lines` are the fields that both have changed, and wait for a choice."""

    whom: str
    at: dt.datetime
    version: int  # of the other one
    typed: Typed
    lines: list[DifferentLine]
    brings_news: bool  # it holds what the page does not show


def meet(read: Reading, task: Task, form: TaskForm, typed: Typed, present: Draft, *, keep: str) -> Met:
    """Join what a page has sent with the present draft; `keep` is `mine` or `theirs` once somebody has chosen."""
    variables, base = composition().panels.variables(read, task), request.form.get("draft_base", "")
    mine, theirs = (merged(base, typed, present.typed, mine_wins=wins) for wins in (True, False))
    sent, own, other = (describe_typed(form, variables, one) for one in (typed, mine, theirs))
    if present.person_id == current_user.person_id:
        whom = str(_("Another of your windows"))
    else:
        whom = directory().names_of(read.session, [present.person_id]).get(present.person_id, "")
    joined, words = (theirs, other) if keep == "theirs" else (mine, own)
    lines = [] if keep else differing(own, other)
    return Met(whom, present.updated_at, present.version, joined, lines, brings_news=words != sent)
