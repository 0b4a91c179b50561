"""The texts for new tasks. A single task has its unit and due date, and several are summarised in one line."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Final

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.formatting import format_due_date
from saanphaen.web.core.text.labels import shown_reason
from saanphaen.web.core.text.truncation import truncate
from saanphaen.workflows.notifications.kinds import NewTaskCause
from saanphaen.workflows.notifications.messages import NotificationMessage

_QUOTED_REASON_LENGTH: Final = 160
"""Lists truncate a reason to this length with an ellipsis. The email contains the full reason."""

MAX_TASK_NAMES: Final = 2

_ALREADY_OPEN: Final = frozenset(
    {NewTaskCause.HANDED_OVER, NewTaskCause.GIVEN_BACK, NewTaskCause.REOPENED, NewTaskCause.WAITING}
)

_HEADLINES: Final[Mapping[str, LazyString]] = {
    NewTaskCause.OPENED: _l("New task: %(task)s"),
    NewTaskCause.RETURNED: _l("Returned for changes: %(task)s"),
    NewTaskCause.REJECTED: _l("The plan was not approved: %(task)s"),
    NewTaskCause.HANDED_OVER: _l("Reassigned to you: %(task)s"),
    NewTaskCause.GIVEN_BACK: _l("Released, available to claim: %(task)s"),
    NewTaskCause.REOPENED: _l("Open again: %(task)s"),
    NewTaskCause.WAITING: _l("Waiting for you: %(task)s"),
}


def new_task_headline(facts: Mapping[str, object], unit: str) -> str:
    """Return a subject line with how the task arrived, its name and its unit."""
    headline = _HEADLINES.get(str(facts.get("how")), _HEADLINES[NewTaskCause.OPENED]) % {
        "task": str(facts.get("name") or "")
    }
    return f"{headline} – {unit}" if unit else headline


def describe_new_task(message: NotificationMessage, unit: str) -> str:
    """Return the headline of a new task followed by its due date."""
    facts = message.facts
    headline = new_task_headline(message.facts, unit)
    due = facts.get("due")
    if isinstance(due, str):
        moment = dt.datetime.fromisoformat(due)
        placeholders = {"task": headline, "date": format_due_date(moment)}
        was_overdue = moment < message.created_at
        if was_overdue and facts.get("how") in _ALREADY_OPEN:
            return str(_("%(task)s, was due on %(date)s", **placeholders))
        if was_overdue:
            return str(_("%(task)s, was due on %(date)s, before it opened", **placeholders))
        return str(_("%(task)s, due on %(date)s", **placeholders))
    return headline


def format_reason_note(facts: Mapping[str, object]) -> str:
    """Return the reason for a message in one line, or "" if none was given."""
    reason = shorten_to_line(reason_of(facts))
    note = _("Reason: %(reason)s", reason=reason) if reason else ""
    if reason and "part" in facts:  # The text sent with a submitted part is a message, not a reason.
        note = ": ".join((_("Message from the office"), reason))
    return " · ".join(filter(None, (str(facts.get("after_skip") or ""), note)))


def shorten_to_line(text: str) -> str:
    """Shorten a user's text to one line for a list."""
    return truncate(" ".join(text.split()), _QUOTED_REASON_LENGTH)


def summarize_new_tasks(messages: Sequence[NotificationMessage], unit: str = "") -> str:
    """Return the number and names of several new tasks, followed by their unit if they share one."""
    oldest_first = sorted(messages, key=lambda message: message.id)
    tasks = {message.facts.get("task_id"): str(message.facts.get("name") or "") for message in oldest_first}
    counts_by_name = Counter(tasks.values())
    names = [
        with_task_count(name, count) if len(counts_by_name) > 1 else name for name, count in counts_by_name.items()
    ]
    task_list = ", ".join(names[:MAX_TASK_NAMES])
    if len(names) > MAX_TASK_NAMES:
        task_list = str(_("%(tasks)s and others", tasks=task_list))
    headline = str(ngettext("%(num)d new task: %(tasks)s", "%(num)d new tasks: %(tasks)s", len(tasks), tasks=task_list))
    return f"{headline} – {unit}" if unit else headline


def with_task_count(text: str, count: int) -> str:
    """Append the number of tasks to a text if there is more than one."""
    return text if count == 1 else ngettext("%(text)s (%(num)d task)", "%(text)s (%(num)d tasks)", count, text=text)


def reason_of(facts: Mapping[str, object]) -> str:
    """Return the reason that was given for reassigning or returning a task."""
    return shown_reason(facts.get("reason")).strip()
