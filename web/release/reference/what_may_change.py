"""Lists, for the manual, what administrators cannot change in each built-in process, and why.

A process's contract states the actions that every customised version must keep.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from saanphaen.web.processes.text.fixed_steps import describe_requirement
from saanphaen.workflows.core.process_ids import PROCESSES_BY_AREA
from saanphaen.workflows.install import CONTRACTS
from saanphaen.workflows.organization.translations.catalogue import SHIPPED_CATALOGUE
from saanphaen.workflows.processes.contracts import Contract, shipped_process
from saanphaen.workflows.processes.definitions import legally_required_steps

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process


def markdown() -> str:
    """Return a section for each process."""
    sections = (_section(process_id) for process_ids in PROCESSES_BY_AREA.values() for process_id in process_ids)
    return "\n".join(sections)


def _section(process_id: str) -> str:
    process = shipped_process(process_id)
    contract = CONTRACTS.get(process_id, Contract(process_id))
    lines = [f"## {_english(process.name or process_id)}", "", f"The process's ID is `{process_id}`."]
    if contract.closed:
        lines += ["", f"This process can have no steps. {contract.closed.english}"]
    elif rows := list(_rows(contract, process)):
        lines += ["", "| Step | Action | What is fixed, and why |", "| --- | --- | --- |", *rows]
    return "\n".join([*lines, ""])


def _rows(contract: Contract, process: Process) -> Iterator[str]:
    laws = legally_required_steps(process.id)
    for step in process.elements.values():
        action = contract.action_at(process, step.id)
        fixed = [f"**Required by law:** {_english(laws[step.id])}."] if step.id in laws else []
        for requirement in contract.requirements:
            if requirement.action == action:
                description = describe_requirement(requirement, lambda other: _english(contract.title(other)))
                fixed.append(f"**{description}** {requirement.reason.english}")
        if step.user_task or action or fixed:
            yield f"| {_name(step)} | {f'`{action.name}`' if action else ''} | {'<br>'.join(fixed) or 'Nothing.'} |"


def _name(step: Element) -> str:
    return _english(step.name or step.id)


def _english(text: str) -> str:
    line = " ".join(text.split())
    # `SHIPPED_CATALOGUE` holds the built-in English translations of Thai names.
    return SHIPPED_CATALOGUE.find(line) or line
