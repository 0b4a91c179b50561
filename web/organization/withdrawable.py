"""Lets an appointment be taken back. The two-person rule decides whether that waits for an administrator."""

from __future__ import annotations

from typing import Final

from flask import abort, url_for
from flask_babel import gettext as _

from engine import UnitOfWork
from web.core.composition import Reading
from web.core.forms.change_commands import submit_change
from web.core.withdrawals.kinds import Entry, Withdrawable
from web.organization.staffing.confirmations import confirm_applied, describe_return, name_of, title_of
from web.organization.staffing.forms import MAX_REASON_LENGTH
from web.organization.staffing.permissions import rules_for_current_user
from web.organization.staffing.staff_members.corrections import undo_appointment_command
from workflows.organization.approvals.lifecycle import as_requester
from workflows.organization.models import PositionAppointment
from workflows.organization.positions.reversals import displaced_predecessor, transfer_origins
from workflows.organization.staffing.term_commands import APPOINTMENT_ENTRY


def _appointment(read: Reading, appointment_id: int) -> Entry:
    appointment = read.session.get(PositionAppointment, appointment_id) or abort(404)
    rules = rules_for_current_user(read)
    if not rules.manages(appointment.person_id) or not rules.may_change(appointment):
        abort(403)
    url = url_for("staffing.person", person_id=appointment.person_id)
    predecessor = displaced_predecessor(read.session, appointment)

    def try_out(trial_run: UnitOfWork, reason: str) -> None:
        command = undo_appointment_command(appointment_id, reason)
        with as_requester(trial_run):
            command.check(trial_run)
            command.differences(trial_run)

    def submit(reason: str) -> None:
        command = undo_appointment_command(appointment_id, reason)
        confirm_applied(command, submit_change(command, back=url))

    return Entry(
        action=_("Undo the appointment"),
        name=f"{name_of(read, appointment.person_id)} · {title_of(read, appointment.position)}",
        url=url,
        done="",
        withdraw=try_out,
        submit=submit,
        approval_actions=rules.undo_appointment_actions(appointment),
        consequences=[
            _(
                "For an appointment that was a mistake. It counts as never made and ends immediately; what was done "
                "in it stays in the history."
            ),
            *([describe_return(read, predecessor.person_id, predecessor.position)] if predecessor else []),
        ],
        advice=""
        if all(map(rules.may_change, transfer_origins(read.session, appointment)))
        else _("This transferred the person to another office. Only someone in charge of both offices can undo it."),
        reason_limit=MAX_REASON_LENGTH,
    )


WITHDRAWABLE: Final = (Withdrawable(APPOINTMENT_ENTRY, _appointment),)
