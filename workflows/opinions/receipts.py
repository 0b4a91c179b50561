"""The codes of receipts: easy to read out, and kept only as a hash."""

from __future__ import annotations

import hashlib
import secrets
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.opinions.models import Receipt
from workflows.plans.models import Opinion
from workflows.thai import arabic

_SIGNS: Final = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
_MISREAD: Final = str.maketrans("OIL", "011")


def issue(session: Session, opinion: Opinion, code: str | None = None) -> str:
    """Give an opinion a receipt; returns its code, which cannot be read again."""
    code = code or "-".join("".join(secrets.choice(_SIGNS) for _sign in range(4)) for _part in range(3))
    session.add(Receipt(opinion_id=opinion.id, code_hash=_hashed(code)))
    return code


def find_opinion(session: Session, code: str) -> Opinion | None:
    """Return the opinion of a code, however that was typed."""
    return session.scalar(select(Opinion).join(Receipt).where(Receipt.code_hash == _hashed(code)))


def _hashed(code: str) -> str:
    return hashlib.sha256("".join(filter(str.isalnum, arabic(code).upper().translate(_MISREAD))).encode()).hexdigest()
