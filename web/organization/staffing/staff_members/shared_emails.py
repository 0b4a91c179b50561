"""Asks for confirmation of an email address that is already in use, since it may be shared or mistyped."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.record_forms import (
    Checkbox,
    Form,
    Group,
    Text,
)
from saanphaen.workflows.organization.directory.shared_emails import others_with_email
from saanphaen.workflows.organization.models import Person

_MAX_NAMES_SHOWN = 3


def email_field(*, group: Group | None = None) -> Text:
    """Return the field `email`, which may stay empty."""
    field = Text(_l("Email address"), limit=200, required=False, kind="email")
    field.group = group
    return field


def sharing_field(*, group: Group | None = None) -> Checkbox:
    """Return the field `shared`, by which the user confirms that an address is shared."""
    consequences = _l(
        "Each will see the other's emails, including password links. The person who already signs in with this "
        "address can keep doing so. The other must use their six-digit account name."
    )
    field = Checkbox(_l("The address is right: they share it"), hint=consequences, stored=False)
    field.group = group
    return field


def offer_sharing(read: Reading, form: Form, email: str, person: str = "") -> None:
    """Omit the field `shared` unless other people already have the entered address."""
    if not _other_address_users(read, email, person):
        form.omit("shared")


def check_address(read: Reading, form: Form, person: str = "") -> None:
    """Refuse an address that somebody else has, until the user confirms that they share it."""
    if form.errors or form.values.get("shared"):
        return
    if others := _other_address_users(read, form.values["email"], person):
        names = ", ".join(others[:_MAX_NAMES_SHOWN]) + (" …" if len(others) > _MAX_NAMES_SHOWN else "")
        message = _("%(names)s has this address already. Correct it, or tick below that they share it.", names=names)
        form.add_error("email", message)


def _other_address_users(read: Reading, email: str, person: str) -> Sequence[str]:
    """Return the names of others with this address, unless it is empty or already this person's."""
    existing_person = read.session.get(Person, person) if person else None
    if not email.strip() or (existing_person is not None and existing_person.email == email.strip().lower()):
        return ()
    return others_with_email(read.session, email, read.now, excluded_person=person)
