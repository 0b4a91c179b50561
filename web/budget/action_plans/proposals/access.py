"""The access table's entries for proposals."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import PLANNERS, PROVINCE, SEES, Answer, Line, Route, Thing, under

_UNKNOWN: Final = Line(Thing.UNKNOWN, {}, Answer.UNKNOWN)
_PLANS: Final = (Thing.OWN_PLAN, Thing.FAR_PLAN)
_LIST: Final = (*(Line(plan, {Answer.YES: SEES[plan]}, Answer.UNKNOWN) for plan in _PLANS), _UNKNOWN)
_IN_A_DRAFT: Final = (
    Line(Thing.OWN_PLAN, {Answer.YES: PROVINCE}, Answer.UNKNOWN),
    Line(Thing.FAR_PLAN, {}, Answer.UNKNOWN),
    _UNKNOWN,
)


def _lines(answer: Answer, *, writes: bool = True) -> tuple[Line, ...]:
    roles = PLANNERS if writes else PROVINCE
    return (
        Line(Thing.OWN_PLAN, {answer: roles, Answer.FORBIDDEN: SEES[Thing.OWN_PLAN] - roles}, Answer.UNKNOWN),
        Line(Thing.FAR_PLAN, {Answer.FORBIDDEN: SEES[Thing.FAR_PLAN]}, Answer.UNKNOWN),
        _UNKNOWN,
    )


ROUTES: Final = under(
    "plans",
    Route("GET", "proposals.index", _l("Proposals"), _LIST),
    Route("POST", "proposals.change_many", _l("Apply to the ticked projects"), _lines(Answer.CHECKED)),
    Route("POST", "proposals.adopt_source", _l("Use the newer edition"), _lines(Answer.YES)),
    Route("GET", "proposals.pick_form", _l("Pick from the development plan"), _lines(Answer.YES)),
    Route("POST", "proposals.pick_projects", _l("Propose the ticked projects"), _lines(Answer.CHECKED)),
    Route("GET", "proposals.show", _l("This year's request"), _lines(Answer.YES, writes=False)),
    Route("POST", "proposals.save", _l("Save and check"), _lines(Answer.CHECKED)),
    Route("GET", "proposals.evidence_file", _l("Evidence of readiness"), _IN_A_DRAFT),
)
