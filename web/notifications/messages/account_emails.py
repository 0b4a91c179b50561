"""Writes letters that enclose a link to the reader's own account: an invitation, a link for a new password."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Final

from flask import render_template
from flask_babel import LazyString, force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user, login_user

from web.core.composition import Reading, composition, directory
from web.core.encryption import present_sealer
from web.core.text.formatting import long_date, weekday_date
from web.notifications.messages.email_rendering import Letter, reader_of
from web.notifications.messages.template_language import Part, Text, fill, parts_of, text_of
from web.organization.accounts.first_working_day import coming_of
from web.organization.accounts.invites.sign_in_methods import WaysIn
from workflows.notifications.delivery.confidential_emails import purpose_of
from workflows.notifications.delivery.dispatch import Parcel
from workflows.notifications.kinds import MessageKind
from workflows.organization.authority import administers

WHY: Final[Mapping[MessageKind, LazyString]] = {
    MessageKind.INVITATION: _l("You are receiving this email because an administrator has created an account for you."),
    MessageKind.NEW_PASSWORD: _l(
        "You are receiving this email because it was requested on the sign-in page or by an administrator. If you did"
        " not request it, you can ignore it."
    ),
}


def write_account_letter(read: Reading, parcel: Parcel) -> Letter:
    """Return a letter with its link in the words of its reader.

    Raises:
        SealBroken: The secret key of this process is not the one of the process that wrote the link.
    """
    url = present_sealer().unseal(parcel.enclosed, purpose=purpose_of(parcel.person))
    with force_locale(parcel.language):
        login_user(reader_of(read, parcel))
        text = text_of(read, [str(parcel.messages[0].kind)], parcel.language)
        return fill_account_letter(read, parcel, text, url=url)


def fill_account_letter(read: Reading, parcel: Parcel, text: Text, *, url: str) -> Letter:
    """Return a letter in the words of a text; the name stands in the subject, because offices share addresses.

    It names who sends it and whom to ask, so that its reader can make sure that it is no fraud.
    """
    (message,) = parcel.messages
    until = weekday_date(dt.datetime.fromisoformat(str(message.facts["until"])))
    account = str(message.facts["account"])
    ways = WaysIn(
        composition().settings.sign_in_providers,
        may_use_password=bool(message.facts.get("may_use_password", True)),
        has_password=bool(message.facts.get("has_password", message.kind is MessageKind.NEW_PASSWORD)),
    )
    values = {
        "person": current_user.name,
        "account": account,
        "until": until,
        "why": str(WHY[message.kind]),
        "date": long_date(read.now),
        "sentence": _first_day(read, parcel.person),
        "way_in": ways.to_begin() if message.kind is MessageKind.INVITATION else ways.to_get_a_password(),
    }
    known = [
        (_("Sent by"), _sender(read, str(message.facts.get("by") or ""))),
        (_("Questions"), composition().settings.help_contact),
        *ways.later(account),
        (_("Link valid until"), until),
    ]
    facts = [(name, value) for name, value in known if value]
    parts, subject = list(parts_of(text.body, values)), fill(text.subject, values)
    html = render_template(
        "notifications/letter.html",
        subject=subject,
        parts=parts,
        items=[{"facts": facts}],
        url=url,
        button=ways.button if message.kind is MessageKind.INVITATION else _("Set your password"),
        language=parcel.language,
    )
    plain = _plain(parts, {"facts": "\n".join(f"{name}: {value}" for name, value in facts), "link": url})
    return Letter(
        parcel=parcel,
        subject=subject,
        text=plain,
        html=html,
        url=url,
        settings_url="",
        parts=parts,
        items=(),
        facts=facts,
        version=text.version,
    )


def _first_day(read: Reading, person: str) -> str:
    """Say from when on there is work for the reader."""
    coming = coming_of(read, person, current_user.capacities)
    if coming is None:
        return str(_("You can start right away."))
    day, position = weekday_date(coming.start), coming.title
    return str(_("Your work there starts on %(day)s, as %(position)s.", day=day, position=position))


def _sender(read: Reading, person: str) -> str:
    """Return who sends a letter, with the office: that of another position says more than that of administrator."""
    name = directory().names_of(read.session, [person]).get(person, "") if person else ""
    held = directory().capacities_of(read.session, person, read.now) if name else ()
    titles = [each.title for each in sorted(held, key=lambda each: administers(each.groups))]
    return " · ".join([name, *titles[:1]])


def _plain(parts: Sequence[Part], blocks: Mapping[str, str]) -> str:
    return "\n\n".join(filter(None, (part.words or blocks.get(part.block, "") for part in parts))) + "\n"
