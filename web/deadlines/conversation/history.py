"""Describes a deadline's history as lines of the thread."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from typing import Final

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import SYSTEM, Task
from saanphaen.web.core.composition import Reading, directory, present_user
from saanphaen.web.core.display.due_date_explanations import with_grants_in_words
from saanphaen.web.core.permissions.partner_masking import hides_entry_author, mask_for_partner_by_key
from saanphaen.web.core.permissions.visibility import is_waiting_agency
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.escalation import describe_escalation_action, describe_timing
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.users.former_names import HistoricalNames
from saanphaen.web.processes.tasks.page_sections.history_and_diagram import HistoryLine
from saanphaen.workflows.deadlines.due_dates import DeadlineEventKind, DeadlineHistoryEntry, DeadlineView
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationAction, EscalationActionKind

EVENT_MESSAGES: Final[dict[str, LazyString]] = {
    DeadlineEventKind.OPENED: _l("The task opened, due on %(due)s."),
    DeadlineEventKind.MOVED: _l("Due on %(due)s instead of %(old)s."),
    DeadlineEventKind.PAUSED: _l("Paused; it was due on %(old)s."),
    DeadlineEventKind.RESUMED: _l("Resumed; due on %(due)s instead of %(old)s."),
    DeadlineEventKind.BEGUN_AGAIN: _l("The step starts again after a repair; still due on %(due)s."),
    DeadlineEventKind.REOPENED: _l(
        "Open again, because the action that closed it was withdrawn; still due on %(due)s."
    ),
    DeadlineEventKind.REMARKED: _l("A remark on the delay."),
    DeadlineEventKind.MET: _l("Done in time."),
    DeadlineEventKind.MISSED: _l("Done after the due date."),
    DeadlineEventKind.CANCELLED: _l("No longer needed, or without a due date."),
}
_AN_HOUR: Final = dt.timedelta(hours=1)


def _line(at: dt.datetime, text: str, actor_name: str, details: tuple[str, ...]) -> HistoryLine:
    return HistoryLine(at, text, actor_name, outcome="", comment="", offices=(), alike="", details=details)


def describe_deadline_history(read: Reading, deadline: DeadlineView) -> list[HistoryLine]:
    """Describe the history of a deadline, oldest entry first."""
    # Outside organisations may not learn which other offices were asked for an opinion.
    if not deadline.history or hides_entry_author(read, deadline.element_id, deadline.task_id):
        return []  # The entries would reveal who was reminded and who answered.
    entries = mask_for_partner_by_key(read, deadline.business_key, with_grants_in_words(deadline).history)
    people = {entry.actor for entry in deadline.history} | {
        person for entry in deadline.history for person in entry.notified_people
    }
    names = directory().names_then(read.session, people)
    return [
        _describe_entry(entry, names, directory().capacity_title(read.session, entry.capacity))
        for entry in entries
        if not _is_reminder_without_recipients(entry)
    ]


def _is_reminder_without_recipients(entry: DeadlineHistoryEntry) -> bool:
    """Return whether a level before the due date sent nothing, as when the task's own announcement replaced it."""
    return entry.kind is DeadlineEventKind.LEVEL and (entry.level or 0) < 0 and not entry.notified_people


def with_withdrawal_reasons(
    read: Reading, task: Task, entries: tuple[DeadlineHistoryEntry, ...]
) -> tuple[DeadlineHistoryEntry, ...]:
    """Add the reason to each reopening of a task. Only the audit log stores it, and another agency may not read it."""
    reopenings = [index for index, entry in enumerate(entries) if entry.kind is DeadlineEventKind.REOPENED]
    if not reopenings or is_waiting_agency(present_user(), task):
        return entries
    audited = read.history.latest(task.instance_id, kinds=("task_reopened",))
    own = (entry for entry in audited if entry.details.get("task") == task.id)
    # The system restores the tasks that the withdrawn one had ended. The reason is not about them.
    pairs = zip(reversed(reopenings), own, strict=False)
    reasons = {index: entry.details.get("reason") for index, entry in pairs if entry.actor != SYSTEM.id}
    return tuple(
        replace(entry, reason=labels.shown_reason(reasons[index])) if index in reasons else entry
        for index, entry in enumerate(entries)
    )


def _describe_entry(entry: DeadlineHistoryEntry, names: HistoricalNames, title: str) -> HistoryLine:
    author = " · ".join(part for part in (names.at(entry.actor, entry.at), title) if part)
    if entry.kind is DeadlineEventKind.LEVEL:
        return _line(entry.at, _describe_escalation(entry, names), author, tuple(_describe_notification_delay(entry)))
    if entry.kind is DeadlineEventKind.ACTION:
        action, _colon, value = entry.reason.partition(":")
        message = _(
            "%(when)s: the escalation policy %(deed)s.",
            when=describe_timing(entry.level or 0),
            deed=describe_escalation_action(EscalationAction(EscalationActionKind(action), value)),
        )
        return _line(entry.at, str(message), author, ())
    if entry.kind is DeadlineEventKind.REMINDED:
        people = ", ".join(names.shown(person, entry.at) for person in entry.notified_people)
        return _line(entry.at, str(_("Reminded manually: %(people)s.", people=people)), author, ())
    if entry.kind is DeadlineEventKind.EXPLAINED:
        cause, _colon, note = entry.reason.partition(": ")
        message = _("Cause of delay: %(cause)s", cause=labels.label(labels.DELAY_CAUSES, cause))
        return _line(entry.at, str(message), author, (note,) if note else ())
    text = str(EVENT_MESSAGES[entry.kind]) % {"due": _date(entry.due), "old": _date(entry.old_due)}
    return _line(entry.at, text, author, tuple(part for part in (entry.reason, entry.order_ref) if part))


def _describe_escalation(entry: DeadlineHistoryEntry, names: HistoricalNames) -> str:
    when = describe_timing(entry.level or 0)
    if not entry.notified_people:
        return str(_("%(when)s: nobody was notified.", when=when))
    people = ", ".join(names.shown(person, entry.at) for person in entry.notified_people)
    return str(_("%(when)s: notified %(people)s.", when=when, people=people))


def _describe_notification_delay(entry: DeadlineHistoryEntry) -> list[str]:
    """Describe how much later than planned people were notified. Less than an hour is ignored."""
    delay = entry.at - entry.planned_at if entry.planned_at is not None else dt.timedelta()
    if delay < _AN_HOUR:
        return []
    if delay.days:
        return [str(ngettext("%(num)d day later than planned", "%(num)d days later than planned", delay.days))]
    return [str(ngettext("%(num)d hour later than planned", "%(num)d hours later than planned", delay // _AN_HOUR))]


def _date(moment: dt.datetime | None) -> str:
    return long_date(moment) if moment is not None else "–"
