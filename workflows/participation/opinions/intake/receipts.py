"""Creates and looks up receipt codes, which are easy to read aloud and are stored only as hashes."""

from __future__ import annotations

import hashlib
import secrets
from typing import Final

from sqlalchemy import insert, select
from sqlalchemy.orm import Session

from saanphaen.engine import Prepared
from saanphaen.workflows.core.thai import to_arabic_digits
from saanphaen.workflows.participation.opinions.models import Receipt
from saanphaen.workflows.plans.models import Opinion

_ALPHABET: Final = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
_MISREAD: Final = str.maketrans("OIL", "011")
_LENGTH = 12
_GROUP_LENGTH = 4
_ISSUE: Final = Prepared(insert(Receipt))


def issue(session: Session, opinion: Opinion, code: str | None = None, *, counter: str | None = None) -> str:
    """Issue a receipt for an opinion and return its code, which cannot be retrieved later."""
    code = code or code_from(secrets.token_bytes(_LENGTH))
    _ISSUE.run(session.connection(), {"opinion_id": opinion.id, "code_hash": hash_code(code), "counter": counter})
    return code


def code_from(secret: bytes) -> str:
    """Derive a code from the first twelve bytes of an unguessable secret."""
    return format_code("".join(_ALPHABET[byte % len(_ALPHABET)] for byte in secret[:_LENGTH]))


def format_code(code: str) -> str:
    """Return a code as a receipt shows it, however it was typed."""
    characters = "".join(
        char for char in to_arabic_digits(code).upper().translate(_MISREAD) if char.isascii() and char.isalnum()
    )
    return "-".join(characters[start : start + _GROUP_LENGTH] for start in range(0, len(characters), _GROUP_LENGTH))


def find_opinion(session: Session, code: str) -> Opinion | None:
    """Return the opinion for a receipt code, regardless of how the code was typed."""
    return session.scalar(select(Opinion).join(Receipt).where(Receipt.code_hash == hash_code(code)))


def hash_code(code: str) -> str:
    """Return the hash under which a code is stored."""
    return hashlib.sha256(format_code(code).encode()).hexdigest()
