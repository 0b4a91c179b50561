"""The labels of a meeting's stages and of a committee's rules."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.workflows.participation.committees.models import AgendaSection, MeetingStage
from saanphaen.workflows.participation.committees.quorum_and_votes import Presence, Share

# Each stage has a label and the CSS class that colours its badge.
STAGES: Final = {
    MeetingStage.DRAFT: (_l("Agenda in preparation"), ""),
    MeetingStage.CALLED: (_l("Notice issued"), "due"),
    MeetingStage.SIGNING: (_l("Minutes submitted"), "due"),
    MeetingStage.SIGNED: (_l("Minutes signed"), "done"),
    MeetingStage.CONCLUDED: (_l("Minutes final"), "done"),
    MeetingStage.CANCELLED: (_l("Meeting cancelled"), ""),
}
RETURNED: Final = (_l("Minutes returned for correction"), "late")
SECTIONS: Final = {
    AgendaSection.ANNOUNCEMENTS: _l("The chair's announcements"),
    AgendaSection.LAST_MINUTES: _l("Approval of earlier minutes"),
    AgendaSection.INFORMATION: _l("Items for information"),
    AgendaSection.DECISION: _l("Items for decision"),
    AgendaSection.OTHER: _l("Other business"),
}
PRESENCES: Final = {
    Presence.PRESENT: _l("Came in person"),
    Presence.REPRESENTED: _l("Represented by"),
    Presence.ABSENT: _l("Did not come"),
    Presence.LEFT: _l("Left early"),
}
SHARES: Final = {
    Share.HALF: _l("At least half of the members"),
    Share.MAJORITY: _l("More than half of the members"),
    Share.TWO_THIRDS: _l("At least two thirds of the members"),
}
SWITCHES: Final = {
    "representatives_count": _l("Representatives count for the quorum and may vote"),
    "recusal_lowers_total": _l("Recused members are also left out of the total on which the quorum is based"),
    "casting_vote": _l("The chair has a casting vote in a tie"),
    "secretary_signs": _l("The secretary signs the minutes instead of the chair"),
}
OUTCOMES: Final = {
    "approve": _l("Agree to the item"),
    "note": _l("Take note"),
    "defer": _l("Defer the item"),
    "reject": _l("Reject the item"),
}
