"""Explains on pages how a due date was calculated and which changes have moved it.

A due date may depend on a "cycle date", which is a date in the schedule of a planning cycle. Templates and endpoints
call the explanation a "due sum".
"""

from __future__ import annotations

from dataclasses import replace

from flask import render_template, request
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.labels import describe_cycle_date
from saanphaen.workflows.core.calendar import SAME_DAY
from saanphaen.workflows.core.calendar.breakdown import break_down_period
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.due_dates import DeadlineView, Explanation, explain_deadline, find_deadline
from saanphaen.workflows.deadlines.due_dates.extensions import GRANT_AUTHORITY
from saanphaen.workflows.organization.authority import may_read_all_deadlines
from saanphaen.workflows.processes.cycle_dates import CycleDate, read_cycle_date

DEADLINE_CHANGE_KINDS = frozenset({"moved", "extended", "paused", "resumed"})


def find_task_deadline(read: Reading, task_id: str) -> DeadlineView | None:
    """Return the deadline of a task, or None if it has no due date."""
    return find_deadline(read.session, task_id) if task_id.isascii() and task_id.isdecimal() else None


def render_due_date_explanation(read: Reading, deadline: DeadlineView | None) -> str:
    """Render the explanation of a due date, as a fragment for htmx requests and otherwise as a full page."""
    template = "due_sum.html" if request.headers.get("HX-Request") else "due_sum_page.html"
    return render_template(template, **due_date_context(read, deadline))


def with_grants_in_words(deadline: DeadlineView) -> DeadlineView:
    """Describe the time that was given in the conversation, whose codes stand among the official orders."""
    history = tuple(
        replace(
            entry, order_ref=_("Time given in the conversation"), reason=labels.label(labels.DELAY_CAUSES, entry.reason)
        )
        if entry.order_ref.startswith(GRANT_AUTHORITY)
        else entry
        for entry in deadline.history
    )
    orders = tuple(order for order in deadline.orders if order.authority != GRANT_AUTHORITY)
    return replace(deadline, history=history, orders=orders)


def due_date_context(read: Reading, deadline: DeadlineView | None) -> dict[str, object]:
    """Return the template context of due_sum.html, for pages that include it."""
    if deadline is None:
        return {"deadline": None}
    deadline = with_grants_in_words(deadline)
    moves = [entry for entry in deadline.history if entry.kind in DEADLINE_CHANGE_KINDS]
    return {
        **due_rule_context(deadline.rule, explain_deadline(read.session, deadline, areas_of)),
        "deadline": deadline,
        "moves": moves,
        "links_to_deadline": _links_to_deadline_page(),
        "names": directory().names_then(read.session, {entry.actor for entry in moves}),
    }


def _links_to_deadline_page() -> bool:
    """Return whether to link to the deadline's page.

    That page is open to users who can see the task, move due dates or read all orders.
    """
    if request.endpoint in {"tasks.due_sum", "due_dates.show"}:
        return request.endpoint == "tasks.due_sum"
    return may_read_all_deadlines(current_user.actor.groups)


def due_rule_context(rule: str, explanation: Explanation | None) -> dict[str, object]:
    """Return the part of the context of due_sum.html that describes the rule and the counted days."""
    cycle_date = read_cycle_date(rule)
    if explanation is not None and not explanation.days and not explanation.skipped:
        explanation = None  # a fixed date on a working day needs no explanation
    return {
        "counted": explanation,
        "lines": list(break_down_period(explanation.start, explanation.due, explanation.skipped))
        if explanation
        else [],
        "step": describe_cycle_date(cycle_date) if cycle_date is not None else None,
        # Whether the due date is the cycle date itself, rather than a period before or after it.
        "stands": cycle_date is not None and cycle_date.distance is None,
        # Whether the cycle's schedule was not yet set when the due date was calculated.
        "awaited": cycle_date is not None and explanation is not None and not _is_by_calendar(cycle_date, explanation),
    }


def _is_by_calendar(cycle_date: CycleDate, explanation: Explanation) -> bool:
    """Return whether the due date was counted from the cycle's calendar.

    A task that began before that calendar was set uses a different period.
    """
    distance = cycle_date.distance or SAME_DAY
    return (explanation.days, explanation.unit) == (distance.number, distance.unit)
