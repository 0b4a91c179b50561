"""The kinds and states of partnerships."""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class AgreementKind(StrEnum):
    """The form of an agreement."""

    MOU = "mou"
    CO_INVESTMENT = "co_investment"
    IN_KIND = "in_kind"


class State(StrEnum):
    """The state of an agreement."""

    PROPOSED = "proposed"
    RETURNED = "returned"
    APPROVED = "approved"
    REJECTED = "rejected"
    WITHDRAWN = "withdrawn"
    ACTIVE = "active"
    CLOSED = "closed"


class OfferState(StrEnum):
    """The state of an offer of support. A held offer may be spam, and has no task."""

    HELD = "held"
    WAITING = "waiting"
    ACCEPTED = "accepted"
    DECLINED = "declined"


UNSIGNED_STATES: Final = (State.PROPOSED, State.RETURNED, State.APPROVED)
SIGNED_STATES: Final = (State.ACTIVE, State.CLOSED)
