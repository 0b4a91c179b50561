"""Renders emails with a link to the recipient's own account: invitations and password resets.

A `Parcel` is the queued message, and its `enclosed` field holds the encrypted link.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Final

from flask import render_template
from flask_babel import LazyString, force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user, login_user

from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.encryption import current_cipher
from saanphaen.web.core.text.formatting import long_date, weekday_date
from saanphaen.web.notifications.messages.email_rendering import RenderedMessage, recipient_as_user
from saanphaen.web.notifications.messages.template_language import (
    MessageTemplate,
    TemplatePart,
    fill_placeholders,
    find_template,
    parts_of,
)
from saanphaen.web.organization.accounts.first_working_day import upcoming_position_of
from saanphaen.web.organization.accounts.invites.sign_in_methods import SignInMethods
from saanphaen.workflows.notifications.delivery.confidential_emails import encryption_purpose
from saanphaen.workflows.notifications.delivery.dispatch import Parcel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.organization.authority import administers

RECIPIENT_EXPLANATIONS: Final[Mapping[MessageKind, LazyString]] = {
    MessageKind.INVITATION: _l("You are receiving this email because an account has been created for you."),
    MessageKind.NEW_PASSWORD: _l(
        "You are receiving this email because it was requested on the sign-in page or by an administrator. If you did"
        " not request it, you can ignore it."
    ),
}


def render_account_email(read: Reading, parcel: Parcel) -> RenderedMessage:
    """Decrypt the link and render the email in the recipient's language.

    Raises:
        SealBroken: This process has a different secret key from the one that encrypted the link.
    """
    url = current_cipher().unseal(parcel.enclosed, purpose=encryption_purpose(parcel.person))
    with force_locale(parcel.language):
        login_user(recipient_as_user(read, parcel))
        template = find_template(read, [str(parcel.messages[0].kind)], parcel.language)
        return fill_account_template(read, parcel, template, url=url)


def fill_account_template(read: Reading, parcel: Parcel, template: MessageTemplate, *, url: str) -> RenderedMessage:
    """Render an account email from a template. The subject names the recipient, since offices share addresses.

    The email names its sender and a contact, so that the recipient can check that it is genuine.
    """
    (message,) = parcel.messages
    until = weekday_date(dt.datetime.fromisoformat(str(message.facts["until"])))
    account = str(message.facts["account"])
    sign_in_methods = SignInMethods(
        composition().settings.sign_in_providers,
        may_use_password=bool(message.facts.get("may_use_password", True)),
        has_password=bool(message.facts.get("has_password", message.kind is MessageKind.NEW_PASSWORD)),
    )
    values = {
        "person": current_user.name,
        "account": account,
        "until": until,
        "why": str(RECIPIENT_EXPLANATIONS[message.kind]),
        "date": long_date(read.now),
        "sentence": _first_day(read, parcel.person),
        "way_in": sign_in_methods.invitation_instruction()
        if message.kind is MessageKind.INVITATION
        else sign_in_methods.password_link_instruction(),
    }
    details = [
        (_("Sent by"), _sender(read, str(message.facts.get("by") or ""))),
        (_("Questions"), composition().settings.help_contact),
        *sign_in_methods.later_sign_in_rows(account),
        (_("Link valid until"), until),
    ]
    facts = [(name, value) for name, value in details if value]
    parts = list(parts_of(template.body, values))
    subject = fill_placeholders(template.subject, values)
    html = render_template(
        "notifications/letter.html",
        subject=subject,
        parts=parts,
        items=[{"facts": facts}],
        url=url,
        button=sign_in_methods.button if message.kind is MessageKind.INVITATION else _("Set your password"),
        language=parcel.language,
    )
    plain = _plain(parts, {"facts": "\n".join(f"{name}: {value}" for name, value in facts), "link": url})
    return RenderedMessage(
        parcel=parcel,
        subject=subject,
        text=plain,
        html=html,
        url=url,
        settings_url="",
        parts=parts,
        items=(),
        facts=facts,
        version=template.version,
    )


def _first_day(read: Reading, person: str) -> str:
    """Return the sentence that says when the recipient's work starts."""
    upcoming = upcoming_position_of(read, person, current_user.capacities)
    if upcoming is None:
        return str(_("You can start right away."))
    day = weekday_date(upcoming.start)
    position = upcoming.title
    return str(_("Your work there starts on %(day)s, as %(position)s.", day=day, position=position))


def _sender(read: Reading, person: str) -> str:
    """Return the sender's name and position, preferring a more informative position to that of administrator."""
    name = directory().names_of(read.session, [person]).get(person, "") if person else ""
    capacities = directory().capacities_of(read.session, person, read.now) if name else ()
    titles = [capacity.title for capacity in sorted(capacities, key=lambda capacity: administers(capacity.groups))]
    return " · ".join([name, *titles[:1]])


def _plain(parts: Sequence[TemplatePart], blocks: Mapping[str, str]) -> str:
    return "\n\n".join(filter(None, (part.words or blocks.get(part.block, "") for part in parts))) + "\n"
