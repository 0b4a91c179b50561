"""The messages for the error codes of invitations."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "invitation_meeting_closed": _l(
        "This meeting is recorded or has ended. To correct its attendance, reopen the task for the minutes."
    ),
    "invitation_entry_invalid": _l("This entry is missing or too long. Fill it in, with at most 300 characters."),
    "invitation_email_invalid": _l("Enter an email address such as office@example.go.th, or several with commas."),
    "invitation_exists": _l("An invitee already has this name. Search for the name instead."),
    "invitation_numbers_invalid": _l("These are not all numbers on the list. Enter them like this: 1-40, 43, 45."),
    "invitation_comments_limit": _l("One link takes up to 50 comments. Send further ones to the organisers."),
}
