"""The panel that lists the plans in a circular, the official letter that announces the Cabinet's resolutions."""

from __future__ import annotations

from itertools import dropwhile, islice, takewhile
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import Task, TaskState
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.instance_history import iter_history_entries
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.core.form_values import rows, text
from saanphaen.workflows.plans.access.visibility import seen_plans
from saanphaen.workflows.plans.queries.review.dossiers import latest_cabinet_resolutions
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS

_CIRCULAR_STEP: Final = "circulate"
_NOTIFY_STEP: Final = "tell_cabinet"  # the next step, which sends a message to each plan
_AUDIT_ENTRY_KINDS: Final = ("task_completed", "message_thrown")


def circular_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with the plans that a circular covers."""
    if (task.process_id, task.element_id) != (NATIONAL_REVIEW_PROCESS, _CIRCULAR_STEP):
        return None
    keys = _notified_plans(read, task) if task.state is TaskState.COMPLETED else _plans_to_notify(task)
    plans = latest_cabinet_resolutions(read.session, seen_plans(read.session, user_visibility(), keys))
    if not plans:
        return None
    title = str(_("The plans of this circular"))
    return Contribution("plans/slots/circular.html", {"plans": plans}, title)


def _plans_to_notify(task: Task) -> list[str]:
    """Return the plan keys of an open task. Earlier process versions store them in the variable `told`."""
    reviewed_rows = [row for row in rows(task.variables.get("plans")) if "review" in row]
    return [text(row, "plan_key") for row in reviewed_rows or rows(task.variables.get("told"))]


def _notified_plans(read: Reading, task: Task) -> list[str]:
    """Return the plan keys of a finished task from the messages that followed it, as it keeps no variables."""
    from_completion = dropwhile(
        lambda entry: entry.details.get("task") != task.id,
        iter_history_entries(read, task.instance_id, _AUDIT_ENTRY_KINDS),
    )
    messages = takewhile(lambda entry: entry.kind == "message_thrown", islice(from_completion, 1, None))
    return [text(entry.details, "key") for entry in messages if entry.element_id == _NOTIFY_STEP]
