"""The form and pages that appoint one known or new person to a position in an office."""

from __future__ import annotations

from collections.abc import Sequence

from flask import abort, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import (
    Choice,
)
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.organization.staffing.forms import staffing_field_error
from saanphaen.web.organization.staffing.inputs import StaffingAction
from saanphaen.web.organization.staffing.offices import get_headed_unit
from saanphaen.web.organization.staffing.periods import FirstDay, LastDay
from saanphaen.web.organization.staffing.permissions import rules_for_current_user
from saanphaen.web.organization.staffing.staff_members.person_field import CandidateForm
from saanphaen.web.organization.staffing.staff_members.successor import render_successor_page
from saanphaen.web.organization.staffing.views import blueprint
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.errors import PositionTaken
from saanphaen.workflows.organization.models import Position, Unit
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.staffing.appointments import AddMember
from saanphaen.workflows.organization.staffing.rules import StaffingRules
from saanphaen.workflows.organization.structure.installation_scope import offered_positions


class NewMemberQuery(Query):
    """The position that a link suggests."""

    position = Code()


class MemberForm(CandidateForm):
    """Adds somebody to one of an office's positions. With several, none is chosen unless a link names it."""

    position = Choice[str](_l("Position"), radio=True)
    start = FirstDay(_l("From"))
    end = LastDay(_l("Up to and including"), required=False, folded=True)

    def __init__(self, read: Reading, offered: Sequence[str], submitted: StaffingAction, preselected: str = "") -> None:
        initial = {"start": bangkok_date(read.now), "position": preselected if preselected in offered else None}
        super().__init__(read, offered[0], submitted, initial)
        self.offered = offered
        if len(offered) == 1:
            self.omit("position")
            return
        titles = directory().group_titles(read.session, offered)
        self.change("position", choices={code: titles[code] for code in offered})
        self.fields = {"position": self.fields["position"], **self.fields}

    @override
    def command(self) -> AddMember:
        candidate = self.candidate()
        return AddMember(
            self.position or self.offered[0],
            candidate,
            self.start,
            reason=str(_("goes to another position")) if candidate.leaves_positions else "",
            title=self.title,
            end=self.end,
        )

    @override
    def show_refusal(self, error: DomainError) -> None:
        key, message = staffing_field_error(error)
        self.add_error("name" if key == "person" and not self.person else key, message)


@blueprint.get("/offices/<unit>/people/new")
@signed_in
@describe_route(_l("The form for a new staff member"), expect.OFFICE_HEADS)
def new_member(unit: str) -> str:
    """Show the form that adds a staff member to an office."""
    with reading() as read:
        office_record = get_headed_unit(read, unit)
        positions = fillable_positions(read, office_record, rules_for_current_user(read)) or abort(403)
        return _page(read, office_record, MemberForm(read, positions, StaffingAction(), NewMemberQuery().position))


@blueprint.post("/offices/<unit>/people/new")
@signed_in
@describe_route(_l("Add a staff member to an office"), expect.OFFICE_HEADS)
def add_member(unit: str) -> str | tuple[str, int] | Response:
    """Appoint a person from the register, or a new person, to a position in an office."""
    with reading() as read:
        office_record = get_headed_unit(read, unit)
        positions = fillable_positions(read, office_record, rules_for_current_user(read)) or abort(403)
        form = MemberForm(read, positions, StaffingAction())
    office_url = url_for("staffing.office", unit=unit)
    if form.save(back=office_url):
        return redirect(office_url, code=303)
    with reading() as read:
        successor_page = None
        if isinstance(form.refusal, PositionTaken):
            successor_page = render_successor_page(read, form.command().position, form.refusal, form.end)
        return successor_page or _page(read, office_record, form), form.status


def fillable_positions(read: Reading, office_record: Unit, rules: StaffingRules) -> Sequence[str]:
    """Return the positions of an open office that the user may fill."""
    query = select(Position.code).where(Position.unit == office_record.code, offered_positions(read.session, read.now))
    codes = read.session.scalars(query.order_by(Position.code)).all()
    return list(filter(rules.may_staff, codes)) if office_record.closed_at is None else []


def _page(read: Reading, office_record: Unit, form: MemberForm) -> str:
    name = unit_name(office_record, language=language())
    return render_template(
        "staffing/new_member.html",
        office=office_record,
        name=name,
        form=form,
        may_need_approval=bool(rules_for_current_user(read).actions(begins=form.offered)),
    )
