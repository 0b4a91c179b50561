"""The access table's entries for evaluations.

Users who may read a unit's ledger may read its evaluations. Only the unit sees how its next plan responds to them.

Each `AccessLine` states the response by role for one kind of object, and then the response for everyone else.
`FAR_PLAN` is a plan in another region. The response `UNKNOWN` is 404, and `CHECKED` is 422 (allowed, but invalid
input).
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.core.permissions.access_terms import (
    PLANNERS,
    PROVINCE,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    under_heading,
)


def _plan_lines(answers: dict[ExpectedResponse, frozenset[str]]) -> tuple[AccessLine, ...]:
    return (
        AccessLine(AccessTarget.OWN_PLAN, answers, ExpectedResponse.UNKNOWN),
        AccessLine(AccessTarget.FAR_PLAN, {}, ExpectedResponse.UNKNOWN),
        AccessLine(AccessTarget.UNKNOWN, {}, ExpectedResponse.UNKNOWN),
    )


_OTHERS: Final = {ExpectedResponse.FORBIDDEN: PROVINCE - PLANNERS}
ROUTES: Final = under_heading(
    "budget",
    Route("GET", "evaluation.year", _l("Evaluation"), READ_LINES),
    Route("GET", "evaluation.show", _l("Evaluation"), READ_LINES),
    Route("GET", "evaluation.projects", _l("Projects by result"), READ_LINES),
    Route("GET", "evaluation.report", _l("Evaluation report"), READ_LINES),
    Route("POST", "evaluation.save", _l("Write the judgement"), write_lines(ExpectedResponse.CHECKED)),
    Route("POST", "evaluation.conclude", _l("Conclude the evaluation"), write_lines()),
    Route(
        "GET", "previous_plan.show", _l("Previous results and lessons"), _plan_lines({ExpectedResponse.YES: PROVINCE})
    ),
    Route(
        "GET",
        "previous_plan.projects",
        _l("Projects of the previous plan"),
        _plan_lines({ExpectedResponse.YES: PLANNERS} | _OTHERS),
    ),
    Route(
        "POST",
        "previous_plan.projects",
        _l("Add the ticked projects"),
        _plan_lines({ExpectedResponse.YES: PLANNERS} | _OTHERS),
    ),
    Route(
        "POST",
        "previous_plan.answer",
        _l("Use this lesson"),
        _plan_lines({ExpectedResponse.CONFLICT: PLANNERS} | _OTHERS),
    ),
    Route(
        "POST",
        "previous_plan.chapter",
        _l("Write the results into the plan"),
        _plan_lines({ExpectedResponse.YES: PLANNERS} | _OTHERS),
    ),
)
