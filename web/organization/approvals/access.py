"""The rows of the access table for approval requests."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    NOBODY,
    OVERSEERS,
    PROVINCE,
    SIGNED_IN,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
)

_READERS: Final = PROVINCE | OVERSEERS


def _lines(allowed: frozenset[str]) -> tuple[AccessLine, ...]:
    """Return the expected responses for a request that a colleague in the user's own province has made."""
    known = AccessLine(
        AccessTarget.KNOWN,
        {ExpectedResponse.YES: allowed, ExpectedResponse.FORBIDDEN: _READERS - allowed},
        ExpectedResponse.UNKNOWN,
    )
    return (known, line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN))


ROUTES: Final = under_heading(
    "plans",
    Route("GET", "confirmations.index", _l("Paper records awaiting confirmation"), page_lines(SIGNED_IN)),
    Route("GET", "confirmations.show", _l("Read a paper record"), _lines(_READERS)),
    Route("GET", "confirmations.download", _l("Open the scan of a record"), _lines(_READERS)),
    Route("POST", "confirmations.confirm", _l("Confirm the record"), _lines(PROVINCE | ADMINISTRATORS)),
    Route("POST", "confirmations.refuse", _l("Return it for correction"), _lines(PROVINCE | ADMINISTRATORS)),
    Route("POST", "confirmations.withdraw", _l("Withdraw another person's request"), _lines(NOBODY)),
)
