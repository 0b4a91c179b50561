"""The form that repairs an instance, and its conversion to a repair plan.

A repair is an administrator's manual change to a running process instance. A token marks a step at which the instance
currently is. Skipping a decision step, where a committee or signer decides, is the separate action `LEAVE_OUT` and
needs a legal basis. The base class holds the reason and the variable to correct, which is either picked from a list
(`entry`) or typed (`name`).
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from flask import request
from flask_babel import gettext as _

from saanphaen.engine import RepairAct, RepairPlan, RepairStep, TimeChoice, Token
from saanphaen.web.core.forms.repair_fields import TypedRepair, has_words
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.processes.repairs.skipped_answers import SkippedStepForm
from saanphaen.workflows.core.database.ids import MAX_ID
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.processes.repairs import RepairRequested

TIME_FIELD_PREFIX: Final = "time:"
ACTIONS_WITH_TARGET: Final = frozenset({RepairAct.MOVE, RepairAct.REPEAT})
ACTIONS_ENDING_STEPS: Final = ACTIONS_WITH_TARGET | {RepairAct.SKIP, RepairAct.DROP}


@dataclass(slots=True, kw_only=True)
class InstanceRepairForm(TypedRepair):
    """The choices and text that an administrator entered to repair an instance."""

    act: RepairAct | None = None
    tokens: Sequence[str] = ()
    # The ID of the step at which the instance continues.
    to: str = ""
    # The ID of the incident to retry.
    incident: int = 0
    # How to handle each step's deadline, by step ID.
    times: dict[str, TimeChoice] = field(default_factory=dict)
    default_time_choice: TimeChoice | None = None  # The default for deadlines that have no choice of their own.
    skipped_answers: Mapping[str, object] = field(default_factory=dict)  # The answers to record for a skipped step.
    basis: str = ""  # The law or rule that allows a decision to be skipped.
    skips_decision: bool = False  # The skipped step is a decision step.

    @classmethod
    def from_submission(cls) -> InstanceRepairForm:
        """Read a submitted form."""
        form = request.form
        repair = cls()
        repair.load_from_request()
        repair.act = RepairAct(form["act"]) if form.get("act") in set(RepairAct) else None
        repair.entry = repair.entry if repair.act is RepairAct.SET else ""
        repair.tokens = tuple(dict.fromkeys(form.getlist("token")))
        repair.to = form.get("to", "")
        repair.basis = form.get("basis", "").strip()
        if repair.act is RepairAct.LEAVE_OUT:
            repair.act = RepairAct.SKIP
        repair.default_time_choice = TimeChoice(form["times"]) if form.get("times") in set(TimeChoice) else None
        repair.incident = min(form.get("incident", 0, type=int), MAX_ID)
        repair.times = {
            name.removeprefix(TIME_FIELD_PREFIX): TimeChoice(value)
            for name, value in form.items()
            if name.startswith(TIME_FIELD_PREFIX) and value in set(TimeChoice)
        }
        return repair

    @classmethod
    def from_request(cls, earlier: RepairRequested, current_tokens: Iterable[Token]) -> InstanceRepairForm:
        """Fill in the form from an earlier request, matching its steps to the instance's current tokens."""
        step = earlier.plan.steps[0]
        places = {earlier.places.get(token) for token in step.tokens}
        token_ids = tuple(token.id for token in current_tokens if (token.element_id, *token.items) in places)
        repair = cls(act=step.act, tokens=token_ids, to=step.to, incident=step.incident, reason=earlier.reason)
        if step.act is RepairAct.LEAVE_OUT:
            repair.act = RepairAct.SKIP
            repair.basis = step.basis
        elif step.act is RepairAct.SKIP:
            repair.skipped_answers = step.variables
        else:
            repair.name = next(iter(step.variables), "")
        return repair

    def detect_skipped_decision(self, current_tokens: Iterable[Token], decision_steps: Collection[str]) -> None:
        """Set `skips_decision` if the repair skips one of the `decision_steps`."""
        chosen_steps = (token.element_id for token in current_tokens if token.id in self.tokens)
        self.skips_decision = self.act is RepairAct.SKIP and any(step in decision_steps for step in chosen_steps)

    def check(self) -> None:
        """Record an error for each missing or invalid input."""
        if self.act is None:
            self.refuse("act", _("Choose an action."))
        if self.act in ACTIONS_ENDING_STEPS and not self.tokens:
            self.refuse("token", _("Choose the case's current step."))
        if self.act in ACTIONS_WITH_TARGET and not self.to:
            self.refuse("to", _("Choose the step where it continues."))
        if self.act is RepairAct.SKIP and self.name:
            self.check_entry()
        if self.skips_decision and not has_words(self.basis):
            self.refuse("basis", _("Write by which law or rule the case continues without this decision."))
        if self.skips_decision and self.name:
            self.refuse("name", _("Only this step's decision makers can enter its data. Leave this empty."))
        if len(self.basis) > MAX_REASON_LENGTH:
            self.refuse("basis", _("The reason is longer than 5,000 characters: shorten it."))
        if self.act is RepairAct.RETRY and not self.incident:
            self.refuse("incident", _("Choose what is to be tried again."))

    def answer(self, step_forms: Mapping[str, SkippedStepForm]) -> None:
        """Copy the answers and errors from the forms of the skipped steps, which are keyed by step ID."""
        if self.act is not RepairAct.SKIP:
            return
        self.errors += [
            FormError(error.html_id, error.message)
            for step_form in step_forms.values()
            for error in step_form.form.errors
        ]
        answered = [step_form.answers for step_form in step_forms.values() if step_form.answers]
        if len(answered) > 1:
            self.refuse("token", _("You have answered for several steps: skip them one after the other."))
        self.skipped_answers = next(iter(answered), {})

    def plan(self, instance_id: str, revision: int | None = None) -> RepairPlan:
        """Return the repair plan. Call this only after `check` has found no errors."""
        assert self.act is not None
        if self.skips_decision:
            left_out = RepairStep(RepairAct.LEAVE_OUT, tuple(self.tokens), basis=self.basis)
            return RepairPlan(instance_id, (left_out,), self.times, revision)
        step = RepairStep(
            self.act,
            tuple(self.tokens) if self.act in ACTIONS_ENDING_STEPS else (),
            self.to if self.act in ACTIONS_WITH_TARGET else "",
            self._variables(),
            incident=self.incident if self.act is RepairAct.RETRY else 0,
        )
        return RepairPlan(instance_id, (step,), self.times, revision)

    def _variables(self) -> dict[str, object]:
        variables_by_action = {RepairAct.SET: self.changes, RepairAct.SKIP: {**self.skipped_answers, **self.changes}}
        return variables_by_action.get(self.act or RepairAct.END, {})

    def preview_key(self, instance_id: str) -> str:
        """Return a key that identifies the repair, to check that it is the one that was previewed."""
        return hashlib.sha256(repr(self.plan(instance_id).written()).encode()).hexdigest()
