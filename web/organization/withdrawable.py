"""Lets an appointment or its end be taken back, under the two-person rule."""

from __future__ import annotations

from typing import Any, Final

from flask import abort, url_for
from flask_babel import gettext as _

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.change_commands import submit_change
from saanphaen.web.core.withdrawals.kinds import Entry, Withdrawable
from saanphaen.web.organization.staffing.confirmations import confirm_applied, describe_return, name_of, title_of
from saanphaen.web.organization.staffing.forms import staffing_field_error
from saanphaen.web.organization.staffing.permissions import rules_for_current_user
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.organization.approvals.lifecycle import as_requester
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.reversals import displaced_predecessor, transfer_origins
from saanphaen.workflows.organization.staffing.preview import StaffingCommand
from saanphaen.workflows.organization.staffing.term_commands import (
    APPOINTMENT_ENTRY,
    TERM_END_ENTRY,
    UndoAppointment,
    UndoEnd,
)


def _changeable_appointment(read: Reading, appointment_id: int) -> PositionAppointment:
    appointment = read.session.get(PositionAppointment, appointment_id) or abort(404)
    rules = rules_for_current_user(read)
    if not rules.manages(appointment.person_id) or not rules.may_change(appointment):
        abort(403)
    return appointment


def _try_out(test_run: UnitOfWork, command: StaffingCommand[Any]) -> None:
    with as_requester(test_run):
        command.check(test_run)
        command.differences(test_run)


def _submit(command: StaffingCommand[Any], back: str) -> None:
    confirm_applied(command, submit_change(command, back=back))


def _appointment(read: Reading, appointment_id: int) -> Entry:
    appointment = _changeable_appointment(read, appointment_id)
    rules = rules_for_current_user(read)
    url = url_for("staffing.person", person_id=appointment.person_id)
    predecessor = displaced_predecessor(read.session, appointment)

    return Entry(
        action=_("Withdraw the appointment"),
        name=f"{name_of(read, appointment.person_id)} · {title_of(read, appointment.position)}",
        url=url,
        done="",
        withdraw=lambda uow, reason: _try_out(uow, UndoAppointment(appointment_id, " ".join(reason.split()))),
        submit=lambda reason: _submit(UndoAppointment(appointment_id, " ".join(reason.split())), url),
        approval_actions=rules.actions(ends=[appointment.position]),
        consequences=[
            _(
                "For an appointment that was a mistake. It counts as never made and ends immediately; what was done "
                "in it stays in the history."
            ),
            *([describe_return(read, predecessor.person_id, predecessor.position)] if predecessor else []),
        ],
        advice=""
        if all(map(rules.may_change, transfer_origins(read.session, appointment)))
        else _(
            "This transferred the person to another office. Only someone in charge of both offices can withdraw it."
        ),
    )


def _term_end(read: Reading, appointment_id: int) -> Entry:
    appointment = _changeable_appointment(read, appointment_id)
    url = url_for("staffing.person", person_id=appointment.person_id)
    return Entry(
        action=_("Withdraw the end of term"),
        name=f"{name_of(read, appointment.person_id)} · {title_of(read, appointment.position)}",
        url=url,
        done="",
        withdraw=lambda uow, reason: _try_out(uow, UndoEnd(appointment_id, reason)),
        submit=lambda reason: _submit(UndoEnd(appointment_id, reason), url),
        approval_actions=rules_for_current_user(read).actions(begins=[appointment.position]),
        consequences=[
            _(
                "The position continues as if nobody had ended it; a move that started with it is withdrawn, too. "
                "Work that others have claimed stays with them."
            )
        ],
        describe_error=(lambda error: staffing_field_error(error)[1])
        if appointment.ended_by
        else (lambda _error: user_message(NothingToWithdraw)),
    )


WITHDRAWABLE: Final = (Withdrawable(APPOINTMENT_ENTRY, _appointment), Withdrawable(TERM_END_ENTRY, _term_end))
