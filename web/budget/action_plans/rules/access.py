"""The access table's entries for an action plan's criteria, their results and overrides."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    MOVERS,
    PLANNERS,
    SEES,
    WORKING_COPY_LINES,
    Answer,
    Line,
    Route,
    Thing,
    under,
)

_PLANS: Final = (Thing.OWN_PLAN, Thing.FAR_PLAN)
_UNKNOWN: Final = Line(Thing.UNKNOWN, {}, Answer.UNKNOWN)
_VISIBLE: Final = (*(Line(plan, {Answer.YES: SEES[plan]}, Answer.UNKNOWN) for plan in _PLANS), _UNKNOWN)
_DRAFT: Final = (*(line for line in WORKING_COPY_LINES if line.thing in _PLANS), _UNKNOWN)
_OTHERS: Final = SEES[Thing.OWN_PLAN] - PLANNERS
_WRITING: Final = (
    Line(Thing.OWN_PLAN, {Answer.CHECKED: PLANNERS, Answer.FORBIDDEN: _OTHERS}, Answer.UNKNOWN),
    Line(Thing.FAR_PLAN, {Answer.FORBIDDEN: SEES[Thing.FAR_PLAN]}, Answer.UNKNOWN),
    _UNKNOWN,
)
_MANAGING: Final = (
    *(Line(plan, {Answer.CHECKED: MOVERS, Answer.FORBIDDEN: SEES[plan] - MOVERS}, Answer.UNKNOWN) for plan in _PLANS),
    _UNKNOWN,
)
ROUTES: Final = under(
    "plans",
    Route("GET", "action_rules.checks", _l("Criteria check"), _DRAFT),
    Route("POST", "action_rules.answer", _l("Save and check"), _WRITING),
    Route("POST", "action_rules.override", _l("Record the override"), _WRITING),
    Route("GET", "action_rules.tables", _l("Criteria in force"), _VISIBLE),
    Route("POST", "action_rules.adopt", _l("Adopt the new criteria"), _MANAGING),
)
