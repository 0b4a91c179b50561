"""Creates and verifies personal links.

A link's code is its ID followed by an 80-bit HMAC. It consists of digits, so that it can be read in any keyboard
layout.

The HMAC's key comes from the installation's secret key. Letters can thus be printed again while the database alone
reveals no link. `link_keys` keeps the codes when that key is replaced.
"""

from __future__ import annotations

import datetime as dt
import hmac
import re
import secrets
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.thai import to_arabic_digits
from saanphaen.workflows.participation.invitations.models import PersonalLink

_ID_DIGITS = 8
_MAC_DIGITS = 24
_LENGTH: Final = _ID_DIGITS + _MAC_DIGITS
_CODE: Final = re.compile(f"[0-9]{{{_LENGTH}}}")
_THAI_LAYOUTS: Final = (  # What the digit keys type in the Kedmanee layout, without and with Caps Lock.
    str.maketrans("ๅ/-_ภถ\u0e38\u0e36คตจ", "12334567890"),
    str.maketrans("+๑๒๓๔\u0e39฿๕๖๗", "1234567890"),
)


def new_link(purpose: str, expires_at: dt.datetime) -> PersonalLink:
    """Return a link, which the caller adds to the session."""
    return PersonalLink(purpose=purpose, salt=secrets.token_hex(16), expires_at=expires_at)


def link_code(link: PersonalLink, secret: str) -> str:
    """Return the code of a stored link."""
    digits = (_mac(link, secret) + int(link.code_offset or 0)) % 10**_MAC_DIGITS
    return f"{link.id:0{_ID_DIGITS}}{digits:0{_MAC_DIGITS}}"


def move_to_key(link: PersonalLink, old_secret: str, new_secret: str) -> None:
    """Make a new secret key give the code that the old one gave.

    The stored offset is the difference between two HMACs, so it reveals neither the code nor the old key.
    """
    offset = int(link.code_offset or 0) + _mac(link, old_secret) - _mac(link, new_secret)
    link.code_offset = str(offset % 10**_MAC_DIGITS)
    link.earlier_key = None


def find_link(session: Session, code: str, secret: str, *, purpose: str) -> PersonalLink | None:
    """Return the link of a genuine code, even if it is expired or revoked."""
    link = session.get(PersonalLink, int(code[:_ID_DIGITS])) if _CODE.fullmatch(code) else None
    return link if link and link.purpose == purpose and hmac.compare_digest(code, link_code(link, secret)) else None


def scanned_code(typed: str) -> str | None:
    """Return the code at the end of what a scanner or a person typed, in an English or Thai keyboard layout."""
    end = "".join(typed.split())[-_LENGTH:]
    # Every code starts with a zero, which distinguishes the layouts.
    readings = (to_arabic_digits(end), *(end.translate(layout) for layout in _THAI_LAYOUTS))
    return min(filter(_CODE.fullmatch, readings), default=None)


def revoke(link: PersonalLink, now: dt.datetime) -> bool:
    """Stop a link from working. Return false if it was revoked before."""
    if link.revoked_at:
        return False
    link.revoked_at = now
    return True


def reissue(link: PersonalLink) -> None:
    """Give a link a new code, which makes the previous one useless."""
    change_code(link)
    link.revoked_at = None


def change_code(link: PersonalLink) -> None:
    """Give a link a new code that owes nothing to earlier keys. A revoked link stays revoked."""
    link.salt = secrets.token_hex(16)
    link.code_offset = link.earlier_key = None


def _mac(link: PersonalLink, secret: str) -> int:
    message = f"personal link:{link.purpose}:{link.id}:{link.salt}"
    return int.from_bytes(hmac.digest(secret.encode(), message.encode(), "sha256"))
