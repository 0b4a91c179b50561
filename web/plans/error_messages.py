"""The messages for the error codes of plans, their editions and decisions."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "letter_required": _l("Record the letter to complete this task."),
    "observation_required": _l(
        "An outcome “with observations” needs at least one observation. Write it, or choose another outcome."
    ),
    "input_too_late": _l("The cluster has signed: this input cannot go into this edition. Keep it for the next one."),
    "no_projects": _l("The action plan has no projects yet. Add or import them under Proposals first."),
    "nothing_sent": _l(
        "No edition has been submitted for a decision. Return the plan so that its writers can submit one."
    ),
    "proof_required": _l("Say where and how the remark is answered."),
    "edition_cannot_answer": _l(
        "This edition was sent back or is older than a remark, so it cannot answer it. Send a later edition, or carry"
        " the remark over with a reason."
    ),
    "observation_closed": _l("Someone has already closed this remark. Their evidence is kept."),
    "observation_not_due": _l("This remark is no longer due here. Answer it in the edition in which it is due."),
    "edition_frozen": _l("This edition has been submitted and is read-only. Start a new edition."),
    "not_uploaded": _l(
        "The system writes this file from the plan content, so it cannot be replaced or removed. Change the content "
        "instead."
    ),
    "tree_refused": _l("This file is not a valid code hierarchy. Correct it, and import it again."),
    "plan_closed": _l("The work on this plan has ended, so nothing in it can be changed."),
    "not_correctable": _l("Someone has already acted on or corrected this decision. Check the current status."),
    "enclosures_missing": _l("Required files are missing. Add them and submit again."),
    "named_twice": _l("An edition can have only one file with the same type and name. Remove the others."),
    "no_authority": _l(
        "Your position has no authority for this resolution or signature. Ask an administrator to restore this step's "
        "role in the process and migrate the plan to that version."
    ),
}
