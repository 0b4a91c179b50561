"""Clocks in words: their states, and each line of their history."""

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
    """One line of a clock's history, in words."""

    at: dt.datetime
    text: str
    who: str
    more: tuple[str, ...]


def say_history(read: Reading, clock: ClockView) -> list[SaidLine]:
    """Return what happened to a clock in words, the newest first."""
    if is_hidden(read, clock.element_id, clock.task_id):
        return []  # its lines name who was reminded and who has answered
    lines = under_key(read, clock.business_key, clock.history)
    people = {line.actor for line in clock.history} | {person for line in clock.history for person in line.told}
    names = directory().names_then(read.session, people)
    return [_say(line, names, directory().capacity_title(read.session, line.capacity)) for line in reversed(lines)]


def _say(line: ClockLine, names: NamesThen, title: str) -> SaidLine:
    who = " · ".join(part for part in (names.at(line.actor, line.at), title) if part)
    if line.kind is ClockEventKind.RUNG:
        return SaidLine(line.at, _rung(line, names), who, tuple(_late(line)))
    if line.kind is ClockEventKind.DEED:
        deed, _colon, value = line.reason.partition(":")
        said = _(
            "%(when)s: the escalation policy %(deed)s.",
            when=when_words(line.rung or 0),
            deed=act_words(Act(Deed(deed), value)),
        )
        return SaidLine(line.at, str(said), who, ())
    if line.kind is ClockEventKind.REMINDED:
        people = ", ".join(names.shown(person, line.at) for person in line.told)
        return SaidLine(line.at, str(_("Reminded manually: %(people)s.", people=people)), who, ())
    if line.kind is ClockEventKind.EXPLAINED:
        cause, _colon, note = line.reason.partition(": ")
        said = _("Why it is late: %(cause)s", cause=labels.label(labels.DELAY_CAUSES, cause))
        return SaidLine(line.at, str(said), who, (note,) if note else ())
    text = str(KINDS[line.kind]) % {"due": _date(line.due), "old": _date(line.old_due)}
    return SaidLine(line.at, text, who, tuple(part for part in (line.reason, line.order_ref) if part))


def _rung(line: ClockLine, names: NamesThen) -> str:
    when = when_words(line.rung or 0)
    if not line.told:
        return str(_("%(when)s: there was nobody to notify.", when=when))
    people = ", ".join(names.shown(person, line.at) for person in line.told)
    return str(_("%(when)s: notified %(people)s.", when=when, people=people))


def _late(line: ClockLine) -> list[str]:
    """Say how much later than planned people were told; less than an hour is not worth a word."""
    late = line.at - line.planned_at if line.planned_at is not None else dt.timedelta()
    if late < _AN_HOUR:
        return []
    if late.days:
        return [str(ngettext("%(num)d day later than planned", "%(num)d days later than planned", late.days))]
    return [str(ngettext("%(num)d hour later than planned", "%(num)d hours later than planned", late // _AN_HOUR))]


def _date(moment: dt.datetime | None) -> str:
    return long_date(moment) if moment is not None else "–"
