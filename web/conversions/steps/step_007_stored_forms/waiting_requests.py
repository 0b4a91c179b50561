"""Gives a waiting request its command and differences, or closes it if its form is no longer valid."""

from __future__ import annotations

import datetime as dt
import json
import secrets
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Final
from weakref import WeakKeyDictionary

from flask import Flask, g
from sqlalchemy import select
from sqlalchemy.exc import NoResultFound
from werkzeug.exceptions import HTTPException

from saanphaen.engine import Actor, EngineError
from saanphaen.web import create_app
from saanphaen.web.administration.operations.approvals import why_outdated
from saanphaen.web.conversions.conversion import Installation
from saanphaen.web.conversions.steps.step_007_stored_forms import (
    account_forms,
    configuration_forms,
    deadline_forms,
    staffing_forms,
)
from saanphaen.web.conversions.steps.step_007_stored_forms.stored_form import StoredForm
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.core.users.current_user import Capacity, SignedIn
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.approvals.changes import expire_with_notice
from saanphaen.workflows.organization.approvals.commands import ChangeCommand, payload_of
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, write_differences
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated, as_requester
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_CONVERTERS: Final = {
    **account_forms.CONVERTERS,
    **configuration_forms.CONVERTERS,
    **deadline_forms.CONVERTERS,
    **staffing_forms.CONVERTERS,
}
_UNREADABLE_FORM: Final = (LookupError, ValueError, NoResultFound, HTTPException)
"""What a form raises if its page or its record no longer exists, or if one of its values is invalid."""
_applications: Final = WeakKeyDictionary[Installation, Flask]()


def waiting_forms(read: UnitOfWork) -> Iterable[int]:
    """Return the numbers of the waiting requests that have no command."""
    return read.session.scalars(select(ChangeRequest.id).filter_by(state=RequestState.WAITING, kind=""))


def convert_request(uow: UnitOfWork, number: int, installation: Installation) -> None:
    """Store the command that a request's form asks for, or else close the request and notify the requester."""
    request = uow.session.get_one(ChangeRequest, number)
    application = _application(installation)
    with application.app_context(), application.test_request_context():
        try:
            command, rows = _read_form(uow, request)
        except (DomainError, EngineError) as error:
            expire_with_notice(uow, request, why_outdated(None, error))
        except _UNREADABLE_FORM:
            expire_with_notice(uow, request, why_outdated(None, RequestOutdated()))
        else:
            request.kind, request.payload = command.kind, payload_of(command)
            request.differences = write_differences(_as_on_day_of_request(request, command, rows, day_of(uow.now)))


def _application(installation: Installation) -> Flask:
    """Return the web application, whose forms read the stored values. It serves nothing, so any secret key will do."""
    if installation not in _applications:
        settings = replace(installation.given_settings or Settings(), secret_key=secrets.token_hex())
        _applications[installation] = create_app(settings, engine=installation.engine, people=OrganizationDirectory())
    return _applications[installation]


def _read_form(uow: UnitOfWork, request: ChangeRequest) -> tuple[ChangeCommand[Any], Sequence[ApprovalDifference]]:
    endpoint, arguments, form = json.loads(request.payload)
    with as_requester(uow, request):
        g._login_user = _as_user(uow.actor)  # noqa: SLF001 - some forms offer what the signed-in user may choose
        command = _CONVERTERS[endpoint](uow, StoredForm(endpoint, arguments, form, request.says))
        command.check(uow)
        return command, command.differences(uow)


def _as_user(actor: Actor) -> SignedIn:
    capacity = Capacity(actor.capacity, role="", unit="", title="", groups=actor.groups)
    return SignedIn(
        token="",
        session_id=0,
        account_id=0,
        person_id=actor.id,
        login="",
        name="",
        capacities=(capacity,),
        capacity=capacity,
    )


def _as_on_day_of_request(
    request: ChangeRequest, command: ChangeCommand[Any], rows: Sequence[ApprovalDifference], today: dt.date
) -> Sequence[ApprovalDifference]:
    """Move the dates that default to today back to the day of the request, from which an approval moves them on.

    If the requester typed today or yesterday, the dates are no defaults and stay.
    """
    if any(day.isoformat() in request.payload for day in (today, today - dt.timedelta(days=1))):
        return rows
    requested_on = day_of(request.asked_at)
    return [row._replace(after=tuple(command.as_of(value, today, requested_on) for value in row.after)) for row in rows]
