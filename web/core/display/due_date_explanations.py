"""Why something is due that day, for every page that shows a due date: the sum line by line, and what has moved it."""

from __future__ import annotations

from flask import render_template, request
from flask_login import current_user

from web.core.composition import Reading, directory
from web.core.text.labels import cycle_date_words
from workflows.core.calendar import THAT_DAY
from workflows.core.calendar.breakdown import lines_of
from workflows.deadlines.due_dates import ClockView, Explanation, find_clock, sum_of
from workflows.organization.authority import may_read_clocks
from workflows.organization.structure.calendar_areas import areas_of
from workflows.processes.cycle_dates import CycleDate, read_cycle_date

MOVES = frozenset({"moved", "extended", "paused", "resumed"})


def find_sum(read: Reading, task_id: str) -> ClockView | None:
    """Return the clock of a task, None where it has no due date."""
    return find_clock(read.session, task_id) if task_id.isascii() and task_id.isdecimal() else None


def render_sum(read: Reading, clock: ClockView | None) -> str:
    """Return the part of a page that tells how a due date came about, or that there is none; alone it is a page."""
    template = "due_sum.html" if request.headers.get("HX-Request") else "due_sum_page.html"
    return render_template(template, **sum_facts(read, clock))


def sum_facts(read: Reading, clock: ClockView | None) -> dict[str, object]:
    """Return what due_sum.html shows, for pages that include it."""
    if clock is None:
        return {"clock": None}
    moves = [line for line in clock.history if line.kind in MOVES]
    return {
        **rule_facts(clock.rule, sum_of(read.session, clock, areas_of)),
        "clock": clock,
        "moves": moves,
        "links_to_clock": _links_to_clock(),
        "names": directory().names_then(read.session, {line.actor for line in moves}),
    }


def _links_to_clock() -> bool:
    """Tell whether the page of the clock opens from here: for who sees the task, moves dates, or reads all orders."""
    if request.endpoint in {"tasks.due_sum", "clocks.show"}:
        return request.endpoint == "tasks.due_sum"
    return may_read_clocks(current_user.actor.groups)


def rule_facts(rule: str, counted: Explanation | None) -> dict[str, object]:
    """Return what due_sum.html shows of the rule behind a due date and of its sum."""
    named = read_cycle_date(rule)
    if counted is not None and not counted.days and not counted.skipped:
        counted = None  # a day that was set, on which offices are open (again)
    return {
        "counted": counted,
        "lines": list(lines_of(counted.start, counted.due, counted.skipped)) if counted else [],
        "step": cycle_date_words(named) if named is not None else None,
        "stands": named is not None and named.distance is None,
        "awaited": named is not None and counted is not None and not _is_by_calendar(named, counted),
    }


def _is_by_calendar(named: CycleDate, counted: Explanation) -> bool:
    """Tell whether a date of the cycle's calendar was counted from; a task that began before it has another period."""
    distance = named.distance or THAT_DAY
    return (counted.days, counted.unit) == (distance.number, distance.unit)
