"""The pages of who may act for whom: the table, and the rule for one role with what stood there before."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from flask import Blueprint, abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from web.core.composition import Reading, reading
from web.core.display.change_authors import who_did
from web.core.forms.change_commands import presents, submit_change, value_kind
from web.core.forms.page_forms import choice_field, choices, date_field, page_form, reason_field, schema, years_away
from web.core.permissions.route_guards import oversees, requires_role
from web.core.task_forms import BoundForm, TaskForm
from web.core.text.escalation import present_names, role_words
from web.core.text.formatting import bangkok_date, long_date
from workflows.core.form_values import as_day
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.approvals.stored_forms import StoredForm, converts
from workflows.organization.models import SubstituteRule
from workflows.organization.positions.substitute_rules import (
    Substitutes,
    SubstitutesChanged,
    able_roles,
    changes_after,
    read_rule,
    rules_for,
    substitutes_at,
)
from workflows.organization.roles import ADMINISTRATOR
from workflows.organization.staffing.substitutes import ChangeSubstitutes

MOST_RULES: Final = 50
blueprint = Blueprint("substitutes", __name__, url_prefix="/substitutes")
_FIELDS: Final = {
    "office": _l("People of the office who may act, besides other holders"),
    "above": _l("People who may act where the office has nobody else"),
    "start": _l("Effective from (or from the day of approval, if that is later)"),
}

presents(ChangeSubstitutes, subject=lambda _read, command: _("For %(role)s", role=role_words(command.role)))
value_kind("substitute_field", lambda _read, code: _FIELDS[code])


class May(StrEnum):
    """Whether somebody of one role may act for another."""

    NOT = "not"
    OFFICE = "office"
    ABOVE = "above"


@dataclass(frozen=True, slots=True)
class Said:
    """Who may act for a role, in words; `start` is when that begins, where it is to come or was changed."""

    role: str
    name: str
    office: Sequence[str]
    above: Sequence[str]
    start: dt.datetime | None = None


@blueprint.get("")
@oversees
def index() -> str:
    """Show who may act for whom, now and by changes that are to come."""
    with reading() as read:
        now = [
            _said(role, able) for role, able in substitutes_at(read.session, present_names().roles, read.now).items()
        ]
        later = changes_after(read.session, present_names().roles, read.now)
    return render_template("substitutes/index.html", now=now, later=[_said_of(rule) for rule in later])


@blueprint.get("/<role>")
@oversees
def show(role: str) -> str:
    """Show who may act for a role, for changing it, with what stood there before."""
    _check(role)
    with reading() as read:
        able = substitutes_at(read.session, [role], read.now)[role]
        known = {other: _may(able, other) for other in able_roles(role, present_names())}
        return _page(read, role, _form(read, role).open({**known, "start": bangkok_date(read.now).isoformat()}))


@blueprint.post("/<role>")
@requires_role(ADMINISTRATOR)
def change(role: str) -> Response | tuple[str, int]:
    """Say who may act for a role from a day on."""
    _check(role)
    with reading() as read:
        bound = _form(read, role).submit({}, request.form.to_dict(flat=False))
        if bound.errors:
            return _page(read, role, bound), 422
    try:
        begins = submit_change(_command(role, bound.values, request.form.get("seen", 0, type=int)))
    except SubstitutesChanged:
        said = _("Somebody has changed this in the meantime: see below. What you have chosen still appears here.")
        flash(said, "late")
        with reading() as read:
            return _page(read, role, bound), 409
    flash(
        _("Saved. It applies to orders and absences that start on %(date)s or later.", date=long_date(begins)), "done"
    )
    return redirect(url_for("substitutes.show", role=role), code=303)


def _command(role: str, values: Mapping[str, object], seen: int) -> ChangeSubstitutes:
    able = Substitutes(*(_named(role, values, how) for how in (May.OFFICE, May.ABOVE)))
    return ChangeSubstitutes(role, able, as_day(values["start"]), seen, str(values["reason"]))


@converts("substitutes.change")
def _from_stored_form(read: Reading, sent: StoredForm) -> ChangeSubstitutes:
    role = sent.arguments["role"]
    bound = _form(read, role).submit({}, sent.form)
    if bound.errors:
        raise RequestOutdated
    return _command(role, bound.values, sent.number("seen"))


def _page(read: Reading, role: str, bound: BoundForm) -> str:
    rules = rules_for(read.session, role, limit=MOST_RULES)
    return render_template(
        "substitutes/role.html",
        role=role,
        present=_said(role, substitutes_at(read.session, [role], read.now)[role]),
        fixed=not able_roles(role),
        form=bound,
        seen=rules[0].id if rules else 0,
        rules=[(_said_of(rule), rule) for rule in rules],
        names=who_did(
            read.session, ["substitutes"], ((rule.saved_by, rule.saved_at, rule.request_id) for rule in rules)
        ),
    )


def _check(role: str) -> None:
    if role not in present_names().roles:
        abort(404)


def _form(read: Reading, role: str) -> TaskForm:
    ways = choices(
        [
            (May.NOT, str(_("may not"))),
            (May.OFFICE, str(_("may, as people of the office"))),
            (May.ABOVE, str(_("may where the office has nobody else"))),
        ]
    )
    fields = [choice_field(other, role_words(other), values=ways) for other in able_roles(role, present_names())]
    hint = _("Existing orders and absences stay valid until they end.")
    day = date_field(
        "start", _("Effective from"), hint=hint, within={"earliest": years_away(-1), "latest": years_away(5)}
    )
    return page_form(read, schema(f"substitutes-{role}", *fields, day, reason_field(_("Reason"))))


def _named(role: str, values: Mapping[str, object], how: May) -> tuple[str, ...]:
    return tuple(other for other in able_roles(role, present_names()) if values.get(other) == how)


def _may(able: Substitutes, other: str) -> May:
    return May.OFFICE if other in able.office else May.ABOVE if other in able.above else May.NOT


def _said(role: str, able: Substitutes, start: dt.datetime | None = None) -> Said:
    office, above = ([role_words(other) for other in others] for others in (able.office, able.above))
    return Said(role, role_words(role), [str(_("other holders of this position")), *office], above, start)


def _said_of(rule: SubstituteRule) -> Said:
    return _said(rule.role, read_rule(rule), rule.valid_from)
