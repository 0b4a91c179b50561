"""Describes what an office cannot change about the steps of a shipped process, and why.

A shipped process comes with the application. Its `Contract` lists the actions that the application's code relies on,
each performed by one step, and requirements on their presence, order and roles. Other steps are fixed because the law
requires them.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Final, TypedDict

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.install import CONTRACTS
from saanphaen.workflows.processes.contracts import Action, Contract, NotFollowedBy, Reason, Required, Requirement
from saanphaen.workflows.processes.deploy_rules.required_steps import laws_by_step

if TYPE_CHECKING:
    from saanphaen.engine import Process

_MAX_NAMES: Final = 3


class FixedNote(TypedDict):
    """One thing that is fixed about a step, with the reason."""

    what: str
    why: str
    must_stay: bool


class EditorAction(TypedDict):
    """An action as the diagram editor needs it."""

    value: str
    label: str
    step: str  #: The step that has this action if it names none.
    is_task: bool
    notes: list[FixedNote]


class EditorContract(TypedDict):
    """The actions and the legally required steps of a draft's process."""

    process: str
    actions: list[EditorAction]
    laws: dict[str, FixedNote]
    is_shipped: bool


def describe_requirement(requirement: Requirement, title: Callable[[Action], str], *, brief: bool = False) -> str:
    """Describe how a requirement restricts its step. `title` names other steps. `brief` shortens lists."""

    def list_steps(actions: Sequence[Action]) -> str:
        names = [f"“{title(action)}”" for action in actions]
        if brief and len(names) > _MAX_NAMES:
            return str(_("%(step)s and %(count)s other steps", step=names[0], count=len(names) - 1))
        return ", ".join(names)

    match requirement:
        case Required(after=Action() as earlier):
            sentences = [_("Each time that a case passes “%(step)s”, this step must follow.", step=title(earlier))]
            if requirement.before:
                sentences.append(_("It must come before %(steps)s.", steps=list_steps(requirement.before)))
        case Required(before=()):
            sentences = [_("This step must stay, and no path may skip it.")]
        case Required(approved=True):
            sentences = [
                _("This step must stay, and must approve before %(steps)s.", steps=list_steps(requirement.before))
            ]
        case Required():
            sentences = [
                _("This step must stay, and must come before %(steps)s.", steps=list_steps(requirement.before))
            ]
        case NotFollowedBy():
            sentences = [_("These steps cannot come after it: %(steps)s.", steps=list_steps(requirement.actions))]
        case _:
            sentences = [_("Its role cannot be changed.")]
    if isinstance(requirement, Required) and all(requirement.when):
        sentences.append(_("Only the cases that need it must pass it."))
    return " ".join(sentences)


def describe_legal_requirement() -> str:
    """Explain the restriction on a step that the law requires."""
    return str(_("To remove, bypass or reassign it to another role or unit, the proposal must cite the legal change."))


def editor_contract(read: Reading, process_id: str) -> EditorContract:
    """Return the data with which the diagram editor marks the fixed steps of a process."""
    contract = CONTRACTS.get(process_id, Contract(process_id))
    actions = [
        EditorAction(
            value=action.name,
            label=translated(contract.title(action)),
            step=action.step,
            is_task=contract.shipped_step(action).user_task is not None,
            notes=_action_notes(contract, action),
        )
        for action in contract.actions
    ]
    return EditorContract(
        process=process_id, actions=actions, laws=_law_notes(read, process_id), is_shipped=process_id in SHIPPED
    )


def fixed_notes(read: Reading, process: Process) -> dict[str, list[FixedNote]]:
    """Return the notes on the steps of a draft's process, by step. A step that may be changed freely has none."""
    contract = CONTRACTS.get(process.id, Contract(process.id))
    notes = {step: [note] for step, note in _law_notes(read, process.id).items()}
    for step in process.elements:
        action = contract.action_at(process, step)
        if action and (action_notes := _action_notes(contract, action)):
            notes.setdefault(step, []).extend(action_notes)
    return notes


def _action_notes(contract: Contract, action: Action) -> list[FixedNote]:
    return [
        FixedNote(
            what=describe_requirement(requirement, lambda other: translated(contract.title(other)), brief=True),
            why=_localized_reason(requirement.reason),
            must_stay=isinstance(requirement, Required),
        )
        for requirement in contract.requirements
        if requirement.action == action
    ]


def _localized_reason(reason: Reason) -> str:
    return reason.thai if language() == "th" else reason.english


def _law_notes(read: Reading, process_id: str) -> dict[str, FixedNote]:
    """Return a note for each step that the law requires in the version in force."""
    in_force = read.deployments.find(process_id=process_id, limit=1) if process_id else ()
    laws = laws_by_step(read.deployments.process(in_force[0].id)) if in_force else {}
    return {
        step: FixedNote(
            what=_("The law requires this step: %(law)s.", law=translated(law)),
            why=describe_legal_requirement(),
            must_stay=True,
        )
        for step, law in laws.items()
    }
