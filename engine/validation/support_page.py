"""The whitelist as a page for people: `docs/bpmn-support.md` is what `as_markdown` returns."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from engine.bpmn.model import EventKind, TimerKind
from engine.bpmn.vocabulary import EVENTS
from engine.problems import Rule
from engine.validation.catalogue import GATE_RULES
from engine.validation.timers import TIMED
from engine.validation.unknown_elements import HARMLESS_ATTRIBUTES, HARMLESS_ELEMENTS, HARMLESS_VALUES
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
`saanphaen validate --json` gives each finding its `rule`, `severity`, `element` and `clause` (of BPMN 2.0.2; empty
where this engine or another dialect asks for something).

The gate is a whitelist. Each row below says `executed`, or the code of the rule that refuses it. The page is written
from `engine/validation/whitelist.py`; tests try each row.
"""

_CYCLES = """
A timeCycle is cron, or an ISO 8601 repeating interval in any of its forms: with a duration, with a start and a
duration, with a duration and an end, with a start and an end. Where an event comes once, so does its timeCycle: at its
first moment. Days and months are those of the zone that the start or end names (`…+01:00[Europe/Berlin]`,
`…@Europe/Berlin`), through summer time, else of the engine's.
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
    yield from _table(("element", "gate"), ((k.value, _cell(r)) for k, r in KINDS.items() if k not in EVENTS))
    yield "\n## Events\n"
    yield from _table(
        ("event", *(position.value for position in Position)),
        ((event.value, *(_cell(EVENTS_AT[event, position]) for position in Position)) for event in EventKind),
    )
    yield "\n## Timers\n"
    yield from _table(
        ("position", *(kind.value for kind in TimerKind)),
        ((position.value, *("executed" for _ in TimerKind)) for position in TIMED),
    )
    yield _CYCLES
    yield "\n## Markers\n"
    yield from _table(("marker", "gate"), ((marker.name, _cell(marker.rule)) for marker in MARKERS))
    yield "\n## Data\n"
    yield from _table(("element", "gate"), DATA)
    yield "\n## Read, and without effect on a token\n"
    yield "Elements: " + ", ".join(f"`{name}`" for name in sorted(HARMLESS_ELEMENTS)) + ".\n"
    yield "An `association` means something in one place: from a compensation boundary event to what undoes.\n"
    yield "Attributes: " + ", ".join(f"`{name}`" for name in sorted(HARMLESS_ATTRIBUTES)) + ".\n"
    yield "Attributes with just this value: " + ", ".join(
        f"`{name}` ({' or '.join(sorted(filter(None, values))) or 'empty'})" for name, values in HARMLESS_VALUES.items()
    )
    yield (
        "\nAny other element or attribute of the standard or of `zeebe:` is refused. "
        "For other engines' extensions see [other tools](other-tools.md).\n"
    )
    yield "## What a refusal says\n"
    named = {*KINDS.values(), *EVENTS_AT.values(), *(marker.rule for marker in MARKERS)}
    yield from _table(
        ("rule", "says"),
        (
            (f"`{code}`", rule.message)
            for code, rule in GATE_RULES.items()
            if rule in named or any(f"`{code}`" in gate for _, gate in DATA)
        ),
    )
    yield "\n`saanphaen validate --rules` prints all rules of the gate, each with weight, clause, message and remedy."
    yield ""


def _table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> Iterator[str]:
    yield _row(head)
    yield _row(["---"] * len(head))
    for row in rows:
        yield _row(row)


def _row(cells: Sequence[str]) -> str:
    return f"| {' | '.join(cell.replace('|', chr(92) + '|') for cell in cells)} |"


def _cell(rule: Rule | None) -> str:
    return "executed" if rule is None else f"`{rule.code}`"
