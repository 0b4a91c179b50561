"""The messages for the error codes of anonymising a person."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "still_acting": _l(
        "Only people who have left can be anonymised. End their positions and reassign their tasks first."
    ),
    "nothing_to_erase": _l(
        "There is no more data to remove for this person. Check that you have chosen the right one."
    ),
}
