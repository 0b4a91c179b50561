"""Says when a timer will take a task."""

from __future__ import annotations

from flask_babel import gettext as _

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.formatting import format_due_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.organization.requests.readers import request_of_task
from saanphaen.workflows.processes.requests.marks import RequestResult
from saanphaen.workflows.processes.tasks.timeouts import Timeout, find_timeouts


def timeout_slots(read: Reading, task: Task) -> Contribution | None:
    """Add a note to a task that a timer will take. The page of a request says this beside its state."""
    timeout = None if request_of_task(read.session, task) else find_timeouts(read, [task]).get(task.id)
    return Contribution("tasks/slots/timeout.html", title=describe_timeout(task, timeout)) if timeout else None


def describe_timeout(task: Task, timeout: Timeout) -> str:
    """Say by when a task, or a step beside it, must be done, and what happens otherwise."""
    step = timeout.other_step.name or timeout.other_step.id if timeout.other_step else task.name
    facts = {"step": translated(step), "date": format_due_date(timeout.at)}
    if timeout.result is RequestResult.LAPSED:
        return str(_("If “%(step)s” is not done by %(date)s, the request lapses.", **facts))
    if timeout.next_step:
        facts["next"] = translated(timeout.next_step)
        return str(_("If “%(step)s” is not done by %(date)s, a timer ends the task and “%(next)s” follows.", **facts))
    return str(_("If “%(step)s” is not done by %(date)s, a timer ends the task.", **facts))
