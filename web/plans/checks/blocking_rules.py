"""The page on which administrators choose which findings block which step.

A finding is a problem that an automatic check found in a plan, and `Gap` lists its kinds.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask import redirect, render_template, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.display.change_authors import describe_authors
from saanphaen.web.core.forms.change_commands import register_value_kind, submit_change
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.inputs import Code, QueryOrAction
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor, requires_role
from saanphaen.web.core.text.plan_content import GAPS
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.required_files.forms import RulesForm
from saanphaen.web.plans.required_files.views import step_titles
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.plans.content.checks.blocking_rules import SUBMISSION_STEPS, rules_at
from saanphaen.workflows.plans.content.checks.findings import Gap
from saanphaen.workflows.plans.editions.required_files import STEPS_WITH_FILE_RULES, Demand, SendingStep
from saanphaen.workflows.plans.process.step_rule_commands import ChangeBlockingFindings, RuleChange
from saanphaen.workflows.plans.references.shipped import shipped_trees
from saanphaen.workflows.plans.references.trees import all_versions

DEMANDS: Final[dict[Demand, LazyString]] = {
    Demand.REQUIRED: _l("blocks until it is fixed"),
    Demand.REASON: _l("blocks unless dismissed"),
    Demand.FREE: _l("warning only"),
}
"""The labels of the blocking levels, strictest first."""
_ACTION: Final = "findings"
_STEPS: Final = {"/".join(step): step for step in STEPS_WITH_FILE_RULES}

# Register the labels that a second administrator sees when approving a change.
register_value_kind("findings", lambda _read, code: GAPS[Gap(code)])
register_value_kind("findings_demand", lambda _read, code: DEMANDS[Demand(code)])


class StepSelection(QueryOrAction):
    """The step whose rules are shown."""

    step = Code()


@blueprint.get("/finding-rules")
@requires_admin_or_auditor
@describe_route(_l("Findings that block a step"), expect.ADMINS_AND_AUDITORS, heading="administration")
def rules() -> str:
    """Show which findings block one step."""
    return _page({}, _rules_form())


@blueprint.post("/finding-rules")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Change which findings block a step"), expect.ADMINS, heading="administration")
def save_rules() -> Response | tuple[str, int]:
    """Change which findings block a step, or every submission step. Only changed choices are saved."""
    step = step_with_code(StepSelection().step)
    form = _rules_form()
    with reading() as read:
        command = blocking_rules_command(read, step, form.entries)
    chosen_demands = {Gap(rule.code): rule.demand for rule in command.rules}
    form.is_needed = command.relaxes
    outcome = form.attempt(lambda: submit_change(command))
    if outcome is None:
        return _page(chosen_demands, form), form.status
    saved = _("Saved. It applies to every edition that is submitted from now on.")
    confirm_edit(outcome.result, saved)
    return redirect(url_for("findings.rules", step="/".join(step)), code=303)


def blocking_rules_command(read: Reading, step: SendingStep, form: Mapping[str, str]) -> ChangeBlockingFindings:
    """Build the command from a form, in which "ask:GAP" is the new level and "was:GAP" the one shown."""
    step_changes: list[RuleChange] = []
    for gap in Gap:
        after = form.get(f"ask:{gap}", "")
        before = form.get(f"was:{gap}", "")
        if after in set(Demand) and before in set(Demand) and after != before:
            step_changes.append(RuleChange(step, str(gap), Demand(before), Demand(after)))
    rules_by_step = {
        other: rules_at(read.session, other) for other in SUBMISSION_STEPS if other != step and "everywhere" in form
    }
    other_changes = [
        RuleChange(other, rule.code, present[Gap(rule.code)].demand, rule.demand)
        for other, present in rules_by_step.items()
        for rule in step_changes
    ]
    return ChangeBlockingFindings((*step_changes, *other_changes), form.get("reason", "").strip())


def step_with_code(code: str) -> SendingStep:
    """Return the step with this code, or else the first one."""
    return _STEPS.get(code, STEPS_WITH_FILE_RULES[0])


def _rules_form() -> RulesForm:
    return RulesForm(_("Required if you make a rule less strict."))


def _page(chosen_demands: Mapping[Gap, Demand], form: RulesForm) -> str:
    step = step_with_code(StepSelection().step)
    with reading() as read:
        step_rules = rules_at(read.session, step)
        names = describe_authors(
            read.session,
            [_ACTION],
            {(rule.changed_by, rule.changed_at, rule.request_id) for rule in step_rules.values()},
        )
        return render_template(
            "findings/rules.html",
            step=step,
            steps=step_titles(),
            rules=step_rules,
            gaps=GAPS,
            demands=DEMANDS,
            names=names,
            chosen_demands=chosen_demands,
            form=form,
            trees=[*(tree.version for tree in shipped_trees().values()), *all_versions(read.session)],
        )
