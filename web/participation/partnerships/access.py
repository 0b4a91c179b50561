"""The access table of partnerships. Staff at or above a unit read them, and its planners edit them."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.core.permissions.access_terms import ExpectedResponse, Route, under_heading

_FORMS: Final = {
    "partnerships.new": _l("Record a signed agreement"),
    "partnerships.edit": _l("Edit the agreement"),
    "partnerships.sign": _l("Record the signatures"),
    "partnerships.deliver": _l("Record a delivery"),
}
ROUTES: Final = under_heading(
    "participation",
    Route("GET", "partnerships.index", _l("Partnerships"), READ_LINES),
    Route("GET", "partnerships.show", _l("Partnerships"), READ_LINES),
    Route("GET", "partnerships.commitments", _l("Partners' commitments"), READ_LINES),
    Route("GET", "partnerships.download", _l("Scan or photograph"), READ_LINES),
    *(Route("GET", endpoint, label, write_lines()) for endpoint, label in _FORMS.items()),
    *(Route("POST", endpoint, label, write_lines(ExpectedResponse.CHECKED)) for endpoint, label in _FORMS.items()),
    Route("POST", "partnerships.change_state", _l("Close the partnership"), write_lines(ExpectedResponse.CHECKED)),
    Route(
        "POST", "partnerships.withdraw_delivery", _l("Withdraw this delivery"), write_lines(ExpectedResponse.CHECKED)
    ),
    Route("GET", "partnerships.offer_list", _l("Offers of support"), write_lines()),
    Route("POST", "partnerships.offer_list", _l("Offers of support"), write_lines()),
)
