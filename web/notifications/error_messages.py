"""The messages for the error codes of notifications."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "invalid_template": _l("The message template is not valid. Check its length and placeholders."),
    "still_on_its_way": _l("This message is still being sent. Wait for the result before resending it."),
    "nothing_enclosed": _l(
        "The link in this email is not stored, so it cannot be sent again. Send a new link from the person's account."
    ),
    "mute_refused": _l("A plan can be muted for at most three months. Enter the plan, a reason and an end date."),
    "too_many_addresses": _l("You can have at most ten addresses. Remove one first."),
}
