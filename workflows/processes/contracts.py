"""Contracts, which declare the actions that a feature offers to its diagram and the rules for it.

A feature ships a BPMN process, which an office may edit. A case is one instance of that process, and an outcome is the
choice with which a user completes a task, such as approve or return.

A contract is plain data. The deploy rule `declared_steps` checks drafts against it, the editor marks its steps, and the
manual's page on what may be changed is generated from it. Whatever a contract does not require, an office may change.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import cache
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.processes import definitions

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process

ACTION: Final = "saanphaen:action"
"""The attribute with which a user task names its action. A service task names it as its job type."""
APPROVE: Final = "approve"


class Ground(StrEnum):
    """The kind of reason for which part of a diagram may not be changed."""

    LAW = "law"
    MONEY = "money"
    PRIVACY = "privacy"
    SEPARATION = "separation"  # Separation of duties.
    RECORD = "record"  # Later steps, or the record itself, depend on the protected step.


@dataclass(frozen=True, slots=True)
class Reason:
    """Explains a requirement to an administrator, in one sentence of at most 200 characters per language."""

    ground: Ground
    english: str
    thai: str


@dataclass(frozen=True, slots=True)
class Action:
    """Something that a feature does when a step of the diagram opens or is completed."""

    name: str
    step: str  #: The step that has this action in the shipped diagram. Diagrams of older releases have only this ID.
    answers: tuple[str, ...] = ()  #: The form fields that the action reads.
    outcomes: tuple[str, ...] = ()  # The outcomes that the action can record. Empty means any outcome.


@dataclass(frozen=True, slots=True)
class Required:
    """Every case passes the step of `action` before those of `before`, and with `to_finish` before it ends.

    A case may still end early, when somebody refuses it or a boundary event interrupts it.
    """

    action: Action
    reason: Reason
    before: tuple[Action, ...] = ()
    to_finish: bool = False
    approved: bool = False  #: Whether only the outcome `approve` may lead to the steps of `before`.
    when: Sequence[Mapping[str, object]] = ({},)
    """The kinds of cases to which this applies, each as the values of variables that the feature sets."""
    after: Action | None = None
    """If given, this applies each time that a case has passed this step, and not at all to a diagram without it."""
    only_with: str = ""
    """The ID of an element that came in the same release as the step. Older diagrams lack both, and are exempt."""


@dataclass(frozen=True, slots=True)
class NotFollowedBy:
    """No step of `actions` comes after the step of `action`."""

    action: Action
    reason: Reason
    actions: tuple[Action, ...]
    outcomes: tuple[str, ...] = ()  #: If given, this applies only after these outcomes.


@dataclass(frozen=True, slots=True)
class FixedRole:
    """The step of `action` goes to the same position as in the shipped diagram."""

    action: Action
    reason: Reason


Requirement = Required | NotFollowedBy | FixedRole


@dataclass(frozen=True, eq=False)
class Contract:
    """The actions of a shipped process, and the requirements that every version of its diagram must meet."""

    process_id: str
    actions: tuple[Action, ...] = ()
    requirements: tuple[Requirement, ...] = ()
    cases: Sequence[Mapping[str, object]] = ({},)  #: All kinds of cases that `Required.when` can name.
    closed: Reason | None = None  #: Why the process can have no steps at all.

    def action_at(self, process: Process, element_id: str) -> Action | None:
        """Return the action of a step. A step that names none has the action that its ID has in the shipped diagram."""
        element = process.elements.get(element_id)
        if element is not None and ACTION in element.properties:
            return self.named(element.properties[ACTION])
        by_id = next((action for action in self.actions if action.step == element_id), None)
        # A service task is matched by its job type, and by its headers if several actions share that type.
        if by_id is None and element is not None and element.work is not None:
            same_job_type = [action for action in self.actions if action.name == element.work.type.text]
            same_headers = (
                action
                for action in same_job_type
                if (work := self.shipped_step(action).work) and work.headers == element.work.headers
            )
            return next(same_headers, same_job_type[0] if same_job_type else None)
        return by_id

    def named(self, name: str) -> Action | None:
        """Return the action with this name."""
        return next((action for action in self.actions if action.name == name), None)

    def shipped_step(self, action: Action) -> Element:
        """Return the step that has an action in the shipped diagram."""
        return shipped_process(self.process_id).elements[action.step]

    def title(self, action: Action) -> str:
        """Return the Thai name of an action, which is that of its step in the shipped diagram."""
        return " ".join((self.shipped_step(action).name or action.step).split())


def required_after(
    action: Action,
    after: Action,
    reason: Reason,
    *before: Action,
    when: Mapping[str, object] | None = None,
    only_with: str = "",
) -> Required:
    """Require that a case which has passed `after` passes `action` before the steps of `before`, and before it ends."""
    return Required(action, reason, before, to_finish=True, when=(when or {},), after=after, only_with=only_with)


def single_task_contract(process_id: str, action: Action, reason: Reason, *more: Requirement) -> Contract:
    """Return the contract of a process that exists to give somebody one task."""
    return Contract(process_id, (action,), (Required(action, reason, to_finish=True), *more))


@cache
def shipped_process(process_id: str) -> Process:
    """Return the parsed diagram of a shipped process."""
    from saanphaen.engine import DiagramSteps

    file = f"{process_id}.bpmn"
    return DiagramSteps(definitions.bundle(process_id)[file], file).parsed().processes[0]
