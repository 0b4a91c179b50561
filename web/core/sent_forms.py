"""What a form has brought, for a page that offers to send it again; never passwords or codes."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import request, session
from flask_wtf.csrf import validate_csrf
from werkzeug.exceptions import HTTPException
from wtforms import ValidationError

from workflows.thai import tidy

PROOF = "proof"
"""The field of a password or code with which a form is sent again, see `web.accounts.reauthentication`."""
SENT_FROM = "proof_from"
"""The field with the page on which that form stood first."""
CARRIED = frozenset({"csrf_token", PROOF, SENT_FROM})
"""What a page that keeps a form for sending it again never keeps."""
_NOT_KEPT = frozenset(
    {
        "accounts",
        "with_provider",
        "beginning",
        "forgotten",
        "own_sessions",
        "own_password",
        "own_identities",
        "own_factor",
    }
)
_ADDRESS_OR_NUMBER = re.compile(r"[^@]+@[^@]+\.\w+|https?://.+|[\d.]+/\d+")
_PASSWORDS = frozenset({"password", "new_password"})


@dataclass(frozen=True, slots=True)
class SentForm:
    """The entries of a form, and by their field the names of its files, which a page cannot hold."""

    entries: Sequence[tuple[str, str]]
    files: Mapping[str, Sequence[str]]

    @property
    def texts(self) -> list[str]:
        """What a person may want to copy."""
        return [value for _name, value in self.entries if is_written(value)]

    def place_of(self, text: str) -> int | None:
        """Return which of the entries holds a text: that which is nearest to it in length."""
        places, length = range(len(self.entries)), len(tidy(text))
        return min(places, key=lambda at: abs(len(tidy(self.entries[at][1])) - length), default=None)


def is_written(value: str) -> bool:
    """Tell whether an entry reads as written by a person: no code of a choice, no token."""
    return " " in value.strip() or not value.isascii() or _ADDRESS_OR_NUMBER.fullmatch(value) is not None


def find_sent_form() -> SentForm | None:
    """Return the form of this request, None where there is none that may be sent again; no database is asked.

    Its token is compared here, since an error may come before that: the form of another site gets no token of ours.
    """
    if request.method != "POST" or request.headers.get("HX-Request") or request.blueprint in _NOT_KEPT:
        return None
    if "csrf_token" not in session:  # nothing is read of somebody who never had a page of ours
        return None
    try:
        validate_csrf(request.form.get("csrf_token"))
    except (ValidationError, HTTPException):
        return None
    if not _PASSWORDS.isdisjoint(request.form):
        return None
    files = {name: [file.filename for file in sent if file.filename] for name, sent in request.files.lists()}
    return SentForm(
        [(name, value) for name, value in request.form.items(multi=True) if name not in CARRIED],
        {name: names for name, names in files.items() if names},
    )
