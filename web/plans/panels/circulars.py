"""What the circular of cabinet's resolution is about: the plans of its bundle, each with what cabinet decided."""

from __future__ import annotations

from itertools import dropwhile, islice, takewhile
from typing import Final

from flask_babel import gettext as _

from engine import Task, TaskState
from web.core.composition import Reading
from web.core.display.instance_history import read_lines
from web.core.permissions.visibility import sight
from web.core.task_panels.slots import Contribution
from workflows.core.form_values import rows, text
from workflows.plans.access.visibility import seen_plans
from workflows.plans.queries.review.dossiers import resolutions_on
from workflows.plans.tracking.waiting_for import REVIEW

_CIRCULATES: Final = "circulate"
_TELLS: Final = "tell_cabinet"  # the step after it, which sends a message to each plan
_KINDS: Final = ("task_completed", "message_thrown")


def circular_slots(read: Reading, task: Task) -> Contribution | None:
    """The plans that a circular releases, or has released."""
    if (task.process_id, task.element_id) != (REVIEW, _CIRCULATES):
        return None
    keys = _told_by(read, task) if task.state is TaskState.COMPLETED else _to_be_told(task)
    plans = resolutions_on(read.session, seen_plans(read.session, sight(), keys))
    if not plans:
        return None
    title = str(_("The plans of this circular"))
    return Contribution("plans/slots/circular.html", {"plans": plans}, title)


def _to_be_told(task: Task) -> list[str]:
    """Return the plans of an open task; reviews that began with an earlier version hold them as `told`."""
    own = [row for row in rows(task.variables.get("plans")) if "review" in row]
    return [text(row, "plan_key") for row in own or rows(task.variables.get("told"))]


def _told_by(read: Reading, task: Task) -> list[str]:
    """Return the plans of a finished task, which keeps no variables: those to which its messages went."""
    since = dropwhile(lambda line: line.details.get("task") != task.id, read_lines(read, task.instance_id, _KINDS))
    sent = takewhile(lambda line: line.kind == "message_thrown", islice(since, 1, None))
    return [text(line.details, "key") for line in sent if line.element_id == _TELLS]
