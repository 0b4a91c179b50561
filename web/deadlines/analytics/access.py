"""Who may use the analytics routes. Each route includes only the cases that the user may see."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import SIGNED_IN, Route, page_lines, under_heading

_SIDE_EFFECT: Final = _l("The figures derived from history are updated.")
ROUTES: Final = under_heading(
    "deadlines",
    Route("GET", "analytics.index", _l("Slow steps"), page_lines(SIGNED_IN), trace=_SIDE_EFFECT),
    Route("GET", "analytics.diagram", _l("The diagram of slow steps"), page_lines(SIGNED_IN)),
    Route("GET", "analytics.cases", _l("The cases behind a figure"), page_lines(SIGNED_IN), trace=_SIDE_EFFECT),
    Route("GET", "analytics.export", _l("Download the event log"), page_lines(SIGNED_IN), trace=_SIDE_EFFECT),
)
