"""The pages of the list editor: all steps of a process draft, and one step with its forms.

The list editor is an alternative to drawing the diagram. A `condition_id` is either the ID of a gateway's outgoing flow
or the name of one of the step's own condition settings, which `Step.asks` lists.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import abort, render_template
from flask_babel import gettext as _

from saanphaen.engine import DeploymentRejected, DiagramSteps, Draft, DraftState, ElementKind, Step
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.installation_scope import serves_one_province
from saanphaen.web.core.task_forms import BoundForm, DifferentLine
from saanphaen.web.core.text.formatting import date_time
from saanphaen.web.processes.editor.building_blocks import EVENTS, ready_blocks_for, single_steps_for
from saanphaen.web.processes.editor.concurrent_edits import BASELINE_INPUT, baseline_for, displayed_inputs
from saanphaen.web.processes.editor.steps.forms import open_step_form, submit_step_form
from saanphaen.web.processes.editor.views import last_editor_name, requested_diagram_name
from saanphaen.web.processes.text.choices import Choices, load_picker_choices
from saanphaen.web.processes.text.diagrams import diagrams_in
from saanphaen.web.processes.text.expressions.condition_form import ConditionForm, describe_condition
from saanphaen.web.processes.text.expressions.known_values import KnownValue, KnownValues, known_values_of_draft
from saanphaen.web.processes.text.expressions.result_roles import values_with_fixed_answers
from saanphaen.web.processes.text.findings import DescribedProblem
from saanphaen.web.processes.text.fixed_steps import FixedNote, fixed_notes
from saanphaen.web.processes.text.grouped_findings import grouped_findings
from saanphaen.web.processes.text.lanes import analyse_lanes, lane_choices
from saanphaen.web.processes.text.step_rows import (
    ACTIVITY_KINDS,
    CONDITIONAL_GATEWAYS,
    STEP_CONDITION_LABELS,
    StepRow,
    build_step_rows,
    dialog_settings,
    insertion_points_after,
    insertion_points_before,
    move_destinations,
)
from saanphaen.workflows.organization.assignees import PLANNING_PROCESSES, PROCESSES_FOR_BOTH_LEVELS


@dataclass(frozen=True, slots=True)
class StepsPage:
    """One diagram of a draft, read for the list editor."""

    read: Reading
    draft: Draft
    file: str
    diagrams: Sequence[str]
    lines: Sequence[StepRow]  # One row for each step of the diagram.
    problems: Sequence[DescribedProblem]  # The problems that concern no particular step.
    # The options of the drop-down lists, such as roles and forms.
    choices: Choices
    # The process variables that are available at each step.
    variables: KnownValues
    readable: bool
    lanes: Sequence[str]  # The names of the lanes.

    @property
    def editable(self) -> bool:
        """Whether the draft can be changed."""
        return self.draft.state is DraftState.EDITING

    @property
    def affects_all_units(self) -> bool:
        """Whether the draft changes a planning process that all units use."""
        return self.draft.process_id in PLANNING_PROCESSES and not serves_one_province()

    @property
    def is_shared(self) -> bool:
        """Whether provinces and clusters share the process."""
        return self.draft.process_id in PROCESSES_FOR_BOTH_LEVELS

    def locked_setting_notes(self) -> dict[str, list[FixedNote]]:
        """Return, for each step, notes on which of its settings cannot be changed and why."""
        processes = (bundle.process for bundle in self.read.drafts.bundles(self.draft.id))
        process = next((process for process in processes if process.id == self.draft.process_id), None)
        return fixed_notes(self.read, process) if process else {}

    def row_of_step(self, step: str) -> StepRow:
        """Return the row of a step, or the first row for an empty ID. Respond with 404 if there is none."""
        return next((row for row in self.lines if step in ("", row.step.id)), None) or abort(404)

    def hash_of_step(self, step: str) -> str:
        """Return the hash with which a form records the state of the step that it displayed."""
        return step_hash(self.row_of_step(step).step)

    def concurrent_change_message(self) -> str:
        """Return the message for a submission that failed because someone changed the draft first."""
        if not self.editable:
            return str(_("This draft is not being edited any more. Nothing was changed."))
        text = _(
            "%(name)s changed this draft, %(at)s. Nothing that you entered is lost: check it and submit again.",
            name=last_editor_name(self.read, self.draft),
            at=date_time(self.draft.changed_at),
        )
        return str(text)

    def conflict_message(self) -> str:
        """Return the message for a submission that conflicts with someone's change to the same fields."""
        text = _(
            "%(name)s changed the same field, %(at)s. Nothing is saved yet. Both values are shown below. Enter the "
            "one to keep and save again.",
            name=last_editor_name(self.read, self.draft),
            at=date_time(self.draft.changed_at),
        )
        return str(text)

    def results(self, row: StepRow) -> list[KnownValue]:
        """Return the results of earlier steps that can determine who does a step."""
        return values_with_fixed_answers(self.variables.before(row.step.id))

    def dialog_settings(self, row: StepRow) -> dict[str, str]:
        """Describe the settings of a step that the step dialog edits instead of the step's form."""
        return dialog_settings(row.step, self.variables)

    def _dialog_actions(self, row: StepRow) -> dict[str, str]:
        """Return the labels of the buttons that open the step dialog, by action."""
        actions = dict[str, str]()
        if row.step.kind is ElementKind.USER_TASK or self.dialog_settings(row):
            actions["change"] = _("Edit this step")
        if insertion_points_before(row, self.lines):
            actions["before"] = _("Insert before")
        if row.step.kind is not ElementKind.END_EVENT and len(row.step.ways) <= 1:
            actions["after"] = _("Insert after")
        return actions

    def stored_step_form(self, row: StepRow) -> BoundForm:
        """Return a step's form, filled with its settings from the draft."""
        return open_step_form(self.read, row.step, self.choices, self.results(row), kept=self.dialog_settings(row))

    def submitted_step_form(self, row: StepRow, form_data: Mapping[str, Sequence[str]]) -> BoundForm:
        """Return a step's form with the submitted values."""
        return submit_step_form(
            self.read, row.step, self.choices, self.results(row), form_data, kept=self.dialog_settings(row)
        )

    def render_list(self, error_message: str = "") -> str:
        """Render the list of steps."""
        can_undo = self.editable and self.read.drafts.can_undo(self.draft.id)
        # The steps that are drawn in the lane of another role.
        strays = analyse_lanes(bundle.process for bundle in self.read.drafts.bundles(self.draft.id))["strays"]
        return render_template(
            "processes/steps.html",
            page=self,
            fixed=self.locked_setting_notes(),
            strays=strays,
            can_undo=can_undo,
            refused=error_message,
        )

    def render_step(
        self,
        row: StepRow,
        *,
        form: BoundForm | None = None,
        error_message: str = "",
        form_data: Mapping[str, str] | None = None,
        conflicts: Sequence[DifferentLine] = (),
    ) -> str:
        """Render a step's page. After a failed save, it shows the submitted data and any conflicting values."""
        opened = self.stored_step_form(row)
        return render_template(
            "processes/step.html",
            page=self,
            line=row,
            fixed=self.locked_setting_notes().get(row.step.id, []),
            form=form or opened,
            # Hashes of the inputs' initial values, for merging concurrent edits.
            input_baseline=(form_data or {}).get(BASELINE_INPUT) or baseline_for(displayed_inputs(opened)),
            conflicts=conflicts,
            refused=error_message,
            sent=form_data or {},
            lanes=lane_choices(self.lanes, self.choices),
            kinds={
                _("Single steps"): single_steps_for(self.draft.process_id),
                _("Ready-made blocks"): ready_blocks_for(self.variables.process_of(row.step.id)),
            },
            dialog_actions=self._dialog_actions(row),
            insertion_places=[*insertion_points_after(row), *insertion_points_before(row, self.lines)],
            move_destinations=move_destinations(row, self.lines),
            targets=[other for other in self.lines if other.step.scope == row.step.scope and other is not row],
            is_conditional_gateway=row.step.kind in CONDITIONAL_GATEWAYS,
            # `asks` holds the names of the settings in which this step takes a condition.
            condition_labels={name: label for name, label in STEP_CONDITION_LABELS.items() if name in row.step.asks},
            is_activity=row.step.kind in ACTIVITY_KINDS,
            boundary_event_labels=EVENTS,
            events=[other for other in self.lines if other.step.attached_to == row.step.id],
        )

    def condition_form(self, row: StepRow, condition_id: str) -> ConditionForm | None:
        """Return the form for the condition of an outgoing flow or of the step itself, or None if there is none."""
        flow = next(
            (
                flow_row.path
                for flow_row in row.outgoing_paths
                if flow_row.path.id == condition_id and row.step.kind in CONDITIONAL_GATEWAYS
            ),
            None,
        )
        if flow is None and condition_id not in row.step.asks:
            return None
        text = flow.condition if flow is not None else row.step.settings.get(condition_id, "")
        return ConditionForm(
            self.read, text, self.variables.at(row.step.id), flow, [step_row.step for step_row in self.lines]
        )

    def render_condition(
        self,
        row: StepRow,
        condition_id: str,
        form: BoundForm,
        *,
        error_message: str = "",
        conflicts: Sequence[DifferentLine] = (),
    ) -> str:
        """Render the page of one condition."""
        flow_row = next((candidate for candidate in row.outgoing_paths if candidate.path.id == condition_id), None)
        return render_template(
            "processes/condition.html",
            page=self,
            line=row,
            condition_id=condition_id,
            title=_("The path to %(step)s", step=flow_row.target)
            if flow_row is not None
            else _(STEP_CONDITION_LABELS[condition_id]),
            form=form,
            refused=error_message,
            conflicts=conflicts,
        )

    def render_after_failure(self, form_data: Mapping[str, str], *, error_message: str, form: BoundForm | None) -> str:
        """Render the page from which a failed action was submitted, with the user's input."""
        row = next((row for row in self.lines if row.step.id == form_data.get("step")), None)
        if row is None:
            return self.render_list(error_message)
        if form_data.get("condition") and form is not None:
            return self.render_condition(
                row,
                form_data["condition"],
                form,
                error_message=error_message,
                conflicts=self._condition_differences(row, form_data),
            )
        return self.render_step(row, form=form, error_message=error_message, form_data=form_data)

    def _condition_differences(self, row: StepRow, form_data: Mapping[str, str]) -> list[DifferentLine]:
        """Return the differences between a submitted condition and the one now in the draft."""
        condition_id = form_data["condition"]
        variables = self.variables.at(row.step.id)
        flow = next((flow_row.path for flow_row in row.outgoing_paths if flow_row.path.id == condition_id), None)
        texts = (
            form_data.get("written", ""),
            flow.condition if flow is not None else row.step.settings.get(condition_id, ""),
        )
        submitted, stored = (describe_condition(text, variables) if text else "" for text in texts)
        differences = [DifferentLine(_("the condition"), submitted, stored)]
        if flow is not None:
            differences.append(DifferentLine(_("Name"), form_data.get("v:name", ""), flow.name))
        return [difference for difference in differences if difference.mine != difference.theirs]


def step_hash(step: Step) -> str:
    """Return a hash that changes whenever a step or its outgoing flows change."""
    return hashlib.sha256(repr(step).encode()).hexdigest()


def open_steps_page(read: Reading, draft_id: int, file: str, *, validate: bool = True) -> StepsPage:
    """Load a draft's diagram. An unreadable one has no steps, and with `validate` the problems explain why."""
    draft = read.drafts.get(draft_id)
    files = read.drafts.files(draft_id)
    name = requested_diagram_name(files, file)
    try:
        diagram = DiagramSteps(files[name], name)
        steps = diagram.steps()
        lanes = diagram.inner_lanes()
        readable = True
    except DeploymentRejected:
        steps = ()
        lanes = []
        readable = False
    choices = load_picker_choices(read, files, draft.process_id)
    problems = grouped_findings(read, read.deployments.check_proposed(files), files) if validate else []
    variables = known_values_of_draft(read, draft_id)
    rows = build_step_rows(steps, [problem for problem in problems if problem.file == name], choices, variables)
    step_problem_ids = {id(problem) for row in rows for problem in row.problems}
    other_problems = [problem for problem in problems if id(problem) not in step_problem_ids]
    return StepsPage(
        read=read,
        draft=draft,
        file=name,
        diagrams=diagrams_in(files),
        lines=rows,
        problems=other_problems,
        choices=choices,
        variables=variables,
        readable=readable,
        lanes=lanes,
    )
