"""New tasks in words: one with its province and date, many as one line."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Final

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.text.formatting import due_day
from web.core.text.truncation import truncate
from workflows.notifications.kinds import Arrival
from workflows.notifications.messages import Message

LONGEST_REASON: Final = 160
"""Of a reason so much stands in a list, with a sign that it goes on; the letter has all of it."""

MOST_NAMES: Final = 2

_COME: Final[Mapping[str, LazyString]] = {
    Arrival.OPENED: _l("New task: %(task)s"),
    Arrival.RETURNED: _l("Returned for changes: %(task)s"),
    Arrival.REJECTED: _l("The plan was not approved: %(task)s"),
    Arrival.HANDED_OVER: _l("Reassigned to you: %(task)s"),
    Arrival.GIVEN_BACK: _l("Released, available to claim: %(task)s"),
    Arrival.REOPENED: _l("Reopened: %(task)s"),
    Arrival.WAITING: _l("Waiting for you: %(task)s"),
}


def name_new_task(facts: Mapping[str, object], unit: str) -> str:
    """Return how a task has come, which it is and whose, as short as a subject has to be."""
    words = _COME.get(str(facts.get("how")), _COME[Arrival.OPENED]) % {"task": str(facts.get("name") or "")}
    return f"{words} – {unit}" if unit else words


def say_new_task(message: Message, unit: str) -> str:
    """Return the same with the date until which it is to be done."""
    facts, words = message.facts, name_new_task(message.facts, unit)
    due = facts.get("due")
    if isinstance(due, str):
        moment = dt.datetime.fromisoformat(due)
        said = {"task": words, "date": due_day(moment)}
        is_over = moment < message.created_at
        if is_over:
            return str(_("%(task)s, was due on %(date)s, before it opened", **said))
        return str(_("%(task)s, due on %(date)s", **said))
    return words


def say_reason(facts: Mapping[str, object]) -> str:
    """Return why a task has come, in one line; empty where nobody gave a reason."""
    reason = in_short(reason_of(facts))
    said = _("Reason: %(reason)s", reason=reason) if reason else ""
    if reason and "part" in facts:  # handing a part in needs no reason
        said = ": ".join((_("Message from the office"), reason))
    return " · ".join(filter(None, (str(facts.get("after_skip") or ""), said)))


def in_short(written: str) -> str:
    """Return what somebody wrote as one line of a list."""
    return truncate(" ".join(written.split()), LONGEST_REASON)


def name_new_tasks(messages: Sequence[Message], unit: str = "") -> str:
    """Return how many tasks have come, what there is to do, and whose they are where all are of one unit."""
    oldest_first = sorted(messages, key=lambda message: message.id)
    tasks = {message.facts.get("task_id"): str(message.facts.get("name") or "") for message in oldest_first}
    alike = Counter(tasks.values())
    names = [with_number(name, count) if len(alike) > 1 else name for name, count in alike.items()]
    said = ", ".join(names[:MOST_NAMES])
    if len(names) > MOST_NAMES:
        said = str(_("%(tasks)s and others", tasks=said))
    words = str(ngettext("%(num)d new task: %(tasks)s", "%(num)d new tasks: %(tasks)s", len(tasks), tasks=said))
    return f"{words} – {unit}" if unit else words


def with_number(text: str, count: int) -> str:
    """Return what is said of several tasks alike, with their number."""
    return text if count == 1 else ngettext("%(text)s (%(num)d task)", "%(text)s (%(num)d tasks)", count, text=text)


def reason_of(facts: Mapping[str, object]) -> str:
    """Return the reason that somebody gave for handing a task over, or for sending it back."""
    return str(facts.get("reason") or "").strip()
