"""The pages that name a successor. The current holder's term ends the day before, and their tasks pass on.

`leaving` is the current holder's appointment, and the request gives its id as `after`. Inputs are named `v:<field>`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from flask import abort, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import or_, select
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.inputs import Parameter, QueryOrAction
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Checklist, Text
from saanphaen.web.core.text.formatting import bangkok_date, long_date
from saanphaen.web.organization.staffing.forms import staffing_field_error
from saanphaen.web.organization.staffing.inputs import StaffingAction
from saanphaen.web.organization.staffing.periods import TransferDay
from saanphaen.web.organization.staffing.permissions import check_position, rules_for_current_user
from saanphaen.web.organization.staffing.staff_members.person_field import CandidateForm
from saanphaen.web.organization.staffing.terms import Term, as_terms
from saanphaen.web.organization.staffing.views import blueprint
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.fiscal_years import FIRST_FISCAL_MONTH
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH, as_day
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.organization.errors import PeriodRefused, PositionTaken
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.departures import home_unit_of, orders_ending_with
from saanphaen.workflows.organization.roles import role_of, split_group
from saanphaen.workflows.organization.staffing.appointments import NameSuccessor
from saanphaen.workflows.organization.staffing.rules import StaffingRules

_TRANSFER_SEASON_START: Final = 4  # The month from which October's transfers become known.
_MAX_ID_DIGITS: Final = 18


def parse_appointment_id(text: str) -> int | None:
    """Return the ID in a text, or None if it is no ID."""
    return int(text) if text.isascii() and text.isdecimal() and len(text) <= _MAX_ID_DIGITS else None


class SuccessorQuery(QueryOrAction):
    """The appointment that the successor follows."""

    after = Parameter(parse_appointment_id)


class SuccessorForm(CandidateForm):
    """Names the successor to the appointment `leaving`, who can also take over the holder's other positions."""

    start = TransferDay(_l("First day"))
    also = Checklist[str](_l("Also succeeds as"), required=False)
    reason = Text(_l("Reason"), limit=MAX_REASON_LENGTH)
    vacant = Parameter(bool)  # whether the page showed no holder

    def __init__(
        self,
        read: Reading,
        position: str,
        leaving: PositionAppointment | None,
        rules: StaffingRules,
        submitted: StaffingAction,
    ) -> None:
        related = _related_appointments(read, leaving, rules)
        self.position = position
        self.after = leaving.id if leaving is not None else None
        self.suggested_also = [str(appointment.id) for appointment in related]
        self.suggested_reason = str(_("yearly appointments and transfers"))
        initial = {"start": _likely_start(read, leaving), "reason": self.suggested_reason, "also": self.suggested_also}
        super().__init__(read, position, submitted, initial)
        if related:
            titles = directory().group_titles(read.session, [appointment.position for appointment in related])
            self.change("also", choices={str(appointment.id): titles[appointment.position] for appointment in related})
        else:
            self.omit("also")

    def prefill(self, read: Reading) -> None:
        """Prefill this form with the input from the new member form, without validating it."""
        suggested = {"v:reason": [self.suggested_reason], "v:also": self.suggested_also}
        self.bound = self._task_form(read).open({}, {**self.submission(), **suggested})

    @override
    def check(self, read: Reading, /) -> None:
        super().check(read)
        if self.vacant and self.after is not None:
            self.problems.append(_("This record has changed since you opened it. Check it, and save again."))

    @override
    def command(self) -> NameSuccessor:
        return NameSuccessor(
            self.position,
            self.candidate(),
            self.start,
            reason=self.reason,
            title=self.title,
            after=self.after,
            also=tuple(map(int, self.also)),
        )

    @override
    def show_refusal(self, error: DomainError) -> None:
        key, message = staffing_field_error(error)
        if isinstance(error, PeriodRefused):
            message = str(_("The current holder started after this date."))
        self.add_error(key if key in {"person", "email"} else "start", message)


@blueprint.get("/positions/<position>/successor")
@signed_in
@describe_route(_l("The form for a successor"), expect.OFFICE_HEADS)
def successor(position: str) -> str:
    """Show the form for the successor to a position and their first day."""
    with reading() as read:
        check_position(read, position)
        leaving = _outgoing_appointment(read, position)
        return _page(
            read,
            position,
            leaving,
            SuccessorForm(read, position, leaving, rules_for_current_user(read), StaffingAction()),
        )


@blueprint.post("/positions/<position>/successor")
@signed_in
@describe_route(_l("Name a position's successor"), expect.OFFICE_HEADS)
def follow(position: str) -> str | tuple[str, int] | Response:
    """Appoint the successor to a position."""
    with reading() as read:
        check_position(read, position)
        leaving = _outgoing_appointment(read, position)
        form = SuccessorForm(read, position, leaving, rules_for_current_user(read), StaffingAction())
    page = url_for("staffing.show", position=position)
    if form.save(back=page):
        return redirect(page, code=303)
    with reading() as read:
        return _page(read, position, leaving, form), form.status


def render_successor_page(read: Reading, position: str, error: PositionTaken, last_day: object) -> str | None:
    """Return the successor page, prefilled from a form that failed because the position has a current holder."""
    leaving = _outgoing_appointment(read, position)
    if leaving is None or leaving.person_id != error.facts.get("by"):
        return None
    form = SuccessorForm(read, position, leaving, rules_for_current_user(read), StaffingAction())
    form.prefill(read)
    holder_name = directory().names_of(read.session, [leaving.person_id])[leaving.person_id]
    sentences = [
        _(
            "%(who)s holds this position. The new person will succeed them: check what you have typed, and save it "
            "here.",
            who=holder_name,
        )
    ]
    if last_day:
        sentences.append(
            _("Enter the last day, %(date)s, on the person's page afterwards.", date=long_date(as_day(last_day)))
        )
    return _page(read, position, leaving, form, notice=" ".join(map(str, sentences)))


def _outgoing_appointment(read: Reading, position: str) -> PositionAppointment | None:
    """Return the appointment that the URL or form names, or else that of a position's sole holder."""
    after = SuccessorQuery().after
    appointment = find_current_appointment(read, position, after)
    return abort(404) if after is not None and appointment is None else appointment


def find_current_appointment(read: Reading, position: str, appointment_id: int | None) -> PositionAppointment | None:
    """Return the running appointment with this ID or, without an ID, that of the position's only holder."""
    not_ended = or_(PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > read.now)
    query = select(PositionAppointment).where(
        PositionAppointment.position == position, PositionAppointment.valid_from <= read.now, not_ended
    )
    if appointment_id is not None:
        return read.session.scalars(query.where(PositionAppointment.id == appointment_id)).first()
    return read.session.scalars(query).first() if role_of(split_group(position)[0]).has_single_holder else None


def _related_appointments(
    read: Reading, leaving: PositionAppointment | None, rules: StaffingRules
) -> Sequence[PositionAppointment]:
    """Return the holder's other appointments that can pass on too, such as a governor's post as cluster head."""
    if leaving is None:
        return ()
    home = home_unit_of(leaving.position)
    homes = {home, provinces()[home].cluster if home in provinces() and provinces()[home].leads else home}
    not_ended = or_(PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > read.now)
    query = select(PositionAppointment).where(
        PositionAppointment.person_id == leaving.person_id,
        PositionAppointment.id != leaving.id,
        PositionAppointment.valid_from <= read.now,
        not_ended,
    )
    appointments = read.session.scalars(query.order_by(PositionAppointment.id)).all()
    return [
        appointment
        for appointment in appointments
        if home_unit_of(appointment.position) in homes and rules.may_staff(appointment.position)
    ]


def _likely_start(read: Reading, leaving: PositionAppointment | None) -> dt.date:
    """Suggest the day after a known end, else 1 October during the transfer season, else today."""
    today = bangkok_date(read.now)
    if leaving is None:
        return today
    if leaving.valid_to is not None:
        return bangkok_date(leaving.valid_to)
    return (
        dt.date(today.year, FIRST_FISCAL_MONTH, 1)
        if _TRANSFER_SEASON_START <= today.month < FIRST_FISCAL_MONTH
        else today
    )


def _page(
    read: Reading, position: str, leaving: PositionAppointment | None, form: SuccessorForm, *, notice: str = ""
) -> str:
    terms: Sequence[Term] = as_terms(read, [leaving]) if leaving is not None else ()
    orders = orders_ending_with(read.session, leaving, read.now) if leaving is not None else ()
    rules = rules_for_current_user(read)
    return render_template(
        "staffing/successor.html",
        position=position,
        title=directory().group_title(read.session, position),
        leaving=terms[0] if terms else None,
        after=leaving.id if leaving is not None else None,
        orders=as_terms(read, orders),
        titles=directory().group_titles(read.session, [order.position for order in orders]),
        form=form,
        notice=notice,
        may_need_approval=bool(
            rules.actions(
                begins=[
                    position,
                    *(appointment.position for appointment in _related_appointments(read, leaving, rules)),
                ]
            )
        ),
    )
