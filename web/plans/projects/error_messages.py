"""The messages for the error codes of projects offered to a cluster."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "nothing_offered": _l("Tick the projects that are to be offered."),
    "gain_untold": _l("Describe the shared benefit of these projects to the provinces."),
    "no_answer_chosen": _l("Choose a decision."),
    "offer_nameless": _l("A project without a name cannot be offered. Name it first."),
    "too_many_offers": _l("The province has made as many offers to this plan as it can. Offer fewer projects."),
    "offer_changed": _l("This offer was answered, withdrawn or sent again in the meantime. Check the current status."),
    "offer_not_admitted": _l(
        "This offer arrived after the cut-off. It can be added to the plan once its addendum is accepted."
    ),
    "offer_in_the_plan": _l("The project created from this offer is still in the plan. Remove it first."),
    "nothing_to_merge_into": _l("Choose the project of this plan into which it is merged."),
}
