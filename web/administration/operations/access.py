"""The access table's entries for this package, which give the expected response of each route for each role."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    EVERYBODY,
    OVERSEERS,
    Route,
    managed_lines,
    page_lines,
    under_heading,
)

ROUTES: Final = (
    *under_heading(
        "everybody",
        Route("GET", "health.healthz", _l("System health check"), page_lines(EVERYBODY)),
        Route(
            "GET",
            "metrics.show",
            _l("System metrics (with a token, or from this machine only)"),
            page_lines(EVERYBODY),
        ),
    ),
    *under_heading(
        "administration",
        Route("GET", "operations.health", _l("Workers and their queues"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.watch", _l("Worker status"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.index", _l("List incidents"), page_lines(ADMINISTRATORS)),
        Route("GET", "operations.show", _l("View an incident"), managed_lines()),
        Route("GET", "operations.asked_acts", _l("List pending approvals"), page_lines(OVERSEERS)),
        Route("POST", "operations.found_acts", _l("Search approval requests"), page_lines(OVERSEERS)),
        Route(
            "GET",
            "operations.asked_act",
            _l("View an approval request"),
            managed_lines(who=OVERSEERS),
        ),
        Route("POST", "operations.answer_act", _l("Approve, reject or withdraw a request"), managed_lines()),
        Route("GET", "operations.choose_doer", _l("Choose an assignee for an unassigned task"), managed_lines()),
        Route("POST", "operations.give", _l("Assign an unassigned task"), managed_lines()),
        Route("POST", "operations.retry", _l("Retry a failed step"), managed_lines()),
        Route("POST", "operations.resolve", _l("Close an incident"), managed_lines()),
        Route("POST", "operations.repair", _l("Repair the data of a case"), managed_lines()),
    ),
)
