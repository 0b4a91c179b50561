"""Only a catalogue's planning office manages its subscriptions."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    CLUSTER_PLANNERS,
    NOBODY,
    PLANNERS,
    Answer,
    Route,
    Thing,
    line,
    page_lines,
    under,
)

MANAGERS: Final = PLANNERS | CLUSTER_PLANNERS
_ONE: Final = (line(Thing.KNOWN, PLANNERS, Answer.UNKNOWN), line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN))

ROUTES: Final = under(
    "data",
    Route("GET", "data_subscriptions.index", _l("Subscriptions"), page_lines(MANAGERS)),
    Route("GET", "data_subscriptions.progress", _l("The progress of checking subscriptions"), page_lines(MANAGERS)),
    Route("POST", "data_subscriptions.add", _l("Subscribe to datasets"), page_lines(MANAGERS, answer=Answer.CHECKED)),
    Route("GET", "data_subscriptions.show", _l("One subscription"), _ONE),
    Route("POST", "data_subscriptions.change", _l("Check, change or end a subscription"), _ONE),
)
