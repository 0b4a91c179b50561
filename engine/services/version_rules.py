"""Applies the application's rules that compare a new process version with the current one."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Protocol

from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.errors import ProcessNotFound
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.ports import WithFiles
from saanphaen.engine.problems import Problem
from saanphaen.engine.services.bundles import Files
from saanphaen.engine.validation import GateResult, executable_processes, forms_inside
from saanphaen.engine.views import ProcessDefinition


class Versions(Protocol):
    """Reads deployed process versions."""

    def latest(self, process_id: str) -> ProcessDefinition:
        """Return the newest version of a process."""

    def process(self, definition_id: int) -> Process:
        """Return the diagram of a version."""

    def files(self, definition_id: int) -> Mapping[str, bytes]:
        """Return the files of a version."""


def find_change_problems(
    tx: Transaction, versions: Versions, result: GateResult, deployed: Collection[str], files: Files
) -> Iterator[Problem]:
    """Yield the problems that `Ports.change_rules` and `Ports.version_rules` find in validated files."""
    change_rules = tx.ports.change_rules
    version_rules = tx.ports.version_rules
    for definitions in result.definitions if change_rules or version_rules else ():
        for process in executable_processes(definitions):
            current_id = versions.latest(process.id).id if process.id in deployed else None
            current_process = versions.process(current_id) if current_id is not None else None
            for rule in change_rules:
                yield from rule(tx.session, definitions.file, process, current_process)
            if version_rules and current_id is not None and current_process is not None:
                new_version = process, {**files, **forms_inside([definitions])}
                current_version = current_process, versions.files(current_id)
                for compare in version_rules:
                    yield from compare(definitions.file, new_version, current_version)


def apply_proposal_rules(
    tx: Transaction, versions: Versions, result: GateResult, files: Files, problems: list[Problem]
) -> list[Problem]:
    """Return the problems as `Ports.proposal_rules` revise them. The rules only see files that can be deployed."""
    for definitions in result.definitions if result.deployable else ():
        for process in executable_processes(definitions):
            for rule in tx.ports.proposal_rules:
                new_version = process, {**files, **forms_inside([definitions])}
                problems = rule(problems, definitions.file, new_version, _current_version(versions, process.id))
    return problems


def _current_version(versions: Versions, process_id: str) -> WithFiles | None:
    try:
        newest = versions.latest(process_id).id
    except ProcessNotFound:
        return None
    return versions.process(newest), versions.files(newest)
