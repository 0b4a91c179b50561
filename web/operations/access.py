"""Who gets which answer at the addresses of this room: its lines of the access table."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.access_terms import (
    ADMINISTRATORS,
    EVERYBODY,
    OVERSEERS,
    Route,
    managed_lines,
    page_lines,
    under,
)

ROUTES: Final = (
    *under(
        "everybody",
        Route("GET", "health.healthz", _l("Tell whether the system is well"), page_lines(EVERYBODY)),
        Route(
            "GET", "metrics.show", _l("Measures of the machinery: with their token, else from this machine only"),
            page_lines(EVERYBODY),
        ),
    ),
    *under(
        "administration",
        Route("GET", "operations.health", _l("Workers, and what waits for them"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.watch", _l("Whether a worker lives"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.index", _l("What is stuck"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.show", _l("A case that is stuck"), managed_lines()),
        Route("GET", "operations.asked_acts", _l("What waits for a second administrator"), page_lines(OVERSEERS)),
        Route("POST", "operations.found_acts", _l("Search in what was asked for"), page_lines(OVERSEERS)),
        Route(
            "GET", "operations.asked_act", _l("An act that waits for a second administrator"),
            managed_lines(who=OVERSEERS),
        ),
        Route("POST", "operations.answer_act", _l("Approve, refuse or take back an act for two"), managed_lines()),
        Route("GET", "operations.choose_doer", _l("Choose who gets a task that reaches nobody"), managed_lines()),
        Route("POST", "operations.give", _l("Give a task that reaches nobody to somebody"), managed_lines()),
        Route("POST", "operations.retry", _l("Try a failed step again"), managed_lines()),
        Route("POST", "operations.resolve", _l("Lay a case down"), managed_lines()),
        Route("POST", "operations.repair", _l("Repair the data of a case"), managed_lines()),
    ),
)  # fmt: skip
