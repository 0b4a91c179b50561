"""Finds who is asked to approve a request, and defines the hooks that notify people of requests."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.organization.approvals.models import RequestState
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.roles import ADMIN

NOT_INDEPENDENT: Final = "not_independent"
"""The result code that warns a unit's heads that one person could have both recorded and confirmed a request."""


@dataclass(frozen=True, slots=True)
class RequestNotice:
    """A notification that a request is waiting or has been answered."""

    key: str  # The prefix of the keys of all notifications about the request.
    state: RequestState
    people: Collection[str]
    facts: Mapping[str, object]
    urgent: bool = False  # Whether it is sent without waiting for the morning summary.


NOTIFY_OF_REQUEST: Final = Hook[Callable[[Session, RequestNotice, dt.datetime], None]]("notify of request")
WITHDRAW_REQUEST_NOTICES: Final = Hook[Callable[[Session, str, Collection[str], dt.datetime], None]](
    "withdraw request notices"
)
"""Takes the key of a request and its approvers, and withdraws the notifications that ask them for an answer."""


def approvers(session: Session, now: dt.datetime) -> set[str]:
    """Return who may approve what another administrator has proposed."""
    return {holder.person for holder in holders_of_any(session, [ADMIN], now)}
