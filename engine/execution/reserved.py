"""Steps in which somebody decides: which they are, and the variables that only they write."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from engine.bpmn.bypassed_steps import Bypasses
from engine.bpmn.model import Process
from engine.errors import DecidedByOthers
from engine.execution.transaction import Transaction
from engine.ports import Reserved


def expect_free(tx: Transaction, process: Process, names: Mapping[str, object]) -> None:
    """Refuse to write variables that only those write who decide, or that say what they decide on.

    Raises:
        DecidedByOthers: One of them is among these.
    """
    if tx.ports.reserved is not None and (step := writer_of(tx.ports.reserved, process, names)):
        raise DecidedByOthers(element_id=step, names=sorted(names))
    if tx.ports.reserved is not None and (named := subjects_among(tx.ports.reserved, process, names)):
        told = f"Expected variables that are free, but {named[0]} says what others decide on; send the run back."
        raise DecidedByOthers(told, names=named)


def subjects_among(reserved: Reserved, process: Process, names: Mapping[str, object]) -> list[str]:
    """Return those of these variables that say what is decided on."""
    return [name for name in names if name.partition(".")[0] in reserved.subjects(process)]


def stops_of(reserved: Reserved, process: Process, calls: Sequence[str]) -> list[str]:
    """Return the steps past which nobody is led."""
    return list(dict.fromkeys([*reserved.steps(process), *reserved.required(process), *calls]))


def passed_on_the_way(
    reserved: Reserved, process: Process, calls: Sequence[str], way: tuple[str, str], visited: Collection[str]
) -> str | None:
    """Return the step past which a token would be led if it were put from one element to another."""
    ways, required = Bypasses(process), list(dict.fromkeys([*reserved.required(process), *calls]))
    stops = stops_of(reserved, process, calls)
    return ways.passed_by(*way, stops, visited) or ways.gone_around(*way, required, visited)


def kept_anew(reserved: Reserved, process: Process, to: str) -> Iterator[str]:
    """Yield the steps whose decision would be kept without them if a token were put at an element."""
    ways = Bypasses(process)
    for work, deciding in reserved.records(process).items():
        if ways.comes_around(to, work, deciding):
            yield next(iter(deciding))


def writer_of(reserved: Reserved, process: Process, names: Mapping[str, object]) -> str:
    """Return the step that alone writes one of these variables; empty where they are free."""
    roots = {name.partition(".")[0] for name in names}
    return next((step for step, written in reserved.steps(process).items() if not roots.isdisjoint(written)), "")
