"""Gives forms their token, and computes the keyed digests by which a submitted form is recognised."""

from __future__ import annotations

import hashlib
import hmac
import re
import secrets
from dataclasses import dataclass
from io import BytesIO
from typing import Final, cast

from flask import g, request
from werkzeug.datastructures import FileStorage

from saanphaen.web.core.composition import composition
from saanphaen.web.core.http.submitted_forms import FORM_TOKEN, TRANSIENT_FIELDS

SEND_AGAIN: Final = "send_again"
"""The field with which a user insists on a form that was already received. It holds the earlier record's ID."""
# Matches the fields that say nothing new: a confirmation such as `sure`, or the state that a page showed, such as
# `version:title`, which changes when Back fetches the page again.
_NOT_CONTENT: Final = re.compile(
    rf"{SEND_AGAIN}|work_token|sure|sure_before|effects|effects_sought"
    r"|seen|once|began|draft_base|draft_version|(version|was):.+"
)


@dataclass(frozen=True, slots=True)
class Fingerprint:
    """The keyed digests of one submission. They reveal nothing without the form's token, which is not stored."""

    sender: str  # empty on the public site
    form: str  # the sender, the token and the URL
    content: str  # those three with everything that was entered
    answer_key: str  # encrypts the response, and is never stored


def form_token() -> str:
    """Return the token for this page's forms. A page that answers a form, such as a confirmation, keeps its token."""
    if "form_token" not in g:
        is_answer = request.method == "POST" and "form" in request.__dict__  # do not parse a body that was rejected
        g.form_token = (is_answer and request.form.get(FORM_TOKEN)) or secrets.token_urlsafe(18)
    return str(g.form_token)


def keyed_digest(*facts: object) -> str:
    """Return a digest of the facts under the installation's secret key."""
    return hmac.digest(composition().settings.secret_key.encode(), ascii(facts).encode(), "sha256").hex()


def take_fingerprint(person_id: str, capacity: str | None) -> Fingerprint:
    """Return the digests of this request's form. `person_id` is empty on the public site."""
    form = keyed_digest("form", person_id, capacity, request.form[FORM_TOKEN], request.path)
    arguments = sorted(request.args.lists())
    entries = sorted(
        (name, values)
        for name, values in request.form.lists()
        if name not in TRANSIENT_FIELDS and not _NOT_CONTENT.fullmatch(name)
    )
    files = sorted((name, file.filename, _hash_of(file)) for name, file in request.files.items(multi=True) if file)
    return Fingerprint(
        sender=person_id and keyed_digest("sender", person_id),
        form=form,
        content=keyed_digest("content", form, arguments, entries, files),
        answer_key=keyed_digest("answer", request.form[FORM_TOKEN]),
    )


def has_text_or_files() -> bool:
    """Return whether this request's form holds words or a file, and not only codes and numbers."""
    texts = (value for name, value in request.form.items(multi=True) if name not in TRANSIENT_FIELDS)
    return any(request.files.values()) or any(" " in text.strip() or not text.isascii() for text in texts)


def _hash_of(file: FileStorage) -> str:
    digest = hashlib.file_digest(cast("BytesIO", file.stream), "sha256").hexdigest()
    file.stream.seek(0)
    return digest
