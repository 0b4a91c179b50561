"""The messages for the error codes of two-person approval."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "already_requested": _l("Another record of this is waiting. Confirm, return or withdraw that one first."),
    "refusal_note_required": _l("Say what needs correcting, in at most 1,000 characters."),
    "request_answered": _l("This request has been answered or withdrawn. Check the current status."),
    "invalid_change": _l("A value is missing or not allowed. Check your entries."),
    "request_outdated": _l("Someone has changed this item since the request was made."),
    "requester_not_authorized": _l("The requester no longer has the permission. Someone else must submit the change."),
    "differences_not_seen": _l("Nothing has changed yet. Review the changes below, then approve them again."),
    "replaced_values_changed": _l(
        "Nothing was recorded, because someone changed these values after you opened the page. "
        "Compare them below, then confirm or return the record."
    ),
    "second_person_needed": _l(
        "This takes effect only when a second person has approved it. Ask for their approval first."
    ),
}
