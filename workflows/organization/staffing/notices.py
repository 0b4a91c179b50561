"""The hook through which staffing commands notify the people whom they affect."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final, NamedTuple, Protocol

from sqlalchemy.orm import Session

from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.organization.delegation.dependent_terms import NotifyOfNewEnd
from saanphaen.workflows.organization.models import Absence, ActingOrder, Person, PositionAppointment

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class _OrderIssued(Protocol):
    def __call__(self, session: Session, order: ActingOrder, /, *, now: dt.datetime) -> None: ...


class _ActingEnded(Protocol):
    def __call__(self, session: Session, row: ActingOrder | Absence, /, *, by: str, now: dt.datetime) -> None: ...


class _TermChanged(Protocol):
    def __call__(self, uow: UnitOfWork, appointment: PositionAppointment, /, *, approver: str) -> None: ...


class _ServiceChanged(Protocol):
    def __call__(self, uow: UnitOfWork, person: Person, /, *, approver: str, reason: str = "") -> None: ...


class StaffNotifier(NamedTuple):
    """The function that sends the notifications for each kind of staff change."""

    order_issued: _OrderIssued
    acting_ended: _ActingEnded  # Somebody has ended or cancelled an acting order or an absence.
    acting_end_moved: NotifyOfNewEnd  # The substitute's own term has moved the end of an acting order or an absence.
    dismissed: _TermChanged
    reinstated: _TermChanged  # The end of a term has been withdrawn.
    service_changed: _ServiceChanged  # A departure has been recorded or undone.


STAFF_NOTIFIER: Final = Hook[StaffNotifier]("staff notifier")
