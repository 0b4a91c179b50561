"""Only administrators import reference trees."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import ADMINISTRATORS, ExpectedResponse, Route, page_lines, under_heading

_CHECKED: Final = page_lines(ADMINISTRATORS, answer=ExpectedResponse.CHECKED)

ROUTES: Final = under_heading(
    "administration",
    Route("GET", "references.tree_form", _l("National and regional goals"), page_lines(ADMINISTRATORS)),
    Route("POST", "references.upload_tree", _l("Import national or regional goals"), _CHECKED),
)
