"""Describes how an account's owner can sign in: with a work account, a password, or either."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from babel.lists import format_list
from flask_babel import get_locale
from flask_babel import gettext as _

from saanphaen.web.core.config.providers import Provider


@dataclass(frozen=True, slots=True)
class SignInMethods:
    """The sign-in methods of an account, with instructions in the reader's language."""

    providers: Sequence[Provider]
    may_use_password: bool
    has_password: bool

    @property
    def office(self) -> str:
        """The names of the providers, joined with "or"."""
        return str(format_list([provider.name for provider in self.providers], "or", locale=str(get_locale() or "th")))

    @property
    def button(self) -> str:
        """The label of the button that leads to the first sign-in."""
        return str(_("Get started") if self.providers else _("Set your password"))

    def invitation_instruction(self) -> str:
        """Return the instruction for an invitation."""
        if not self.providers:
            return str(_("Set your password."))
        if not self.may_use_password:
            return str(_("Open the link, and sign in there with %(office)s.", office=self.office))
        return str(_("Open the link, and sign in there with %(office)s, or set a password.", office=self.office))

    def password_link_instruction(self) -> str:
        """Return the instruction for a password link, including which sign-in methods keep working."""
        if self.has_password:
            return str(_("Use this link to set a new password. Your current password works until then."))
        if not self.providers:
            return str(_("Use this link to set your password."))
        return str(_("Use this link to set a password. You can still sign in with %(office)s.", office=self.office))

    def later_sign_in_rows(self, login: str) -> list[tuple[str, str]]:
        """Return pairs of a label and a sign-in method, which explain how to sign in afterwards."""
        if not self.providers:
            return [(_("Afterwards you sign in as"), login)]
        provider_rows = [(_("Afterwards you sign in with"), self.office)]
        return [*provider_rows, (_("or with a password, as"), login)] if self.may_use_password else provider_rows
