"""The rows of the deadline list in words: what, of which plan, with whom, what was done last."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from engine import HistoryEntry
from web.core.composition import Reading, composition, directory
from web.core.http.preferences import select_locale
from web.core.permissions.partner_masking import an_invited_office, is_hidden, is_partner_under
from web.core.text import labels
from web.core.text.formatting import short_date
from workflows.core.calendar import day_of, read_calendar
from workflows.deadlines.impact.results import SafeDate
from workflows.deadlines.impact.safe_dates import task_safe_dates
from workflows.deadlines.overview import Outlook, WorkItem, forecast_steps
from workflows.organization.geography import NATION
from workflows.organization.positions.titles import unit_name
from workflows.organization.units import unit_names

ACTS: Final = ("task_created", "task_claimed", "task_released", "task_assigned", "task_completed", "variables_set")
"""What people do with the work; what the machine does by itself is no action of theirs."""


@dataclass(frozen=True, slots=True)
class Line:
    """One row."""

    item: WorkItem
    subject: str
    subject_url: str
    unit: str
    owner: str
    office: str
    last_act: str
    cause: str
    reminded: str
    """When somebody reminded last; empty where nobody did."""
    is_reminded_today: bool
    outlook: Outlook | None
    safe: SafeDate | None


def lines_of(read: Reading, items: Sequence[WorkItem], *, acts: bool = True) -> list[Line]:
    """Return due dates in words; without `acts` not what was done last."""
    days_off = read_calendar(read.session, (NATION,)).days_off
    outlooks = forecast_steps(read.session, items, now=read.now, days_off=days_off)
    safe_dates = task_safe_dates(read, items)
    subjects = composition().panels.subjects(read, sorted({item.business_key for item in items if item.business_key}))
    people = {item.assignee for item in items if item.assignee} | {user for item in items for user in item.users}
    last = read.history.latest_of({item.instance_id for item in items}, kinds=ACTS) if acts else {}
    names = directory().names_of(read.session, people | {act.actor for act in last.values()})
    offices = directory().group_titles(read.session, {group for item in items for group in item.groups})
    units = unit_names(read.session, {item.home for item in items})
    lines = []
    for item in items:
        subject = subjects.get(item.business_key)
        users = ", ".join(names.get(user, user) for user in item.users)
        office = offices.get(item.groups[0], item.groups[0]) if item.groups else users
        named = units.get(item.home)
        owner, act = names.get(item.assignee, item.assignee) if item.assignee else "", last.get(item.instance_id)
        is_partner = is_partner_under(item.business_key)  # for nobody else is each opinion looked up
        if is_partner and is_hidden(read, item.element_id, item.task_id):
            owner, office = "", an_invited_office()
        is_nameless = is_partner and act is not None and is_hidden(read, act.element_id, act.details.get("task"))
        lines.append(
            Line(
                item=item,
                subject=subject.title if subject is not None else item.business_key,
                subject_url=subject.url if subject is not None else "",
                unit=unit_name(named, language=select_locale()) if named is not None else item.home,
                owner=owner,
                office=office,
                last_act=_last_act(item, act, {} if is_nameless else names),
                cause=labels.label(labels.COUNTED_CAUSES, item.cause) if item.cause else "",
                reminded=short_date(item.reminded_at) if item.reminded_at is not None else "",
                outlook=outlooks.get(item.clock_id),
                safe=safe_dates.get(item.task_id),
                is_reminded_today=item.reminded_at is not None and day_of(item.reminded_at) == day_of(read.now),
            )
        )
    return lines


def _last_act(item: WorkItem, act: HistoryEntry | None, names: dict[str, str]) -> str:
    """Say what was done last in the run of a task, and whether it was done to another task."""
    if act is None:
        return ""
    words = _act_words(act, names)
    return words if act.details.get("task") == item.task_id else str(_("At another task: %(act)s", act=words))


def _act_words(act: HistoryEntry, names: dict[str, str]) -> str:
    said = labels.history_words(act.kind, act.actor, reason=act.details.get("reason"))
    kind = str(_("a step was finished")) if act.kind == "task_completed" else said
    if act.actor not in names:
        return f"{short_date(act.at)} {kind}"
    return str(_("%(date)s %(act)s by %(person)s", date=short_date(act.at), act=kind, person=names[act.actor]))
