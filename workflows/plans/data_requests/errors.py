"""The reasons for which a data request or its answer is refused."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class InvalidSelection(DomainError):
    """A request needs a measure of the province's catalogue and an office that is asked for data."""

    code = "data_selection_invalid"
    user_message = N_("A chosen measure or office is no longer available. Check the choice and send again.")


class InvalidAnswer(DomainError):
    """Answer each requested cell with a number, "unchanged", "not collected" or "expected on" and a date."""

    code = "data_answer_invalid"
    user_message = N_("A figure cannot be read or is no longer requested. Check the table and send again.")


class UnconfirmedAnswer(DomainError):
    """A number is unusual for its series. Check it, and set `confirmed` if it is right."""

    code = "data_answer_unconfirmed"
    user_message = N_("A figure is unusual compared with earlier ones. Check it and confirm it.")


class NotTheGrid(DomainError):
    """The file lacks the codes and column headings of this request."""

    code = "data_grid_unknown"
    user_message = N_(
        "This file lacks the codes or headings of this request. Download the table and copy your figures into it."
    )
