"""What the host's rules find in a new version of a process beside the one that is in force."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Protocol

from engine.bpmn.model import Process
from engine.errors import ProcessNotFound
from engine.execution.transaction import Transaction
from engine.ports import WithFiles
from engine.problems import Problem
from engine.services.bundles import Files
from engine.validation import GateResult, executable_processes, forms_inside
from engine.views import ProcessDefinition


class Versions(Protocol):
    """Reads what is deployed."""

    def latest(self, process_id: str) -> ProcessDefinition:
        """Return the newest version of a process."""

    def process(self, definition_id: int) -> Process:
        """Return the diagram of a version."""

    def files(self, definition_id: int) -> Mapping[str, bytes]:
        """Return the files of a version."""


def of_change(
    tx: Transaction, versions: Versions, result: GateResult, deployed: Collection[str], files: Files
) -> Iterator[Problem]:
    """Yield the findings of `Ports.change_rules` and `Ports.version_rules` for files that the gate has read."""
    rules, comparing = tx.ports.change_rules, tx.ports.version_rules
    for definitions in result.definitions if rules or comparing else ():
        for process in executable_processes(definitions):
            newest = versions.latest(process.id).id if process.id in deployed else None
            in_force = versions.process(newest) if newest is not None else None
            for rule in rules:
                yield from rule(tx.session, definitions.file, process, in_force)
            if comparing and newest is not None and in_force is not None:
                both = (process, {**files, **forms_inside([definitions])}), (in_force, versions.files(newest))
                yield from (found for compare in comparing for found in compare(definitions.file, *both))


def apply_proposal_rules(
    tx: Transaction, versions: Versions, result: GateResult, files: Files, problems: list[Problem]
) -> list[Problem]:
    """Return the problems as `Ports.proposal_rules` revise them. The rules only see files that can be deployed."""
    for definitions in result.definitions if result.deployable else ():
        for process in executable_processes(definitions):
            for rule in tx.ports.proposal_rules:
                new = process, {**files, **forms_inside([definitions])}
                problems = rule(problems, definitions.file, new, _current(versions, process.id))
    return problems


def _current(versions: Versions, process_id: str) -> WithFiles | None:
    try:
        newest = versions.latest(process_id).id
    except ProcessNotFound:
        return None
    return versions.process(newest), versions.files(newest)
