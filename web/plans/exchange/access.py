"""The rows of the access table for sealed files, the digitally signed PDFs that installations exchange.

`plan_lines` names the users who are allowed on their own plan, and their response to a request without parameters:
`UNKNOWN` is "not found", and `CHECKED` is a validation error.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import OVERSEERS, PLANNERS, PROVINCE, ExpectedResponse, Route, under_heading
from web.plans.paper_records.access import plan_lines

_READERS: Final = plan_lines(PROVINCE, anywhere=OVERSEERS)
_NO_SUCH_EDITION: Final = plan_lines(PROVINCE, ExpectedResponse.UNKNOWN, anywhere=OVERSEERS)
_NO_SUCH_FILE: Final = plan_lines(PLANNERS, ExpectedResponse.UNKNOWN)
_EMPTY_FORM: Final = plan_lines(PLANNERS, ExpectedResponse.CHECKED)
ROUTES: Final = under_heading(
    "plans",
    Route("GET", "plan_exchange.index", _l("Send and import files"), _READERS),
    Route("POST", "plan_exchange.index", _l("Create the sealed file"), _EMPTY_FORM),
    Route("GET", "plan_exchange.progress", _l("Files to send"), _READERS),
    Route("GET", "plan_exchange.download_file", _l("Sealed PDF file"), _NO_SUCH_FILE),
    Route("POST", "plan_exchange.record_sent", _l("Record that it was sent"), _NO_SUCH_FILE),
    Route("GET", "plan_exchange.import_file", _l("Import a sealed file"), plan_lines(PLANNERS)),
    Route("POST", "plan_exchange.import_file", _l("Import a sealed file"), _EMPTY_FORM),
    Route("GET", "plan_exchange.edition", _l("Latest imported files"), _NO_SUCH_EDITION),
)
