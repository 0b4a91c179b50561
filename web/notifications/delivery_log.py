"""The delivery log page, on which administrators check sent messages and resend failed ones."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from functools import cache
from typing import Any, Final

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import MultiDict
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, composition, directory, reading, transact
from web.core.forms.date_ranges import UNTIL_TODAY
from web.core.forms.page_forms import date_field, page_form, schema
from web.core.forms.people_picker import whole_register
from web.core.http.preferences import select_locale
from web.core.pagination import cursor_page, int_cursor
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route, set_access_heading
from web.core.permissions.route_guards import requires_role
from web.core.task_forms import BoundForm, Hits
from web.core.task_forms.schema import FormSchema
from web.core.task_panels.registry import TaskSubject
from web.core.text.notifications import DELIVERY_STATES, MESSAGE_KINDS, describe_delivery_failure
from web.core.text.translated_names import translated
from web.notifications.messages.sentences import CHANNELS
from workflows.core.database.ids import MAX_ID
from workflows.notifications.channels import EXTERNAL_CHANNELS, Channel
from workflows.notifications.delivery.log import (
    DeliveryNotFound,
    LogFilter,
    NothingEnclosed,
    StillOnItsWay,
    count_abandoned_deliveries,
    count_refused_deliveries,
    facts_of,
    find_deliveries,
    send_again,
)
from workflows.notifications.kinds import ACCOUNT_MESSAGE_KINDS, MessageKind
from workflows.notifications.models import Delivery
from workflows.notifications.states import DeliveryState
from workflows.organization.roles import ADMINISTRATOR

PAGE_SIZE: Final = 25
OVERDUE_AFTER: Final = dt.timedelta(minutes=5)
MAX_NAME_LENGTH: Final = 100
blueprint = Blueprint("deliveries", __name__, url_prefix="/deliveries")
set_access_heading(blueprint, "administration")


@dataclass(frozen=True, slots=True)
class LogCriteria:
    """The filters and the cursor of a request for the log page."""

    state: str = ""
    channel: str = ""
    person: str = ""
    before: int | None = None
    day: dt.date | None = None

    @property
    def link_arguments(self) -> dict[str, Any]:
        """The query parameters that links to other pages of the same list preserve."""
        day = self.day.isoformat() if self.day else ""
        parameters = {"state": self.state, "channel": self.channel, "person": self.person, "day": day}
        return {name: text for name, text in parameters.items() if text}

    @property
    def filter(self) -> LogFilter:
        """The criteria as a filter for the log query."""
        return LogFilter(
            state=DeliveryState(self.state) if self.state else None,
            channel=Channel(self.channel) if self.channel else None,
            persons=[self.person] if self.person else None,
            day=self.day,
        )


@blueprint.get("")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Message delivery log"), expect.ADMINS)
def index() -> str:
    """List deliveries, the newest first."""
    with reading() as read:
        day, form = _read_day_filter(read)
        return _page(read, _read_criteria(request.args, day, before=int_cursor("before")), form)


@blueprint.post("/find")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Find the messages to a person"), expect.ADMINS)
def find() -> Response | str:
    """Find a person by name. The query is posted so that names do not appear in URLs."""
    name = request.form.get("name", "").strip()[:MAX_NAME_LENGTH]
    criteria = _criteria_from_form()
    with reading() as read:
        people = whole_register(read).find(name) if name else Hits()
        if len(people.options) != 1:
            return _page(read, criteria, _read_day_filter(read)[1], people=people, name=name)
        return redirect(
            url_for("deliveries.index", **{**criteria.link_arguments, "person": people.options[0].code}), code=303
        )


@blueprint.post("/again")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Resend messages"), expect.ADMINS)
def again() -> Response:
    """Resend the selected deliveries, skipping those that are still queued."""
    selected_ids = [int(text) for text in request.form.getlist("delivery") if text.isascii() and text.isdecimal()]

    def resend_selected(uow: UnitOfWork) -> int:
        count = 0
        for delivery in [number for number in dict.fromkeys(selected_ids) if number <= MAX_ID][:PAGE_SIZE]:
            try:
                send_again(uow.session, delivery, actor=uow.actor, now=uow.now)
                count += 1
            except (DeliveryNotFound, NothingEnclosed, StillOnItsWay):
                continue
        return count

    count = transact(resend_selected)
    if count:
        flash(ngettext("Resending %(num)d message.", "Resending %(num)d messages.", count), "done")
    else:
        flash(_("Nothing was sent. Select messages that are not already queued."), "due")
    return redirect(url_for("deliveries.index", **_criteria_from_form().link_arguments), code=303)


@dataclass(frozen=True, slots=True)
class DeliveryRow:
    """One delivery, prepared for display."""

    row: Delivery
    person: str
    kind: LazyString | str
    task: str
    channel: LazyString
    state: LazyString
    error_description: LazyString | str
    about: TaskSubject | None
    is_final: bool  # An account link cannot be resent, so an account manager must issue a new one.
    is_held_up: bool  # Long overdue, because no worker is running or the server does not respond.


def _read_criteria(parameters: MultiDict[str, str], day: dt.date | None, *, before: int | None = None) -> LogCriteria:
    return LogCriteria(
        state=parameters.get("state", "") if parameters.get("state") in set(DeliveryState) else "",
        channel=parameters.get("channel", "") if parameters.get("channel") in set(EXTERNAL_CHANNELS) else "",
        person=parameters.get("person", "")[:MAX_NAME_LENGTH],
        before=before,
        day=day,
    )


def _criteria_from_form() -> LogCriteria:
    """Return the filters of the list from which a form was posted, so that the user returns to it."""
    return _read_criteria(request.form, _date(request.form.get("day", "")))


def _date(text: str) -> dt.date | None:
    try:
        return dt.date.fromisoformat(text)
    except ValueError:
        return None


def _read_day_filter(read: Reading) -> tuple[dt.date | None, BoundForm]:
    """Return the requested day (None for all days) and the form with its input or error."""
    form = page_form(read, _day_field(select_locale()))
    typed = request.args.to_dict(flat=False)
    if any(form.keep_declared(typed).values()):
        bound = form.submit({}, typed)
        entered_day = bound.values.get("day")
        return (entered_day if isinstance(entered_day, dt.date) else None), bound
    day = _date(request.values.get("day", ""))
    return day, form.open({"day": day} if day else {})


@cache
def _day_field(_locale: str) -> FormSchema:
    return schema("day-of-log", date_field("day", _("Sent on this day"), required=False, within=UNTIL_TODAY))


def _page(read: Reading, criteria: LogCriteria, day: BoundForm, *, people: Hits | None = None, name: str = "") -> str:
    deliveries = find_deliveries(read.session, criteria.filter, limit=PAGE_SIZE + 1, before=criteria.before)
    page_rows, pagination = cursor_page("before", deliveries, PAGE_SIZE, lambda delivery: delivery.id)
    refused, trouble = count_refused_deliveries(read.session)
    names = directory().names_of(read.session, {row.person_id for row in page_rows} | {criteria.person} - {""})
    facts = facts_of(read.session, page_rows)
    subjects = composition().panels.subjects(
        read, sorted({str(message_facts.get("business_key")) for message_facts in facts.values()})
    )
    return render_template(
        "notifications/log.html",
        has_mail=bool(composition().settings.smtp_url),
        lines=[
            DeliveryRow(
                row=row,
                person=names.get(row.person_id, "–"),
                kind=MESSAGE_KINDS.get(MessageKind(row.kind), row.kind),
                task=translated(str(facts[row.notification_id].get("name") or "")),
                channel=CHANNELS[Channel(row.channel)],
                state=DELIVERY_STATES[DeliveryState(row.state)],
                error_description=describe_delivery_failure(row.trouble),
                about=subjects.get(str(facts[row.notification_id].get("business_key"))),
                is_final=row.kind in ACCOUNT_MESSAGE_KINDS,
                is_held_up=row.due_at is not None and row.due_at < read.now - OVERDUE_AFTER,
            )
            for row in page_rows
        ],
        criteria=criteria,
        day=day,
        abandoned_count=count_abandoned_deliveries(read.session),
        refused=refused,
        refusal=describe_delivery_failure(trouble),
        states=DELIVERY_STATES,
        channels={channel: CHANNELS[channel] for channel in EXTERNAL_CHANNELS},
        person_name=names.get(criteria.person, ""),
        pagination=pagination,
        people=people,
        name=name,
    )
