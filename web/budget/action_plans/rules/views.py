"""The pages that show the decision tables in force and their results for an action plan.

The tables (criteria) check whether each project is eligible and ready for funding, and a planner can override a
blocking result. Each year's cycle is pinned to one version of the tables until its manager adopts a newer one.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import GridColumn, Task
from saanphaen.web.budget.action_plans.overview.page import visible_action_plan
from saanphaen.web.budget.action_plans.rules.forms import AnswersForm, OverrideForm
from saanphaen.web.core.composition import Reading, current_or_new_reading, directory, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.submitted_forms import form_source_url
from saanphaen.web.core.inputs import Action, Code, Parameter, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.plan_page.shown_version import follow_change_to_draft, shows_edition
from saanphaen.web.plans.working_copy import load_workspace, plan_url_arguments, reads_working_copy
from saanphaen.web.processes.text.expressions.known_values import contract_values
from saanphaen.web.processes.text.tables.cells import describe_cells
from saanphaen.workflows.budget.action_plans.rules import overrides, table_upgrade
from saanphaen.workflows.budget.action_plans.rules.checks import edition_checks
from saanphaen.workflows.budget.action_plans.rules.envelope import range_from_table
from saanphaen.workflows.budget.action_plans.rules.versions import (
    current_pin,
    load_rule_tables,
    pinned_version,
    tables_version,
)
from saanphaen.workflows.plans.content.annual.requests import basis_of
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rule_facts import FLAGS
from saanphaen.workflows.plans.content.objects.values import Answer
from saanphaen.workflows.plans.content.queries import load_sealed_edition, load_working_copy
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.required_files import SIGNING_STEP_IDS
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.handover.ranked_list_sealing import why_not_send_list
from saanphaen.workflows.plans.handover.shown_edition import choose_version
from saanphaen.workflows.processes.decision_tables.contracts import ACTION_PLAN, PROJECT_INPUTS
from saanphaen.workflows.processes.decision_tables.evaluation import CompiledDecisionTable

STATUSES: Final = ("blocked", "unanswered", "overridden", "warning", "passed")
_PROVISIONAL: Final = ("ชั่วคราว", "provisional")
_TASKS: Final = frozenset({"rank", "correct", "committee_resolution", "sign_submission"})


class RulesQuery(Query):
    """The status whose projects are listed, and the version of the criteria to show."""

    status = Code()
    version = Code()


class AdoptionAction(Action):
    """The version of the criteria that was previewed."""

    version = Parameter(int, default=0)


@dataclass(frozen=True, slots=True)
class RuleLine:
    """A decision table's rule as it is displayed, without its empty columns."""

    conditions: list[tuple[str, str]]
    outputs: list[tuple[str, str]]
    # The rule's remark, which names where it comes from.
    source: str

    @property
    def is_provisional(self) -> bool:
        """Whether the rule's remark marks it as provisional."""
        return self.source.lower().startswith(_PROVISIONAL)


def rule_lines(table: CompiledDecisionTable) -> Iterator[RuleLine]:
    """Yield the rules of a table in the reader's language."""
    variables = {variable.name: variable for variable in contract_values(table.contract)}

    def labelled_cells(
        columns: tuple[GridColumn, ...], cells: tuple[str, ...], texts: list[str]
    ) -> list[tuple[str, str]]:
        return [
            (translated(column.label or column.text), translated(text))
            for column, cell, text in zip(columns, cells, texts, strict=False)
            if cell not in {"", "-"} and column.text != "topic"
        ]

    if grid := table.grid:
        for rule in grid.rules:
            conditions = labelled_cells(
                grid.inputs, rule.inputs, list(describe_cells(grid.inputs, rule.inputs, variables))
            )
            outputs = labelled_cells(grid.outputs, rule.outputs, list(describe_cells(grid.outputs, rule.outputs)))
            yield RuleLine(conditions, outputs, rule.remark)


def author_of(override: Answer) -> str:
    """Return the name of the person who recorded an override."""
    with current_or_new_reading() as read:
        return directory().names_of(read.session, [override.by]).get(override.by, override.by)


def rule_form() -> dict[str, object]:
    """Return the questions of the forms in the macros."""
    flags = {name: PROJECT_INPUTS[name].label for name in FLAGS}
    return {"works": PROJECT_INPUTS["works"], "flags": flags}


def task_slots(read: Reading, task: Task) -> Contribution | None:
    """Show on ranking, resolution and signing tasks how many projects have each check status."""
    if task.process_id != ACTION_PLAN or task.element_id not in _TASKS or task.ended_at is not None:
        return None
    document = find_document(read.session, task.business_key or "")
    if document is None or not reads_working_copy(read, document):
        return None
    # The signer decides on the sealed list, whatever has been changed since.
    sealed = (
        editions_for_task(read.session, task).get(document.plan_key) if task.element_id in SIGNING_STEP_IDS else None
    )
    content = (
        load_sealed_edition(read.session, document, sealed) if sealed else load_working_copy(read.session, document)
    )
    checks = edition_checks(read.session, document, content, sealed)
    refusal = (
        why_not_send_list(document, has_projects=bool(content.every(Project)))
        if task.element_id in {"rank", "correct"}
        else None
    )
    context = {
        "refusal": refusal,
        "document_id": document.id,
        "counts": Counter(check.status for check in checks.values()),
    }
    return Contribution("action_plans/rules/slots.html", context | {"seals": task.element_id == "committee_resolution"})


blueprint = Blueprint("action_rules", __name__, url_prefix="/action-plans/<int:document_id>")
set_access_heading(blueprint, "plans")
blueprint.add_app_template_global(author_of, "override_author")
blueprint.add_app_template_global(rule_form)
blueprint.add_app_template_global(OverrideForm, "rule_override_form")


def install_panels(panels: Panels) -> None:
    """Add the counts of results to the tasks of action plans."""
    panels.contribute(task_slots, order=20, details=[])


@blueprint.get("/checks")
@signed_in
@describe_route(_l("Criteria check"), expect.ACTION_PLAN_STAFF)
@shows_edition
def checks(document_id: int) -> str:
    """List the projects of one status, by default the most urgent one."""
    return _render_checks(document_id, RulesQuery().status, AnswersForm())


def _render_checks(document_id: int, requested_status: str, form: AnswersForm) -> str:
    with reading() as read:
        document = visible_action_plan(read, document_id)
        space = load_workspace(read, **plan_url_arguments(document.plan_key))
        content = space.content
        project_checks = edition_checks(read.session, document, content, space.sealed)
        counts = Counter(check.status for check in project_checks.values())
        status = next((candidate for candidate in (requested_status, *STATUSES) if counts[candidate]), "")
        pagination = offset_page("page", counts[status], size=100)
        return render_template(
            "action_plans/rules/checks.html",
            document=document,
            counts={code: counts[code] for code in STATUSES if counts[code]},
            status=status,
            form=form,
            pagination=pagination,
            rows=pagination.slice(
                [(content.items[uid], check) for uid, check in project_checks.items() if check.status == status]
            ),
            may_write=space.version.is_working_copy and overrides.may_override(read, document, current_user.actor),
            has_newer_tables=table_upgrade.newer_tables(read.session, document.cycle_id) is not None,
        )


@blueprint.post("/checks")
@signed_in
@describe_route(_l("Save and check"), expect.ACTION_PLAN_DRAFTERS.checked)
def answer(document_id: int) -> Response | tuple[str, int]:
    """Give several projects the same answers."""
    plan = _writable_plan_key(document_id)
    form = AnswersForm()
    if not (saved := form.submit(lambda uow: overrides.declare_project_facts(uow, plan, form.projects, form.facts))):
        return _render_checks(document_id, "unanswered", form), form.status
    flash(_("Projects answered and checked: %(count)s.", count=saved.result), "done")
    if saved.result < len(set(form.projects)):
        # "due" is the style of a warning.
        flash(_("Projects that were answered or removed in the meantime were not changed."), "due")
    return redirect(url_for(".checks", document_id=document_id, status="unanswered"), code=303)


@blueprint.post("/checks/overrides")
@signed_in
@describe_route(_l("Record the override"), expect.ACTION_PLAN_DRAFTERS.checked)
def override(document_id: int) -> Response | tuple[str, int]:
    """Record or withdraw an override, and return to the page of its form."""
    form = OverrideForm()
    plan = _writable_plan_key(document_id)
    uid = form.project or ""
    key = form.result or ""
    back = form_source_url() or url_for(".checks", document_id=document_id)
    if form.withdraw:
        is_withdrawn = transact(lambda uow: overrides.withdraw_override(uow, plan, uid, key))
        confirm_outcome(is_withdrawn, _("The override is withdrawn."))
    elif saved := form.submit(
        lambda uow: overrides.override_rule(uow, plan, uid, key, amount=form.amount or 0, reason=form.reason)
    ):
        confirm_outcome(saved.result, _("The override is recorded under your name."))
    else:
        return form.render("action_plans/rules/override.html", document_id=document_id, back=back)
    return redirect(back, code=303)


@blueprint.get("/criteria")
@signed_in
@describe_route(_l("Criteria in force"), expect.ACTION_PLAN_VIEWERS)
def tables(document_id: int) -> str:
    """Show the tables in force, or with `?version=newer` the latest ones and what adopting them changes."""
    with reading() as read:
        session = read.session
        document = visible_action_plan(read, document_id)
        current = load_rule_tables(session, pinned_version(session, document.cycle_id))
        newer = table_upgrade.newer_tables(session, document.cycle_id)
        may_adopt = table_upgrade.may_adopt_tables(read, document.cycle_id, current_user.actor)
        displayed_tables = newer if newer and may_adopt and RulesQuery().version == "newer" else current
        changes = (
            table_upgrade.preview_table_upgrade(session, document.cycle_id, displayed_tables)
            if displayed_tables is newer
            else {}
        )
        plan_changes = changes.get(document.id, []) if reads_working_copy(read, document) else []
        basis = basis_of(load_working_copy(session, document)) if displayed_tables is newer else None
        return render_template(
            "action_plans/rules/tables.html",
            document=document,
            displayed_tables=displayed_tables,
            newer=newer,
            may_adopt=may_adopt,
            pin=current_pin(session, document.cycle_id),
            edition_tables_version=tables_version(session, document, choose_version(session, document).sealed_number),
            rule_lines=rule_lines,
            changes=plan_changes,
            cycle_change_count=sum(map(len, changes.values())),
            pagination=offset_page("page", len(plan_changes)),
            envelope_ranges=[
                range_from_table(version.envelope, document.level, basis.envelope if basis else None)
                for version in (current, displayed_tables)
            ],
            definition=read.deployments.latest(ACTION_PLAN),
        )


@blueprint.post("/criteria")
@signed_in
@describe_route(_l("Adopt the new criteria"), expect.ACTION_PLAN_MANAGERS.checked)
def adopt(document_id: int) -> Response:
    """Move the plan's cycle to the version that was previewed."""
    with reading() as read:
        cycle_id = visible_action_plan(read, document_id).cycle_id
    is_adopted = transact(lambda uow: table_upgrade.adopt_tables(uow, cycle_id, AdoptionAction().version))
    confirm_outcome(is_adopted, _("The new criteria now apply to this year's drafts."))
    return redirect(url_for(".tables", document_id=document_id), code=303)


def _writable_plan_key(document_id: int) -> str:
    with reading() as read:
        document = visible_action_plan(read, document_id)
        follow_change_to_draft(read.session, document)
        return get_writable_plan(read, document.plan_key, actor=current_user.actor).plan_key
