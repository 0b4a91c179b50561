"""Generates `docs/engine/bpmn-support.md` from the whitelist of supported BPMN features.

The whitelist maps each feature to the validation rule that rejects it, or to None if the engine executes it.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from saanphaen.engine.bpmn.model import EventKind, TimerKind
from saanphaen.engine.bpmn.vocabulary import EVENTS
from saanphaen.engine.problems import Rule
from saanphaen.engine.validation.catalogue import refused
from saanphaen.engine.validation.whitelist import MARKERS, REJECTION_BY_EVENT_POSITION, REJECTION_BY_KIND, EventPosition

_OPENING = """# BPMN support

This page lists the parts of BPMN 2.0 that the engine does not execute, and then those that it does.
[Execution rules](README.md#bpmn-execution-rules) describes how they behave, and
[Engine concepts](README.md#engine-concepts) introduces the terms.

## What is not supported

The engine executes every kind of task, sub-process, gateway and event of a BPMN process. Validation rejects these
features with the code shown:
"""

_UNSUPPORTED: Final = (
    (
        "A script or expression in any language but FEEL, such as Groovy, JavaScript or Python",
        refused.FOREIGN_SCRIPT,
        "Use [FEEL](feel.md) or a job worker. [Simple JUEL and XPath](other-tools.md#expressions) are translated.",
    ),
    (
        "A call to Java code, or a connector of Camunda 7",
        refused.FOREIGN_CODE,
        "Use a [handler or a job worker](README.md#service-tasks).",
    ),
    (
        "Execution listeners and task listeners",
        refused.LISTENER,
        "Draw a service task, or [listen in your program](embedding.md#connecting-your-application).",
    ),
    (
        "Reading or writing a data store",
        refused.DATA_ASSOCIATION,
        "Let a service task do it. A data store without an association is only a drawing.",
    ),
    (
        "A data association with several sources and no transformation",
        refused.DATA_ASSOCIATION,
        "Add a transformation.",
    ),
    (
        "Inputs and outputs that an activity reads or writes while it runs",
        refused.NOT_EXECUTED,
        "Use input and output mappings.",
    ),
    ("Camunda 8's linked resources, condition filters and agents", refused.NOT_EXECUTED, "Remove them."),
    (
        "An assignment that the engine cannot evaluate, such as a `potentialOwner` written as prose",
        refused.RESOURCE_ROLE,
        "Name users or groups.",
    ),
    (
        "An event where the standard allows none of its type, such as a timer as an end event",
        refused.EVENT_POSITION,
        "See [Events](#events).",
    ),
    (
        "A sub-process whose start event has a trigger",
        refused.SUB_PROCESS_START,
        "Use a plain start event, or an event sub-process.",
    ),
    (
        "A link, or a caught compensation or cancellation, as one of an event's several definitions",
        refused.MULTIPLE_EVENT,
        "Draw a separate event for each.",
    ),
    (
        "Any other extension of another engine that has [no equivalent](other-tools.md)",
        refused.FOREIGN_EXTENSION,
        "Remove it.",
    ),
)
"""Each rejected feature with its rule and what to use instead."""

_VALIDATION = """
Choreographies, conversations and pools without an executable process are accepted, but only as documentation.
The engine calls no web services by itself, so it ignores WSDL interfaces and `##WebService`.

## Validation

The engine validates every diagram before deploying it, so that an unsupported feature cannot fail later in a running
process. Run `saanphaen validate FILE` to check a diagram yourself.
"""

PRINCIPLES: Final = (
    (
        "The diagram is ambiguous, or the engine cannot execute it exactly.",
        "Validation rejects the file and names the element, the rule and a remedy.",
        "A task contains code for another engine, or two events handle the same message.",
    ),
    (
        "The diagram violates the standard but has one clear meaning.",
        "Validation warns and cites the clause. The engine executes that meaning.",
        "A flow that leaves a parallel gateway has a condition, which the gateway ignores.",
    ),
    (
        "The diagram has the same setting for two different engines.",
        "The engine uses its native setting, and validation warns if the two differ.",
        "A task has both `camunda:topic` and `zeebe:taskDefinition`.",
    ),
    (
        "Part of the diagram is only documentation.",
        "The engine keeps that part but ignores it. Validation warns about broken ID references in it.",
        "The file has operations, categories, interfaces, informal correlation, choreographies or unused performers.",
    ),
)
"""The principles that every validation rule follows."""

_WHITELIST_NOTE = """
`saanphaen validate --rules` prints every validation rule with its severity, BPMN 2.0.2 clause, message and remedy.

Validation accepts only the features listed in `engine/validation/whitelist.py`. This page is generated from that list,
and tests deploy and run each entry.
"""

_POSITION_GROUPS: Final = (
    ("Start of a process", (EventPosition.START,)),
    ("Start of a sub-process", (EventPosition.SUB_PROCESS_START,)),
    (
        "Start of an event sub-process",
        (EventPosition.EVENT_SUB_PROCESS_START, EventPosition.EVENT_SUB_PROCESS_NON_INTERRUPTING),
    ),
    ("Intermediate catch", (EventPosition.CATCH,)),
    ("Intermediate throw", (EventPosition.THROW,)),
    ("End", (EventPosition.END,)),
    ("Boundary", (EventPosition.BOUNDARY, EventPosition.BOUNDARY_NON_INTERRUPTING)),
)
"""The event positions by heading. The positions in one group support the same events."""

_IRREGULAR = """\
- A compensation boundary event without a handler compensates nothing (`compensation_handler`).
- An empty ad-hoc sub-process completes immediately (`ad_hoc_empty`).
- An event sub-process with several start events waits for each of them. It runs from the one that fires, and that
  start event decides whether it interrupts (`event_sub_process_start`)."""

_IGNORED_ELEMENTS_NOTE = """\
Some BPMN elements and attributes, such as layout information, are accepted but do not affect execution.
`engine/validation/unknown_elements.py` lists them, in some cases with the only values allowed.

An `association` (a dotted line) affects execution only when it connects a compensation boundary event to the activity
that performs the compensation.

Validation rejects any standard BPMN or `zeebe:` element or attribute that the engine does not know. For the extensions
of other engines, see [other tools](other-tools.md).
"""

DATA: Final = (
    (
        "data object, and references to it",
        "An object with an association or initial value becomes a variable of its process or sub-process, by its name.",
    ),
    ("state of a data object", "The state is accepted but does not affect execution."),
    ("property of a process or activity", "The property becomes a variable if a data association targets it."),
    (
        "input/output specification, inputs and outputs of events",
        "These name the sources and targets of data associations.",
    ),
    (
        "data association with a source, a transformation or assignments",
        "The association becomes an input or output mapping in FEEL.",
    ),
    (
        "data association that ends in a modeler's placeholder, or has no source",
        "The association is accepted but does not affect execution.",
    ),
    (
        "data association with a data store",
        "`data_association` rejects it: a store outlives the process, and the standard does not say how to access it.",
    ),
    (
        "several sources without a transformation",
        "`data_association` rejects such an association, because clause 10.4.2 requires a transformation.",
    ),
    (
        "inputs and outputs while executing",
        "`not_executed` rejects them, because the standard does not define when an activity reads or writes them.",
    ),
    (
        "correlation key of a collaboration, with its properties",
        "An instance's first message sets the key. Until then, the instance accepts messages with any key.",
    ),
    ("correlation subscription of a process", "The subscription computes the expected message key from process data."),
    (
        "loopDataInputRef, inputDataItem, outputDataItem, loopDataOutputRef",
        "These define the input and output lists of a multi-instance activity, and the variables for one item.",
    ),
)
"""How the engine treats each data construct. A data object without a value is null, and no step waits for it."""


def as_markdown() -> str:
    """Return the whole page."""
    return "\n".join(_lines())


def _lines() -> Iterator[str]:
    yield _OPENING
    unsupported = ((feature, f"`{rule.code}`", remedy) for feature, rule, remedy in _UNSUPPORTED)
    yield from _table(("Feature", "Code", "Instead"), unsupported)
    yield _VALIDATION
    yield from _table(("Situation", "Result", "Example"), PRINCIPLES)
    yield _WHITELIST_NOTE
    yield "## Activities and gateways\n"
    yield _verdicts((f"`{kind.value}`", rule) for kind, rule in REJECTION_BY_KIND.items() if kind not in EVENTS)
    yield "\n## Events\n\nSupported event types depend on the position. `none` is an event without a trigger.\n"
    for name, positions in _POSITION_GROUPS:
        # The unpacking fails if the positions of one group do not support the same events.
        (executed,) = {
            tuple(event.value for event in EventKind if REJECTION_BY_EVENT_POSITION[event, position] is None)
            for position in positions
        }
        yield f"- **{name}**: {', '.join(executed)}"
    refusals = sorted({f"`{rule.code}`" for rule in REJECTION_BY_EVENT_POSITION.values() if rule is not None})
    yield "\nBoundary events and the start events of event sub-processes can be non-interrupting."
    yield "Error and cancel events always interrupt, however they are drawn (`error_non_interrupting`)."
    yield "\nValidation rejects an event in a position that does not support its type, such as a timer as an end event."
    yield f"The error code is {' or '.join(refusals)}."
    timer_kinds = ", ".join(f"`{kind.value}`" for kind in TimerKind)
    yield f"Every [timer](README.md#timers-and-time-zones) accepts any of {timer_kinds}."
    yield "\n## Markers\n\nMarkers and attributes change how an element runs, for example by repeating it.\n"
    yield _verdicts((marker.name, marker.rule) for marker in MARKERS)
    yield "\n## Data\n\nThe engine maps BPMN data elements to variables. Validation rejects a few, by the rule shown.\n"
    yield from _table(("BPMN construct", "How the engine treats it"), DATA)
    yield "\n## Irregular diagrams that run with a warning\n"
    yield _IRREGULAR
    yield "\n## Elements that do not affect execution\n"
    yield _IGNORED_ELEMENTS_NOTE


def _table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> Iterator[str]:
    yield _row(head)
    yield _row(["---"] * len(head))
    for row in rows:
        yield _row(row)


def _row(cells: Sequence[str]) -> str:
    # chr(92) is a backslash, which escapes a pipe inside a cell.
    return f"| {' | '.join(cell.replace('|', chr(92) + '|') for cell in cells)} |"


def _verdicts(entries: Iterable[tuple[str, Rule | None]]) -> str:
    """List the supported constructs, and for each rule the constructs that it rejects."""
    names: dict[str, list[str]] = {}
    for name, rule in entries:
        verdict = "The engine executes" if rule is None else f"The rule `{rule.code}` rejects"
        names.setdefault(f"{verdict} these BPMN constructs", []).append(name)
    return "\n\n".join("\n- ".join([f"{verdict}:\n", *constructs]) for verdict, constructs in names.items())
