"""The labels of the invitation pages."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text import labels

SECTORS: Final = {**labels.SECTORS, "": _l("Sector not given")}
REPLIES: Final = {
    "coming": _l("Will attend"),
    "represented": _l("Will send a representative"),
    "declined": _l("Cannot attend"),
}
NO_REPLY: Final = _l("Has not replied")
PRESENCES: Final = {
    "attended": _l("Came in person"),
    "represented": _l("Representative came"),
    "absent": _l("Not here"),
}
# Each result has a style ("done" for success, "due" for a warning, "late" for an error) and a message.
RESULTS: Final = {
    "arrived": ("done", _l("Checked in")),
    "repeated": ("due", _l("Already checked in")),
    "undone": ("due", _l("Check-in undone")),
    "revoked": ("late", _l("This code was cancelled. Ask who the person is before you check them in.")),
    "unknown": ("late", _l("This code is not valid for this meeting. Search by name instead.")),
}
FIGURES: Final = (  # in the order of the fields of `SectorCounts`
    _l("Invitees"),
    _l("Sent a reply"),
    _l("Came to the meeting"),
    _l("Gave an opinion"),
    _l("Walk-ins"),
    _l("Came last year"),
)
