"""The messages for the error codes of data requests."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "data_selection_invalid": _l("A chosen measure or office is no longer available. Check the choice and send again."),
    "data_answer_unconfirmed": _l("A figure is unusual compared with earlier ones. Check it and confirm it."),
    "data_answer_invalid": _l("A figure cannot be read or is no longer requested. Check the table and send again."),
    "data_grid_unknown": _l(
        "This file lacks the codes or headings of this request. Download the table and copy your figures into it."
    ),
}
