"""The pages on which administrators add and rename roles, and see where each is used.

A role is a function such as governor. A position is a role at one unit (for example a province), written as
`role@unit`. An added role is one that an administrator created.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import DraftState, Process, UnitOfWork
from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import Choice, EditForm, Form, LongText, Text
from saanphaen.web.core.text.escalation import current_role_names, lane_display_name, role_display_name
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.text.choices import MAX_CHOICES
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.deadlines.due_dates.escalation_policy import ROLE
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.organization.directory.vacancies import units_with_too_few_people, units_with_vacant_role
from saanphaen.workflows.organization.positions.role_names import (
    UNIT_PLACEHOLDER,
    RoleNameTaken,
    has_unit_in_title,
    rename_role,
    renamings_of,
)
from saanphaen.workflows.organization.positions.substitute_rules import substitutes_at
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.roles import ADMINISTRATOR, UnitKind, is_custom_role
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.staffing.added_roles import MAX_ROLE_NAME, RoleInvalid, add_role
from saanphaen.workflows.organization.units import unit_names
from saanphaen.workflows.processes.deploy_rules.added_roles import roles_of
from saanphaen.workflows.processes.lane_roles import role_named

MAX_SHOWN: Final = 50
LEVELS: Final = {
    UnitKind.PROVINCE: _l("In each province"),
    UnitKind.CLUSTER: _l("In each cluster"),
    UnitKind.REGION: _l("In each region"),
    UnitKind.NATION: _l("At the national level"),
}
_MAX_UNITS: Final = 100
_MAX_NAMED_UNITS: Final = 3
_NAME_FIELDS: Final = ("name_th", "name_en", "title_th", "title_en")


@dataclass(frozen=True, slots=True)
class RoleUsage:
    """A process, draft or rule that uses a role, with its URL and the parts that name the role."""

    name: str
    url: str
    parts: Sequence[str] = ()


class RoleFields(Form):
    """The names of a role."""

    # The prefix of the HTML inputs' names, the same as in task forms.
    name_prefix = "v:"

    name_th = Text(_l("Name in Thai"), limit=MAX_ROLE_NAME)
    name_en = Text(_l("Name in English"), limit=MAX_ROLE_NAME)

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, RoleInvalid | RoleNameTaken):
            self.add_error(str(error.facts["field"]), describe_role_error(error))
        else:
            super().show_refusal(error)


class NewRoleForm(RoleFields):
    """Adds a role."""

    level = Choice(
        _l("Where the role exists"),
        {level.value: label for level, label in LEVELS.items()},
        default=UnitKind.PROVINCE.value,
    )

    def __init__(self) -> None:
        super().__init__()
        self.change("name_en", required=False)


class RenameRoleForm(RoleFields, EditForm[Mapping[str, str]]):
    """Renames a role."""

    # Concurrent edits are not merged, because the names and titles are translations of each other.
    merges = False

    title_th = Text(
        _l("Holder's title in Thai"),
        limit=MAX_ROLE_NAME,
        required=False,
        hint=_l("The title shown before the province or cluster name. If empty, the new role name is used."),
    )
    title_en = Text(_l("Holder's title in English"), limit=MAX_ROLE_NAME, required=False)
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, stored=False)

    def __init__(self, read: Reading, code: str) -> None:
        if code not in current_role_names().roles:
            abort(404)
        self.code = code
        super().__init__(_current_role_names(read, code))
        if not has_unit_in_title(current_role_names().roles[code]):
            self.omit("title_th", "title_en")

    @override
    def values_of(self, names: Mapping[str, str], /) -> Mapping[str, object]:
        return names

    @override
    def lock(self, uow: UnitOfWork) -> Mapping[str, str]:
        lock_administration(uow.session)
        return _current_role_names(uow, self.code)

    def names(self) -> dict[str, str]:
        """Return the names and titles with normalised whitespace and without the placeholder for a unit's name."""
        return {key: " ".join(getattr(self, key).replace(UNIT_PLACEHOLDER, "").split()) for key in _NAME_FIELDS}


class RoleQuery(Query):
    """The unit whose vacant position is to be opened."""

    unit = Code()


@blueprint.get("/processes/roles")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Role names"), expect.ADMINS)
def roles() -> str:
    """List the roles with their current names."""
    return _list_page(NewRoleForm())


@blueprint.post("/processes/roles")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Add a role"), expect.ADMINS)
def create_role() -> Response | tuple[str, int]:
    """Add a role."""
    form = NewRoleForm()
    added = form.submit(
        lambda uow: add_role(uow.session, form.name_th, form.name_en, level=form.level, actor=uow.actor, now=uow.now)
    )
    if added is None:
        return _list_page(form), form.status
    flash(_("The role has been added. You can now give it steps and appoint people to it."), "done")
    return redirect(url_for("processes.role", role=added.result), code=303)


@blueprint.get("/processes/roles/<role>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Rename roles and see where they are used"), expect.RECORD_ADMINS)
def role(role: str) -> str | Response:
    """Show a role's uses and the form that renames it. With `unit`, open its position in that unit."""
    with reading() as read:
        form = RenameRoleForm(read, role)
        if (unit := RoleQuery().unit) and unit in _vacant_units(read, role):
            return redirect(url_for("staffing.show", position=f"{role}@{unit}"))
        return _render_role(read, role, form)


@blueprint.post("/processes/roles/<role>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Rename the role"), expect.RECORD_ADMINS)
def name_role(role: str) -> Response | tuple[str, int]:
    """Give a role another name."""
    with reading() as read:
        form = RenameRoleForm(read, role)

    def rename(uow: UnitOfWork) -> bool:
        if form.names() == _current_role_names(uow, role):
            return False
        rename_role(uow.session, role, form.names(), reason=form.reason, actor=uow.actor, now=uow.now)
        return True

    if saved := form.submit(rename):
        confirm_edit(saved.result, _("Renamed. Everything that uses the role shows the new name."))
        return redirect(url_for("processes.role", role=role), code=303)
    with reading() as read:
        return _render_role(read, role, form), form.status


def describe_role_error(error: RoleInvalid | RoleNameTaken) -> str:
    """Explain why a role cannot be saved."""
    if isinstance(error, RoleNameTaken):
        return str(_("Another role already has this name. Enter a different one."))
    return str(_("Enter a role name of at most 120 characters without braces, and choose where the role exists."))


def describe_role_vacancies(read: Reading, code: str) -> str:
    """Describe where nobody holds an added role. The result is empty if it is held everywhere."""
    units = list(_vacant_units(read, code).values())
    if not units:
        return ""
    if len(units) > _MAX_NAMED_UNITS:
        message = _(
            "Nobody holds the role “%(role)s” in %(number)s units, so its tasks would wait there.",
            role=role_display_name(code),
            number=len(units),
        )
    else:
        message = _(
            "Nobody holds the role “%(role)s” in %(units)s, so its tasks would wait there.",
            role=role_display_name(code),
            units=", ".join(units),
        )
    return str(message)


def describe_role_shortage(read: Reading, code: str, needed: int) -> str:
    """Describe where a role has fewer people than a step needs. The result is empty if it has enough everywhere."""
    units = units_with_too_few_people(read.session, code, needed, read.now)
    if not units:
        return ""
    named = unit_names(read.session, units[:_MAX_NAMED_UNITS])
    listed = ", ".join(unit_name(names, language=language()) for names in named.values())
    return str(
        _(
            "The step needs %(number)s people in the role “%(role)s”. It would wait in units with fewer: %(units)s",
            number=needed,
            role=role_display_name(code),
            units=f"{listed} … ({len(units)})" if len(units) > len(named) else listed,
        )
    )


def _vacant_units(read: Reading, code: str) -> dict[str, str]:
    units = units_with_vacant_role(read.session, code, read.now, limit=_MAX_UNITS) if is_custom_role(code) else ()
    return {unit: unit_name(names, language=language()) for unit, names in unit_names(read.session, units).items()}


def _list_page(form: Form) -> str:
    return render_template(
        "processes/roles.html", names=current_role_names(), role_display_name=role_display_name, form=form
    )


def _current_role_names(read: Reading, code: str) -> dict[str, str]:
    if renamings := renamings_of(read.session, code, limit=1):
        return {key: getattr(renamings[0], key) for key in _NAME_FIELDS}
    role = current_role_names().roles[code]
    return {"name_th": role.name_th, "name_en": role.name_en, "title_th": "", "title_en": ""}


def _render_role(read: Reading, code: str, form: Form) -> str:
    renamings = renamings_of(read.session, code, limit=MAX_SHOWN)
    drafts = read.drafts.find(states=(DraftState.EDITING, DraftState.PROPOSED), limit=MAX_SHOWN + 1)
    in_force = [
        RoleUsage(
            translated(definition.name) or definition.key,
            url_for("processes.version", definition_id=definition.id),
            parts,
        )
        for definition in read.deployments.find(latest_only=True, limit=MAX_CHOICES)
        if (parts := list(_parts_using_role(read.deployments.process(definition.id), code)))
    ]
    drafted = [
        RoleUsage(translated(draft.title), url_for("processes.draft", draft_id=draft.id), parts)
        for draft in drafts[:MAX_SHOWN]
        if (
            parts := [
                part for bundle in read.drafts.bundles(draft.id) for part in _parts_using_role(bundle.process, code)
            ]
        )
    ]
    return render_template(
        "processes/role.html",
        code=code,
        name=role_display_name(code),
        form=form,
        uses={
            _("Processes"): in_force,
            _("Process drafts"): drafted,
            _("Escalation policy"): list(_escalation_policy_uses(read, code)),
            _("Who may act for whom"): list(_substitute_rule_uses(read, code)),
        },
        vacancy=describe_role_vacancies(read, code),
        vacant_units=_vacant_units(read, code),
        more_drafts=len(drafts) > MAX_SHOWN,
        renamings=renamings,
        people=directory().names_then(read.session, {renaming.saved_by for renaming in renamings}),
    )


def _parts_using_role(process: Process, code: str) -> Iterator[str]:
    """Yield the lanes named after a role, and the steps that it performs or that pass it to another process."""
    for lane in dict.fromkeys(element.lane for element in process.elements.values() if element.lane):
        if role_named(lane, current_role_names()) == code:
            yield _("the lane “%(name)s”", name=lane_display_name(lane))
    for element in process.elements.values():
        if code in roles_of(element):
            yield translated(element.name) or element.id


def _escalation_policy_uses(read: Reading, code: str) -> Iterator[RoleUsage]:
    """Yield the escalation policies that apply to a role, or whose levels notify it (`tells`) or act on it."""
    policies = read_escalation_policies(read.session)
    role_policy_names = {name for use, name in policies.uses.items() if use.role == code}
    for policy in policies.policies_by_name.values():
        if policy.name in role_policy_names or any(
            ROLE + code in (*level.tells, *(action.value for action in level.acts)) for level in policy.levels
        ):
            yield RoleUsage(translated(policy.title), url_for("escalation.show", name=policy.name))


def _substitute_rule_uses(read: Reading, code: str) -> Iterator[RoleUsage]:
    for other_role, substitutes in substitutes_at(read.session, current_role_names().roles, read.now).items():
        if code in (*substitutes.office, *substitutes.above):
            yield RoleUsage(
                _("For %(role)s", role=role_display_name(other_role)), url_for("substitutes.show", role=other_role)
            )
