"""The whitelist as a page for people: `docs/bpmn-support.md` is what `as_markdown` returns."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from engine.bpmn.model import EventKind, TimerKind
from engine.bpmn.vocabulary import EVENTS
from engine.problems import Rule
from engine.validation.whitelist import EVENTS_AT, KINDS, MARKERS, Position

_OPENING = """# What of BPMN 2.0 is executed

The deploy gate has one rule for all that a file says.
"""

RULE: Final = (
    (
        "it cannot be run exactly as it is meant, or leaves open what is meant",
        "refuses it, with element, rule and remedy",
        "code of another engine; two handlers of one message",
    ),
    (
        "the standard forbids it, though it has one clear meaning",
        "warns, with the clause, and runs it so",
        "a condition behind a parallel gateway, which asks none",
    ),
    (
        "it says the same to two engines",
        "does as this one is told, and warns where they differ",
        "`camunda:topic` beside `zeebe:taskDefinition`",
    ),
    (
        "it only describes",
        "keeps it and passes over it; warns of broken ids in it",
        "operations, categories, interfaces, correlation in words, choreographies, drawings, performers given no task",
    ),
)
"""What the gate does with what a file says; each of its rules is held against this."""

_ROWS = """
`saanphaen validate --rules` prints all rules, each with weight, clause of BPMN 2.0.2, message and remedy.
The gate is a whitelist: this page is written from `engine/validation/whitelist.py`, and tests try each entry.
"""

_GROUPS: Final = (
    ("Start of a process", (Position.START,)),
    ("Start of a sub-process", (Position.SUB_PROCESS_START,)),
    (
        "Start of an event sub-process, interrupting or not",
        (Position.EVENT_SUB_PROCESS_START, Position.EVENT_SUB_PROCESS_NON_INTERRUPTING),
    ),
    ("Intermediate catch", (Position.CATCH,)),
    ("Intermediate throw", (Position.THROW,)),
    ("End", (Position.END,)),
    ("Boundary, interrupting or not", (Position.BOUNDARY, Position.BOUNDARY_NON_INTERRUPTING)),
)
"""The positions of events; those of one line take the same events."""

_PASSED_OVER = """\
`engine/validation/unknown_elements.py` lists these elements and attributes, some with the only values that they may
have. An `association` means something in one place: from a compensation boundary event to what undoes.

Any other element or attribute of the standard or of `zeebe:` is refused. For other engines' extensions see
[other tools](other-tools.md).
"""

DATA: Final = (
    ("data object, and references to it", "executed: a variable of its process or sub-process, named as the object"),
    ("state of a data object", "read, and without effect on a token"),
    ("property of a process or activity", "executed: a variable, once an association leads to it"),
    ("input/output specification, inputs and outputs of events", "executed: the names that associations lead to"),
    ("data association with a source, a transformation or assignments", "executed: an input or output mapping in FEEL"),
    ("data association that ends in a modeler's placeholder, or has no source", "read, and without effect on a token"),
    (
        "data association with a data store",
        "`data_association`: what a store holds outlives the process, and the standard does not say how it is reached",
    ),
    ("several sources without a transformation", "`data_association`: the standard asks for a transformation (10.4.2)"),
    (
        "inputs and outputs while executing",
        "`not_executed`: the standard leaves to the activity when it reads and writes them",
    ),
    (
        "correlation key of a collaboration, with its properties",
        "executed: what the first message of a run says of them; until then a run takes any",
    ),
    ("correlation subscription of a process", "executed: what is expected of the key's properties"),
    ("loopDataInputRef, inputDataItem, outputDataItem, loopDataOutputRef", "executed: what a multi-instance goes over"),
)
"""What becomes of data; an object without a value is null, and nothing waits for one."""


def as_markdown() -> str:
    """Return the whole page."""
    return "\n".join(_lines())


def _lines() -> Iterator[str]:
    yield _OPENING
    yield from _table(("what a file says", "the gate", "for example"), RULE)
    yield _ROWS
    yield "## Activities and gateways\n"
    yield _verdicts((kind.value, rule) for kind, rule in KINDS.items() if kind not in EVENTS)
    yield "\n## Events\n\nExecuted:\n"
    for name, positions in _GROUPS:
        (executed,) = {tuple(event.value for event in EventKind if EVENTS_AT[event, at] is None) for at in positions}
        yield f"- **{name}**: {', '.join(executed)}"
    refusals = sorted({f"`{rule.code}`" for rule in EVENTS_AT.values() if rule is not None})
    yield f"\nAll others are refused ({', '.join(refusals)})."
    yield f"Every timer takes {', '.join(kind.value for kind in TimerKind)} ([their forms](engine.md#time))."
    yield "\n## Markers\n"
    yield _verdicts((marker.name, marker.rule) for marker in MARKERS)
    yield "\n## Data\n"
    yield from _table(("element", "gate"), DATA)
    yield "\n## Read, and without effect on a token\n"
    yield _PASSED_OVER


def _table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> Iterator[str]:
    yield _row(head)
    yield _row(["---"] * len(head))
    for row in rows:
        yield _row(row)


def _row(cells: Sequence[str]) -> str:
    return f"| {' | '.join(cell.replace('|', chr(92) + '|') for cell in cells)} |"


def _verdicts(entries: Iterable[tuple[str, Rule | None]]) -> str:
    """Name in one paragraph what is executed, and in one for each rule what that refuses."""
    names: dict[str, list[str]] = {}
    for name, rule in entries:
        names.setdefault("Executed" if rule is None else f"Refused by `{rule.code}`", []).append(name)
    return "\n\n".join(f"{verdict}: {'; '.join(each)}." for verdict, each in names.items())
