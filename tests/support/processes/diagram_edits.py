"""Generates the five common edits at every step of a shipped diagram, and proposes them as an administrator would."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from unittest.mock import patch

from saanphaen.engine import ChangeRefused, DiagramSteps, ElementKind, Severity
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.processes.contracts import shipped_process
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.declared_steps import DeclaredSteps
from saanphaen.workflows.processes.step_edits import (
    NewStep,
    SelectedStep,
    group_templates_by_level,
    insert_step,
    remove_step,
)
from saanphaen.workflows.processes.step_edits.assignees import candidate_group_for_role
from tests.support.engine.unchecked import deploy_unchecked

REFUSED = Path(__file__).parents[2] / "fixtures" / "refused_edits"
KINDS = ("remove", "approve_before", "approve_after", "skip", "swap", "role")
APPROVAL = "ผู้บริหารให้ความเห็นชอบ"
SKIP_CONDITION = "=exemption = null"  # true in every case, which the editor cannot know
_NOT_STEPS = {ElementKind.START_EVENT, ElementKind.END_EVENT, ElementKind.BOUNDARY_EVENT}
_ROLES = {
    UnitKind.PROVINCE: ("governor", "province_strategy"),
    UnitKind.CLUSTER: ("cluster_head", "cluster_office"),
    UnitKind.NATION: ("central_team", "policy_committee"),
}
_GATEWAY = b"""<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL">
<bpmn:process id="piece" isExecutable="true"><bpmn:startEvent id="start" /><bpmn:endEvent id="next" />
<bpmn:sequenceFlow id="begin" sourceRef="start" targetRef="choice" />
<bpmn:exclusiveGateway id="choice" name="?" default="usual" />
<bpmn:sequenceFlow id="usual" sourceRef="choice" targetRef="next" /></bpmn:process></bpmn:definitions>"""


@dataclass(frozen=True)
class DiagramEdit:
    """One edit at one step. `files` raises `ChangeRefused` if the editor's own command refuses it."""

    process_id: str
    kind: str
    step: str

    def __str__(self):
        return f"{self.process_id}-{self.kind}-{self.step}"

    @property
    def file(self):
        return f"{self.process_id}.bpmn"

    @property
    def neighbour(self):
        """The step that follows this one for approved work, or an empty string if a gateway or an end does."""
        outline = self._outline(self.step)
        flow = _onward(outline)
        return flow.target if flow and _is_step(outline.process.elements[flow.target]) else ""

    @property
    def is_at_user_task(self):
        return shipped_process(self.process_id).elements[self.step].user_task is not None

    @property
    def approver(self):
        """The role to which an inserted approval goes."""
        return self._roles()[0]

    def files(self):
        files = bundle(self.process_id)
        match self.kind:
            case "remove":
                return remove_step(files, self.file, self.step).files
            case "approve_before" | "approve_after":
                place = {self.kind.removeprefix("approve_"): self.step}
                approval = NewStep(APPROVAL, role=self.approver, approval=True, allow_requester=True)
                return insert_step(files, self.file, approval, **place).files
        diagram = DiagramSteps(files[self.file], self.file)
        {"skip": self._skip, "swap": self._swap, "role": self._change_role}[self.kind](diagram)
        return {**files, self.file: diagram.written()}

    def _outline(self, step):
        return _shipped_outline(self.process_id, step)

    def _roles(self):
        levels = group_templates_by_level(self._outline(self.step))
        return next(roles for level, roles in _ROLES.items() if level in levels)

    def _skip(self, diagram):
        outline = self._outline(self.step)
        onward = _onward(outline)
        if onward is None:
            raise ChangeRefused(why="several")
        first, *others = (flow.id for flow in outline.insertion_flows(before=True, approval=False))
        gateway = diagram.insert(_GATEWAY, first, joining=others)
        diagram.decide(diagram.connect(gateway, onward.target), SKIP_CONDITION)

    def _swap(self, diagram):
        first = self._outline(self.step)
        second = self._outline(self.neighbour)
        between = _onward(first)
        behind = _onward(second)
        if behind is None:
            raise ChangeRefused(why="several")
        diagram.redirect([flow.id for flow in first.insertion_flows(before=True, approval=False)], self.neighbour)
        diagram.redirect([behind.id], self.step)
        diagram.redirect([between.id], behind.target)

    def _change_role(self, diagram):
        outline = self._outline(self.step)
        current = outline.step.user_task.candidate_groups.text
        is_head = self._roles()[0] in current or current.strip() in {"signer", "convener"}
        diagram.assign(self.step, "role", candidate_group_for_role(outline, self._roles()[is_head]))


def edits_of(process_id) -> Iterator[DiagramEdit]:
    """Yield every edit at every step. A role needs a user task, and a swap needs a step as its neighbour."""
    process = shipped_process(process_id)
    steps = [element for element in process.elements.values() if _is_step(element)]
    gateways = [element for element in process.elements.values() if element.kind is ElementKind.EVENT_BASED_GATEWAY]
    branches = {process.flows[flow].target for gateway in gateways for flow in gateway.outgoing}
    steps = [step for step in steps if step.id not in branches]  # these events are a part of their gateway
    for step in steps:
        for kind in KINDS:
            edit = DiagramEdit(process_id, kind, step.id)
            if (kind != "role" or step.user_task) and (kind != "swap" or edit.neighbour):
                yield edit
    if not steps:
        yield DiagramEdit(process_id, "approve_after", "start")


def refusals(process_id):
    """Return the codes that are expected to refuse edits of a process, by `kind step`. All other edits must run."""
    lines = (REFUSED / f"{process_id}.txt").read_text("utf-8").splitlines()
    return dict(line.split(": ") for line in lines)


def propose(engine, edit):
    """Deploy an edit if a proposal of it would pass. Otherwise return the codes of the rules that refuse it."""
    try:
        files = edit.files()
    except ChangeRefused as refused:
        return f"editor_{refused.facts['why']}"
    with engine.unit_of_work() as uow:
        errors = [problem for problem in uow.deployments.check_proposed(files) if problem.severity is Severity.ERROR]
        assert all(problem.message and problem.remedy for problem in errors)
        if not errors:
            uow.deployments.deploy(files)
    return " ".join(sorted({problem.rule for problem in errors}))


def deploy_without_contracts(engine, files):
    """Deploy files as a release did that knew no contracts."""
    with patch.object(DeclaredSteps, "__call__", return_value=[]):
        deploy_unchecked(engine, files)


def is_accepted(engine, edit):
    """Propose an edit, and check that it is refused exactly if, and for the reasons that, its process's list says."""
    codes = propose(engine, edit)
    assert codes == refusals(edit.process_id).get(f"{edit.kind} {edit.step}", "")
    return not codes


@lru_cache(maxsize=8)
def _shipped_outline(process_id, step):
    return SelectedStep(bundle(process_id), f"{process_id}.bpmn", step)


def _is_step(element):
    return element.kind not in _NOT_STEPS and not element.kind.endswith("Gateway") and not element.triggered_by_event


def _onward(outline):
    """Return the flow on which approved work leaves a step."""
    if len(outline.step.outgoing) != 1:
        return None
    return outline.insertion_flows(before=False, approval=False)[0]
