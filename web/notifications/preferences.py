"""The notification settings page: channels for each kind of message, the digest, quiet hours and muted plans."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace
from typing import Final

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, composition, reading, transact
from web.core.display.qr_codes import qr_code_svg
from web.core.http.preferences import set_session_language
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route, set_access_heading
from web.core.permissions.route_guards import signed_in
from web.core.text.notifications import MESSAGE_KINDS
from web.notifications.delivery.channels import configured_channels
from web.notifications.delivery.web_push import public_key
from web.notifications.messages.sentences import CHANNELS
from workflows.core.calendar import day_of
from workflows.notifications.channels import Channel
from workflows.notifications.kinds import ACCOUNT_MESSAGE_KINDS, PROCESS_MESSAGE_KINDS, MessageKind
from workflows.notifications.messages import list_notifications
from workflows.notifications.models import Address
from workflows.notifications.preference_commands import (
    MAX_REASON_LENGTH,
    MuteRefused,
    addresses_of,
    get_preferences,
    mute,
    mutes_of,
    save_preferences,
    unmute,
)
from workflows.notifications.preferences import EVERY_KIND, NewTaskTiming, NotificationPreferences, QuietHours
from workflows.notifications.template_syntax import LANGUAGES
from workflows.organization.authority import administers
from workflows.organization.models import Person

LINE_CODE: Final = "line_code"
"""The channel name under which a pending code for linking a LINE account is stored."""

LINE_CODE_LIFETIME: Final = dt.timedelta(minutes=30)
blueprint = Blueprint("notification_settings", __name__, url_prefix="/notifications/settings")
set_access_heading(blueprint, "account")
HOURS: Final = tuple(dt.time(hour) for hour in range(24))
MUTE_DAYS: Final = (7, 14, 30, 90)
MAX_KEY_LENGTH: Final = 200
_RECENT_MESSAGE_LIMIT: Final = 100


NEW_TASKS: Final = {
    NewTaskTiming.AT_ONCE: (
        _l("Immediately"),
        _l(
            "Within five minutes, on working days from 08:30 until your quiet hours. Later tasks go into the next "
            "morning summary. Tasks are grouped into at most two messages an hour."
        ),
    ),
    NewTaskTiming.MORNING: (
        _l("In the morning summary"),
        _l("Tasks that are due today or late are still sent immediately."),
    ),
    NewTaskTiming.LIST: (_l("Only in the notification list"), _l("You check the system yourself.")),
}
"""The label and explanation of each timing option for new tasks."""


@dataclass(frozen=True, slots=True, kw_only=True)
class OneTimeValues:
    """The secrets that are shown once, right after their creation, or a rejected webhook URL with its error."""

    feed: str = ""
    webhook_secret: str = ""
    line_code: str = ""
    line_friend: str = ""  # The URL that opens the installation's account in LINE.
    line_chat: str = ""  # The URL that opens the chat with the code ready to send.
    url: str = ""
    url_error: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class MuteInput:
    """The input of the form that mutes a plan."""

    # The business key of the plan or cycle.
    about: str = ""
    reason: str = ""
    days: int = 14
    is_invalid: bool = False


@blueprint.get("")
@signed_in
@describe_route(_l("View your notification settings"), expect.ANY_USER)
def show() -> str:
    """Show the person's notification settings."""
    with reading() as read:
        return settings_page(read, mute_input=MuteInput(about=request.args.get("about", "")[:MAX_KEY_LENGTH]))


@blueprint.post("")
@signed_in
@describe_route(_l("Change your notification settings"), expect.ANY_USER)
def save() -> Response:
    """Save the preferences. Settings that the page does not offer stay unchanged."""
    person = current_user.person_id
    form = request.form
    # Each ticked box has the value `<kind>:<channel>`.
    ticked = set(form.getlist("tell"))
    kinds = _own_kinds()

    def store_preferences(uow: UnitOfWork) -> str | None:
        before = get_preferences(uow.session, person)
        available = open_channels(uow.session, person)

        def is_selected(kind: MessageKind, channel: Channel) -> bool:
            if channel in available and kind in kinds:
                return f"{kind}:{channel}" in ticked
            return channel in before.channels(kind)

        choices = {
            str(kind): tuple(channel for channel in Channel if is_selected(kind, channel)) for kind in MessageKind
        }
        default_channels = before.choices.get(EVERY_KIND, ())
        preferences = NotificationPreferences(
            choices={**choices, EVERY_KIND: default_channels},  # Applies to kinds that later releases add.
            digest=form.get("digest") == "on",
            new_tasks=NewTaskTiming(form["new_tasks"])
            if form.get("new_tasks") in set(NewTaskTiming)
            else before.new_tasks,
            quiet=_parse_quiet_hours(form.get("quiet_from", ""), form.get("quiet_to", "")),
            language=form.get("language", "") if form.get("language") in LANGUAGES else before.language,
        )
        save_preferences(uow.session, person, preferences, now=uow.now)
        return preferences.language if preferences.language != before.language else None

    if another_language := transact(store_preferences):
        set_session_language(another_language)
    flash(_("Saved. This applies from the next message."), "done")
    return redirect(url_for("notification_settings.show"), code=303)


@blueprint.post("/mute")
@signed_in
@describe_route(_l("Mute a plan temporarily"), expect.ANY_USER.checked)
def add_mute() -> Response | tuple[str, int]:
    """Mute a plan or cycle for a while."""
    person = current_user.person_id
    form = request.form
    key = form.get("about", "")[:MAX_KEY_LENGTH]
    reason = form.get("reason", "")
    days = form.get("days", "")
    mute_days = int(days) if days in {str(choice) for choice in MUTE_DAYS} else MUTE_DAYS[0]

    def store_mute(uow: UnitOfWork) -> None:
        if key not in _recent_subjects(uow, person, key=""):
            raise MuteRefused
        until = day_of(uow.now) + dt.timedelta(days=mute_days)
        mute(uow.session, person, key, reason=reason, until=until, now=uow.now)

    try:
        transact(store_mute)
    except MuteRefused:
        with reading() as read:
            typed = MuteInput(about=key, reason=reason, days=mute_days, is_invalid=True)
            return settings_page(read, mute_input=typed), 422
    flash(_("Muted for %(days)s days. Messages still appear in your list.", days=mute_days), "done")
    return redirect(url_for("notification_settings.show"), code=303)


@blueprint.post("/unmute")
@signed_in
@describe_route(_l("Unmute a plan"), expect.ANY_USER)
def end_mute() -> Response:
    """Unmute a plan or cycle."""
    key = request.form.get("about", "")[:MAX_KEY_LENGTH]
    transact(lambda uow: unmute(uow.session, current_user.person_id, key))
    flash(_("The plan is no longer muted."), "done")
    return redirect(url_for("notification_settings.show"), code=303)


def _own_kinds() -> list[MessageKind]:
    """Return the kinds of messages that the signed-in person may ever get."""
    is_administrator = administers(current_user.all_groups)
    configurable = (kind for kind in MessageKind if kind not in ACCOUNT_MESSAGE_KINDS)
    return [kind for kind in configurable if is_administrator or kind not in PROCESS_MESSAGE_KINDS]


def open_channels(session: Session, person: str) -> frozenset[Channel]:
    """Return the configured channels on which a person has an address."""
    with_address = {address.channel for address in addresses_of(session, person)}
    row = session.get(Person, person)
    if row is not None and row.email:
        with_address.add(Channel.EMAIL)
    return frozenset(channel for channel in configured_channels(composition().settings) if channel in with_address)


def enable_channel(uow: UnitOfWork, person: str, channel: Channel) -> None:
    """Enable a newly added channel for all kinds of message. The person can then untick unwanted kinds."""
    preferences = get_preferences(uow.session, person)
    choices = {kind: tuple(dict.fromkeys([*channels, channel])) for kind, channels in preferences.choices.items()}
    save_preferences(uow.session, person, replace(preferences, choices=choices), now=uow.now)


def settings_page(
    read: Reading, *, one_time_values: OneTimeValues | None = None, mute_input: MuteInput | None = None
) -> str:
    """Render the settings page, with any newly created secrets or rejected input."""
    person = current_user.person_id
    settings = composition().settings
    mute_input = mute_input or MuteInput()
    row = read.session.get(Person, person)
    muted = mutes_of(read.session, person, read.now)
    subjects = composition().panels.subjects(read, [mute.business_key for mute in muted])
    addresses: dict[str, list[Address]] = {}
    for address in addresses_of(read.session, person):
        addresses.setdefault(address.channel, []).append(address)
    return render_template(
        "notifications/settings.html",
        preferences=get_preferences(read.session, person),
        kinds={kind: MESSAGE_KINDS[kind] for kind in _own_kinds()},
        channels={channel: CHANNELS[channel] for channel in configured_channels(settings)},
        available_channels=open_channels(read.session, person),
        email=row.email if row is not None else None,
        new_tasks=NEW_TASKS,
        hours=HOURS,
        muted=[(mute, subjects.get(mute.business_key)) for mute in muted],
        mutable_subjects=_recent_subjects(read, person, key=mute_input.about),
        mute_durations=MUTE_DAYS,
        max_reason_length=MAX_REASON_LENGTH,
        mute_input=mute_input,
        one_time_values=one_time_values or OneTimeValues(),
        addresses=addresses,
        push_key=public_key(settings.push_key),
        line_account=settings.line_account,
        qr_code_of=qr_code_svg,
        code_minutes=int(LINE_CODE_LIFETIME.total_seconds() // 60),
    )


def _recent_subjects(read: UnitOfWork, person: str, *, key: str) -> dict[str, str]:
    """Return the titles of the plans and cycles in a person's recent notifications, with `key` first if present."""
    messages = list_notifications(read.session, person, limit=_RECENT_MESSAGE_LIMIT)
    keys = dict.fromkeys(
        business_key for message in messages if isinstance(business_key := message.facts.get("business_key"), str)
    )
    subjects = composition().panels.subjects(read, list(keys))
    preselected = [key] if key in subjects else []
    return {
        subject_key: subjects[subject_key].title
        for subject_key in dict.fromkeys([*preselected, *keys])
        if subject_key in subjects
    }


def _parse_quiet_hours(start: str, end: str) -> QuietHours | None:
    hours_by_text = {hour.isoformat("minutes"): hour for hour in HOURS}
    return (
        QuietHours(hours_by_text[start], hours_by_text[end])
        if start in hours_by_text and end in hours_by_text and start != end
        else None
    )
