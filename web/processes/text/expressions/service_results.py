"""Labels for the results of built-in service tasks and messages, which conditions can use."""

from __future__ import annotations

from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

RESULTS: Final[dict[str, tuple[LazyString, str]]] = {
    "needs_consultation": (_l("Public consultation is required"), "yes-no"),
    "consultation_owed": (_l("A consultation is needed and has not been held yet"), "yes-no"),
    "has_call": (_l("The plan has a call for projects"), "yes-no"),
    "opinion_count": (_l("Number of opinions in the register"), "number"),
    "must_amend": (_l("The draft has to be changed after the consultation"), "yes-no"),
    "edition": (_l("Number of the edition"), "number"),
    "more": (_l("There is more to be reviewed"), "yes-no"),
    "submission.unchanged": (_l("The plan is kept unchanged"), "yes-no"),
    "arrival.unchanged": (_l("The plan that arrived is unchanged"), "yes-no"),
    "cut_off.passed": (_l("The cut-off date has passed"), "yes-no"),
    "cluster_input.late": (_l("The input came after the cluster closed its inputs"), "yes-no"),
    "addendum.province": (_l("The province whose input came later"), "text"),
    "review.outcome": (_l("Outcome of the review"), "choice"),
    "review.final": (_l("The outcome of the review is final"), "yes-no"),
}
"""The label and kind of each result, by variable name. A choice is the outcome of a resolution."""
