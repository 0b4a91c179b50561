"""The access table's entries for the ranked list of a plan that is still a draft."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import PLANNERS, PROVINCE, SEES, Answer, Line, Route, Thing, seen_lines, under


def _lines(roles: frozenset[str], answer: Answer) -> tuple[Line, ...]:
    return (
        Line(Thing.OWN_PLAN, {answer: roles, Answer.FORBIDDEN: SEES[Thing.OWN_PLAN] - roles}, Answer.UNKNOWN),
        Line(Thing.FAR_PLAN, {Answer.FORBIDDEN: SEES[Thing.FAR_PLAN]}, Answer.UNKNOWN),
        Line(Thing.UNKNOWN, {}, Answer.UNKNOWN),
    )


_OUTDATED: Final = _lines(PLANNERS, Answer.CONFLICT)
_UNSEALED: Final = tuple(
    Line(resource, {}, Answer.UNKNOWN) for resource in (Thing.OWN_PLAN, Thing.FAR_PLAN, Thing.UNKNOWN)
)
ROUTES: Final = under(
    "plans",
    Route("GET", "ranking.show", _l("Ranked list"), seen_lines(Thing.OWN_PLAN, Thing.FAR_PLAN)),
    Route("GET", "ranking.sealed", _l("Ranked list"), _UNSEALED, trace=_l("File access is logged.")),
    Route("GET", "ranking.version", _l("Projector view"), _lines(PROVINCE, Answer.YES)),
    Route("POST", "ranking.move", _l("Move a project in the ranked list"), _OUTDATED),
    Route("POST", "ranking.change", _l("Change the amount or drop the project"), _OUTDATED),
    Route("POST", "ranking.undo", _l("Undo"), _OUTDATED),
    Route("GET", "ranking.cycle_projects", _l("Submitted projects"), seen_lines(Thing.CYCLE)),
)
