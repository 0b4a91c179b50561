"""What can be put into a process: pieces of BPMN, each with an end that stands for what follows it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cache
from typing import Final

from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from engine import EventKind, with_layout
from workflows.processes.definitions import ready_piece

_FILE: Final = (
    '<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL"'
    ' xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"><bpmn:process id="piece" isExecutable="true">'
    '<bpmn:startEvent id="start" /><bpmn:sequenceFlow id="begin" sourceRef="start" targetRef="{}" />{}'
    "</bpmn:process></bpmn:definitions>"
)


@dataclass(frozen=True, slots=True)
class Piece:
    """A piece with the words by which people choose it."""

    label: LazyString
    content: bytes
    forms: Mapping[str, bytes] = field(default_factory=dict)  # files that it brings along, by name


def _step(label: LazyString, step: str, inside: str) -> Piece:
    """Return a piece of one step that leads on."""
    onward = f'<bpmn:endEvent id="next" /><bpmn:sequenceFlow id="way" sourceRef="{step}" targetRef="next" />'
    return Piece(label, _FILE.format(step, inside + onward).encode())


def _ready(name: str, label: LazyString) -> Piece:
    """Return a shipped piece, which runs as it is."""
    diagram, *forms = ready_piece(name).items()
    return Piece(label, diagram[1], dict(forms))


_SHIPPED: Final = {
    "committee-resolution": _l("Resolution of a committee"),
    "consultation-round": _l("Consultation, until every opinion is answered"),
    "statutory-period": _l("Waiting for a statutory period"),
    "collect-inputs": _l("Collecting inputs from several units"),
    "consolidate": _l("Consolidating what was sent"),
    "publication": _l("Signing and publishing"),
}
READY: Final = {name: _ready(name, label) for name, label in _SHIPPED.items()}
"""What can run at once, by the name under which forms send it."""
STEPS: Final[dict[str, Piece]] = {
    "task": _step(
        _l("A task for a person"),
        "task",
        '<bpmn:userTask id="task"><bpmn:extensionElements><zeebe:userTask /></bpmn:extensionElements></bpmn:userTask>',
    ),
    "work": _step(_l("An automatic step"), "work", '<bpmn:serviceTask id="work" />'),
    "wait": _step(
        _l("Waiting for a number of days"),
        "wait",
        '<bpmn:intermediateCatchEvent id="wait"><bpmn:timerEventDefinition id="time">'
        "<bpmn:timeDuration>P7D</bpmn:timeDuration></bpmn:timerEventDefinition></bpmn:intermediateCatchEvent>",
    ),
    "choice": _step(_l("A choice between several paths"), "choice", '<bpmn:exclusiveGateway id="choice" />'),
    "decide": _step(
        _l("A decision table"),
        "decide",
        '<bpmn:businessRuleTask id="decide"><bpmn:extensionElements><zeebe:calledDecision resultVariable="decision" />'
        "</bpmn:extensionElements></bpmn:businessRuleTask>",
    ),
    "together": _step(
        _l("Parallel paths that join again"),
        "together",
        '<bpmn:parallelGateway id="together" />',
    ),
    "call": _step(_l("Another process"), "call", '<bpmn:callActivity id="call" />'),
    "part": _step(
        _l("A sub-process"),
        "part",
        '<bpmn:subProcess id="part"><bpmn:startEvent id="first" /><bpmn:endEvent id="last" />'
        '<bpmn:sequenceFlow id="inside" sourceRef="first" targetRef="last" /></bpmn:subProcess>',
    ),
    "send": _step(
        _l("Sending a message to another process"),
        "send",
        '<bpmn:intermediateThrowEvent id="send"><bpmn:messageEventDefinition id="sent" />'
        "</bpmn:intermediateThrowEvent>",
    ),
    "receive": _step(
        _l("Waiting for a message"),
        "receive",
        '<bpmn:intermediateCatchEvent id="receive"><bpmn:messageEventDefinition id="received" />'
        "</bpmn:intermediateCatchEvent>",
    ),
    "end": Piece(_l("The end of a path"), _FILE.format("end", '<bpmn:endEvent id="end" />').encode()),
}
"""Single steps, of which something has still to be said."""
PIECES: Final = STEPS | READY | {"decision": STEPS["decide"]}  # forms may send it by either name
EVENTS: Final = {
    EventKind.TIMER: _l("After a number of days"),
    EventKind.MESSAGE: _l("When a message arrives"),
}
"""What can happen while a step is under way."""


@cache
def drawn_pieces() -> dict[str, dict[str, object]]:
    """Return the ready pieces as the editor of diagrams takes them: drawn, with their forms as text."""
    return {
        name: {
            "xml": with_layout(piece.content).decode(),
            "forms": {form: content.decode() for form, content in piece.forms.items()},
        }
        for name, piece in READY.items()
    }
