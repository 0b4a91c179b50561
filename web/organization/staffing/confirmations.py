"""The messages that confirm a staffing command to its requester or approver.

The flash style "done" marks success, and "due" something that still needs attention.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask import flash
from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user

from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.forms.change_commands import presentation_of, submit_change
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.organization.accounts.invites.requests import uninvited_or_unused, waiting_invitations
from saanphaen.web.organization.accounts.invites.views import invitations_of
from saanphaen.web.organization.staffing.absence_command import RecordAbsence
from saanphaen.web.organization.staffing.absence_notices import describe_substitute
from saanphaen.web.organization.staffing.barred_signers import barred_signer_warnings
from saanphaen.web.organization.staffing.permissions import rules_for_current_user
from saanphaen.workflows.organization.approvals.unit_staff import headed_unit
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.delegation.absences import positions_held_by
from saanphaen.workflows.organization.models import Absence
from saanphaen.workflows.organization.positions.appointments import get_person
from saanphaen.workflows.organization.safeguards.account_status import units_manage_staff
from saanphaen.workflows.organization.safeguards.last_administrator import appointed_administrators
from saanphaen.workflows.organization.safeguards.unchecked_addresses import needs_address_check
from saanphaen.workflows.organization.staffing.accounts import AccountUpdates
from saanphaen.workflows.organization.staffing.appointments import (
    AddMember,
    AppointmentResult,
    AppointPerson,
    IssueActingOrder,
    NameSuccessor,
)
from saanphaen.workflows.organization.staffing.people import (
    CorrectPerson,
    PersonCorrectionResult,
    RecordDeparture,
    UndoDeparture,
    leaves_tonight,
)
from saanphaen.workflows.organization.staffing.preview import StaffingCommand
from saanphaen.workflows.organization.staffing.term_commands import (
    CloseOffice,
    CorrectTerm,
    EarlierPositions,
    EndTerm,
    TransferPerson,
    UndoAppointment,
    UndoEnd,
)


def submit_and_confirm(command: StaffingCommand[Any]) -> None:
    """Submit a command as `submit_change` does, and flash its confirmation if it is applied at once."""
    confirm_applied(command, submit_change(command))


def confirm_applied(command: StaffingCommand[Any], result: object) -> None:
    """Flash the confirmation of a command that was applied."""
    if (confirm := presentation_of(command.kind).done) is not None:
        confirm(command, result)


def name_of(read: Reading, person: str) -> str:
    """Return the name of a person."""
    return directory().names_of(read.session, [person]).get(person, person)


def title_of(read: Reading, *positions: str) -> str:
    """Return the titles of positions, separated by commas."""
    return ", ".join(directory().group_titles(read.session, positions).values())


def appointed(command: AppointPerson | AddMember | NameSuccessor | TransferPerson, result: AppointmentResult) -> None:
    """Flash the start date of an appointment, and what happens to the person's other positions."""
    date = long_date(result.start)
    with reading() as read:
        if isinstance(command, NameSuccessor):
            flash(_("Saved. From %(date)s on the remaining work transfers automatically.", date=date), "done")
        else:
            name = name_of(read, result.person)
            title = title_of(read, command.position)
            flash(_("%(who)s: %(position)s from %(date)s on.", who=name, position=title, date=date), "done")
        _warn_of_identity(read, result.person, command.position)
        if invitation := describe_invitation(read, result.person):
            flash(*invitation)
        if result.kept:
            retained = title_of(read, *result.kept)
            flash(_("%(positions)s continues: whoever heads that office ends it.", positions=retained), "due")
        if result.vacated:
            vacant = title_of(read, *result.vacated)
            flash(_("From then on nobody is %(position)s. Name a successor there, too.", position=vacant), "due")


def _warn_of_identity(read: Reading, person: str, *positions: str) -> None:
    """Warn an administrator who has given a protected position to an account with an unchecked address."""
    if administers(current_user.actor.groups) and needs_address_check(read.session, person, positions):
        warning = _(
            "A head supplied the address %(address)s, and it is still unchecked. On the person's page, confirm that it"
            " is their own, or correct it.",
            address=get_person(read.session, person).email,
        )
        flash(warning, "due")


def describe_invitation(read: Reading, person: str) -> tuple[str, str] | None:
    """Return a message about the invitation of somebody who cannot sign in yet, and its flash style."""
    may_know = administers(current_user.actor.groups) or not _is_outsider(read, person)
    invitees = uninvited_or_unused(read, [person]) if may_know and units_manage_staff(read.session) else []
    if not invitees:
        return None
    (invitee,) = invitees
    if any(person in people for people in waiting_invitations(read.session).values()):
        return _("An administrator has been asked to invite this person."), "due"
    status = invitations_of(read.session, {person: invitee.account_id})[person] if invitee.account_id else None
    if status is None or status.ends_at is None or status.ends_at <= read.now:
        if person in appointed_administrators(read.session, read.now):
            return _(
                "A new administrator is not invited automatically. An administrator must open “Accounts” and choose"
                " “Invite people”."
            ), "due"
        return _("This person cannot sign in until an administrator invites them under “Accounts”."), "due"
    if status.email_state is None:
        return None
    return _("The invitation goes to %(address)s.", address=invitee.email), "done"


def _is_outsider(read: Reading, person: str) -> bool:
    """Return whether the user heads a unit, but does not look after this person's account."""
    return bool(headed_unit(current_user.actor.capacity)) and not rules_for_current_user(read).own_staff([person])


def order_issued(command: IssueActingOrder, result: AppointmentResult) -> None:
    """Flash the start date of an acting order, and which plans the substitute cannot sign."""
    with reading() as read:
        name = name_of(read, command.person)
        _warn_of_identity(read, command.person, command.position)
        barred = barred_signer_warnings(read, [command.position], [command.person])
    message = _("%(who)s acts by this order from %(date)s on.", who=name, date=long_date(result.start))
    flash(" ".join([message, *barred]), "done")


def absence_recorded(command: RecordAbsence, absence_id: int) -> None:
    """Flash who covers an absence, and which plans the substitute cannot sign."""
    with reading() as read:
        absence = read.session.get_one(Absence, absence_id)
        positions = positions_held_by(read.session, command.person, max(absence.valid_from, read.now))
        if command.person != current_user.person_id:
            saved = _("Approved and applied.")
        elif absence.valid_from <= read.now:
            saved = _("Saved. Your tasks, reminders and rights transfer now and come back after the last day.")
        else:
            saved = _("Saved. Your tasks, reminders and rights transfer on the first day and come back after the last.")
        flash(f"{saved} {describe_substitute(read, absence)}", "done")
        for warning in barred_signer_warnings(read, positions, [command.substitute]):
            flash(warning, "due")
        _warn_of_identity(read, command.substitute, *positions)


def term_ended(command: EndTerm, had_begun: object) -> None:
    """Flash a message that a term has ended or is cancelled."""
    with reading() as read:
        name = name_of(read, command.row(read.session).person_id)
    if not had_begun:
        flash(_("What was entered for %(who)s is cancelled.", who=name), "done")
    elif command.is_order:
        flash(_("The order for %(who)s has ended. Open tasks go back to the position.", who=name), "done")
    else:
        flash(_("%(who)s no longer holds this position. Open tasks go back to it.", who=name), "done")


def term_corrected(_command: CorrectTerm, is_changed: object) -> None:
    """Flash a message that the term is corrected, and where its previous values are."""
    confirm_edit(is_changed, _("Corrected. The previous value is kept in the correction history on the person's page."))


def end_undone(command: UndoEnd, _result: None) -> None:
    """Flash a message that names the person and the position in which they continue."""
    with reading() as read:
        appointment = command.row(read.session)
        name = name_of(read, appointment.person_id)
        title = title_of(read, appointment.position)
    flash(_("The end of term is withdrawn. %(who)s continues as %(position)s.", who=name, position=title), "done")


def describe_return(read: Reading, person_id: str, position: str) -> str:
    """Say that a person holds a position again."""
    return str(_("%(who)s continues as %(position)s.", who=name_of(read, person_id), position=title_of(read, position)))


def appointment_undone(command: UndoAppointment, result: EarlierPositions) -> None:
    """Flash a message that lists the earlier positions to which the person returns."""
    with reading() as read:
        appointment = command.row(read.session)
        name = name_of(read, appointment.person_id)
        sentences = [_("The appointment as %(position)s is withdrawn.", position=title_of(read, appointment.position))]
        for positions, template in (
            (result.restored, _("%(who)s continues as %(position)s.")),
            (result.occupied, _("%(who)s was %(position)s before; somebody else is there by now.")),
        ):
            sentences += [template % {"who": name, "position": title_of(read, position)} for position in positions]
        if result.predecessor:
            sentences.append(describe_return(read, result.predecessor, appointment.position))
    flash(" ".join(sentences), "done")


def person_corrected(command: CorrectPerson, result: PersonCorrectionResult) -> None:
    """Flash whether the name, the email address or both changed."""
    if result.name:
        flash(_("Name and address are corrected.") if result.email else _("The name is corrected."), "done")
    else:
        flash(_("The address is corrected.") if result.email else _("Name and address are as they were."), "done")
    accounts_updated(command, result.accounts)


def unreachable_message(names: Sequence[str]) -> str:
    """Return the warning that a change of address ended these people's links or slips without a replacement."""
    message = _(
        "The earlier link or slip no longer works, and no new one was emailed to %(names)s. An administrator can"
        " send a new link or print a slip.",
        names=", ".join(names),
    )
    return str(message)


def accounts_updated(_command: StaffingCommand[Any], result: AccountUpdates) -> None:
    """Flash the effects of new email addresses on links and sign-in names."""
    if result.resent_to:
        resent = ngettext(
            "The link sent to the previous address no longer works. A new email is being sent to %(addresses)s.",
            "The links sent to the previous addresses no longer work. New emails are being sent to %(addresses)s.",
            len(result.resent_to),
            addresses=", ".join(result.resent_to),
        )
        flash(resent, "due")
    if result.unreachable:
        flash(unreachable_message(result.unreachable), "due")
    if result.login:
        flash(_("From now on this person signs in as: %(name)s", name=result.login), "due")


def departure_recorded(command: RecordDeparture, _result: None) -> None:
    """Flash the last day on which the departing person can work."""
    with reading() as read:
        person = get_person(read.session, command.person)
        name = person.name
        tonight = leaves_tonight(person, read.now)
    flash(_("%(who)s leaves the service. Last day: %(date)s.", who=name, date=long_date(command.end)), "done")
    if tonight:
        flash(_("%(who)s can sign in and work until midnight. You can close the account immediately.", who=name), "due")


def departure_undone(command: UndoDeparture, occupied: Sequence[str]) -> None:
    """Flash whether the person has all their positions again."""
    with reading() as read:
        name = name_of(read, command.person)
        titles = title_of(read, *occupied)
    if occupied:
        flash(
            _("%(who)s has not left. Somebody else is there by now: %(positions)s.", who=name, positions=titles), "done"
        )
    else:
        flash(_("%(who)s has not left and is in the same positions as before.", who=name), "done")


def office_closed(_command: CloseOffice, _result: None) -> None:
    """Flash the effect of closing an office on its work."""
    flash(_("The office is closed. Its tasks go back; nobody is asked or invited there any more."), "done")
