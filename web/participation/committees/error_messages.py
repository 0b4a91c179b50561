"""The messages for the error codes of committee meetings."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "meeting_not_found": _l("This meeting or item does not exist. Open the list of meetings."),
    "meeting_entry_invalid": _l("This entry is missing, too long or not allowed. Correct it."),
    "meeting_seats_invalid": _l("A committee needs 3 to 200 seats. Enter one per line, in at most 300 characters."),
    "meeting_number_invalid": _l("The meeting number is taken or not valid. Enter a new one, such as 3/2569."),
    "meeting_wrong_stage": _l("The meeting is at another stage, or the item already has a resolution. Check its page."),
    "meeting_agenda_invalid": _l("An agenda needs 1 to 100 items. Add or remove items."),
    "meeting_short_notice": _l("The notice period is too short. Change the meeting's date, or give a reason there."),
    "meeting_not_held": _l("The meeting has not begun. Record the attendance first, on or after its day."),
    "meeting_no_chair": _l("The chair is absent or recused. Choose a member who takes part to preside."),
    "meeting_no_quorum": _l("This item has no quorum. Record late arrivals, or leave it for the next meeting."),
    "meeting_votes_differ": _l("The votes do not add up to the members who take part. Check the three totals."),
    "meeting_not_carried": _l(
        "These votes do not carry this outcome. Record the outcome that won. A casting vote only breaks a tie."
    ),
    "meeting_nobody_in_favour": _l(
        "Nobody voted in favour, so this outcome cannot pass, even with a casting vote. Check the three totals."
    ),
    "meeting_dissent_without_vote": _l("A resolution with dissent is not without objection. Enter the vote totals."),
    "meeting_outcome_would_change": _l(
        "With this correction, the resolution would lose its quorum or its majority. "
        "Check the entries, or bring the matter to the committee again."
    ),
    "meeting_closing_time_invalid": _l("Enter a closing time after the meeting's start, such as 12:30."),
    "meeting_not_waiting": _l(
        "This matter was decided, withdrawn or put on an agenda in the meantime. Check its status."
    ),
    "meeting_item_changed": _l(
        "The documents or figures changed after they were put on the agenda. Present the current version first."
    ),
    "meeting_on_agenda": _l(
        "This matter is on a meeting's agenda. Record the resolution at its item, or remove it from that agenda first."
    ),
    "meeting_not_resolved_there": _l(
        "The meeting with this number and date has not resolved this matter. Put it on a meeting's agenda."
    ),
    "meeting_page_outdated": _l("Someone changed this while the page was open. Check the page and submit it again."),
}
