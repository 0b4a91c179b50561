"""The messages that forms and grids show for a text that `workflows.core.typed_values` refuses."""

from __future__ import annotations

from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

INVALID_AMOUNT: Final = _l(
    "Enter an amount in baht, such as 1,250,000.50, with at most two decimal places and up to one trillion."
)
INVALID_NUMBER: Final = _l("Enter a number, such as %(example)s.", example="12.5")
INVALID_YEAR: Final = _l("Enter a year, such as 2028.")


def invalid_number_message(example: str = "12.5") -> str:
    """Return the message for a quantity or a percentage, with an example that the field accepts."""
    return str(_("Enter a number, such as %(example)s.", example=example))


def invalid_date_message(label: str) -> str:
    """Return the message for a date."""
    return str(_("%(label)s must be a date, like 22 11 2026.", label=label))
