"""Writes the manual's page on what may be changed in each process: `python -m web.release.what_may_change`."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from web.processes.text.fixed_steps import requirement_words
from web.release.parts import ROOT
from workflows.core.process_ids import PROCESSES_BY_AREA
from workflows.install import CONTRACTS
from workflows.organization.translations.catalogue import SHIPPED
from workflows.processes.contracts import Contract, shipped_process
from workflows.processes.definitions import required_by

if TYPE_CHECKING:
    from engine import Element, Process

PAGE: Final = ROOT / "docs" / "reference" / "what-may-change.md"
_INTRODUCTION: Final = """\
# What may be changed in each process

<!-- `python -m web.release.what_may_change` generates this page. Do not edit it. -->

This page lists what is fixed in each shipped process, and why. You may change everything else: remove a step, insert an
approval, add a condition, reorder steps, or change a role, a form or a due date. The draft must still pass the general
[checks before approval](../processes/process-checks.md).
[Changing a process](../processes/README.md) explains how.

- The editor puts a badge on each fixed step. It refuses a draft that breaks a requirement, and gives the reason.
- To remove, bypass or reassign a step that is *required by law*, the proposal must cite the change in the law.
- A step's *action* is what it does to its record, such as issuing a meeting's notice. A requirement follows the action,
  so you may rename the step or give its action to another task. A step that you add has no action.

The tables list every task for a person, and each other step that has an action or a requirement.
"""


def page() -> str:
    """Return the text of the page."""
    sections = (_section(process_id) for process_ids in PROCESSES_BY_AREA.values() for process_id in process_ids)
    return "\n".join([_INTRODUCTION, *sections])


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
    laws = required_by(process.id)
    for step in process.elements.values():
        action = contract.action_at(process, step.id)
        fixed = [f"**Required by law:** {_english(laws[step.id])}."] if step.id in laws else []
        for requirement in contract.requirements:
            if requirement.action == action:
                what = requirement_words(requirement, lambda other: _english(contract.title(other)))
                fixed.append(f"**{what}** {requirement.reason.english}")
        if step.user_task or action or fixed:
            yield f"| {_name(step)} | {f'`{action.name}`' if action else ''} | {'<br>'.join(fixed) or 'Nothing.'} |"


def _name(step: Element) -> str:
    return _english(step.name or step.id)


def _english(text: str) -> str:
    line = " ".join(text.split())
    return SHIPPED.find(line) or line


if __name__ == "__main__":
    PAGE.write_text(page(), "utf-8")
