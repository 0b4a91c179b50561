"""The messages for the error codes of evaluations."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "evaluation_changed": _l("Someone else changed this entry in the meantime. Compare the texts and save again."),
    "evaluation_concluded": _l("The evaluation is concluded. Reopen it to change it."),
    "evaluation_text_invalid": _l("Enter a text of at most 4,000 characters."),
}
