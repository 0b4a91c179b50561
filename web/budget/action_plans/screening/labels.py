"""The labels of screening results, and the message for each problem."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.workflows.budget.action_plans.screening.errors import ScreeningProblem
from saanphaen.workflows.budget.action_plans.screening.results import UNSUPPORTED, Y1, Y2

OUTCOMES: Final = {Y1: "Y1", Y2: "Y2", UNSUPPORTED: _l("Unsupported")}
TOTALS: Final = {
    Y1: _l("Y1: within the envelope"),
    Y2: _l("Y2: on standby"),
    UNSUPPORTED: _l("Cut or unsupported"),
    "": _l("Not screened yet"),
}
PROBLEMS: Final = {
    ScreeningProblem.UNKNOWN: _l(
        "The submitted plan has no such project or activity. Check the name, or use the grid."
    ),
    ScreeningProblem.AMBIGUOUS: _l("Several projects or activities have this name. Enter this result in the grid."),
    ScreeningProblem.REPEATED: _l("Another row covers the same activity. Keep only one of them."),
    ScreeningProblem.OUTCOME: _l("State the result: Y1, Y2 or unsupported."),
    ScreeningProblem.BOTH: _l("This row has two results. Enter one result for each activity in the grid."),
    ScreeningProblem.AMOUNT: _l("Enter an amount above zero, such as 1,250,000."),
    ScreeningProblem.TOO_MUCH: _l("The amount is above the request. Check the number and its unit."),
    ScreeningProblem.UNSUPPORTED_AMOUNT: _l("An unsupported activity has no amount. Remove it, or choose Y1 or Y2."),
    ScreeningProblem.UNDIVIDED: _l("The row does not say which activity was cut. Enter this project in the grid."),
    ScreeningProblem.REASON: _l("Shorten the reason to 5,000 characters."),
    ScreeningProblem.CHANGED: _l(
        "A colleague has changed this result. Check the history, and save again to replace it."
    ),
}
