"""Sends the command of a declared form for confirmation, and shows a refusal at its field."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import Final, TypeVar

from flask import flash, redirect, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import ConcurrentUpdate, UnitOfWork
from saanphaen.web.core.composition import Reading, reading, transact, trying
from saanphaen.web.core.error_pages.field_errors import INVALID_INPUT_ERRORS
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.record_forms import Form
from saanphaen.web.organization.approvals.descriptions import describe
from saanphaen.web.organization.approvals.refusals import MARK_REFUSAL
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.approvals.commands import Command, command_of
from saanphaen.workflows.organization.approvals.models import RequestState
from saanphaen.workflows.organization.approvals.queries import get_request, may_read, waiting_request_ids
from saanphaen.workflows.organization.approvals.requests import rehearse, submit

C = TypeVar("C", bound=Command)
FORM_ID: Final = "command-form"


class ResubmissionQuery(Query):
    """The earlier request that a form corrects."""

    again = Parameter(int)


class ApprovalForm(Form):
    """The only form of a page that sends a command for confirmation."""

    # Inputs are named `v:<field>`, like those of task forms.
    name_prefix = "v:"

    @property
    @override
    def html_id(self) -> str:
        return FORM_ID


def redirect_to_waiting_request(read: Reading, *subjects: str) -> Response | None:
    """Redirect to a waiting request about one of the subjects, instead of showing a form that would be refused.

    A submitted form is not redirected, so that the refusal keeps what was typed.
    """
    if request.method == "POST":
        return None
    number = next(iter(waiting_request_ids(read.session, subjects).values()), None)
    return None if number is None else redirect(url_for("confirmations.show", number=number), code=303)


def send_for_confirmation(form: Form, build: Callable[[], Command]) -> Response | None:
    """Validate a POST request, submit the command that `build` returns, and return the redirect.

    Call it outside `reading()`. It returns None if the view has to show the form, which then holds any refusal.
    """
    attempt = form.attempt(lambda: _send(form, build))
    return attempt.result if attempt else None


def _send(form: Form, build: Callable[[], Command]) -> Response | None:
    def prepared(uow: UnitOfWork) -> Command:
        form.prepare(uow)
        return build()

    def submit_prepared(uow: UnitOfWork) -> tuple[Command, int, str]:
        command = prepared(uow)
        approval_request = submit(uow, command)
        return command, approval_request.id, approval_request.state

    try:
        with suppress(ConcurrentUpdate), trying() as test_run:
            rehearse(test_run, prepared(test_run))
        command, number, state = transact(submit_prepared)
    except DomainError as error:
        show_refusal(form, error)
        return None
    except INVALID_INPUT_ERRORS as error:
        form.problems += MARK_REFUSAL.get()(error, None)
        return None
    if state == RequestState.WAITING:
        return redirect(url_for("confirmations.show", number=number), code=303)
    flash(_("The record is saved."), "done")
    with reading() as read:
        return redirect(describe(read, command).result_url, code=303)


def show_refusal(form: Form, error: DomainError) -> None:
    """Show a domain error at the field that it names, with the message that a task's page uses for it."""
    form.refusal = error
    keys = {file.key for file in form.files}
    keys |= {control.field.key for control in form.bound.walk() if control.field.has_value and not control.hidden}
    if key := next((key for key in error.field_keys if key in keys), ""):
        form.add_error(key, " ".join(MARK_REFUSAL.get()(error, None)))
    else:
        form.problems += MARK_REFUSAL.get()(error, form.bound)


def earlier_command(read: Reading, kind: type[C]) -> C | None:
    """Return the command of the request that the URL names with `again`, so that its form opens filled in."""
    number = ResubmissionQuery().again
    if number is None:
        return None
    earlier = get_request(read.session, number)
    command = command_of(earlier) if may_read(current_user.actor.groups, earlier.unit) else None
    return command if isinstance(command, kind) else None
