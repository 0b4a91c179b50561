"""Recognises the gateways that the step dialog draws around a step which applies only under a condition."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from saanphaen.engine import Element, ElementKind, Process, SequenceFlow
from saanphaen.workflows.core.job_types import PLAN_FACTS

SPLIT_PREFIX: Final = "only_if"
"""The start of the ID of such a split. Other gateways do not belong to a step, and are not removed with it."""


@dataclass(frozen=True, slots=True)
class Guard:
    """An exclusive split and merge around one step. `facts` reads the plan's total just before the split."""

    facts: Element | None
    split: Element
    merge: Element
    applying_flow: SequenceFlow
    skipping_flow: SequenceFlow

    @property
    def entry(self) -> Element:
        """The element that a case reaches first."""
        return self.facts or self.split

    @property
    def element_ids(self) -> list[str]:
        """The IDs of the guard's own elements, without the step."""
        return [element.id for element in (self.facts, self.split, self.merge) if element is not None]


def guards_of(process: Process) -> dict[str, Guard]:
    """Return the guards that still have their shape, by the ID of their step."""
    splits = (element for element in process.elements.values() if element.id.startswith(SPLIT_PREFIX))
    return {guard.applying_flow.target: guard for split in splits if (guard := _read_guard(process, split))}


def _read_guard(process: Process, split: Element) -> Guard | None:
    applying = [process.flows[flow] for flow in split.outgoing if flow != split.default_flow]
    skipping = process.flows.get(split.default_flow or "")
    if skipping is None or len(applying) != 1 or not {skipping.target, applying[0].target} <= process.elements.keys():
        return None
    merge = process.elements[skipping.target]
    step = process.elements[applying[0].target]
    if {split.kind, merge.kind} != {ElementKind.EXCLUSIVE_GATEWAY} or len(merge.outgoing) != 1:
        return None
    following = (process.elements.get(process.flows[flow].target) for flow in step.outgoing)
    exits = {step.id} | {other.id for other in following if other and other.kind is ElementKind.EXCLUSIVE_GATEWAY}
    merged = {process.flows[flow].source for flow in merge.incoming} - {split.id}
    if not merged or not merged <= exits:
        return None
    previous = process.elements.get(process.flows[split.incoming[0]].source) if len(split.incoming) == 1 else None
    facts = previous if previous and previous.work and previous.work.type.text == PLAN_FACTS else None
    return Guard(facts, split, merge, applying[0], skipping)
