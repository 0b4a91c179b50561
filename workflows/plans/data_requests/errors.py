"""The reasons for which a data request or its answer is refused."""

from __future__ import annotations

from workflows.core.errors import DomainError


class InvalidSelection(DomainError):
    """A request needs a measure of the province's catalogue and an office that is asked for data."""

    code = "data_selection_invalid"


class InvalidAnswer(DomainError):
    """Answer each requested cell with a number, "unchanged", "not collected" or "expected on" and a date."""

    code = "data_answer_invalid"


class UnconfirmedAnswer(DomainError):
    """A number is unusual for its series. Check it, and set `confirmed` if it is right."""

    code = "data_answer_unconfirmed"


class NotTheGrid(DomainError):
    """The file lacks the codes and column headings of this request."""

    code = "data_grid_unknown"
