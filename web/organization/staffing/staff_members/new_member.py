"""Somebody begins at an office: who, in which position, from when; one form for one person."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask import abort, redirect, render_template, request, url_for
from flask_babel import gettext as _
from sqlalchemy import select
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, directory, reading
from web.core.forms.page_forms import add_error, choice_field, choices, folded, page_form, schema
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm, TaskForm
from web.core.text.formatting import bangkok_date
from web.core.text.template_texts import language
from web.organization.staffing.confirmations import submit_and_confirm
from web.organization.staffing.forms import refusal
from web.organization.staffing.offices import headed
from web.organization.staffing.periods import first_day_field, last_day_field, optional_day
from web.organization.staffing.permissions import own_rules
from web.organization.staffing.staff_members.person_field import (
    candidate_of,
    stored_who,
    submit_who,
    who_fields,
    whoever,
)
from web.organization.staffing.staff_members.successor import lead_to_successor
from web.organization.staffing.views import blueprint
from workflows.core.errors import DomainError
from workflows.core.form_values import as_day
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.approvals.stored_forms import StoredForm, converts
from workflows.organization.errors import PositionTaken
from workflows.organization.models import Position, Unit
from workflows.organization.positions.titles import unit_name
from workflows.organization.staffing.appointments import AddMember
from workflows.organization.staffing.rules import StaffingRules
from workflows.organization.structure.installation_scope import offered_positions


@blueprint.get("/offices/<unit>/people/new")
@signed_in
def new_member(unit: str) -> str:
    """Ask who comes to an office."""
    with reading() as read:
        home = headed(read, unit)
        positions = _positions(read, home, own_rules(read)) or abort(403)
        known = {"start": bangkok_date(read.now).isoformat()}
        chosen = request.args.get("position", "")  # else nobody becomes governor because a clerk was in a hurry
        return _page(
            read,
            home,
            positions,
            _form(read, positions, request.form).open({**known, "position": chosen if chosen in positions else None}),
        )


@blueprint.post("/offices/<unit>/people/new")
@signed_in
def add_member(unit: str) -> str | tuple[str, int] | Response:
    """Let somebody of the register, or a new person, begin at an office."""
    with reading() as read:
        home = headed(read, unit)
        positions = _positions(read, home, own_rules(read)) or abort(403)
        bound = submit_who(read, _form(read, positions, request.form))
        if bound.errors:
            return _page(read, home, positions, bound), 422
    command, office = _command(positions, bound.values), url_for("staffing.office", unit=unit)
    try:
        submit_and_confirm(command, back=office)
    except DomainError as refused:
        key, words = refusal(refused)
        if isinstance(refused, PositionTaken):
            with reading() as read:
                led = lead_to_successor(read, command.position, refused, command.end)
            if led is not None:
                return led, 422
        if key == "person" and not bound.values.get("person"):
            key = "name"
        add_error(bound, key, words)
        with reading() as read:
            return _page(read, home, positions, bound), 422
    return redirect(office, code=303)


@converts("staffing.add_member")
def _stored_member(uow: UnitOfWork, sent: StoredForm) -> AddMember:
    positions = _positions(uow, uow.session.get_one(Unit, sent.arguments["unit"]), StaffingRules(uow))
    if not positions or sent.first("v:position") not in {"", *positions}:
        raise RequestOutdated
    return _command(positions, stored_who(uow, _form(uow, positions, sent.fields), sent))


def _command(positions: Sequence[str], values: Mapping[str, object]) -> AddMember:
    candidate = candidate_of(values)
    return AddMember(
        str(values.get("position") or positions[0]),
        candidate,
        as_day(values["start"]),
        reason=str(_("goes to another position")) if candidate.leaves_positions else "",
        title=str(values.get("title") or ""),
        end=optional_day(values.get("end")),
    )


def _positions(read: Reading, home: Unit, rules: StaffingRules) -> Sequence[str]:
    """Return the positions of an open office that somebody may fill."""
    offered = select(Position.code).where(Position.unit == home.code, offered_positions(read.session, read.now))
    found = read.session.scalars(offered.order_by(Position.code)).all()
    return list(filter(rules.may_staff, found)) if home.closed_at is None else []


def _form(read: Reading, positions: Sequence[str], typed: Mapping[str, str]) -> TaskForm:
    titles = directory().group_titles(read.session, positions)
    which = choice_field("position", _("Position"), values=choices([(code, titles[code]) for code in positions]))
    asked = [{**which, "type": "radio"}] if len(positions) > 1 else []
    days = first_day_field(_("From")), folded(last_day_field(_("Up to and including")))
    made = schema("new-member", *asked, *who_fields(read, typed), *days)
    return page_form(read, made, people=whoever(read, positions[0]))


def _page(read: Reading, home: Unit, positions: Sequence[str], bound: BoundForm) -> str:
    name = unit_name(home, language=language())
    return render_template(
        "staffing/new_member.html",
        home=home,
        name=name,
        form=bound,
        outside=bool(own_rules(read).actions(begins=positions)),
    )
