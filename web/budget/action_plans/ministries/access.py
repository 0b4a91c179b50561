"""The access table's entries for ministries' answers and objections.

The table states the response that each role should get from each route. `CHECKED` means that access is allowed but the
input is invalid (422).
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.action_plans.screening.access import READING, restricted_lines
from web.core.permissions.access_terms import PLANNERS, ExpectedResponse, Route, under_heading

_FORMS: Final = (
    ("ministry_answers.record", _l("Record the ministry's answer"), PLANNERS),
    ("objections.add", _l("Add an agency's plan"), PLANNERS | {"governor", "agency"}),
    ("objections.raise_objection", _l("Governor's objection"), PLANNERS | {"governor"}),
    ("objections.record_reply", _l("Record the reply or withdrawal"), PLANNERS),
)
ROUTES: Final = under_heading(
    "plans",
    Route("GET", "ministry_answers.page", _l("Requests to ministries"), READING),
    Route("GET", "objections.page", _l("Agencies' plans and objections"), READING),
    *(
        Route(method, endpoint, description, restricted_lines(roles, answer))
        for endpoint, description, roles in _FORMS
        for method, answer in (("GET", ExpectedResponse.YES), ("POST", ExpectedResponse.CHECKED))
    ),
)
