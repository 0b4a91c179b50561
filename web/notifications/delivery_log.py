"""The delivery log page, on which administrators check sent messages and resend failed ones."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Any, Final

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.forms.date_ranges import ANY_PAST_DATE
from saanphaen.web.core.forms.people_picker import whole_register
from saanphaen.web.core.inputs import Action, ByKey, Code, Many, OneOf, Parameter, QueryOrAction, SearchText
from saanphaen.web.core.pagination import cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import FilterForm, PastDay
from saanphaen.web.core.task_forms import Hits
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text.notifications import DELIVERY_STATES, MESSAGE_KINDS, describe_delivery_failure
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.notifications.messages.sentences import CHANNELS
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.notifications.channels import EXTERNAL_CHANNELS, Channel
from saanphaen.workflows.notifications.delivery.log import (
    DeliveryNotFound,
    DeliveryStillQueued,
    LinkNotStored,
    LogFilter,
    count_abandoned_deliveries,
    count_refused_deliveries,
    find_deliveries,
    notification_facts_by_id,
    resend_delivery,
)
from saanphaen.workflows.notifications.kinds import ACCOUNT_MESSAGE_KINDS, MessageKind
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.notifications.states import DeliveryState
from saanphaen.workflows.organization.roles import ADMINISTRATOR

PAGE_SIZE: Final = 25
OVERDUE_AFTER: Final = dt.timedelta(minutes=5)
MAX_NAME_LENGTH: Final = 100
blueprint = Blueprint("deliveries", __name__, url_prefix="/deliveries")
set_access_heading(blueprint, "administration")


class DayFilter(FilterForm):
    """The day that is typed into the filter bar."""

    name_prefix = "v:"

    day = PastDay(_l("Sent on this day"), required=False, within=ANY_PAST_DATE)
    typed_parts = ByKey("v:day:")


class LogCriteria(QueryOrAction):
    """The filters of the log. Its forms carry them too, so that the user returns to the same list."""

    state = OneOf(DeliveryState)
    channel = OneOf(EXTERNAL_CHANNELS)
    person = Code(limit=MAX_NAME_LENGTH)
    linked_day = Parameter(dt.date.fromisoformat, name="day")

    def __init__(self) -> None:
        self.day = self.linked_day
        self.day_filter = DayFilter({"day": self.day})
        if self.day_filter.typed_parts:
            self.day = self.day_filter.day if self.day_filter.validate() else None

    @property
    def link_arguments(self) -> dict[str, Any]:
        """The query parameters that links to other pages of the same list preserve."""
        parameters = {"state": self.state, "channel": self.channel, "person": self.person, "day": self.day}
        return {name: str(value) for name, value in parameters.items() if value}

    @property
    def filter(self) -> LogFilter:
        """The criteria as a filter for the log query."""
        persons = [self.person] if self.person else None
        return LogFilter(state=self.state, channel=self.channel, persons=persons, day=self.day)


class LogAction(Action):
    """The name to find, or the deliveries to resend."""

    name = SearchText(limit=MAX_NAME_LENGTH)
    deliveries = Many(int, name="delivery")


@blueprint.get("")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Message delivery log"), expect.ADMINS)
def index() -> str:
    """List deliveries, the newest first."""
    with reading() as read:
        return _page(read, LogCriteria())


@blueprint.post("/find")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Find the messages to a person"), expect.ADMINS)
def find() -> Response | str:
    """Find a person by name. The query is posted so that names do not appear in URLs."""
    name = LogAction().name
    criteria = LogCriteria()
    with reading() as read:
        people = whole_register(read).find(name) if name else Hits()
        if len(people.options) != 1:
            return _page(read, criteria, people=people, name=name)
        return redirect(
            url_for("deliveries.index", **{**criteria.link_arguments, "person": people.options[0].code}), code=303
        )


@blueprint.post("/again")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Resend messages"), expect.ADMINS)
def again() -> Response:
    """Resend the selected deliveries, skipping those that are still queued."""
    selected_ids = list(filter(is_valid_id, dict.fromkeys(LogAction().deliveries)))

    def resend_selected(uow: UnitOfWork) -> tuple[int, int]:
        """Return how many were resent, and how many were skipped because they held an account's link."""
        count = link_count = 0
        for delivery in selected_ids[:PAGE_SIZE]:
            try:
                resend_delivery(uow.session, delivery, actor=uow.actor, now=uow.now)
                count += 1
            except LinkNotStored:
                link_count += 1
            except (DeliveryNotFound, DeliveryStillQueued):
                continue
        return count, link_count

    count, link_count = transact(resend_selected)
    if count:
        flash(ngettext("Resending %(num)d message.", "Resending %(num)d messages.", count), "done")
        if skipped_count := len(selected_ids) - count - link_count:
            flash(_("Messages skipped, because they are queued or deleted: %(count)s.", count=skipped_count), "due")
    elif not link_count:
        flash(_("Nothing was sent. Select messages that are not already queued."), "due")
    if link_count:
        message = _(
            "Messages skipped, because their links are not stored: %(count)s. Send new links from “Accounts”.",
            count=link_count,
        )
        flash(message, "due")
    return redirect(url_for("deliveries.index", **LogCriteria().link_arguments), code=303)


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


def _page(read: Reading, criteria: LogCriteria, *, people: Hits | None = None, name: str = "") -> str:
    deliveries = find_deliveries(read.session, criteria.filter, limit=PAGE_SIZE + 1, before=int_cursor("before"))
    page_rows, pagination = cursor_page("before", deliveries, PAGE_SIZE, lambda delivery: delivery.id)
    refused, trouble = count_refused_deliveries(read.session)
    names = directory().names_of(read.session, {row.person_id for row in page_rows} | {criteria.person} - {""})
    facts = notification_facts_by_id(read.session, page_rows)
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
        day=criteria.day_filter.bound,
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
