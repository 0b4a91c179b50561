"""What somebody reads who has finished a task: what it was, on which edition, and what comes next."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _
from flask_login import current_user

from engine import Task, TaskFilter
from web.composition import Reading, directory
from web.holders import NAMED, holders_of, with_the_rest
from workflows.plans.documents import find_document
from workflows.plans.showing import Shown
from workflows.plans.standing import REVIEW, pending_of
from workflows.plans.steps import CALENDAR_NAMES


def confirmation(read: Reading, task: Task, decided: Sequence[Shown]) -> str:
    """Return the confirmation of a task; `decided` are the editions on which it has decided."""
    name = task.name
    if len(decided) == 1:
        name = f"{name} {_('(edition %(number)s)', number=decided[0].edition)}"
    steps = (_next_body(read, task) if decided else "") or _next_tasks(read, task)
    if not steps:
        return str(_("“%(name)s” is finished. Reference %(id)s.", name=name, id=task.id))
    return str(_("“%(name)s” is finished. Reference %(id)s. Next: %(steps)s.", name=name, id=task.id, steps=steps))


def _next_tasks(read: Reading, task: Task) -> str:
    following = read.tasks.open_in(task.instance_id, limit=NAMED)
    holders = holders_of(read, following, reader=current_user)
    named = [f"{other.name} ({holders[other.id]})" for other in following]
    return with_the_rest(read, named, TaskFilter(instance_id=task.instance_id))


def _next_body(read: Reading, task: Task) -> str:
    """Return who has a plan that has left its unit: their task is none of the plan's own run."""
    document = find_document(read.session, task.business_key or "")
    waits = pending_of(read.session, [document])[document.id] if document is not None else []
    review = next((one for one in waits if one.stage == REVIEW and one.step), None)
    if review is None:
        return ""
    return (
        f"{CALENDAR_NAMES[review.step]} ({', '.join(directory().group_titles(read.session, review.groups).values())})"
    )
