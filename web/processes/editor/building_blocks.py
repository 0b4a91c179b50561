"""The building blocks that can be inserted into a process.

Each is a BPMN fragment, in which an end event is a placeholder for the step that follows.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cache
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.engine import DiagramSteps, ElementKind, EventKind, Process, with_layout
from saanphaen.workflows.core.job_types import PLAN_FACTS, PLAN_TOTAL
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.assignees import (
    PROCESSES_FOR_BOTH_LEVELS,
    UNIT_VARIABLE,
    has_instances_per_unit,
    unit_kinds_of,
)
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.processes.definitions import building_block_files
from saanphaen.workflows.processes.deploy_rules.lost_results import names_read

# The placeholders are the ID of the first step and the XML of the block's elements.
_FRAGMENT_TEMPLATE: Final = (
    '<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL"'
    ' xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"><bpmn:process id="piece" isExecutable="true">'
    '<bpmn:startEvent id="start" /><bpmn:sequenceFlow id="begin" sourceRef="start" targetRef="{}" />{}'
    "</bpmn:process></bpmn:definitions>"
)


@dataclass(frozen=True, slots=True)
class BuildingBlock:
    """A BPMN fragment and its label in the editor."""

    label: LazyString
    content: bytes
    forms: Mapping[str, bytes] = field(default_factory=dict)  # The form files that the block needs, by name.


def _single_step_block(label: LazyString, step: str, element_xml: str) -> BuildingBlock:
    """Return a building block with one step and its outgoing flow."""
    onward = f'<bpmn:endEvent id="next" /><bpmn:sequenceFlow id="way" sourceRef="{step}" targetRef="next" />'
    return BuildingBlock(label, _FRAGMENT_TEMPLATE.format(step, element_xml + onward).encode())


def _shipped_block(name: str, label: LazyString) -> BuildingBlock:
    """Return a shipped building block, which can run without further settings."""
    diagram, *forms = building_block_files(name).items()
    return BuildingBlock(label, diagram[1], dict(forms))


_SHIPPED_BLOCK_LABELS: Final = {
    "committee-resolution": _l("Resolution of a committee"),
    "consultation-round": _l("Consultation, until every opinion is answered"),
    "statutory-period": _l("Waiting for a statutory period"),
    "collect-inputs": _l("Collecting inputs from several units"),
    "consolidate": _l("Consolidating what was sent"),
    "publication": _l("Signing and publishing"),
}
READY_BLOCKS: Final = {name: _shipped_block(name, label) for name, label in _SHIPPED_BLOCK_LABELS.items()}
"""The blocks that need no further settings, keyed by the value that forms submit."""
STEPS: Final[dict[str, BuildingBlock]] = {
    "task": _single_step_block(
        _l("A task for a person"),
        "task",
        '<bpmn:userTask id="task"><bpmn:extensionElements><zeebe:userTask /></bpmn:extensionElements></bpmn:userTask>',
    ),
    "work": _single_step_block(_l("An automatic step"), "work", '<bpmn:serviceTask id="work" />'),
    "wait": _single_step_block(
        _l("Waiting for a number of days"),
        "wait",
        '<bpmn:intermediateCatchEvent id="wait"><bpmn:timerEventDefinition id="time">'
        "<bpmn:timeDuration>P7D</bpmn:timeDuration></bpmn:timerEventDefinition></bpmn:intermediateCatchEvent>",
    ),
    "choice": _single_step_block(
        _l("A choice between several paths"), "choice", '<bpmn:exclusiveGateway id="choice" />'
    ),
    "decide": _single_step_block(
        _l("A decision table"),
        "decide",
        '<bpmn:businessRuleTask id="decide"><bpmn:extensionElements><zeebe:calledDecision resultVariable="decision" />'
        "</bpmn:extensionElements></bpmn:businessRuleTask>",
    ),
    "together": _single_step_block(
        _l("Parallel paths that join again"),
        "together",
        '<bpmn:parallelGateway id="together" />',
    ),
    "call": _single_step_block(_l("Another process"), "call", '<bpmn:callActivity id="call" />'),
    "part": _single_step_block(
        _l("A sub-process"),
        "part",
        '<bpmn:subProcess id="part"><bpmn:startEvent id="first" /><bpmn:endEvent id="last" />'
        '<bpmn:sequenceFlow id="inside" sourceRef="first" targetRef="last" /></bpmn:subProcess>',
    ),
    "send": _single_step_block(
        _l("Sending a message to another process"),
        "send",
        '<bpmn:intermediateThrowEvent id="send"><bpmn:messageEventDefinition id="sent" />'
        "</bpmn:intermediateThrowEvent>",
    ),
    "receive": _single_step_block(
        _l("Waiting for a message"),
        "receive",
        '<bpmn:intermediateCatchEvent id="receive"><bpmn:messageEventDefinition id="received" />'
        "</bpmn:intermediateCatchEvent>",
    ),
    "end": BuildingBlock(
        _l("The end of a path"), _FRAGMENT_TEMPLATE.format("end", '<bpmn:endEvent id="end" />').encode()
    ),
}
"""The single steps, which the user must configure after inserting them."""
BUILDING_BLOCKS: Final = (
    STEPS | READY_BLOCKS | {"decision": STEPS["decide"]}
)  # Forms may submit either name for a decision.
EVENTS: Final = {
    EventKind.TIMER: _l("After a number of days"),
    EventKind.MESSAGE: _l("When a message arrives"),
}
"""The labels of the boundary events that can be attached to a step."""


def single_steps_for(process_id: str | None) -> dict[str, BuildingBlock]:
    """Return the single steps that the list editor offers in a process. Forms may still submit the others.

    A lone parallel gateway is no working diagram, and the built-in automatic steps need a plan.
    """
    left_out = {"together"} if process_id in SHIPPED else {"together", "work"}
    return {name: block for name, block in STEPS.items() if name not in left_out}


def ready_blocks_for(process: Process | None) -> dict[str, BuildingBlock]:
    """Return the ready-made blocks that can run in a process. Their tasks go to the roles of a province."""
    if process is None:
        return READY_BLOCKS
    if process.id in SHIPPED and not has_instances_per_unit(process):
        return {}
    is_provincial = unit_kinds_of(process)[UNIT_VARIABLE] in {None, UnitKind.PROVINCE}
    if is_provincial and process.id not in PROCESSES_FOR_BOTH_LEVELS:
        return READY_BLOCKS
    return {name: block for name, block in READY_BLOCKS.items() if not block.forms}


def read_total_before(diagram: DiagramSteps, flow_id: str) -> None:
    """Put a step that reads the plan's total before a flow's gateway, if the flow's condition needs one."""
    from saanphaen.workflows.processes.step_edits import PLAN_FACTS_FRAGMENT

    steps = diagram.steps()
    gateways = {
        step.id
        for step in steps
        for flow in step.ways
        if flow.id == flow_id and step.kind is ElementKind.EXCLUSIVE_GATEWAY
        if PLAN_TOTAL in names_read(flow.condition.removeprefix("=") or "true")
    }
    others = (step for step in steps if step.settings.get("work") != PLAN_FACTS)
    if incoming := [flow.id for step in others for flow in step.ways if flow.target in gateways]:
        diagram.insert(PLAN_FACTS_FRAGMENT, incoming[0], joining=incoming[1:])


@cache
def blocks_for_editor() -> dict[str, dict[str, object]]:
    """Return the ready-made blocks for the diagram editor, with a layout and with their forms as text."""
    return {
        name: {
            "xml": with_layout(block.content).decode(),
            "forms": {form: content.decode() for form, content in block.forms.items()},
        }
        for name, block in READY_BLOCKS.items()
    }
