"""Validation rules for elements and settings that this engine does not execute.

A `Rule` has a code, a message template, advice on how to fix the problem, and a severity, which is an error by default.
`clause` is the relevant section of the BPMN 2.0.2 standard.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine.problems import Rule, Severity

_WARNING: Final = Severity.WARNING

MULTIPLE_EVENT = Rule(
    "multiple_event",
    "Expected events that can be combined, but `{event}` is not one of several here.",
    "Draw an event of its own for it.",
    clause="10.5.5",
)
EVENT_POSITION = Rule(
    "event_position",
    "The standard has no {event} event as {position}.",
    "Choose another kind of event for this place.",
    clause="10.5.5",
)
SUB_PROCESS_START = Rule(
    "sub_process_start",
    "A sub-process begins with a plain start event, but this one is a {event} start.",
    "Make it a plain start event; wait for the event after it.",
    clause="10.5.2",
)
NOT_EXECUTED = Rule(
    "not_executed",
    "The engine does not execute `{name}` here.",
    "Remove it, or draw what it means with the shapes of the toolbar "
    "(all that is executed: `docs/engine/bpmn-support.md`).",
)
DATA_ASSOCIATION = Rule(
    "data_association",
    "No data can move along `{name}`: it leads to a data store or to nothing, or has several sources.",
    "Connect it to data of this process, or use the input and output mappings of the activity.",
    clause="10.4.2",
)
CORRELATION = Rule(
    "correlation",
    "The engine does not find receivers by `{name}`.",
    "Say on the message what it is about, as an expression that sender and receiver can work out (in the file: "
    "`zeebe:subscription`).",
    clause="8.4.2",
)
RESOURCE_ROLE = Rule(
    "resource_role",
    "The engine cannot tell whom this `{name}` means.",
    "Choose the role that does it (in the file: `zeebe:assignmentDefinition`).",
    clause="10.3.1",
)
LISTENER = Rule(
    "listener",
    "This version of the engine does not call listeners.",
    "Draw the work as a service task, or remove it.",
)
FOREIGN_SCRIPT = Rule(
    "foreign_script",
    "Scripts of a diagram are FEEL, but this one is not: `{value}`.",
    "Write it in FEEL, or make it the work of a service task.",
    clause="10.3.3",
)
FOREIGN_EXTENSION = Rule(
    "foreign_extension",
    "`{name}` is an instruction to another engine ({namespace}), which this one does not follow.",
    "Set it again in the fields beside the diagram (in the file: `zeebe:` elements, as for Camunda 8), or remove it.",
)
FOREIGN_CODE = Rule(
    "foreign_code",
    "`{name}` calls code of another engine: `{value}`.",
    "Choose a type of work that a handler or an external worker does (in the file: `zeebe:taskDefinition`).",
)
UNKNOWN_EXTENSION = Rule(
    "unknown_extension",
    "`{name}` ({namespace}) is kept in the file but means nothing to the engine.",
    "Remove it if it was meant to change what happens.",
    _WARNING,
)
EMBEDDED_FORM = Rule(
    "embedded_form",
    "The form inside the diagram cannot be made a form of the bundle.",
    "Save the form as a .form file in the bundle and choose it as the task's form (in the file: "
    "`zeebe:formDefinition`).",
)
MISPLACED_SETTING = Rule(
    "misplaced_setting",
    "The engine does nothing with `{name}` on this element.",
    "Remove it, or change the type of the element.",
)
