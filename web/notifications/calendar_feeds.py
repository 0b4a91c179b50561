"""Serves a person's due dates as an iCalendar feed (RFC 5545) at a secret URL."""

from __future__ import annotations

import datetime as dt
import hashlib
import uuid
from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from flask import Blueprint, Response, abort, request, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, Task, TaskFilter, UnitOfWork
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.text.formatting import bangkok_date, clock_time, weekday_date
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import load_translations, translated
from saanphaen.web.core.text.years import export_years
from saanphaen.web.organization.accounts.models import closed_accounts_query
from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.core.calendar.icalendar_files import icalendar_bytes
from saanphaen.workflows.deadlines.due_dates.revisions import Revision, due_date_revisions
from saanphaen.workflows.notifications.models import Address
from saanphaen.workflows.notifications.preference_commands import get_preferences
from saanphaen.workflows.organization.positions.capacities import is_active
from saanphaen.workflows.organization.requests.readers import is_kept_from
from saanphaen.workflows.plans.queries import subjects

if TYPE_CHECKING:
    from icalendar import Calendar, Event

FEED: Final = "calendar"
"""The channel name under which a feed is stored among a person's addresses."""

MAX_EVENTS: Final = 1_000
_PAGE: Final = 200
_UID_NAMESPACE: Final = uuid.UUID("b2c4bb0c-5a35-4f0f-8d5c-1f8f1b0a8d10")  # An arbitrary namespace for event UIDs.
_USAGE_UPDATE_INTERVAL: Final = dt.timedelta(hours=1)
blueprint = Blueprint("feeds", __name__)
set_access_heading(blueprint, "everybody")


def lookup_hash(secret: str) -> str:
    """Return the hash under which a secret is stored, so that reading the database does not reveal the URL."""
    return hashlib.sha256(secret.encode()).hexdigest()


@blueprint.get("/feeds/<secret>.ics")
@public
@describe_route(
    _l("Calendar feed, accessed by its private URL"),
    expect.PUBLIC_RECORD,
    trace=_l("The last access time is recorded."),
)
def feed(secret: str) -> Response:
    """Return the calendar of the person who owns this URL. A revoked URL or a closed account gives 404."""
    with reading() as read:
        entry = read.session.scalar(
            select(Address).where(
                Address.channel == FEED,
                Address.lookup == lookup_hash(secret),
                Address.person_id.not_in(closed_accounts_query()),
            )
        )
        if entry is None or not is_active(read.session, entry.person_id, read.now):
            abort(404)
        person = entry.person_id
        entry_id = entry.id
        last_used_at = entry.used_at
        with force_locale(get_preferences(read.session, person).language), export_years():
            content = icalendar_bytes(calendar_of(read, person))
        now = read.now
    if last_used_at is None or now - last_used_at >= _USAGE_UPDATE_INTERVAL:
        transact(lambda uow: _note_use(uow, entry_id), actor=SYSTEM)
    response = download(content, "saanphaen.ics", "text/calendar", inline=True)
    response.headers["Cache-Control"] = "private, max-age=900"
    response.add_etag()
    response.make_conditional(request)
    return response


def calendar_of(read: Reading, person: str) -> Calendar:
    """Return a calendar with an all-day event for each due task that the person has or can claim."""
    from icalendar import Calendar

    calendar = Calendar()
    calendar.add("prodid", "-//Saanphaen//Due dates//TH")
    calendar.add("version", "2.0")
    calendar.add("calscale", "GREGORIAN")
    calendar.add("method", "PUBLISH")
    calendar.add("x-wr-calname", _("Due dates in Saanphaen"))
    calendar.add("refresh-interval", dt.timedelta(hours=1), parameters={"VALUE": "DURATION"})
    calendar.add("x-published-ttl", "PT1H")
    tasks = list(_due_tasks(read, person))
    load_translations(read.session, language())
    revisions = due_date_revisions(read.session, [task.id for task in tasks])
    names = subjects(read.session, sorted({task.business_key for task in tasks if task.business_key}))
    for task in tasks:
        subject = names.get(task.business_key or "")
        calendar.add_component(
            _event(task, translated(subject.title) if subject is not None else "", revisions.get(task.id))
        )
    return calendar


def _due_tasks(read: Reading, person: str) -> Iterator[Task]:
    last: Task | None = None
    for _page in range(MAX_EVENTS // _PAGE):
        tasks = read.tasks.find(TaskFilter(actor=Actor(person)), order="due", limit=_PAGE, after=last)
        due_tasks = (task for task in tasks if task.due_at is not None)
        yield from (task for task in due_tasks if not is_kept_from(read.session, task, person, read.now))
        if len(tasks) < _PAGE or tasks[-1].due_at is None:
            return
        last = tasks[-1]


def _event(task: Task, subject_title: str, revision: Revision | None) -> Event:
    from icalendar import Event

    assert task.due_at is not None
    day = bangkok_date(task.due_at)
    event = Event()
    # `revision.deadline_key` identifies the deadline, so the event keeps its UID when the date moves.
    name = revision.deadline_key if revision is not None else f"{task.id}:{task.created_at.isoformat()}"
    event.add("uid", f"{uuid.uuid5(_UID_NAMESPACE, name)}@saanphaen")
    event.add("dtstamp", revision.at if revision is not None else task.created_at)
    event.add("sequence", revision.number if revision is not None else 0)
    event.add("dtstart", day)
    event.add("dtend", day + dt.timedelta(days=1))
    event.add("summary", _("Due: %(task)s", task=translated(task.name) or task.element_id))
    time_note = (
        "" if task.due_at >= end_of(day) else _("Due on %(date)s, until %(time)s.", **_date_and_time(task.due_at))
    )
    if subject_title or time_note:
        event.add("description", "\n".join(filter(None, (subject_title, time_note))))
    event.add("url", url_for("tasks.show", task_id=task.id, _external=True))
    event.add("transp", "TRANSPARENT")  # A due date does not mark the day as busy.
    return event


def _date_and_time(due: dt.datetime) -> dict[str, str]:
    return {"date": weekday_date(due), "time": clock_time(due)}


def _note_use(uow: UnitOfWork, entry_id: int) -> None:
    entry = uow.session.get(Address, entry_id)
    if entry is not None:
        entry.used_at = uow.now
