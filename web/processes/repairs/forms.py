"""The form with which a run is put right: what was chosen and typed, and the repair that it says."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from flask_babel import gettext as _
from werkzeug.datastructures import MultiDict

from engine import RepairAct, RepairPlan, RepairStep, TimeChoice, Token
from web.core.forms.repair_fields import LONGEST_REASON, EntryError, TypedRepair, has_words
from web.core.http.double_submit import key_of
from web.processes.repairs.skipped_answers import Unsaid
from workflows.processes.repairs import RepairRequested

TIME: Final = "time:"
GOES_SOMEWHERE: Final = frozenset({RepairAct.MOVE, RepairAct.REPEAT})
ENDS_SOMETHING: Final = GOES_SOMEWHERE | {RepairAct.SKIP, RepairAct.DROP}
_LARGEST_ID: Final = 2**63 - 1


@dataclass(slots=True, kw_only=True)
class TypedRun(TypedRepair):
    """A repair of a run as it was chosen and typed."""

    act: RepairAct | None = None
    tokens: Sequence[str] = ()
    to: str = ""
    incident: int = 0
    times: dict[str, TimeChoice] = field(default_factory=dict)
    usual: TimeChoice | None = None  # for every time that has no choice of its own
    said: Mapping[str, object] = field(default_factory=dict)  # what a skipped step is taken to have said
    basis: str = ""  # the law or rule by which a decision is left out
    leaves_out: bool = False  # somebody decides at the step that is skipped

    @classmethod
    def sent(cls, form: MultiDict[str, str]) -> TypedRun:
        """Return what a form says."""
        typed = cls()
        typed.take(form)
        typed.act = RepairAct(form["act"]) if form.get("act") in set(RepairAct) else None
        typed.entry = typed.entry if typed.act is RepairAct.SET else ""
        typed.tokens = tuple(dict.fromkeys(form.getlist("token")))
        typed.to = form.get("to", "")
        typed.basis = form.get("basis", "").strip()
        if typed.act is RepairAct.LEAVE_OUT:
            typed.act = RepairAct.SKIP
        typed.usual = TimeChoice(form["times"]) if form.get("times") in set(TimeChoice) else None
        typed.incident = min(form.get("incident", 0, type=int), _LARGEST_ID)
        typed.times = {
            name.removeprefix(TIME): TimeChoice(value)
            for name, value in form.items()
            if name.startswith(TIME) and value in set(TimeChoice)
        }
        return typed

    @classmethod
    def again(cls, request: RepairRequested, standing: Iterable[Token]) -> TypedRun:
        """Return what somebody has asked for, to be asked for anew; `standing` are the tokens of today."""
        step = request.plan.steps[0]
        places = {request.places.get(token) for token in step.tokens}
        here = tuple(token.id for token in standing if (token.element_id, *token.items) in places)
        typed = cls(act=step.act, tokens=here, to=step.to, incident=step.incident, reason=request.reason)
        if step.act is RepairAct.LEAVE_OUT:
            typed.act, typed.basis = RepairAct.SKIP, step.basis
        elif step.act is RepairAct.SKIP:
            typed.said = step.variables
        else:
            typed.name = next(iter(step.variables), "")
        return typed

    def look_at(self, standing: Iterable[Token], decided: Collection[str]) -> None:
        """See whether a step is to be skipped at which somebody decides; `decided` are all such steps."""
        chosen = (one.element_id for one in standing if one.id in self.tokens)
        self.leaves_out = self.act is RepairAct.SKIP and any(one in decided for one in chosen)

    def check(self) -> None:
        """Say what is missing, or cannot be read."""
        if self.act is None:
            self.refuse("act", _("Choose an action."))
        if self.act in ENDS_SOMETHING and not self.tokens:
            self.refuse("token", _("Choose the case's current step."))
        if self.act in GOES_SOMEWHERE and not self.to:
            self.refuse("to", _("Choose the step where it continues."))
        if self.act is RepairAct.SKIP and self.name:
            self.check_entry()
        if self.leaves_out and not has_words(self.basis):
            self.refuse("basis", _("Write by which law or rule the case continues without this decision."))
        if self.leaves_out and self.name:
            self.refuse("name", _("Only this step's decision makers can enter its data. Leave this empty."))
        if len(self.basis) > LONGEST_REASON:
            self.refuse("basis", _("The reason is longer than 1,000 characters: shorten it."))
        if self.act is RepairAct.RETRY and not self.incident:
            self.refuse("incident", _("Choose what is to be tried again."))

    def answer(self, asked: Mapping[str, Unsaid]) -> None:
        """Take over what was answered for the chosen steps, `asked` by the ids of those where the run stands."""
        if self.act is not RepairAct.SKIP:
            return
        self.errors += [EntryError(one.html_id, one.message) for unsaid in asked.values() for one in unsaid.form.errors]
        answered = [unsaid.said for unsaid in asked.values() if unsaid.said]
        if len(answered) > 1:
            self.refuse("token", _("You have answered for several steps: skip them one after the other."))
        self.said = next(iter(answered), {})

    def plan(self, instance_id: str, revision: int | None = None) -> RepairPlan:
        """Return the repair; only after `check` has found nothing."""
        assert self.act is not None
        if self.leaves_out:
            left_out = RepairStep(RepairAct.LEAVE_OUT, tuple(self.tokens), basis=self.basis)
            return RepairPlan(instance_id, (left_out,), self.times, revision)
        step = RepairStep(
            self.act,
            tuple(self.tokens) if self.act in ENDS_SOMETHING else (),
            self.to if self.act in GOES_SOMEWHERE else "",
            self._variables(),
            incident=self.incident if self.act is RepairAct.RETRY else 0,
        )
        return RepairPlan(instance_id, (step,), self.times, revision)

    def _variables(self) -> dict[str, object]:
        return {RepairAct.SET: self.changes, RepairAct.SKIP: {**self.said, **self.changes}}.get(
            self.act or RepairAct.END, {}
        )

    def seal(self, instance_id: str) -> str:
        """Return what names the repair whose preview somebody has seen."""
        return key_of(self.plan(instance_id).written())
