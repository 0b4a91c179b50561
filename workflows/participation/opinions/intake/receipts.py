"""The codes of receipts: easy to read out, and kept only as a hash."""

from __future__ import annotations

import hashlib
import secrets
from typing import Final

from sqlalchemy import insert, select
from sqlalchemy.orm import Session

from engine import Prepared
from workflows.core.thai import arabic
from workflows.participation.opinions.models import Receipt
from workflows.plans.models import Opinion

_SIGNS: Final = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
_MISREAD: Final = str.maketrans("OIL", "011")
_LENGTH, _PART = 12, 4
_ISSUE: Final = Prepared(insert(Receipt))


def issue(session: Session, opinion: Opinion, code: str | None = None, *, counter: str | None = None) -> str:
    """Give an opinion a receipt; returns its code, which cannot be read again."""
    code = code or code_from(secrets.token_bytes(_LENGTH))
    _ISSUE.run(session.connection(), {"opinion_id": opinion.id, "code_hash": hashed(code), "counter": counter})
    return code


def code_from(secret: bytes) -> str:
    """Return the code that twelve bytes stand for which nobody can guess."""
    return as_printed("".join(_SIGNS[byte % len(_SIGNS)] for byte in secret[:_LENGTH]))


def as_printed(typed: str) -> str:
    """Return a code as a receipt shows it, however it was typed."""
    signs = "".join(one for one in arabic(typed).upper().translate(_MISREAD) if one.isascii() and one.isalnum())
    return "-".join(signs[at : at + _PART] for at in range(0, len(signs), _PART))


def find_opinion(session: Session, code: str) -> Opinion | None:
    """Return the opinion of a code, however that was typed."""
    return session.scalar(select(Opinion).join(Receipt).where(Receipt.code_hash == hashed(code)))


def hashed(code: str) -> str:
    """Return what is kept of a code."""
    return hashlib.sha256(as_printed(code).encode()).hexdigest()
