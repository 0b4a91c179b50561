"""What is asked of a new password, told by the field that needs another look."""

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

_FEWEST_SIGNS: Final = 5  # different ones that do not follow from the one before
_SHORTEST_NAME: Final = 4  # a shorter one stands in many words by chance
_KEYS: Final = (
    "1234567890", "qwertyuiop", "asdfghjkl", "zxcvbnm",
    "ๅ/-ภถุึคตจขช", "ๆไำพะัีรนยบลฃ", "ฟหกดเ้่าสวง", "ผปแอิืทมใฝ",
)  # fmt: skip
_NEIGHBOURS: Final = frozenset(pair for row in _KEYS for pair in [*pairwise(row), *pairwise(row[::-1])])
_TRIED_FIRST: Final = re.compile("password|passw0rd|welcome|saanphaen|รหัสผ่าน|สานแผน")


def problems_of(new: str, again: str, *, own: Collection[str], present: str = "") -> list[FormError]:
    """Return what is wrong with a new password that was typed twice.

    Args:
        new: The password.
        again: The same once more.
        own: What others know of the person: see `own_words`.
        present: The one before, if typed.
    """
    errors = []
    if not MIN_LENGTH <= len(new) <= MAX_LENGTH:
        told = _("The new password needs %(least)d to %(most)d characters.", least=MIN_LENGTH, most=MAX_LENGTH)
        errors.append(FormError("new_password", told))
    elif new == present:
        errors.append(FormError("new_password", same_as_before()))
    elif any(word in fold(new) for word in own):
        told = _("This password is easy to guess because it contains your name or address. Choose another one.")
        errors.append(FormError("new_password", told))
    elif _signs_that_count(new) < _FEWEST_SIGNS:
        told = _(
            "This password is easy to guess because it is a sequence or repetition, such as 1234, aaaa or qwerty. Use"
            " several unrelated words."
        )
        errors.append(FormError("new_password", told))
    if not errors and new != again:
        errors.append(FormError("again", _("The new passwords do not match.")))
    return errors


def same_as_before() -> str:
    """Return what is told of a password that the account has already."""
    return str(_("The new password is the same as the current one."))


def own_words(session: Session, account: Account) -> frozenset[str]:
    """Return what others know of a person and try first: account name, given and family name, address."""
    person = session.get(Person, account.person_id)
    words = {account.login}
    if person is not None:
        name, email = name_key(person.name), person.email or ""
        words |= {name.given, name.family, email, *re.split(r"[._+-]", email.partition("@")[0])}
    return frozenset(fold(word) for word in words if len(word) >= _SHORTEST_NAME)


def _signs_that_count(text: str) -> int:
    """Count the different signs that neither repeat the one before nor stand beside it in a row."""
    plain = _TRIED_FIRST.sub("", text.lower())
    return len({*plain[:1], *(sign for before, sign in pairwise(plain) if not _follows(before, sign))})


def _follows(before: str, sign: str) -> bool:
    return abs(ord(sign) - ord(before)) <= 1 or (before, sign) in _NEIGHBOURS
