"""Who gets which answer at the addresses of this room: its lines of the access table."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.access_terms import EVERYBODY, Answer, Route, Thing, line, page_lines, under

_UNKNOWN: Final = line(Thing.UNKNOWN, EVERYBODY, Answer.UNKNOWN, answer=Answer.UNKNOWN)
_OPEN: Final = (line(Thing.OWN_PLAN, EVERYBODY, Answer.UNKNOWN), _UNKNOWN)

ROUTES: Final = under(
    "everybody",
    Route("GET", "public.index", _l("Choose your province"), page_lines(EVERYBODY)),
    Route("GET", "public.status", _l("How far the plan has come"), _OPEN),
    Route("GET", "public.draft", _l("Read the draft of the plan"), _OPEN),
)  # fmt: skip
