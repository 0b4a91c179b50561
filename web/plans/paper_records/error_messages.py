"""The messages for the error codes of decisions recorded from paper."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "body_works_here": _l("This body works in this system and records its own work. Ask it to do so."),
    "date_in_future": _l("This date is in the future. Check the day and the year."),
    "date_out_of_order": _l("This date is before the previous event, on %(limit)s. Check both dates."),
    "evidence_missing": _l("This stage needs evidence. Attach the file."),
    "letter_recorded_already": _l("A letter with this number is already on record for this plan. Check the number."),
    "not_before_adoption": _l("This date is not before adoption, on %(limit)s. Do later stages in their own tasks."),
    "outcome_not_possible": _l("This body cannot decide after the plan was returned or postponed. Check the outcomes."),
    "paper_incomplete": _l("This is needed for the record. Copy it from the paper."),
    "plan_moved_on": _l("The plan has changed, is paused or is at another step. Check the plan page."),
    "process_blocked": _l("An added or failing step is in the way. Record the earlier stages, then do that step."),
    "stage_missing": _l("Enter the date of this stage. Every stage up to the last finished one needs its date."),
    "wet_signatures_off": _l("The signer has not allowed signatures on paper. Ask them to allow it or to sign online."),
}
