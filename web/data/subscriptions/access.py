"""Declares who may use the routes for subscriptions to open datasets, for the access table.

Only the planning office of a province or cluster manages its subscriptions.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    CLUSTER_PLANNERS,
    NOBODY,
    PLANNERS,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
)

MANAGERS: Final = PLANNERS | CLUSTER_PLANNERS
# The sample subscription belongs to a province, so the planners of a cluster cannot see it.
_SUBSCRIPTION_ACCESS: Final = (
    line(AccessTarget.KNOWN, PLANNERS, ExpectedResponse.UNKNOWN),
    line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
)

ROUTES: Final = under_heading(
    "data",
    Route("GET", "data_subscriptions.index", _l("Subscriptions"), page_lines(MANAGERS)),
    Route("GET", "data_subscriptions.progress", _l("The progress of checking subscriptions"), page_lines(MANAGERS)),
    Route(
        "POST",
        "data_subscriptions.add",
        _l("Subscribe to datasets"),
        page_lines(MANAGERS, answer=ExpectedResponse.CHECKED),
    ),
    Route("GET", "data_subscriptions.show", _l("One subscription"), _SUBSCRIPTION_ACCESS),
    Route("POST", "data_subscriptions.change", _l("Check, change or end a subscription"), _SUBSCRIPTION_ACCESS),
)
