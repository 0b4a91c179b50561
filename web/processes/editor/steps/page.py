"""The pages of the list editor: all steps of a draft, and one step with its forms."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import abort, render_template
from flask_babel import gettext as _

from engine import DeploymentRejected, DiagramSteps, Draft, DraftState, Step
from web.core.composition import Reading
from web.core.permissions.installation_scope import serves_one_province
from web.core.task_forms import BoundForm, DifferentLine
from web.core.text.formatting import date_time
from web.processes.editor.building_blocks import EVENTS, READY, STEPS
from web.processes.editor.concurrent_edits import BEGAN, began_with, inputs_of
from web.processes.editor.steps.forms import open_form, submit_form
from web.processes.editor.views import changed_by, chosen_diagram
from web.processes.text.choices import Choices, choices_of
from web.processes.text.diagrams import diagrams_in
from web.processes.text.expressions.condition_form import ConditionForm, condition_words
from web.processes.text.expressions.known_values import KnownValue, KnownValues, known_in
from web.processes.text.expressions.result_roles import results_in
from web.processes.text.findings import ToldProblem
from web.processes.text.fixed_steps import FixedNote, fixed_notes
from web.processes.text.grouped_findings import grouped_findings
from web.processes.text.lanes import lane_choices, lanes_of
from web.processes.text.step_rows import (
    CHOOSING,
    TAKES_TIME,
    WAITING,
    StepLine,
    places_after,
    places_before,
    places_for,
    step_lines,
)
from workflows.organization.assignees import BOTH_LEVELS, PLANNING


@dataclass(frozen=True, slots=True)
class StepsPage:
    """One diagram of a draft, read for the list editor."""

    read: Reading
    draft: Draft
    file: str
    diagrams: Sequence[str]
    lines: Sequence[StepLine]
    problems: Sequence[ToldProblem]  # that stand at no step
    choices: Choices
    known: KnownValues
    readable: bool
    lanes: Sequence[str]  # by name

    @property
    def editable(self) -> bool:
        """Tell whether the draft can be changed."""
        return self.draft.state is DraftState.EDITING

    @property
    def is_for_all(self) -> bool:
        """Tell whether it changes a process by which every unit makes its plan."""
        return self.draft.process_id in PLANNING and not serves_one_province()

    @property
    def is_shared(self) -> bool:
        """Tell whether provinces and clusters share the process."""
        return self.draft.process_id in BOTH_LEVELS

    def fixed(self) -> dict[str, list[FixedNote]]:
        """Return what is fixed about the steps, and why, by step."""
        processes = (bundle.process for bundle in self.read.drafts.bundles(self.draft.id))
        process = next((process for process in processes if process.id == self.draft.process_id), None)
        return fixed_notes(self.read, process) if process else {}

    def line(self, step: str) -> StepLine:
        """Return a step, without an id the first; 404 where there is none."""
        return next((line for line in self.lines if step in ("", line.step.id)), None) or abort(404)

    def seal(self, step: str) -> str:
        """Return by what a form says how it has shown a step."""
        return seal_of(self.line(step).step)

    def faster(self) -> str:
        """Say who has changed the draft meanwhile, and what that means for what was sent."""
        if not self.editable:
            return str(_("This draft is not being edited any more. Nothing was changed."))
        text = _(
            "%(name)s changed this draft, %(at)s. Nothing that you entered is lost: check it and submit again.",
            name=changed_by(self.read, self.draft),
            at=date_time(self.draft.changed_at),
        )
        return str(text)

    def clashed(self) -> str:
        """Say who has changed the same fields meanwhile, and what saving again does."""
        text = _(
            "%(name)s changed the same field, %(at)s. Nothing is saved yet. Both values are shown below. Enter the "
            "one to keep and save again.",
            name=changed_by(self.read, self.draft),
            at=date_time(self.draft.changed_at),
        )
        return str(text)

    def results(self, line: StepLine) -> list[KnownValue]:
        """Return the results of earlier steps by which it can be said who does a step."""
        return results_in(self.known.before(line.step.id))

    def opened(self, line: StepLine) -> BoundForm:
        """Return the form of a step with what the draft says."""
        return open_form(self.read, line.step, self.choices, self.results(line))

    def submitted(self, line: StepLine, typed: Mapping[str, Sequence[str]]) -> BoundForm:
        """Return the form of a step with what was typed."""
        return submit_form(self.read, line.step, self.choices, self.results(line), typed)

    def listed(self, refused: str = "") -> str:
        """Return the list."""
        can_undo = self.editable and self.read.drafts.can_undo(self.draft.id)
        strays = lanes_of(bundle.process for bundle in self.read.drafts.bundles(self.draft.id))["strays"]
        return render_template(
            "processes/steps.html", page=self, fixed=self.fixed(), strays=strays, can_undo=can_undo, refused=refused
        )

    def shown(
        self,
        line: StepLine,
        *,
        form: BoundForm | None = None,
        refused: str = "",
        sent: Mapping[str, str] | None = None,
        lines: Sequence[DifferentLine] = (),
    ) -> str:
        """Return the page of a step; `sent` is what was typed into one of its forms, `lines` what two changed."""
        opened = self.opened(line)
        return render_template(
            "processes/step.html",
            page=self,
            line=line,
            fixed=self.fixed().get(line.step.id, []),
            form=form or opened,
            began=(sent or {}).get(BEGAN) or began_with(inputs_of(opened)),
            lines=lines,
            refused=refused,
            sent=sent or {},
            lanes=lane_choices(self.lanes, self.choices),
            kinds={_("Single steps"): STEPS, _("Ready-made blocks"): READY},
            beside=[*places_after(line), *places_before(line, self.lines)],
            places=places_for(line, self.lines),
            targets=[one for one in self.lines if one.step.scope == line.step.scope and one is not line],
            chooses=line.step.kind in CHOOSING,
            waiting={name: words for name, words in WAITING.items() if name in line.step.asks},
            takes_time=line.step.kind in TAKES_TIME,
            meanwhile=EVENTS,
            events=[one for one in self.lines if one.step.attached_to == line.step.id],
        )

    def condition(self, line: StepLine, place: str) -> ConditionForm | None:
        """Return the form of the condition of a way on, or of one that a step has itself; None where there is none."""
        way = next((one.way for one in line.ways if one.way.id == place and line.step.kind in CHOOSING), None)
        if way is None and place not in line.step.asks:
            return None
        text = way.condition if way is not None else line.step.settings.get(place, "")
        return ConditionForm(self.read, text, self.known.at(line.step.id), way, [one.step for one in self.lines])

    def asked(
        self, line: StepLine, place: str, form: BoundForm, *, refused: str = "", lines: Sequence[DifferentLine] = ()
    ) -> str:
        """Return the page of one condition."""
        way = next((one for one in line.ways if one.way.id == place), None)
        return render_template(
            "processes/condition.html",
            page=self,
            line=line,
            place=place,
            title=_("The path to %(step)s", step=way.target) if way is not None else _(WAITING[place]),
            form=form,
            refused=refused,
            lines=lines,
        )

    def again(self, sent: Mapping[str, str], *, refused: str, form: BoundForm | None) -> str:
        """Return the page from which something came that could not be done, with all that was typed."""
        line = next((line for line in self.lines if line.step.id == sent.get("step")), None)
        if line is None:
            return self.listed(refused)
        if sent.get("condition") and form is not None:
            return self.asked(line, sent["condition"], form, refused=refused, lines=self._conditions(line, sent))
        return self.shown(line, form=form, refused=refused, sent=sent)

    def _conditions(self, line: StepLine, sent: Mapping[str, str]) -> list[DifferentLine]:
        """Return in what a condition that was sent differs from the one that the draft has now."""
        place, known = sent["condition"], self.known.at(line.step.id)
        way = next((one.way for one in line.ways if one.way.id == place), None)
        texts = (sent.get("written", ""), way.condition if way is not None else line.step.settings.get(place, ""))
        mine, theirs = (condition_words(text, known) if text else "" for text in texts)
        found = [DifferentLine(_("the condition"), mine, theirs)]
        if way is not None:
            found.append(DifferentLine(_("Name"), sent.get("v:name", ""), way.name))
        return [one for one in found if one.mine != one.theirs]


def seal_of(step: Step) -> str:
    """Return what stays the same as long as nobody changes a step or the ways on from it."""
    return hashlib.sha256(repr(step).encode()).hexdigest()


def open_page(read: Reading, draft_id: int, file: str, *, checked: bool = True) -> StepsPage:
    """Read a diagram of a draft; one that cannot be read has no steps, and the check, where it is wanted, says why."""
    draft, files = read.drafts.get(draft_id), read.drafts.files(draft_id)
    name = chosen_diagram(files, file)
    try:
        diagram = DiagramSteps(files[name], name)
        steps, lanes, readable = diagram.steps(), diagram.inner_lanes(), True
    except DeploymentRejected:
        steps, lanes, readable = (), [], False
    choices = choices_of(read, files, draft.process_id)
    problems = grouped_findings(read, read.deployments.check_proposed(files), files) if checked else []
    known = known_in(read, draft_id)
    lines = step_lines(steps, [problem for problem in problems if problem.file == name], choices, known)
    told = {id(problem) for line in lines for problem in line.problems}
    rest = [problem for problem in problems if id(problem) not in told]
    return StepsPage(read, draft, name, diagrams_in(files), lines, rest, choices, known, readable=readable, lanes=lanes)
