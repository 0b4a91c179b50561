"""Formats the rows of the deadline list, each with its step, plan, owner and last action."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import HistoryEntry
from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.http.preferences import select_locale
from saanphaen.web.core.permissions.partner_masking import hidden_office_label, hides_entry_author, is_partner_by_key
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import short_date
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.deadlines.impact.results import SafeDate
from saanphaen.workflows.deadlines.impact.safe_dates import task_safe_dates
from saanphaen.workflows.deadlines.overview import Outlook, WorkItem, forecast_steps
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.units import unit_names

USER_ACTION_KINDS: Final = (
    "task_created",
    "task_claimed",
    "task_released",
    "task_assigned",
    "task_completed",
    "variables_set",
)
"""The kinds of audit entry that count as people's actions. Automatic work is excluded."""


@dataclass(frozen=True, slots=True)
class DeadlineListRow:
    """One row of the deadline list, formatted for display."""

    item: WorkItem
    subject: str
    subject_url: str
    unit: str
    owner: str
    office: str
    last_action: str
    cause: str
    reminded: str
    """The date of the last manual reminder, or empty if there was none."""
    is_reminded_today: bool
    # The forecast of when the step will end.
    outlook: Outlook | None
    # The last day on which the step can end without making its plan miss a deadline.
    safe_date: SafeDate | None


def build_deadline_rows(
    read: Reading, work_items: Sequence[WorkItem], *, with_last_action: bool = True
) -> list[DeadlineListRow]:
    """Return the display rows of open steps, optionally with the last action on each."""
    days_off = read_calendar(read.session, (NATION,)).non_working_days
    outlooks = forecast_steps(read.session, work_items, now=read.now, days_off=days_off)
    safe_dates = task_safe_dates(read, work_items)
    subjects = composition().panels.subjects(
        read, sorted({work_item.business_key for work_item in work_items if work_item.business_key})
    )
    people = {work_item.assignee for work_item in work_items if work_item.assignee} | {
        user for work_item in work_items for user in work_item.users
    }
    last_actions = (
        read.history.latest_of({work_item.instance_id for work_item in work_items}, kinds=USER_ACTION_KINDS)
        if with_last_action
        else {}
    )
    names = directory().names_of(read.session, people | {action.actor for action in last_actions.values()})
    offices = directory().group_titles(read.session, {group for work_item in work_items for group in work_item.groups})
    units = unit_names(read.session, {work_item.home for work_item in work_items})
    rows = []
    for work_item in work_items:
        subject = subjects.get(work_item.business_key)
        users = ", ".join(names.get(user, user) for user in work_item.users)
        office = offices.get(work_item.groups[0], work_item.groups[0]) if work_item.groups else users
        unit = units.get(work_item.home)
        owner = names.get(work_item.assignee, work_item.assignee) if work_item.assignee else ""
        action = last_actions.get(work_item.instance_id)
        # Partners (outside organisations) may not see who else gives an opinion.
        is_partner = is_partner_by_key(work_item.business_key)
        if is_partner and hides_entry_author(read, work_item.element_id, work_item.task_id):
            owner = ""
            office = hidden_office_label()
        is_nameless = (
            is_partner
            and action is not None
            and hides_entry_author(read, action.element_id, action.details.get("task"))
        )
        rows.append(
            DeadlineListRow(
                item=work_item,
                subject=subject.title if subject is not None else work_item.business_key,
                subject_url=subject.url if subject is not None else "",
                unit=unit_name(unit, language=select_locale()) if unit is not None else work_item.home,
                owner=owner,
                office=office,
                last_action=_describe_last_action(work_item, action, {} if is_nameless else names),
                cause=labels.label(labels.COUNTED_CAUSES, work_item.cause) if work_item.cause else "",
                reminded=short_date(work_item.reminded_at) if work_item.reminded_at is not None else "",
                outlook=outlooks.get(work_item.deadline_id),
                safe_date=safe_dates.get(work_item.task_id),
                is_reminded_today=work_item.reminded_at is not None
                and day_of(work_item.reminded_at) == day_of(read.now),
            )
        )
    return rows


def _describe_last_action(work_item: WorkItem, action: HistoryEntry | None, names: dict[str, str]) -> str:
    """Describe the last action in a task's process instance, noting if it concerned another task."""
    if action is None:
        return ""
    description = _describe_action(action, names)
    return (
        description
        if action.details.get("task") == work_item.task_id
        else str(_("At another task: %(act)s", act=description))
    )


def _describe_action(action: HistoryEntry, names: dict[str, str]) -> str:
    label = labels.history_entry_label(action.kind, action.actor, details=action.details)
    kind = str(_("a step was finished")) if action.kind == "task_completed" else label
    if action.actor not in names:
        return f"{short_date(action.at)} {kind}"
    return str(_("%(date)s %(act)s by %(person)s", date=short_date(action.at), act=kind, person=names[action.actor]))
