"""An address that somebody else has is asked about before it is saved: offices share some, others are mistyped."""

from __future__ import annotations

from collections.abc import Sequence

from flask import request
from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.page_forms import add_error
from web.core.task_forms import BoundForm
from workflows.organization.directory.shared_emails import others_at
from workflows.organization.models import Person

_NAMED = 3


def asks_sharing(read: Reading, person: str = "") -> bool:
    """Tell whether the address that was typed for a person, or for a new one, is one that others have."""
    return bool(_others(read, request.form.get("v:email", ""), person))


def sharing_field() -> dict[str, object]:
    """Return the field by which somebody says that an address is shared."""
    follows = _(
        "Each will see the other's emails, including password links. The person who already signs in with this "
        "address can keep doing so. The other must use their six-digit account name."
    )
    return {
        "type": "checkbox",
        "key": "shared",
        "label": _("The address is right: they share it"),
        "description": follows,
    }


def check_address(read: Reading, bound: BoundForm, person: str = "") -> None:
    """Ask about an address that somebody else has, and say what follows for both; once it is said, nothing is asked."""
    if bound.errors or bound.values.get("shared"):
        return
    if others := _others(read, str(bound.values.get("email") or ""), person):
        names = ", ".join(others[:_NAMED]) + (" …" if len(others) > _NAMED else "")
        words = _("%(names)s has this address already. Correct it, or tick below that they share it.", names=names)
        add_error(bound, "email", words)


def _others(read: Reading, email: str, person: str) -> Sequence[str]:
    known = read.session.get(Person, person) if person else None
    if not email.strip() or (known is not None and known.email == email.strip().lower()):
        return ()
    return others_at(read.session, email, read.now, without=person)
