"""How the owner of an account comes in: by the account of the office, by a password, or by either."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from babel.lists import format_list
from flask_babel import get_locale
from flask_babel import gettext as _

from web.core.config.providers import Provider


@dataclass(frozen=True, slots=True)
class WaysIn:
    """What opens an account in this installation; its sentences are in the language of the reader."""

    providers: Sequence[Provider]
    may_use_password: bool
    has_password: bool

    @property
    def office(self) -> str:
        """Return the accounts of offices that open it, as one name."""
        return str(format_list([each.name for each in self.providers], "or", locale=str(get_locale() or "th")))

    @property
    def button(self) -> str:
        """Return what the button says that leads to the first sign-in."""
        return str(_("Get started") if self.providers else _("Set your password"))

    def to_begin(self) -> str:
        """Say what an invitation asks for."""
        if not self.providers:
            return str(_("Set your password."))
        if not self.may_use_password:
            return str(_("Open the link, and sign in there with %(office)s.", office=self.office))
        return str(_("Open the link, and sign in there with %(office)s, or set a password.", office=self.office))

    def to_get_a_password(self) -> str:
        """Say what a link for a password does, and what stays as it is."""
        if self.has_password:
            return str(_("Use this link to set a new password. Your current password works until then."))
        if not self.providers:
            return str(_("Use this link to set your password."))
        return str(_("Use this link to set a password. You can still sign in with %(office)s.", office=self.office))

    def later(self, login: str) -> list[tuple[str, str]]:
        """Return with what one signs in from then on, each with its label."""
        if not self.providers:
            return [(_("Afterwards you sign in as"), login)]
        named = [(_("Afterwards you sign in with"), self.office)]
        return [*named, (_("or with a password, as"), login)] if self.may_use_password else named
