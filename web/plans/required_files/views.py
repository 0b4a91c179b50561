"""The page on which administrators set the files that a plan needs at each submission step.

A file's role is its kind, and a `Demand` is how strictly it is required. The form sends each choice as
`ask:<step>:<role>`, and its original value with the prefix `was:`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import groupby
from typing import Final

from flask import Blueprint, redirect, render_template, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.change_authors import describe_authors
from saanphaen.web.core.display.diagrams import steps_of
from saanphaen.web.core.forms.change_commands import register_value_kind, submit_change
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor, requires_role
from saanphaen.web.core.text.labels import FILE_ROLES
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.required_files.forms import RulesForm
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.plans.editions.required_files import (
    STEPS_WITH_FILE_RULES,
    Demand,
    FileRequirement,
    SendingStep,
    file_rules_for_step,
)
from saanphaen.workflows.plans.process.step_rule_commands import ChangeRequiredFiles, RuleChange
from saanphaen.workflows.plans.states import UPLOADED_FILE_ROLES, FileRole
from saanphaen.workflows.processes.definitions import bundle

REQUIREMENT_LABELS: Final[dict[Demand, LazyString]] = {
    Demand.REQUIRED: _l("mandatory"),
    Demand.REASON: _l("may be omitted with a reason"),
    Demand.FREE: _l("not required"),
}
"""The labels of the requirement levels for a file, the strictest first."""
PROCESSES: Final[dict[str, LazyString]] = {
    "provincial-plan": _l("Plan of a province"),
    "cluster-plan": _l("Plan of a cluster"),
    "action-plan": _l("Annual action plan"),
    "consultation": _l("Consultation"),
}
blueprint = Blueprint("required_files", __name__, url_prefix="/required-files")
set_access_heading(blueprint, "administration")

# Register how these codes are displayed in the description of a change.
register_value_kind("sending_step", lambda _read, code: step_titles()[SendingStep(*code.split("/"))])
register_value_kind("enclosures", lambda _read, code: FILE_ROLES[FileRole(code)])
register_value_kind("enclosures_demand", lambda _read, code: REQUIREMENT_LABELS[Demand(code)])


@dataclass(frozen=True, slots=True)
class StepFileRules:
    """A step with its file requirements. `changed_at` and `changed_by` describe the last change."""

    key: str
    process: LazyString
    name: str
    rules: dict[FileRole, FileRequirement]
    changed_at: dt.datetime | None
    changed_by: str


@blueprint.get("")
@requires_admin_or_auditor
@describe_route(_l("View a step's required files"), expect.ADMINS_AND_AUDITORS)
def index() -> str:
    """Show the files that each step requires."""
    return _render_page({}, _rules_form())


@blueprint.post("")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Change a step's required files"), expect.ADMINS)
def save() -> Response | tuple[str, int]:
    """Save the requirements. Only changed ones are written, so that concurrent edits are not undone."""
    form = _rules_form()
    command = required_files_command(form.entries)
    unsaved = {(rule.step, FileRole(rule.code)): rule.demand for rule in command.rules}
    form.is_needed = command.relaxes
    outcome = form.attempt(lambda: submit_change(command))
    if outcome is None:
        return _render_page(unsaved, form), form.status
    confirm_edit(outcome.result, _("Saved. It applies to every edition that is submitted from now on."))
    return redirect(url_for("required_files.index"), code=303)


def required_files_command(form: Mapping[str, str]) -> ChangeRequiredFiles:
    """Return the command that changes the rules whose submitted level differs from the one shown."""
    rules: list[RuleChange] = []
    for step in STEPS_WITH_FILE_RULES:
        for role in UPLOADED_FILE_ROLES:
            name = f"ask:{_step_key(step)}:{role}"
            before = form.get(f"was:{name}", "")
            after = form.get(name, "")
            if after in set(Demand) and before in set(Demand) and after != before:
                rules.append(RuleChange(step, str(role), Demand(before), Demand(after)))
    return ChangeRequiredFiles(tuple(rules), form.get("reason", "").strip())


def _rules_form() -> RulesForm:
    return RulesForm(_("Required if you relax a requirement."))


def _render_page(unsaved: Mapping[tuple[SendingStep, FileRole], Demand], form: RulesForm) -> str:
    """Render the requirements of each step, with the user's unsaved choices."""
    with reading() as read:
        by_process = [
            (process, list(steps)) for process, steps in groupby(_read_step_rules(read), lambda step: step.process)
        ]
    typed = {f"ask:{_step_key(step)}:{role}": demand for (step, role), demand in unsaved.items()}
    return render_template(
        "required_files/index.html",
        processes=by_process,
        demands=REQUIREMENT_LABELS,
        typed=typed,
        form=form,
    )


def _read_step_rules(read: Reading) -> list[StepFileRules]:
    rules_by_step = {step: file_rules_for_step(read.session, step) for step in STEPS_WITH_FILE_RULES}
    changes = {
        (rule.changed_by, rule.changed_at, rule.request_id)
        for rules in rules_by_step.values()
        for rule in rules.values()
    }
    authors = describe_authors(read.session, ["enclosures"], changes)
    names_by_step = step_names()
    steps = []
    for step, rules in rules_by_step.items():
        changed = [(rule.changed_by, rule.changed_at, rule.request_id) for rule in rules.values() if rule.changed_at]
        last_change = max(changed, key=lambda change: (change[1], change[2] or 0)) if changed else None
        changed_at, changed_by = (last_change[1], authors[last_change]) if last_change else (None, "")
        steps.append(
            StepFileRules(
                key=_step_key(step),
                process=PROCESSES[step.process_id],
                name=names_by_step[step],
                rules=rules,
                changed_at=changed_at,
                changed_by=changed_by,
            )
        )
    return steps


def step_names() -> dict[SendingStep, str]:
    """Return the names of the steps in the built-in processes."""
    return {
        SendingStep(process, step.element_id): step.name
        for process in PROCESSES
        for step in steps_of(bundle(process)[f"{process}.bpmn"], process)
    }


def step_titles() -> dict[SendingStep, str]:
    """Return the name of each sending step with its process, in the reader's language."""
    names = step_names()
    return {step: f"{PROCESSES[step.process_id]} · {translated(names[step])}" for step in STEPS_WITH_FILE_RULES}


def _step_key(step: SendingStep) -> str:
    return f"{step.process_id}/{step.element_id}"
