"""The pages that show which roles may act for which, and edit the rule for one role beside its history."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from flask import Blueprint, abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.change_authors import describe_authors
from saanphaen.web.core.forms.change_commands import register_change_command, register_value_kind
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor, requires_role
from saanphaen.web.core.record_forms import Choice, EditForm, LongText, PlannedDay
from saanphaen.web.core.text.escalation import current_role_names, role_display_name
from saanphaen.web.core.text.formatting import bangkok_date, long_date
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.organization.models import SubstituteRule
from saanphaen.workflows.organization.positions.substitute_rules import (
    Substitutes,
    possible_substitute_roles,
    read_rule,
    rules_starting_after,
    substitute_rule_history,
    substitutes_at,
)
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.staffing.substitutes import ChangeSubstitutes

MAX_RULES: Final = 50
blueprint = Blueprint("substitutes", __name__, url_prefix="/substitutes")
set_access_heading(blueprint, "administration")
_FIELDS: Final = {
    "office": _l("People of the office who may act, besides other holders"),
    "above": _l("People who may act where the office has nobody else"),
    "start": _l("Effective from (or from the day of approval, if that is later)"),
}

register_change_command(
    ChangeSubstitutes, subject=lambda _read, command: _("For %(role)s", role=role_display_name(command.role))
)
register_value_kind("substitute_field", lambda _read, code: _FIELDS[code])


class Eligibility(StrEnum):
    """Whether somebody of one role may act for another."""

    NOT = "not"
    # Eligible as a member of the same office.
    OFFICE = "office"
    # Eligible only if the office itself has nobody available.
    ABOVE = "above"


_ELIGIBILITY_LABELS: Final = {
    Eligibility.NOT.value: _l("may not"),
    Eligibility.OFFICE.value: _l("may, as people of the office"),
    Eligibility.ABOVE.value: _l("may where the office has nobody else"),
}


@dataclass(frozen=True, slots=True)
class RuleDescription:
    """The names of the roles that may act for a role. `start` is when a saved or future rule takes effect."""

    role: str
    name: str
    office: Sequence[str]
    above: Sequence[str]
    start: dt.datetime | None = None


@dataclass(frozen=True, slots=True)
class SubstitutionRuleView:
    """The roles that may act for a role today. `newest` is the ID of its newest rule, which may begin later."""

    role: str
    substitutes: Substitutes
    newest: int


class RuleForm(EditForm[SubstitutionRuleView]):
    """Saves a new rule for a role, with one choice for each role that could act for it."""

    # Inputs are named `v:<field>`, like those of task forms.
    name_prefix = "v:"
    merges = False

    start = PlannedDay(
        _l("Effective from"),
        hint=_l("Existing orders and absences stay valid until they end."),
        within={"earliest": limit_years_from_today(-1), "latest": limit_years_from_today(5)},
        stored=False,
    )
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, stored=False)

    def __init__(self, read: Reading, role: str) -> None:
        self.others = possible_substitute_roles(role, current_role_names())
        super().__init__(_rule(read, role), {"start": bangkok_date(read.now)})
        declared = self.fields
        self.fields = {}
        for other_role in self.others:
            self.add(other_role, Choice(role_display_name(other_role), _ELIGIBILITY_LABELS))
        self.fields |= declared

    def command(self, newest: int) -> ChangeSubstitutes:
        """Return the command for a valid form. `newest` is the ID of the rule that it replaces."""
        office, above = (
            tuple(other_role for other_role in self.others if self.values[other_role] == eligibility)
            for eligibility in (Eligibility.OFFICE, Eligibility.ABOVE)
        )
        return ChangeSubstitutes(self.record.role, Substitutes(office, above), self.start, newest, self.reason)

    @override
    def values_of(self, rule: SubstitutionRuleView, /) -> Mapping[str, object]:
        return {other_role: _eligibility_of(rule.substitutes, other_role) for other_role in self.others}

    @override
    def state_of(self, rule: SubstitutionRuleView, /) -> object:
        return rule.newest

    @override
    def lock(self, uow: UnitOfWork) -> SubstitutionRuleView:
        lock_administration(uow.session)
        return _rule(uow, self.record.role)


@blueprint.get("")
@requires_admin_or_auditor
@describe_route(_l("Who may act for whom"), expect.ADMINS_AND_AUDITORS)
def index() -> str:
    """Show who may act for whom, both now and after upcoming changes."""
    with reading() as read:
        current = [
            _describe_substitutes(role, substitutes)
            for role, substitutes in substitutes_at(read.session, current_role_names().roles, read.now).items()
        ]
        upcoming = rules_starting_after(read.session, current_role_names().roles, read.now)
    return render_template(
        "substitutes/index.html", current_rules=current, upcoming_rules=[_describe_rule(rule) for rule in upcoming]
    )


@blueprint.get("/<role>")
@requires_admin_or_auditor
@describe_route(_l("Who may act for a role"), expect.RECORD_ADMINS_AND_AUDITORS)
def show(role: str) -> str:
    """Show the form for a role's rule, together with its earlier rules."""
    _require_known_role(role)
    with reading() as read:
        return _page(read, RuleForm(read, role))


@blueprint.post("/<role>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Change who may act for a role"), expect.RECORD_ADMINS)
def change(role: str) -> Response | tuple[str, int]:
    """Save who may act for a role from a given day."""
    _require_known_role(role)
    with reading() as read:
        form = RuleForm(read, role)
    saved = form.submit_change(lambda: form.command(form.record.newest))
    if not saved:
        with reading() as read:
            return _page(read, form), form.status
    flash(
        _("Saved. It applies to orders and absences that start on %(date)s or later.", date=long_date(saved.result)),
        "done",
    )
    return redirect(url_for("substitutes.show", role=role), code=303)


def _rule(read: Reading, role: str) -> SubstitutionRuleView:
    newest = next((rule.id for rule in substitute_rule_history(read.session, role, limit=1)), 0)
    return SubstitutionRuleView(role, substitutes_at(read.session, [role], read.now)[role], newest)


def _page(read: Reading, form: RuleForm) -> str:
    role = form.record.role
    rules = substitute_rule_history(read.session, role, limit=MAX_RULES)
    return render_template(
        "substitutes/role.html",
        role=role,
        current_rule=_describe_substitutes(role, form.record.substitutes),
        is_unchangeable=not possible_substitute_roles(role),
        form=form,
        rules=[(_describe_rule(rule), rule) for rule in rules],
        names=describe_authors(
            read.session, ["substitutes"], ((rule.saved_by, rule.saved_at, rule.request_id) for rule in rules)
        ),
    )


def _require_known_role(role: str) -> None:
    if role not in current_role_names().roles:
        abort(404)


def _eligibility_of(substitutes: Substitutes, other_role: str) -> Eligibility:
    if other_role in substitutes.office:
        return Eligibility.OFFICE
    return Eligibility.ABOVE if other_role in substitutes.above else Eligibility.NOT


def _describe_substitutes(role: str, substitutes: Substitutes, start: dt.datetime | None = None) -> RuleDescription:
    office, above = (
        [role_display_name(other_role) for other_role in others] for others in (substitutes.office, substitutes.above)
    )
    return RuleDescription(
        role, role_display_name(role), [str(_("other holders of this position")), *office], above, start
    )


def _describe_rule(rule: SubstituteRule) -> RuleDescription:
    return _describe_substitutes(rule.role, read_rule(rule), rule.valid_from)
