"""The labels of agreements with partners, and of their commitments, offers and history.

A status has a label and a badge style: "done" for success, "due" for a warning and "late" for an error.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.workflows.participation.partnerships.states import AgreementKind, OfferState, State

KINDS: Final = {
    AgreementKind.MOU: _l("Memorandum of understanding (MOU)"),
    AgreementKind.CO_INVESTMENT: _l("Co-investment"),
    AgreementKind.IN_KIND: _l("Help in kind"),
}
STATES: Final = {
    State.PROPOSED: (_l("Agreement proposed"), "due"),
    State.RETURNED: (_l("Returned for revision"), "due"),
    State.APPROVED: (_l("Awaiting the signatures"), "due"),
    State.REJECTED: (_l("Rejected by the committee"), ""),
    State.WITHDRAWN: (_l("Agreement cancelled"), ""),
    State.ACTIVE: (_l("Agreement in force"), "active"),
    State.CLOSED: (_l("Agreement closed"), "done"),
}
STATUSES: Final = {
    "unsigned": (_l("Not counted in the totals"), ""),
    "waiting": (_l("Awaiting delivery"), ""),
    "late": (_l("Overdue"), "late"),
    "kept": (_l("Delivered in full"), "done"),
    "kept_late": (_l("Delivered in full, after the date"), "done"),
    "unmet": (_l("Not delivered in full"), "due"),
}
OFFERS: Final = {
    OfferState.HELD: (_l("Possibly spam"), ""),
    OfferState.WAITING: (_l("Offer awaiting review"), "due"),
    OfferState.ACCEPTED: (_l("Offer accepted"), "done"),
    OfferState.DECLINED: (_l("Offer declined"), ""),
}
ACTIONS: Final = {
    **{str(state): label for state, (label, _tone) in STATES.items()},
    "returned": _l("Returned by the committee"),
    "approved": _l("Approved by the committee"),
    "step_approved": _l("Approved at an added step"),
    "step_returned": _l("Returned at an added step"),
    "step_rejected": _l("Rejected at an added step"),
    "step_undone": _l("An added step was undone"),
    "undone": _l("Resolution withdrawn"),
    "recorded": _l("Signed agreement recorded"),
    "signed": _l("Signed agreement recorded"),
    "corrected": _l("Agreement corrected"),
    "reopened": _l("Closure withdrawn"),
    "delivered": _l("Delivery recorded"),
    "delivery_withdrawn": _l("Delivery withdrawn"),
}
