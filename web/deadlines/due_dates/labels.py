"""The labels of deadline states, and the descriptions of a deadline's history."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.composition import Reading, directory
from web.core.permissions.partner_masking import is_hidden, under_key
from web.core.text import labels
from web.core.text.escalation import act_words, when_words
from web.core.text.formatting import long_date
from web.core.users.former_names import NamesThen
from workflows.deadlines.due_dates import ClockEventKind, ClockLine, ClockState, ClockView
from workflows.deadlines.due_dates.escalation_policy import Act, Deed
from workflows.deadlines.due_dates.extensions import OrderKind

STATES: Final[dict[str, LazyString]] = {
    ClockState.RUNNING: _l("time is running"),
    ClockState.PAUSED: _l("paused by order"),
    ClockState.MET: _l("done in time"),
    ClockState.MISSED: _l("done late"),
    ClockState.CANCELLED: _l("no longer needed"),
}
ORDERS: Final[dict[str, LazyString]] = {
    OrderKind.EXTEND: _l("Extend the deadline"),
    OrderKind.PAUSE: _l("Pause from today"),
    OrderKind.RESUME: _l("Resume from today"),
}
KINDS: Final[dict[str, LazyString]] = {
    ClockEventKind.OPENED: _l("The task opened, due on %(due)s."),
    ClockEventKind.MOVED: _l("Due on %(due)s instead of %(old)s."),
    ClockEventKind.PAUSED: _l("Paused; it was due on %(old)s."),
    ClockEventKind.RESUMED: _l("Resumed; due on %(due)s instead of %(old)s."),
    ClockEventKind.BEGUN_AGAIN: _l("The step starts again after a repair; still due on %(due)s."),
    ClockEventKind.REOPENED: _l("Reopened because the action that closed it was undone; still due on %(due)s."),
    ClockEventKind.REMARKED: _l("A remark on the delay."),
    ClockEventKind.MET: _l("Done in time."),
    ClockEventKind.MISSED: _l("Done after the due date."),
    ClockEventKind.CANCELLED: _l("No longer needed, or without a due date."),
}
_AN_HOUR: Final = dt.timedelta(hours=1)


@dataclass(frozen=True, slots=True)
class SaidLine:
    """One entry of a deadline's history, formatted for display."""

    at: dt.datetime
    text: str
    who: str
    more: tuple[str, ...]


def say_history(read: Reading, deadline: ClockView) -> list[SaidLine]:
    """Describe the history of a deadline, newest entry first."""
    if is_hidden(read, deadline.element_id, deadline.task_id):
        return []  # The entries would reveal who was reminded and who answered.
    entries = under_key(read, deadline.business_key, deadline.history)
    people = {entry.actor for entry in deadline.history} | {
        person for entry in deadline.history for person in entry.told
    }
    names = directory().names_then(read.session, people)
    return [_say(entry, names, directory().capacity_title(read.session, entry.capacity)) for entry in reversed(entries)]


def _say(entry: ClockLine, names: NamesThen, title: str) -> SaidLine:
    author = " · ".join(part for part in (names.at(entry.actor, entry.at), title) if part)
    if entry.kind is ClockEventKind.RUNG:
        return SaidLine(entry.at, _rung(entry, names), author, tuple(_late(entry)))
    if entry.kind is ClockEventKind.DEED:
        action, _colon, value = entry.reason.partition(":")
        message = _(
            "%(when)s: the escalation policy %(deed)s.",
            when=when_words(entry.rung or 0),
            deed=act_words(Act(Deed(action), value)),
        )
        return SaidLine(entry.at, str(message), author, ())
    if entry.kind is ClockEventKind.REMINDED:
        people = ", ".join(names.shown(person, entry.at) for person in entry.told)
        return SaidLine(entry.at, str(_("Reminded manually: %(people)s.", people=people)), author, ())
    if entry.kind is ClockEventKind.EXPLAINED:
        cause, _colon, note = entry.reason.partition(": ")
        message = _("Why it is late: %(cause)s", cause=labels.label(labels.DELAY_CAUSES, cause))
        return SaidLine(entry.at, str(message), author, (note,) if note else ())
    text = str(KINDS[entry.kind]) % {"due": _date(entry.due), "old": _date(entry.old_due)}
    return SaidLine(entry.at, text, author, tuple(part for part in (entry.reason, entry.order_ref) if part))


def _rung(entry: ClockLine, names: NamesThen) -> str:
    when = when_words(entry.rung or 0)
    if not entry.told:
        return str(_("%(when)s: there was nobody to notify.", when=when))
    people = ", ".join(names.shown(person, entry.at) for person in entry.told)
    return str(_("%(when)s: notified %(people)s.", when=when, people=people))


def _late(entry: ClockLine) -> list[str]:
    """Describe how much later than planned people were notified. Less than an hour is ignored."""
    delay = entry.at - entry.planned_at if entry.planned_at is not None else dt.timedelta()
    if delay < _AN_HOUR:
        return []
    if delay.days:
        return [str(ngettext("%(num)d day later than planned", "%(num)d days later than planned", delay.days))]
    return [str(ngettext("%(num)d hour later than planned", "%(num)d hours later than planned", delay // _AN_HOUR))]


def _date(moment: dt.datetime | None) -> str:
    return long_date(moment) if moment is not None else "–"
