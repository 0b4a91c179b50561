"""Finds the occasions on which another person could have gained access to an account's sign-in.

They are recorded with a signature, so that an auditor can judge whether the account's owner really signed.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy import Select, func
from sqlalchemy.orm import Session

from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.organization.safeguards.account_status import ACCOUNT_ACCESS_GRANTS

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine


@dataclass(frozen=True, slots=True)
class AccountAccessEvent:
    """An action through which another person could have gained access to an account.

    The host application defines the kinds. `approved_by` is empty if one person acted alone.
    """

    kind: str
    asked_by: str
    approved_by: str
    at: dt.datetime

    def to_audit_details(self) -> dict[str, object]:
        """Serialise the event for an audit entry."""
        return {
            "kind": self.kind,
            "asked_by": self.asked_by,
            "approved_by": self.approved_by,
            "at": self.at.isoformat(),
        }


def read_access_event(details: Mapping[str, object]) -> AccountAccessEvent:
    """Read an event from the details of an audit entry."""
    at = dt.datetime.fromisoformat(text(details, "at"))
    return AccountAccessEvent(text(details, "kind"), text(details, "asked_by"), text(details, "approved_by"), at)


def register_access_event_query(engine: ProcessEngine, query: Select[str, str, str, str, dt.datetime]) -> None:
    """Register the query that selects access events as account owner, kind, requester, approver and time."""
    ACCOUNT_ACCESS_GRANTS.register(engine, query)


def access_events_of(session: Session, person: str, until: dt.datetime) -> tuple[AccountAccessEvent, ...]:
    """Return the latest event for each combination of kind, requester and approver, newest first.

    This grouping prevents a harmless event from hiding a suspicious one.
    """
    query = ACCOUNT_ACCESS_GRANTS.query_for(session)
    if query is None:
        return ()
    owner, kind, requester, approver, at = query.selected_columns
    latest = query.with_only_columns(kind, requester, approver, func.max(at)).where(owner == person, at <= until)
    rows = session.execute(
        latest.group_by(kind, requester, approver).order_by(func.max(at).desc(), kind, requester, approver)
    )
    return tuple(
        AccountAccessEvent(event_kind, asked_by, "" if approved_by == asked_by else approved_by, occurred_at)
        for event_kind, asked_by, approved_by, occurred_at in rows
    )
