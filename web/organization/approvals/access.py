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
    Answer,
    Line,
    Route,
    Thing,
    line,
    page_lines,
    under,
)

_READERS: Final = PROVINCE | OVERSEERS


def _lines(allowed: frozenset[str]) -> tuple[Line, ...]:
    """Return the expected responses for a request that a colleague in the user's own province has made."""
    known = Line(Thing.KNOWN, {Answer.YES: allowed, Answer.FORBIDDEN: _READERS - allowed}, Answer.UNKNOWN)
    return (known, line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN))


ROUTES: Final = under(
    "plans",
    Route("GET", "confirmations.index", _l("Paper records awaiting confirmation"), page_lines(SIGNED_IN)),
    Route("GET", "confirmations.show", _l("Read a paper record"), _lines(_READERS)),
    Route("GET", "confirmations.download", _l("Open the scan of a record"), _lines(_READERS)),
    Route("POST", "confirmations.confirm", _l("Confirm the record"), _lines(PROVINCE | ADMINISTRATORS)),
    Route("POST", "confirmations.refuse", _l("Return it for correction"), _lines(PROVINCE | ADMINISTRATORS)),
    Route("POST", "confirmations.withdraw", _l("Withdraw another person's request"), _lines(NOBODY)),
)
