"""Labels the whole process for `macros/whole_process.html`. Each page adds its own links and marks."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from flask_babel import gettext as _

from saanphaen.engine import Element, ElementKind, Process
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.stages import role_label, stage_label
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.install import CONTRACTS
from saanphaen.workflows.processes.whole_process import Column, ShownStep, derive_whole_process


class Note(NamedTuple):
    """A line on a card. `tone` is that of a status, or empty for plain text."""

    text: str
    tone: str = ""


@dataclass(slots=True)
class StepCard:
    """A step as the reader sees it."""

    step: ShownStep
    name: str
    role: str
    returns_to: Sequence[str]
    url: str = ""
    state: str = ""  # "added", "changed" or "removed" in a draft, and "done", "current" or "late" in a plan
    notes: list[Note] = field(default_factory=list)
    guard: str = ""  # the condition that was set in the step dialog, in words

    @property
    def condition(self) -> str:
        """When the step takes place, if the diagram says so in words."""
        return describe_step_condition(self.step.process, self.step.element)


@dataclass(slots=True)
class StageColumn:
    """A stage as the reader sees it. The single column of a process without stages has no code."""

    code: str
    label: str
    cards: list[StepCard]
    returns_to: Sequence[str]  # stage codes
    is_alongside: bool
    url: str = ""
    state: str = ""  # a `StageState` in a plan
    note: str = ""
    wait_notes: list[Note] = field(default_factory=list)  # about a wait that none of its cards stands for

    @property
    def needs_attention(self) -> bool:
        """Whether a phone shows the stage unfolded."""
        return bool(self.wait_notes) or any(card.state not in ("", "done") for card in self.cards)


@dataclass(frozen=True, slots=True)
class ProcessMap:
    """The columns of a process, with those of the main path first."""

    process: Process
    columns: Sequence[StageColumn]
    has_stages: bool

    @property
    def cards(self) -> list[StepCard]:
        """All cards, column by column."""
        return [card for column in self.columns for card in column.cards]

    @property
    def main_columns(self) -> list[StageColumn]:
        """The stages of the main path."""
        return [column for column in self.columns if not column.is_alongside]

    @property
    def returns(self) -> list[tuple[int, int]]:
        """The source and target of each return between main stages as column numbers, with the shortest first."""
        numbers = {column.code: number for number, column in enumerate(self.main_columns)}
        pairs = (
            (numbers[column.code], numbers[target])
            for column in self.main_columns
            for target in column.returns_to
            if target in numbers
        )
        return sorted(pairs, key=lambda pair: pair[0] - pair[1])


def process_map(read: Reading, process: Process, called: Iterable[Process] = ()) -> ProcessMap:
    """Return the map of a process. A called process is taken from `called`, or else in its newest version."""
    known: Mapping[str, Process] = {other.id: other for other in called}

    def find(process_id: str) -> Process | None:
        if process_id in known:
            return known[process_id]
        newest = read.deployments.find(process_id=process_id, limit=1)
        return read.deployments.process(newest[0].id) if newest else None

    whole = derive_whole_process(process, find, CONTRACTS)
    return ProcessMap(process, [_column(column, process) for column in whole.columns], whole.has_stages)


def describe_step_condition(process: Process, step: Element) -> str:
    """Return the gateway's question and answer for a step that only one conditional branch leads to."""
    if len(step.incoming) != 1:
        return ""
    flow = process.flows[step.incoming[0]]
    if flow.condition is None or not flow.name or flow.source not in process.elements:
        return ""
    names = (process.elements[flow.source].name, flow.name)
    return str(_("Only if: %(condition)s", condition=" → ".join(translated(name) for name in names if name)))


def _column(column: Column, process: Process) -> StageColumn:
    cards = [
        StepCard(step, _name(step.element), _actor(step.element), [_name(target) for target in step.returns_to])
        for step in column.steps
    ]
    if column.stage is None:
        return StageColumn("", translated(process.name) or process.id, cards, (), is_alongside=False)
    stage = column.stage
    return StageColumn(stage.code, stage_label(stage), cards, stage.returns_to, column.is_alongside)


def _name(element: Element) -> str:
    return translated(element.name) or str(_("an unnamed step"))


def _actor(element: Element) -> str:
    if element.kind is ElementKind.CALL_ACTIVITY:
        return str(_("A process of its own"))
    if element.kind is ElementKind.RECEIVE_TASK:
        return str(_("Waits for others"))
    if element.kind in (ElementKind.USER_TASK, ElementKind.MANUAL_TASK):
        return role_label(element)
    return str(_("Automatic"))
