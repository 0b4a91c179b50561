"""The page "How I am told": channels for each kind of message, the morning digest, quiet hours, and what is muted."""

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
from web.core.display.qr_codes import picture_of
from web.core.http.preferences import speak
from web.core.permissions.route_guards import signed_in
from web.core.text.notifications import MESSAGE_KINDS
from web.notifications.delivery.channels import offered
from web.notifications.delivery.web_push import public_key
from web.notifications.messages.sentences import CHANNELS
from workflows.core.calendar import day_of
from workflows.notifications.channels import Channel
from workflows.notifications.kinds import OF_ACCOUNTS, OF_PROCESSES, MessageKind
from workflows.notifications.messages import page
from workflows.notifications.models import Address
from workflows.notifications.preference_commands import (
    LONGEST_REASON,
    MuteRefused,
    addresses_of,
    mute,
    mutes_of,
    save_wishes,
    unmute,
    wishes_of,
)
from workflows.notifications.preferences import EVERY_KIND, NewTasks, Quiet, Wishes
from workflows.notifications.template_syntax import LANGUAGES
from workflows.organization.authority import administers
from workflows.organization.models import Person

LINE_CODE: Final = "line_code"
"""The channel under which a code stands that its person will send to the LINE account."""

LINE_CODE_LIVES: Final = dt.timedelta(minutes=30)
blueprint = Blueprint("notification_settings", __name__, url_prefix="/notifications/settings")
HOURS: Final = tuple(dt.time(hour) for hour in range(24))
SILENCES: Final = (7, 14, 30, 90)
LONGEST_KEY: Final = 200
_LOOKED_THROUGH: Final = 100


NEW_TASKS: Final = {
    NewTasks.AT_ONCE: (
        _l("Immediately"),
        _l(
            "Within five minutes, on working days from 08:30 until your quiet hours. Later tasks go into the next "
            "morning summary. Tasks are grouped into at most two messages an hour."
        ),
    ),
    NewTasks.MORNING: (
        _l("In the morning summary"),
        _l("Tasks that are due today or late are still sent immediately."),
    ),
    NewTasks.LIST: (_l("Only in the notification list"), _l("You check the system yourself.")),
}
"""When new tasks are told, with what that means."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Fresh:
    """What is shown once, right after it was made; and an address that was refused."""

    feed: str = ""
    webhook_secret: str = ""
    line_code: str = ""
    line_friend: str = ""  # address that opens the account of the installation in LINE
    line_chat: str = ""  # the same, with the code ready for sending
    url: str = ""
    url_error: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class MuteTyped:
    """A plan to be muted as it was typed."""

    about: str = ""
    reason: str = ""
    days: int = 14
    is_wrong: bool = False


@blueprint.get("")
@signed_in
def show() -> str:
    """Show how the person is told."""
    with reading() as read:
        return settings_page(read, typed=MuteTyped(about=request.args.get("about", "")[:LONGEST_KEY]))


@blueprint.post("")
@signed_in
def save() -> Response:
    """Save the choices; what is not offered on the page stays as it was."""
    person, form = current_user.person_id, request.form
    ticked, kinds = set(form.getlist("tell")), _own_kinds()

    def act(uow: UnitOfWork) -> str | None:
        before = wishes_of(uow.session, person)
        open_ = open_channels(uow.session, person)
        choices = {
            str(kind): tuple(
                channel
                for channel in Channel
                if (
                    f"{kind}:{channel}" in ticked
                    if channel in open_ and kind in kinds
                    else channel in before.channels(kind)
                )
            )
            for kind in MessageKind
        }
        every = before.choices.get(EVERY_KIND, ())
        wishes = Wishes(
            choices={**choices, EVERY_KIND: every},  # kinds that come with a later version
            digest=form.get("digest") == "on",
            new_tasks=NewTasks(form["new_tasks"]) if form.get("new_tasks") in set(NewTasks) else before.new_tasks,
            quiet=_quiet(form.get("quiet_from", ""), form.get("quiet_to", "")),
            language=form.get("language", "") if form.get("language") in LANGUAGES else before.language,
        )
        save_wishes(uow.session, person, wishes, now=uow.now)
        return wishes.language if wishes.language != before.language else None

    if another_language := transact(act):
        speak(another_language)
    flash(_("Saved. This applies from the next message."), "done")
    return redirect(url_for("notification_settings.show"), code=303)


@blueprint.post("/mute")
@signed_in
def add_mute() -> Response | tuple[str, int]:
    """Mute a plan or cycle for a while."""
    person, form = current_user.person_id, request.form
    key, reason, days = form.get("about", "")[:LONGEST_KEY], form.get("reason", ""), form.get("days", "")
    silence = int(days) if days in {str(choice) for choice in SILENCES} else SILENCES[0]

    def act(uow: UnitOfWork) -> None:
        if key not in _subjects_of(uow, person, key=""):
            raise MuteRefused
        until = day_of(uow.now) + dt.timedelta(days=silence)
        mute(uow.session, person, key, reason=reason, until=until, now=uow.now)

    try:
        transact(act)
    except MuteRefused:
        with reading() as read:
            typed = MuteTyped(about=key, reason=reason, days=silence, is_wrong=True)
            return settings_page(read, typed=typed), 422
    flash(_("Muted for %(days)s days. Messages still appear in your list.", days=silence), "done")
    return redirect(url_for("notification_settings.show"), code=303)


@blueprint.post("/unmute")
@signed_in
def end_mute() -> Response:
    """Hear of a plan or cycle again."""
    key = request.form.get("about", "")[:LONGEST_KEY]
    transact(lambda uow: unmute(uow.session, current_user.person_id, key))
    flash(_("The plan is no longer muted."), "done")
    return redirect(url_for("notification_settings.show"), code=303)


def _own_kinds() -> list[MessageKind]:
    """Return the kinds of messages that the signed-in person may ever get."""
    is_administrator = administers(current_user.all_groups)
    chosen = (kind for kind in MessageKind if kind not in OF_ACCOUNTS)
    return [kind for kind in chosen if is_administrator or kind not in OF_PROCESSES]


def open_channels(session: Session, person: str) -> frozenset[Channel]:
    """Return by which channels a person can be reached, of those that this installation offers."""
    known = {address.channel for address in addresses_of(session, person)}
    row = session.get(Person, person)
    if row is not None and row.email:
        known.add(Channel.EMAIL)
    return frozenset(channel for channel in offered(composition().settings) if channel in known)


def choose(uow: UnitOfWork, person: str, channel: Channel) -> None:
    """Let everything be told by a channel that a person has just opened; they can untick what they do not want."""
    wishes = wishes_of(uow.session, person)
    choices = {kind: tuple(dict.fromkeys([*channels, channel])) for kind, channels in wishes.choices.items()}
    save_wishes(uow.session, person, replace(wishes, choices=choices), now=uow.now)


def settings_page(read: Reading, *, fresh: Fresh | None = None, typed: MuteTyped | None = None) -> str:
    """Return the page, with what was just made or typed."""
    person, settings, typed = current_user.person_id, composition().settings, typed or MuteTyped()
    row = read.session.get(Person, person)
    muted = mutes_of(read.session, person, read.now)
    subjects = composition().panels.subjects(read, [mute.business_key for mute in muted])
    addresses: dict[str, list[Address]] = {}
    for address in addresses_of(read.session, person):
        addresses.setdefault(address.channel, []).append(address)
    return render_template(
        "notifications/settings.html",
        wishes=wishes_of(read.session, person),
        kinds={kind: MESSAGE_KINDS[kind] for kind in _own_kinds()},
        channels={channel: CHANNELS[channel] for channel in offered(settings)},
        open=open_channels(read.session, person),
        email=row.email if row is not None else None,
        new_tasks=NEW_TASKS,
        hours=HOURS,
        muted=[(mute, subjects.get(mute.business_key)) for mute in muted],
        choices=_subjects_of(read, person, key=typed.about),
        silences=SILENCES,
        longest_reason=LONGEST_REASON,
        typed=typed,
        fresh=fresh or Fresh(),
        addresses=addresses,
        push_key=public_key(settings.push_key),
        line_account=settings.line_account,
        picture_of=picture_of,
        code_minutes=int(LINE_CODE_LIVES.total_seconds() // 60),
    )


def _subjects_of(read: UnitOfWork, person: str, *, key: str) -> dict[str, str]:
    """Return the plans and cycles of which a person was told lately, by title, and the one asked for if it is one."""
    told = page(read.session, person, limit=_LOOKED_THROUGH)
    keys = dict.fromkeys(found for message in told if isinstance(found := message.facts.get("business_key"), str))
    subjects = composition().panels.subjects(read, list(keys))
    chosen = [key] if key in subjects else []
    return {one: subjects[one].title for one in dict.fromkeys([*chosen, *keys]) if one in subjects}


def _quiet(start: str, end: str) -> Quiet | None:
    known = {hour.isoformat("minutes"): hour for hour in HOURS}
    return Quiet(known[start], known[end]) if start in known and end in known and start != end else None
