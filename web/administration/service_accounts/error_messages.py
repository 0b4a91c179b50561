"""The messages for the error codes of submissions from other systems."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "invalid_submission": _l("The submission no longer fits the records. Ask the sender for a new one."),
    "submission_key_reused": _l("This key was used for another submission. Use a new key."),
    "too_many_submissions": _l("Too many submissions are waiting. Confirm or return them first."),
}
