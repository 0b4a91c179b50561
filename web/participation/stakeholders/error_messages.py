"""The messages for the error codes of the stakeholder register."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "invitees_fixed": _l(
        "The invitees can be chosen only while the meeting is being planned. Check the plan's status."
    ),
    "stakeholder_changed": _l("This was changed in the meantime. Review it and save again."),
    "stakeholder_exists": _l("This organisation is already registered. For a namesake, add its district to the name."),
    "stakeholder_invalid": _l("This entry is missing, too long or not valid. Correct it and save again."),
    "stakeholder_merge_refused": _l(
        "Choose another entry of the same province. Only a public body can take over data or commitments."
    ),
    "stakeholder_office_managed": _l("Ask the head of the provincial office to rename or reopen this office."),
}
