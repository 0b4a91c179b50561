"""Validates a new password, and reports each problem at the field that needs correcting."""

from __future__ import annotations

import re
from collections.abc import Collection
from itertools import pairwise
from typing import Final

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from engine import fold
from web.core.task_forms import FormError
from web.organization.accounts.credentials.password_hashing import MAX_LENGTH, MIN_LENGTH
from web.organization.accounts.models import Account
from workflows.organization.models import Person
from workflows.organization.staff_import.names import name_key

_FEWEST_SIGNS: Final = 5  # distinct characters that do not follow from the previous one
_SHORTEST_NAME: Final = 4  # A shorter name occurs in many words by chance.
_KEYS: Final = (
    "1234567890",
    "qwertyuiop",
    "asdfghjkl",
    "zxcvbnm",
    "ๅ/-ภถุึคตจขช",
    "ๆไำพะัีรนยบลฃ",
    "ฟหกดเ้่าสวง",
    "ผปแอิืทมใฝ",
)
_NEIGHBOURS: Final = frozenset(pair for row in _KEYS for pair in [*pairwise(row), *pairwise(row[::-1])])
_TRIED_FIRST: Final = re.compile("password|passw0rd|welcome|saanphaen|รหัสผ่าน|สานแผน")


def problems_of(new: str, again: str, *, own: Collection[str], present: str = "") -> list[FormError]:
    """Return the errors in a new password that was typed twice.

    Args:
        new: The new password.
        again: The repetition of the new password.
        own: Words that others know about the person. See `own_words`.
        present: The current password, if the user typed it.
    """
    errors = []
    if not MIN_LENGTH <= len(new) <= MAX_LENGTH:
        message = _("The new password needs %(least)d to %(most)d characters.", least=MIN_LENGTH, most=MAX_LENGTH)
        errors.append(FormError("new_password", message))
    elif new == present:
        errors.append(FormError("new_password", same_as_before()))
    elif any(word in fold(new) for word in own):
        message = _("This password is easy to guess because it contains your name or address. Choose another one.")
        errors.append(FormError("new_password", message))
    elif _signs_that_count(new) < _FEWEST_SIGNS:
        message = _(
            "This password is easy to guess because it is a sequence or repetition, such as 1234, aaaa or qwerty. Use"
            " several unrelated words."
        )
        errors.append(FormError("new_password", message))
    if not errors and new != again:
        errors.append(FormError("again", _("The new passwords do not match.")))
    return errors


def same_as_before() -> str:
    """Return the error message for a new password that equals the current one."""
    return str(_("The new password is the same as the current one."))


def own_words(session: Session, account: Account) -> frozenset[str]:
    """Return the words that an attacker would try first: the sign-in name, the person's names and their email."""
    person = session.get(Person, account.person_id)
    words = {account.login}
    if person is not None:
        name = name_key(person.name)
        email = person.email or ""
        words |= {name.given, name.family, email, *re.split(r"[._+-]", email.partition("@")[0])}
    return frozenset(fold(word) for word in words if len(word) >= _SHORTEST_NAME)


def _signs_that_count(text: str) -> int:
    """Count the distinct characters that neither repeat the previous one nor adjoin it in the alphabet or keyboard."""
    remainder = _TRIED_FIRST.sub("", text.lower())
    return len(
        {
            *remainder[:1],
            *(character for previous, character in pairwise(remainder) if not _follows(previous, character)),
        }
    )


def _follows(previous: str, character: str) -> bool:
    return abs(ord(character) - ord(previous)) <= 1 or (previous, character) in _NEIGHBOURS
