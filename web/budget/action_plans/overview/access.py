"""The access table's entries for opening an action plan and for its envelope."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import MOVERS, PLANNERS, SEES, Answer, Line, Route, Thing, page_lines, under

_EDITING: Final = (
    Line(Thing.OWN_PLAN, {Answer.YES: PLANNERS, Answer.FORBIDDEN: SEES[Thing.OWN_PLAN] - PLANNERS}, Answer.UNKNOWN),
    Line(Thing.FAR_PLAN, {Answer.FORBIDDEN: SEES[Thing.FAR_PLAN]}, Answer.UNKNOWN),
    Line(Thing.UNKNOWN, {}, Answer.UNKNOWN),
)
ROUTES: Final = under(
    "plans",
    Route("GET", "action_plans.new", _l("Start an annual action plan"), page_lines(MOVERS)),
    Route("POST", "action_plans.create", _l("Start an annual action plan"), page_lines(MOVERS, answer=Answer.CHECKED)),
    Route("GET", "action_plans.envelope", _l("Change the envelope"), _EDITING),
    Route("POST", "action_plans.save_envelope", _l("Change the envelope"), _EDITING),
)
