"""Recognises the link or password of an online meeting in a venue or a correction note."""

from __future__ import annotations

import re
from typing import Final

_PORT_AND_PATH: Final = r"(?::[0-9]+)?/"
# Finds the link or code in `meet.example.org/abc`, `192.0.2.1/room`, `Passcode 1234` or `รหัสผ่าน 1234` (password).
_ONLINE_ACCESS_DETAILS: Final = re.compile(
    "|".join(
        (
            "://",
            # A host name ends in a top-level domain. Letter numbers, dates, times and Thai abbreviations do not.
            rf"\S\.(?:[a-z]{{2}}[a-z0-9-]*|ไทย|คอม){_PORT_AND_PATH}",
            # An IP address. The letter ว and a number after the slash mark a circular letter instead.
            rf"(?<!\d)(?<!\d\.)\d{{1,3}}(?:\.\d{{1,3}}){{3}}{_PORT_AND_PATH}(?! ?ว\.? ?\d)",
            r"(?:meeting|zoom) id|passcode|password|\bpin\b",
            # The Thai word for any code, except a postcode or a project code.
            "รหัส(?!ไปรษณีย์|โครงการ)",
        )
    ),
    re.IGNORECASE,
)


def has_online_access_details(text: str) -> bool:
    """Return whether a text seems to contain a link, meeting ID or password."""
    return _ONLINE_ACCESS_DETAILS.search(text) is not None
