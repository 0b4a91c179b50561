"""The positions of an office: who holds them, and the acts of administrators and heads on them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from flask import Blueprint, abort, redirect, render_template, request, url_for
from flask_login import current_user
from sqlalchemy import func, or_, select
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, directory, reading
from web.core.forms.page_forms import (
    add_error,
)
from web.core.pagination import PAGE_SIZE, offset_page
from web.core.people_picker import heads_country
from web.core.preferences import select_locale
from web.core.route_guards import signed_in
from web.core.scope import served_choices
from web.staffing.allowed import check_position, may_staff, staffs_province
from web.staffing.confirmations import submit_and_confirm
from web.staffing.forms import position_forms, refusal, stored_values
from web.staffing.page import position_page
from web.staffing.periods import known_days, optional_day
from web.staffing.terms import Term, as_terms
from web.text.ladders import present_names
from workflows.approvals.lifecycle import RequestOutdated
from workflows.approvals.stored_forms import StoredForm, converts
from workflows.errors import DomainError
from workflows.organization.acting import ActingKind
from workflows.organization.geography import NATION, province_of
from workflows.organization.models import ActingOrder, Holding, Position, Unit
from workflows.organization.roles import IN_PROVINCES
from workflows.organization.scope import offered_positions
from workflows.organization.staff import present_in
from workflows.organization.units import unit_names
from workflows.plans.values import as_day
from workflows.staffing.appointments import AppointPerson, IssueActingOrder
from workflows.staffing.preview import StaffingCommand
from workflows.staffing.rules import POLICY
from workflows.staffing.terms import EndTerm

MOST_NAMES: Final = 5
"""Of those who are in a position now, as the list of positions names them."""
LONGEST_ID: Final = 19
blueprint = Blueprint("staffing", __name__)


@blueprint.get("/positions")
@signed_in
def index() -> str:
    """Show the positions of an office with those who are in them; administrators choose any office."""
    with reading() as read:
        home = current_user.capacity.unit if current_user.capacity else ""
        reads_all = POLICY.audits(read.session, current_user.actor, read.now) or heads_country(read)
        unit = request.args.get("unit", "") if reads_all else ""
        unit = unit or home or NATION
        inside = select(Unit.code).where(Unit.parent == unit, Unit.closed_at.is_(None), Unit.kind.in_(IN_PROVINCES))
        here = or_(Position.unit == unit, Position.unit.in_(inside)) & offered_positions(read.session, read.now)
        part = offset_page("page", read.session.scalar(select(func.count()).select_from(Position).where(here)) or 0)
        page = select(Position.code).where(here).order_by(Position.unit, Position.code)  # the unit's own come first
        codes = read.session.scalars(page.offset(part.offset).limit(PAGE_SIZE)).all()
        here_now, counts = present_in(read.session, codes, read.now, most=MOST_NAMES)
        terms: dict[str, list[Term]] = {}
        for term in as_terms(read, here_now):
            terms.setdefault(term.position, []).append(term)
        roles = list(present_names().roles)
        return render_template(
            "staffing/index.html",
            unit=unit,
            unit_name=_unit_name(read, unit),
            titles=directory().group_titles(read.session, codes),
            positions=sorted(codes, key=lambda code: (code.partition("@")[2], roles.index(code.partition("@")[0]))),
            terms=terms,
            counts=counts,
            part=part,
            may=set(filter(POLICY.reading(read.session, current_user.actor, read.now), codes)),
            lists_of=home if (home := province_of(unit)) and staffs_province(read, home) else "",
            runs=POLICY.heads(read.session, unit, current_user.actor, read.now),
            choosing=served_choices(clusters_too=True) if reads_all else (),
        )


@blueprint.get("/positions/<position>")
@signed_in
def show(position: str) -> str:
    """Show who holds a position and acts in it, now, later and before, with the forms for changing it."""
    with reading() as read:
        check_position(read, position, only_reads=True)
        return position_page(read, position)


@blueprint.post("/positions/<position>")
@signed_in
def change(position: str) -> str | tuple[str, int] | Response:
    """Appoint somebody, let somebody act by order, or let either end."""
    act = _act(request.form)
    with reading() as read:
        check_position(read, position)
        if act in {"appoint", "order"} and not may_staff(read, position, delegating=act == "order"):
            abort(403)
        form = position_forms(read, position)[act]
        bound = form.submit(known_days(read), request.form.to_dict(flat=False))
        if bound.errors:
            return position_page(read, position, {act: bound}), 422
        command = _command(read, position, request.form, bound.values) or abort(404)
    try:
        submit_and_confirm(command)
    except DomainError as refused:
        add_error(bound, *refusal(refused))
        with reading() as read:
            return position_page(read, position, {act: bound}), 422
    if request.form.get("from") == "away":
        return redirect(url_for("staffing.away"), code=303)
    return redirect(url_for("staffing.show", position=position), code=303)


@converts("staffing.change")
def _stored_change(uow: UnitOfWork, sent: StoredForm) -> StaffingCommand[Any]:
    position = sent.arguments["position"]
    values = stored_values(position_forms(uow, position)[_act(sent.fields)], known_days(uow), sent.form)
    if (command := _command(uow, position, sent.fields, values)) is None:
        raise RequestOutdated
    return command


def _act(form: Mapping[str, str]) -> str:
    return form["act"] if form.get("act") in {"appoint", "order"} else "end"


def _command(
    read: Reading, position: str, form: Mapping[str, str], values: Mapping[str, object]
) -> StaffingCommand[Any] | None:
    """Return the command of a valid form, or None if it names a term that this position does not have."""
    if _act(form) == "end":
        what, _colon, number = form.get("which", "").partition(":")
        key = int(number) if number.isascii() and number.isdecimal() and len(number) < LONGEST_ID else 0
        row = read.session.get(Holding, key) if what == "holding" else read.session.get(ActingOrder, key)
        is_here = row is not None and row.position == position
        return EndTerm(key, str(values["reason"]), is_order=what != "holding") if is_here else None
    person, start, end = str(values["person"]), as_day(values["start"]), optional_day(values.get("end"))
    if _act(form) == "appoint":
        return AppointPerson(position, person, start, end, str(values.get("title") or ""))
    kind = ActingKind(str(values["kind"]))
    return IssueActingOrder(position, person, kind, str(values["number"]), as_day(values["dated"]), start, end)


def _unit_name(read: Reading, unit: str) -> str:
    names = unit_names(read.session, {unit})
    if unit not in names:
        return unit
    return names[unit].name_en if str(select_locale()) == "en" else names[unit].name_th
