"""The labels for a signal (an early warning or an opportunity) and for its evidence."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from decimal import Decimal
from typing import Any, Final, NamedTuple

from flask import url_for
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.ledger.labels import amount
from saanphaen.web.core.text.formatting import number, short_date
from saanphaen.web.core.text.years import reader_year
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalItem
from saanphaen.workflows.budget.monitoring.signals.states import (
    ACTIVE,
    OUTSIDE_PROJECTS,
    UNIT,
    SignalState,
    WarningRule,
)
from saanphaen.workflows.budget.monitoring.signals.summary import signal_item_totals


class RuleLabels(NamedTuple):
    """A rule's name, its suggested action, the data that it needs, and the outcome that scores it."""

    title: LazyString
    action: LazyString
    required_data: LazyString
    outcome: LazyString


RULES: Final[dict[str, RuleLabels]] = {
    WarningRule.NOT_CONTRACTED: RuleLabels(
        _l("Not yet contracted"),
        _l("Set a date for each contract, or propose another use for the money."),
        _l("From January. Needs recent national figures."),
        _l("Did money stay uncommitted at year end?"),
    ),
    WarningRule.CARRY_OVER: RuleLabels(
        _l("Likely to be carried over or to lapse"),
        _l("Speed up acceptance and payment, and prepare the carry-over request for the rest."),
        _l("From April. Needs recent national figures."),
        _l("Was money carried over, or did it lapse?"),
    ),
    WarningRule.SLIPPING: RuleLabels(
        _l("Milestone slipping"),
        _l("Find the cause of the delay and agree on a new schedule."),
        _l("Needs recent progress reports with an expected end."),
        _l("Was the project unfinished at year end?"),
    ),
    WarningRule.OFF_PACE: RuleLabels(
        _l("Indicator off its needed pace"),
        _l("Review the projects behind the indicator, or propose a new target with a reason."),
        _l("Needs a development plan with targets and recent actual values."),
        _l("Was the next value also behind?"),
    ),
    WarningRule.LEFTOVER: RuleLabels(
        _l("Leftover money can fund a Y2 project"),
        _l("Confirm that the project is ready, and request the leftover money for it."),
        _l("Needs recorded leftover money and Y2 projects."),
        _l("Was the project funded?"),
    ),
    WarningRule.NEEDS: RuleLabels(
        _l("Many voiced needs with no project"),
        _l("Propose a project for the next action plan."),
        _l("Needs a consultation that was published in the last two years."),
        _l("Was a project recorded for the need?"),
    ),
}
STATES: Final[dict[str, LazyString]] = {
    SignalState.OPEN: _l("Awaits a follow-up decision"),
    SignalState.ASSIGNED: _l("Follow-up assigned"),
    SignalState.POSTPONED: _l("Postponed"),
    SignalState.DONE: _l("Reply received"),
    SignalState.DISMISSED: _l("Warning dismissed"),
    SignalState.CLEARED: _l("No longer flagged"),
}
_UNCHANGED_FACTS: Final[dict[str, LazyString]] = {
    WarningRule.NOT_CONTRACTED: _l("still not contracted"),
    WarningRule.CARRY_OVER: _l("payments still behind"),
    WarningRule.SLIPPING: _l("still behind schedule"),
    WarningRule.OFF_PACE: _l("still off its pace"),
    WarningRule.LEFTOVER: _l("still not funded"),
    WarningRule.NEEDS: _l("still without a project"),
}
BENCHMARKS: Final = {
    "peers": _l("National median"),
    "projects": _l("Median of this year's projects"),
    "target": _l("National target"),
}


def extent(signal: Signal) -> str:
    """Return a text with the number of items and the amount that a signal covers."""
    return "" if signal.state == SignalState.CLEARED else _extent(signal.rule, signal.count, signal.amount)


def _extent(rule: str, count: int, satang: int | None) -> str:
    if rule == WarningRule.OFF_PACE:
        text = ngettext("%(num)d indicator", "%(num)d indicators", count)
    elif rule == WarningRule.NEEDS:
        text = ngettext("%(num)d topic", "%(num)d topics", count)
    else:
        text = ngettext("%(num)d project", "%(num)d projects", count) if count else _("The whole budget")
    return " · ".join([text, _("%(baht)s baht", baht=amount(satang))] if satang else [text])


def task_headline(signal: Signal, items: Sequence[SignalItem]) -> str:
    """Return a one-line summary of the task's items that are still flagged."""
    flagged = [item for item in items if item.active]
    remaining = _extent(signal.rule, *signal_item_totals(flagged)) if flagged else STATES[SignalState.CLEARED]
    return f"{RULES[signal.rule].title}: {remaining}"


def headline(signal: Signal) -> str:
    """Return a signal as one line."""
    return ": ".join(filter(None, (str(RULES[signal.rule].title), extent(signal))))


def describe_follow_up(signal: Signal) -> str:
    """Describe the follow-up on a signal, noting that the flagged condition still holds."""
    tasks = signal.assignments if signal.state in ACTIVE else []
    if not tasks:
        return str(STATES[signal.state])
    fact = _UNCHANGED_FACTS[signal.rule]
    replies = sum(task.state == SignalState.DONE for task in tasks)
    if replies == len(tasks):
        text = _("Assigned, replied, %(fact)s", fact=fact)
    elif replies:
        text = _("Assigned, %(replies)s of %(count)s replied, %(fact)s", replies=replies, count=len(tasks), fact=fact)
    else:
        text = _("Assigned, no reply yet, %(fact)s", fact=fact)
    return f"{text} · {STATES[SignalState.OPEN]}" if signal.state == SignalState.OPEN else text


def item_name(item: SignalItem) -> str:
    """Return the name of a flagged item."""
    if item.key == UNIT:
        return str(_("The whole budget, according to the Comptroller General"))
    return str(_("Leftover and unassigned money")) if item.key == OUTSIDE_PROJECTS else item.name


def item_url(signal: Signal, item: SignalItem) -> str:
    """Return the page with the rows behind an item."""
    if item.project_id:
        return url_for("budget.project", year_id=signal.year_id, project_id=item.project_id)
    if signal.rule == WarningRule.OFF_PACE:
        return url_for("plan_indicators.show", year_id=signal.year_id, uid=item.key)
    if item.key == UNIT:
        return url_for("spending.year", year_id=signal.year_id)
    if item.key == OUTSIDE_PROJECTS:
        return url_for("project_changes.index", year_id=signal.year_id)
    cycle, unit = item.evidence["plan_key"].split("/")
    return url_for("opinions.group", cycle=cycle, unit=unit, number=item.evidence["round"], group_id=item.key)


def evidence(item: SignalItem) -> Iterator[tuple[str, str]]:
    """Yield the labelled figures for which an item was flagged."""
    facts = item.evidence
    yield from _money_evidence(facts, item.amount)
    if "target" in facts:
        yield _("Target for %(day)s", day=_day(facts["target_on"])), f"{facts['target']}%"
    dates = {"first_end": _("First expected end"), "expected_end": _("Expected end"), "reported_on": _("Latest report")}
    dates |= {"due_on": _("Delay counted from"), "last_day": _("Last day")}
    yield from ((label, _day(facts[key])) for key, label in dates.items() if facts.get(key))
    counts = {"days": _("Days late"), "opinions": _("Opinions")}
    yield from ((label, number(facts[key])) for key, label in counts.items() if key in facts)
    if "actual" in facts:
        labels = {
            "actual": _("Actual value in %(year)s", year=reader_year(facts["year"])),
            "final": _("Target for %(year)s", year=reader_year(facts["final_year"])),
            "achieved": _("Yearly change so far"),
            "needed": _("Yearly change needed"),
        }
        for key, label in labels.items():
            yield label, f"{number(Decimal(facts[key]), 4).rstrip('0').rstrip('.')} {facts['unit']}"


def _day(text: str) -> str:
    return short_date(dt.date.fromisoformat(text))


def _money_evidence(facts: dict[str, Any], needed: int | None) -> Iterator[tuple[str, str]]:
    if "leftover" in facts:
        yield _("Needed (baht)"), amount(needed)
        yield _("Leftover money (baht)"), amount(facts["leftover"])
    elif "not_started" in facts:
        yield _("Budget (baht)"), amount(facts["budget"])
        yield _("Progress"), _("Reported as not started. There are no recent spending figures.")
    elif "paid" in facts:
        yield _("Paid (baht)"), amount(facts["paid"])
        yield _("Committed, not yet paid (baht)"), amount(facts["committed"])
        yield _("Uncommitted (baht)"), amount(facts["uncommitted"])
