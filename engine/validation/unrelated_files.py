"""Validates files that may be unrelated, each together with only the files that it refers to."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import PurePath
from typing import Final

from saanphaen.engine.bpmn.hardened_xml import NOT_XML_CODES
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.decisions import DecisionFiles, needed_with, read_decisions
from saanphaen.engine.decisions.rules import NOT_DMN
from saanphaen.engine.ports import DefinitionRule
from saanphaen.engine.validation.bundle import Known, called_by
from saanphaen.engine.validation.checked_file import CheckedFile, check_file, executable_processes_in
from saanphaen.engine.validation.messages import sent_message_names
from saanphaen.engine.validation.validator import (
    GateResult,
    Resources,
    check_across_files,
    is_decision,
    is_resource,
    read_resources,
)

_DEFAULT_LIMITS: Final = Limits()
_IMPORT: Final = b"import"
_NOT_DMN_CODES: Final = NOT_XML_CODES | {NOT_DMN.code}


def validate_each(
    files: Mapping[str, bytes], *, rules: Sequence[DefinitionRule] = (), limits: Limits = _DEFAULT_LIMITS
) -> dict[str, GateResult]:
    """Validate each file separately, together with the files that it references, and return results by file name.

    Called processes, forms, decisions and imports are looked up among the other files, first in the same folder.
    Unrelated files may use the same IDs.
    """
    decisions = {name: data for name, data in files.items() if is_decision(name)}
    results = {name: _validate_decision_file(name, decisions, limits) for name in decisions}
    other_resources = {name: data for name, data in files.items() if is_resource(name) and name not in decisions}
    results |= {
        name: GateResult((), read_resources({name: data}, limits).problems) for name, data in other_resources.items()
    }
    decision_files = {
        name: decision_file for result in results.values() for name, decision_file in result.decisions.files.items()
    }
    resources = Resources(
        {**other_resources, **decisions},
        read_resources(other_resources, limits).forms,
        DecisionFiles(decision_files, ()),
        (),
    )

    checked = {name: check_file(name, data, limits) for name, data in files.items() if not is_resource(name)}
    executed = executable_processes_in(checked.values())
    sent = frozenset(name for _, process in executed for name in sent_message_names(process) if name is not None)
    known = Known(called=called_by(process for _, process in executed), messages=sent)
    files_by_process: dict[str, list[str]] = {}
    for file in checked.values():
        for process in file.executable_processes:
            files_by_process.setdefault(process.id, []).append(file.name)
    for name, file in checked.items():
        problems = [*file.problems]
        bundle_problems = check_across_files(
            _with_called_files(file, checked, files_by_process), resources, known=known, rules=rules
        )
        problems += (problem for problem in bundle_problems if problem.file == name)
        results[name] = GateResult(
            definitions=() if file.definitions is None else (file.definitions,),
            problems=tuple(problems),
            unreadable=frozenset({name} if file.definitions is None else ()),
            not_bpmn=frozenset(() if file.is_bpmn else {name}),
        )
    return {name: results[name] for name in files}


def _validate_decision_file(name: str, decisions: Mapping[str, bytes], limits: Limits) -> GateResult:
    """Validate a decision file together with the files that it imports."""
    data = decisions[name]
    if len(data) > limits.max_bytes:
        return GateResult((), read_resources({name: data}, limits).problems)
    with_imports = needed_with(name, decisions, limits) if _IMPORT in data else {name: data}
    parsed = read_decisions(with_imports, limits)
    problems = tuple(problem for problem in parsed.problems if problem.file == name)
    this_file = {file: decision_file for file, decision_file in parsed.files.items() if file == name}
    unreadable = frozenset({name} if any(problem.rule in _NOT_DMN_CODES for problem in problems) else ())
    return GateResult(
        definitions=(),
        problems=problems,
        unreadable=unreadable,
        not_bpmn=unreadable,
        decisions=DecisionFiles(this_file, problems),
    )


def _with_called_files(
    file: CheckedFile, checked: Mapping[str, CheckedFile], files_by_process: Mapping[str, Sequence[str]]
) -> list[CheckedFile]:
    """Return the files whose processes a file calls, directly or indirectly, followed by the file itself.

    If several files define a process, one in the same folder is preferred.
    """
    needed = {file.name: file}
    included_ids = {process.id for process in file.executable_processes}
    waiting = [file]
    while waiting:
        for process_id in called_by(waiting.pop().executable_processes) - included_ids:
            if process_id not in files_by_process:
                continue
            same_folder = [
                name for name in files_by_process[process_id] if PurePath(name).parent == PurePath(file.name).parent
            ]
            called = checked[(same_folder or files_by_process[process_id])[0]]
            needed[called.name] = called
            included_ids |= {process.id for process in called.executable_processes}
            waiting.append(called)
    return [*(other for other in needed.values() if other is not file), file]
