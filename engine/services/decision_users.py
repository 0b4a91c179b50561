"""Checks changed decisions against the deployed processes that will evaluate them."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Final

from sqlalchemy import func, select

from saanphaen.engine.bpmn.model import Element, Process
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.problems import Problem, Severity
from saanphaen.engine.services.bundles import Files
from saanphaen.engine.services.decision_versions import newest_decision_matches
from saanphaen.engine.services.version_rules import Versions
from saanphaen.engine.store import DefinitionRow
from saanphaen.engine.validation import GateResult, executable_processes, is_decision
from saanphaen.engine.validation.catalogue.structure import DECISION_BREAKS_PROCESS, DECISION_WITHOUT_PROCESS

_DEFINITION: Final = DefinitionRow.__table__.c
_LATEST: Final = select(func.max(_DEFINITION.id)).group_by(_DEFINITION.key).order_by(_DEFINITION.key)

Check = Callable[[Files], tuple[GateResult, Sequence[Problem]]]
"""Validates a set of files, and returns the result with all problems, including stuck paths."""


def find_problems_of_users(
    tx: Transaction, versions: Versions, result: GateResult, files: Files, check: Check
) -> Iterator[Problem]:
    """Yield an error for each process outside `files` that the decisions in `files` would newly break or not reach."""
    tables = {name: content for name, content in files.items() if is_decision(name)}
    hashes = {hashlib.sha256(content).hexdigest() for content in tables.values()}
    changed = {
        key: file for key, file in _files_by_decision(result).items() if not newest_decision_matches(tx, key, hashes)
    }
    drafted = {process.id for definitions in result.definitions for process in executable_processes(definitions)}
    owners = tx.ports.decision_owners
    for key in () if drafted else sorted(changed.keys() & owners.keys()):
        yield DECISION_WITHOUT_PROCESS.problem(element_id=key, file=changed[key], line=None, process=owners[key])
    for definition_id in tx.connection.scalars(_LATEST).all() if changed else ():
        process = versions.process(definition_id)
        callers = _callers_of_latest(process)
        used = sorted(changed.keys() & callers.keys())
        if process.id in drafted or not used:
            continue
        own_files = versions.files(definition_id)
        own_result, before = check(own_files)
        replaced = {file for key, file in _files_by_decision(own_result).items() if key in changed}
        _result, after = check({name: own_files[name] for name in own_files.keys() - replaced} | tables)
        known = {_identity(problem) for problem in (*before, *result.problems)}
        errors = (problem for problem in after if problem.severity is Severity.ERROR)
        if error := next((problem for problem in errors if _identity(problem) not in known), None):
            step = process.elements.get(error.element_id or "", callers[used[0]])
            facts = {"process": process.name or process.id, "name": step.name or step.id}
            yield DECISION_BREAKS_PROCESS.problem(element_id=used[0], file=changed[used[0]], line=None, **facts)


def _files_by_decision(result: GateResult) -> Mapping[str, str]:
    return {decision.id: file.file for file in result.decisions.files.values() for decision in file.own()}


def _callers_of_latest(process: Process) -> dict[str, Element]:
    """Return a step for each decision of which a process always evaluates the latest version."""
    return {
        step.decision.decision_id.text.strip(): step
        for step in process.elements.values()
        if step.decision is not None and step.decision.binding == "latest"
    }


def _identity(problem: Problem) -> tuple[str, str | None, str]:
    return problem.rule, problem.element_id, problem.message
