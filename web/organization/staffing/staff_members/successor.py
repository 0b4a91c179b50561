"""Somebody follows in a position: who comes, from when; whoever is there ends the day before and leaves the work."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from typing import Final

from flask import abort, redirect, render_template, request, url_for
from flask_babel import gettext as _
from sqlalchemy import or_, select
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, directory, reading
from web.core.forms.page_forms import add_error, choices, page_form, schema, text_field
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm, TaskForm
from web.core.text.formatting import bangkok_date, long_date
from web.organization.staffing.confirmations import submit_and_confirm
from web.organization.staffing.forms import refusal
from web.organization.staffing.periods import first_day_field
from web.organization.staffing.permissions import check_position, own_rules
from web.organization.staffing.staff_members.person_field import (
    candidate_of,
    stored_who,
    submit_who,
    who_fields,
    whoever,
)
from web.organization.staffing.terms import Term, as_terms
from web.organization.staffing.views import blueprint
from workflows.core.errors import DomainError
from workflows.core.fiscal_years import FIRST_FISCAL_MONTH
from workflows.core.form_values import as_day
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.approvals.stored_forms import StoredForm, converts
from workflows.organization.errors import PeriodRefused, PositionTaken
from workflows.organization.geography import provinces
from workflows.organization.models import Holding
from workflows.organization.positions.departures import home_of, orders_with
from workflows.organization.roles import role_of, split_group
from workflows.organization.staffing.appointments import NameSuccessor
from workflows.organization.staffing.rules import StaffingRules

_PREPARED_FROM: Final = 4  # in this month the transfers of October begin to be known
_LONGEST_ID: Final = 18


@blueprint.get("/positions/<position>/successor")
@signed_in
def successor(position: str) -> str:
    """Ask who follows in a position, and from when."""
    with reading() as read:
        check_position(read, position)
        leaving = _leaving(read, position)
        beside = _beside(read, leaving, own_rules(read))
        known = {
            "start": _likely_start(read, leaving).isoformat(),
            "reason": str(_("yearly appointments and transfers")),
            "also": [str(one.id) for one in beside],
        }
        return _page(read, position, leaving, _form(read, position, beside, request.form).open(known))


@blueprint.post("/positions/<position>/successor")
@signed_in
def follow(position: str) -> str | tuple[str, int] | Response:
    """Let somebody follow in a position."""
    with reading() as read:
        check_position(read, position)
        leaving = _leaving(read, position)
        beside = _beside(read, leaving, own_rules(read))
        bound = submit_who(read, _form(read, position, beside, request.form))
        if bound.errors:
            return _page(read, position, leaving, bound), 422
        command = _command(position, leaving, beside, bound.values)
    page = url_for("staffing.show", position=position)
    try:
        submit_and_confirm(command, back=page)
    except DomainError as refused:
        key, words = refusal(refused)
        if isinstance(refused, PeriodRefused):
            words = str(_("The current holder started after this date."))
        add_error(bound, key if key == "person" else "start", words)
        with reading() as read:
            return _page(read, position, leaving, bound), 422
    return redirect(page, code=303)


@converts("staffing.follow")
def _stored_succession(uow: UnitOfWork, sent: StoredForm) -> NameSuccessor:
    position, after = sent.arguments["position"], _holding_id(sent.fields)
    leaving = _holder(uow, position, after)
    if after is not None and leaving is None:
        raise RequestOutdated
    beside = _beside(uow, leaving, StaffingRules(uow))
    return _command(position, leaving, beside, stored_who(uow, _form(uow, position, beside, sent.fields), sent))


def _command(
    position: str, leaving: Holding | None, beside: Sequence[Holding], values: Mapping[str, object]
) -> NameSuccessor:
    also = values.get("also")
    return NameSuccessor(
        position,
        candidate_of(values),
        as_day(values["start"]),
        reason=str(values["reason"]),
        title=str(values.get("title") or ""),
        after=leaving.id if leaving is not None else None,
        also=tuple(one.id for one in beside if isinstance(also, list) and str(one.id) in also),
    )


def lead_to_successor(read: Reading, position: str, refused: PositionTaken, last_day: object) -> str | None:
    """Return the page for a successor with what was typed on another form, where the present holder is in the way."""
    leaving = _leaving(read, position)
    if leaving is None or leaving.person_id != refused.facts.get("by"):
        return None
    beside = _beside(read, leaving, own_rules(read))
    typed = request.form.to_dict(flat=False)
    typed["v:reason"] = [str(_("yearly appointments and transfers"))]
    typed["v:also"] = [str(one.id) for one in beside]
    who = directory().names_of(read.session, [leaving.person_id])[leaving.person_id]
    said = [
        _(
            "%(who)s holds this position. The new person will succeed them: check what you have typed, and save it "
            "here.",
            who=who,
        )
    ]
    if last_day:
        said.append(
            _("Enter the last day, %(date)s, on the person's page afterwards.", date=long_date(as_day(last_day)))
        )
    return _page(
        read,
        position,
        leaving,
        _form(read, position, beside, request.form).open({}, typed),
        led=" ".join(map(str, said)),
    )


def _leaving(read: Reading, position: str) -> Holding | None:
    """Return whose term ends: the one that address or form names, else the holder where there can be only one."""
    after = _holding_id(request.values)
    found = _holder(read, position, after)
    return abort(404) if after is not None and found is None else found


def _holding_id(form: Mapping[str, str]) -> int | None:
    asked = form.get("after", "")
    return int(asked) if asked.isascii() and asked.isdecimal() and len(asked) <= _LONGEST_ID else None


def _holder(read: Reading, position: str, after: int | None) -> Holding | None:
    goes_on = or_(Holding.valid_to.is_(None), Holding.valid_to > read.now)
    held = select(Holding).where(Holding.position == position, Holding.valid_from <= read.now, goes_on)
    if after is not None:
        return read.session.scalars(held.where(Holding.id == after)).first()
    return read.session.scalars(held).first() if role_of(split_group(position)[0]).sole else None


def _beside(read: Reading, leaving: Holding | None, rules: StaffingRules) -> Sequence[Holding]:
    """Return what else the person holds there, which goes along: a governor may head the cluster."""
    if leaving is None:
        return ()
    home = home_of(leaving.position)
    homes = {home, provinces()[home].cluster if home in provinces() and provinces()[home].leads else home}
    goes_on = or_(Holding.valid_to.is_(None), Holding.valid_to > read.now)
    theirs = select(Holding).where(
        Holding.person_id == leaving.person_id, Holding.id != leaving.id, Holding.valid_from <= read.now, goes_on
    )
    found = read.session.scalars(theirs.order_by(Holding.id)).all()
    return [one for one in found if home_of(one.position) in homes and rules.may_staff(one.position)]


def _likely_start(read: Reading, leaving: Holding | None) -> dt.date:
    """Return the day after the known end, 1 October where transfers are being prepared, else today."""
    today = bangkok_date(read.now)
    if leaving is None:
        return today
    if leaving.valid_to is not None:
        return bangkok_date(leaving.valid_to)
    return dt.date(today.year, FIRST_FISCAL_MONTH, 1) if _PREPARED_FROM <= today.month < FIRST_FISCAL_MONTH else today


def _form(read: Reading, position: str, beside: Sequence[Holding], typed: Mapping[str, str]) -> TaskForm:
    titles = directory().group_titles(read.session, [one.position for one in beside])
    also = {
        "type": "checklist", "key": "also", "label": _("Also succeeds as"),
        "values": choices([(str(one.id), titles[one.position]) for one in beside]),
    }  # fmt: skip
    first_day = first_day_field(_("First day"), leaves=True)
    reason = text_field("reason", _("Reason"), longest=2000)
    made = schema("successor", *who_fields(read, typed), first_day, *([also] if beside else []), reason)
    return page_form(read, made, people=whoever(read, position))


def _page(read: Reading, position: str, leaving: Holding | None, bound: BoundForm, *, led: str = "") -> str:
    terms: Sequence[Term] = as_terms(read, [leaving]) if leaving is not None else ()
    orders = orders_with(read.session, leaving, read.now) if leaving is not None else ()
    rules = own_rules(read)
    return render_template(
        "staffing/successor.html",
        position=position,
        title=directory().group_title(read.session, position),
        leaving=terms[0] if terms else None,
        after=leaving.id if leaving is not None else None,
        orders=as_terms(read, orders),
        titles=directory().group_titles(read.session, [order.position for order in orders]),
        form=bound,
        led=led,
        outside=bool(rules.actions(begins=[position, *(one.position for one in _beside(read, leaving, rules))])),
    )
