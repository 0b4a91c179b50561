"""Stores a subject (`sub`) that is or may be a citizen number only as a keyed hash.

The subject is the id by which a sign-in provider knows a user. For ThaID, the national digital identity, it can be the
13-digit citizen number. A link is an `Identity` row, which ties a subject to an account. "Sealed" means encrypted.

The hash key is random and never changes. Rotating the installation's key only encrypts it again, so links keep working
without their owners signing in. If no stored key can be decrypted, new links get a new one.
"""

from __future__ import annotations

import hmac
import re
import secrets
from contextlib import suppress
from typing import Final
from urllib.parse import urlsplit

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.encryption import SealBroken, cipher_for_settings
from saanphaen.web.organization.accounts.models import Identity, SubjectKey

_PREFIX: Final = "hmac/"  # followed by the id of the key, a slash and the hash
_IS_HASHED: Final = Identity.subject.startswith(_PREFIX)
SUBJECT_KEY_PURPOSE: Final = "subject key"
_THAID: Final = ".dopa.go.th"
_CITIZEN_DIGITS: Final = 13


def is_sensitive(issuer: str, subject: str) -> bool:
    """Return whether a subject is from ThaID, or looks like a citizen number that another provider passes on."""
    is_thaid = (urlsplit(issuer).hostname or "").endswith(_THAID)
    return is_thaid or subject.startswith(_PREFIX) or bool(_numbers_in(subject))


def display_name(issuer: str, subject: str, *names: str) -> str:
    """Return the first name of a provider's account that does not reveal a sensitive subject or a citizen number."""
    hidden = [subject, *_numbers_in(subject)] if is_sensitive(issuer, subject) else []
    safe = (name for name in names if name and not _numbers_in(name) and not any(secret in name for secret in hidden))
    return next(safe, "")[:200]


def stored_subject_forms(session: Session, settings: Settings, issuer: str, subject: str) -> list[str]:
    """Return every form in which a link may hold a subject. The first is the one to write."""
    if not is_sensitive(issuer, subject):
        return [subject]
    keys = _readable_keys(session, settings) or _new_key(session, settings)
    message = f"{issuer}\n{subject}".encode()
    hashes = [f"{_PREFIX}{row.id}/{hmac.digest(key.encode(), message, 'sha256').hex()}" for row, key in keys]
    return hashes if subject.startswith(_PREFIX) else [*hashes, subject]


def protect_links(session: Session, settings: Settings) -> None:
    """Hash the links of earlier releases."""
    if not (settings.factor_key or settings.secret_key):
        return
    for link in unprotected_links(session):
        link.shown = display_name(link.issuer, link.subject, link.shown)
        link.subject = stored_subject_forms(session, settings, link.issuer, link.subject)[0]
    session.flush()


def unprotected_links(session: Session) -> list[Identity]:
    """Return the links that still hold a citizen number in plain text."""
    links = session.scalars(select(Identity).where(~_IS_HASHED).order_by(Identity.id).execution_options(yield_per=500))
    return [link for link in links if is_sensitive(link.issuer, link.subject) or _numbers_in(link.shown)]


def count_unusable_links(session: Session, settings: Settings) -> int:
    """Count the links whose hash key these settings cannot decrypt."""
    others = (~Identity.subject.startswith(f"{_PREFIX}{row.id}/") for row, _key in _readable_keys(session, settings))
    return session.scalars(select(func.count()).where(_IS_HASHED, *others)).one()


def _numbers_in(text: str) -> list[str]:
    """Return the parts of a text that look like citizen numbers.

    Stored links depend on this rule, so it does not follow the detectors that mask free text.
    """
    parts = [*re.split(r"[\W_]", text), re.sub(r"[- ]", "", text)]
    return [part for part in parts if len(part) == _CITIZEN_DIGITS and part.isdecimal()]


def _readable_keys(session: Session, settings: Settings) -> list[tuple[SubjectKey, str]]:
    """Return the hash keys that one of the configured secrets can decrypt, newest first."""
    keys = []
    cipher = cipher_for_settings(settings)
    for row in session.scalars(select(SubjectKey).order_by(SubjectKey.id.desc())):
        with suppress(SealBroken):
            keys.append((row, cipher.unseal(row.sealed, purpose=SUBJECT_KEY_PURPOSE)))
    return keys


def _new_key(session: Session, settings: Settings) -> list[tuple[SubjectKey, str]]:
    key = secrets.token_urlsafe(32)
    row = SubjectKey(sealed=cipher_for_settings(settings).seal(key, purpose=SUBJECT_KEY_PURPOSE))
    session.add(row)
    session.flush()
    return [(row, key)]
