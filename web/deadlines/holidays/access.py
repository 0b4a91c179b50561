"""The access table entries for the holiday pages."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    SIGNED_IN,
    ExpectedResponse,
    Route,
    managed_lines,
    page_lines,
    under_heading,
)

# Administrators have access, and their input is then validated.
_MANAGED_CHECKED: Final = page_lines(ADMINISTRATORS, answer=ExpectedResponse.CHECKED)

ROUTES: Final = (
    *under_heading(
        "cycles",
        Route("GET", "holidays.index", _l("View holidays"), page_lines(SIGNED_IN)),
        Route("GET", "holidays.download", _l("Export holidays"), page_lines(SIGNED_IN)),
        Route("GET", "holidays.changes", _l("View holiday changes"), page_lines(SIGNED_IN)),
    ),
    *under_heading(
        "administration",
        Route("GET", "holidays.new", _l("The form for a holiday"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.add", _l("Add a holiday"), _MANAGED_CHECKED),
        Route("GET", "holidays.correct", _l("The form for correcting a holiday"), managed_lines()),
        Route(
            "POST", "holidays.correct_submit", _l("Correct a holiday"), managed_lines(answer=ExpectedResponse.CHECKED)
        ),
        Route("GET", "holidays.withdraw", _l("Preview removing a holiday"), managed_lines()),
        Route(
            "POST", "holidays.withdraw_submit", _l("Remove a holiday"), managed_lines(answer=ExpectedResponse.CHECKED)
        ),
        Route("GET", "holidays.file_form", _l("Holiday import form"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.file_submit", _l("Import holidays from a file"), _MANAGED_CHECKED),
        Route("GET", "holidays.hours", _l("View working hours"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.hours_submit", _l("Set working hours"), _MANAGED_CHECKED),
        Route("GET", "holidays.announced", _l("View the announced holiday period"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.announced_submit", _l("Set the announced holiday period"), _MANAGED_CHECKED),
        Route("GET", "holidays.change", _l("A holiday change and its effects"), managed_lines()),
        Route("POST", "holidays.go_on", _l("Recalculate due dates after a holiday change"), managed_lines()),
    ),
)
