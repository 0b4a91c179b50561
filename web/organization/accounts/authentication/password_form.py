"""Validates a new password, and reports each problem at the field that needs correcting."""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import fold
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Button
from saanphaen.web.core.record_forms import Form, Password
from saanphaen.web.core.record_forms.field_set import DisplayText
from saanphaen.web.core.task_forms import FormError
from saanphaen.web.organization.accounts.credentials.password_hashing import MAX_LENGTH, MIN_LENGTH
from saanphaen.web.organization.accounts.credentials.password_strength import is_easy_to_guess
from saanphaen.web.organization.accounts.models import Account
from saanphaen.workflows.core.names.name_keys import name_key
from saanphaen.workflows.organization.models import Person

_MIN_NAME_LENGTH: Final = 4  # A shorter name occurs in many words by chance.


def _password_field(label: DisplayText, *, is_new: bool = True) -> Password:
    """Return a password field. The form's own checks explain what is wrong with an empty one."""
    return Password(
        label,
        autocomplete="new-password" if is_new else "current-password",
        required=False,
        one_of=True,
        attributes={"autocapitalize": "none", "spellcheck": "false", "maxlength": str(MAX_LENGTH), "required": ""},
    )


class NewPasswordForm(Form):
    """A new password, which is typed twice."""

    new_password = _password_field(_l("New password"))
    again = _password_field(_l("Confirm new password"))
    has_new_password = Button(name="new_password")

    def __init__(self, account_id: int) -> None:
        super().__init__()
        self.account_id = account_id
        hint = _(
            "At least %(least)d characters. Several words in a row are easy to remember; digits and symbols are not "
            "needed.",
            least=MIN_LENGTH,
        )
        self.change("new_password", hint=hint)

    @override
    def check(self, read: Reading, /) -> None:
        words = guessable_words_of(read.session, read.session.get_one(Account, self.account_id))
        present = self.values.get("password", "")
        for error in validate_new_password(self.new_password, self.again, personal_words=words, present=present):
            self.add_error(error.html_id, error.message)


class PasswordChangeForm(NewPasswordForm):
    """Replaces the user's password. The view verifies the current one, because that counts towards the lockout."""

    password = _password_field(_l("Current password"), is_new=False)

    def __init__(self, account_id: int, *, needs_current: bool) -> None:
        super().__init__(account_id)
        self.needs_current = needs_current

    @override
    def check(self, read: Reading, /) -> None:
        if self.needs_current and not self.password:
            self.add_error("password", _("Type your current password."))
        super().check(read)


def validate_new_password(
    new: str, again: str, *, personal_words: Collection[str], present: str = ""
) -> list[FormError]:
    """Return the errors in a new password that was typed twice.

    Args:
        new: The new password.
        again: The repetition of the new password.
        personal_words: Words that others know about the person. See `guessable_words_of`.
        present: The current password, if the user typed it.
    """
    errors = []
    if not MIN_LENGTH <= len(new) <= MAX_LENGTH:
        message = _("The new password needs %(least)d to %(most)d characters.", least=MIN_LENGTH, most=MAX_LENGTH)
        errors.append(FormError("new_password", message))
    elif new == present:
        errors.append(FormError("new_password", unchanged_password_message()))
    elif any(word in fold(new) for word in personal_words):
        message = _("This password is easy to guess because it contains your name or address. Choose another one.")
        errors.append(FormError("new_password", message))
    elif is_easy_to_guess(new):
        message = _(
            "This password is easy to guess because it is common, or is a sequence or repetition such as 1234 or "
            "qwerty. Use several unrelated words."
        )
        errors.append(FormError("new_password", message))
    if not errors and new != again:
        errors.append(FormError("again", _("The new passwords do not match.")))
    return errors


def unchanged_password_message() -> str:
    """Return the error message for a new password that equals the current one."""
    return str(_("The new password is the same as the current one."))


def guessable_words_of(session: Session, account: Account) -> frozenset[str]:
    """Return the words that an attacker would try first: the sign-in name, the person's names and their email."""
    person = session.get(Person, account.person_id)
    words = {account.login}
    if person is not None:
        name = name_key(person.name)
        email = person.email or ""
        words |= {name.given, name.family, email, *re.split(r"[._+-]", email.partition("@")[0])}
    return frozenset(fold(word) for word in words if len(word) >= _MIN_NAME_LENGTH)
