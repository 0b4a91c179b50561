"""The labels and error messages of the bulk fix table."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.text.content import KINDS, LIKENESSES, field_title
from web.text.lists import year_words
from workflows.content.fixes.edits import Action, Problem
from workflows.content.fixes.table import CORRECTION, DISMISSAL, LIKENESS
from workflows.thai import shortened

PROBLEMS: Final[Mapping[Problem, LazyString]] = {
    Problem.AMOUNT: _l("Enter 0 or at least 1,000 baht, such as 250,000 or 2.5 ล้าน."),
    Problem.NUMBER: _l("Enter a number without its unit, such as 12.5."),
    Problem.YEAR: _l("Enter a year, such as 2571."),
    Problem.CHOICE: _l("This option is no longer available. Choose another."),
    Problem.REASON: _l("Enter a reason in words, with at most 1,000 characters."),
    Problem.LENGTH: _l("Shorten the text to 10,000 characters."),
}
_COLUMNS: Final[Mapping[str, LazyString]] = {
    **KINDS,
    CORRECTION: _l("How to fix it"),
    DISMISSAL: _l("Dismiss with a reason"),
    LIKENESS: _l("These projects are"),
    "source": _l("Source of the indicator's data"),
}
_CHOICES: Final[Mapping[str, LazyString]] = {
    **{str(likeness): words for likeness, words in LIKENESSES.items()},
    Action.REMOVE: _l("Remove this value"),
    Action.SWAP: _l("Swap the two values"),
    Action.USE_SUM: _l("Use the sum of the years as the total"),
    Action.SPREAD: _l("Spread the total evenly over the plan's years"),
    Action.FOLLOW_GUIDELINE: _l("Move the project to its guideline's issue"),
}
_LONGEST_OPTION: Final = 120


def column_label(column: str) -> str:
    """Return the label of a column's inputs."""
    return str(_COLUMNS.get(column) or field_title(column))


def choice_label(column: str, value: str, name: str) -> str:
    """Return the label of an option."""
    if name:
        return shortened(name, _LONGEST_OPTION)
    if value in _CHOICES:
        return str(_CHOICES[value])
    if column == CORRECTION:
        return str(_("Keep the total and put the difference in %(year)s", year=year_words(int(value))))
    return str(_("Move the amount to %(year)s", year=year_words(int(value))))
