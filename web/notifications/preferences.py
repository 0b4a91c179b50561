"""The notification settings page: channels for each kind of message, the digest, quiet hours and muted plans."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy.orm import Session
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.display.qr_codes import qr_code_svg
from saanphaen.web.core.forms.confirmations import confirm_edit, confirm_outcome
from saanphaen.web.core.http.preferences import set_session_language
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.notifications import MESSAGE_KINDS
from saanphaen.web.notifications.messages.sentences import CHANNELS
from saanphaen.web.notifications.settings_forms import HOURS, MuteForm, MuteSubject, PreferenceChoices, WebhookForm
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import ACCOUNT_MESSAGE_KINDS, PROCESS_MESSAGE_KINDS, MessageKind
from saanphaen.workflows.notifications.models import Address
from saanphaen.workflows.notifications.preference_commands import (
    addresses_of,
    get_preferences,
    mutes_of,
    save_preferences,
    unmute,
)
from saanphaen.workflows.notifications.preferences import EVERY_KIND, NewTaskTiming, NotificationPreferences
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.models import Person

LINE_CODE: Final = "line_code"
"""The channel name under which a pending code for linking a LINE account is stored."""

LINE_CODE_LIFETIME: Final = dt.timedelta(minutes=30)
blueprint = Blueprint("notification_settings", __name__, url_prefix="/notifications/settings")
set_access_heading(blueprint, "account")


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
        _l("Tasks that are late are still sent immediately."),
    ),
    NewTaskTiming.LIST: (_l("Only under “My work”"), _l("You check the system yourself.")),
}
"""The label and explanation of each timing option for new tasks."""


@dataclass(frozen=True, slots=True, kw_only=True)
class OneTimeValues:
    """The secrets that are shown once, right after their creation."""

    feed: str = ""
    webhook_secret: str = ""
    line_code: str = ""
    line_friend: str = ""  # The URL that opens the installation's account in LINE.
    line_chat: str = ""  # The URL that opens the chat with the code ready to send.


@blueprint.get("")
@signed_in
@describe_route(_l("View your notification settings"), expect.ANY_USER)
def show() -> str:
    """Show the person's notification settings."""
    with reading() as read:
        return settings_page(read)


@blueprint.post("")
@signed_in
@describe_route(_l("Change your notification settings"), expect.ANY_USER)
def save() -> Response:
    """Save the preferences. Settings that the page does not offer stay unchanged."""
    person = current_user.person_id
    sent = PreferenceChoices()
    ticked = set(sent.ticked)
    kinds = _own_kinds()

    def store_preferences(uow: UnitOfWork) -> tuple[NotificationPreferences, NotificationPreferences]:
        """Return the preferences before and after the change."""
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
            digest=sent.digest == "on",
            new_tasks=sent.new_tasks or before.new_tasks,
            quiet=sent.quiet_hours(),
            language=sent.language or before.language,
        )
        save_preferences(uow.session, person, preferences, now=uow.now)
        return before, get_preferences(uow.session, person)

    before, after = transact(store_preferences)
    if after.language and after.language != before.language:
        set_session_language(after.language)
    confirm_edit(after != before, _("Saved. This applies from the next message."))
    return redirect(url_for("notification_settings.show"), code=303)


@blueprint.post("/mute")
@signed_in
@describe_route(_l("Mute a plan temporarily"), expect.ANY_USER.checked)
def add_mute() -> Response | tuple[str, int]:
    """Mute a plan or cycle for a while."""
    with reading() as read:
        form = MuteForm(read)
    if not form.submit(form.save):
        with reading() as read:
            return settings_page(read, mute_form=form), form.status
    flash(_("Muted for %(days)s days. Messages still appear in your list.", days=form.duration), "done")
    return redirect(url_for("notification_settings.show"), code=303)


@blueprint.post("/unmute")
@signed_in
@describe_route(_l("Unmute a plan"), expect.ANY_USER)
def end_mute() -> Response:
    """Unmute a plan or cycle."""
    key = MuteSubject().about
    was_muted = transact(lambda uow: unmute(uow.session, current_user.person_id, key))
    confirm_outcome(was_muted, _("The plan is no longer muted."))
    return redirect(url_for("notification_settings.show"), code=303)


def _own_kinds() -> list[MessageKind]:
    """Return the kinds of messages that the signed-in person may ever get."""
    is_administrator = administers(current_user.all_groups)
    configurable = (kind for kind in MessageKind if kind not in ACCOUNT_MESSAGE_KINDS)
    return [kind for kind in configurable if is_administrator or kind not in PROCESS_MESSAGE_KINDS]


def open_channels(session: Session, person: str) -> frozenset[Channel]:
    """Return the configured channels on which a person has an address."""
    from saanphaen.web.notifications.delivery.channels import configured_channels

    with_address = {address.channel for address in addresses_of(session, person)}
    row = session.get(Person, person)
    if row is not None and row.email:
        with_address.add(Channel.EMAIL)
    return frozenset(channel for channel in configured_channels(composition().settings) if channel in with_address)


def settings_page(
    read: Reading,
    *,
    one_time_values: OneTimeValues | None = None,
    mute_form: MuteForm | None = None,
    webhook_form: WebhookForm | None = None,
) -> str:
    """Render the settings page, with any newly created secrets or rejected input."""
    from saanphaen.web.notifications.delivery.channels import configured_channels
    from saanphaen.web.notifications.delivery.web_push import public_key

    person = current_user.person_id
    settings = composition().settings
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
        mute_form=mute_form or MuteForm(read),
        webhook_form=webhook_form or WebhookForm(),
        one_time_values=one_time_values or OneTimeValues(),
        addresses=addresses,
        push_key=public_key(settings.push_key),
        line_account=settings.line_account,
        qr_code_of=qr_code_svg,
        code_minutes=int(LINE_CODE_LIFETIME.total_seconds() // 60),
    )
