"""Files that may have nothing to do with each other: each is judged by itself, with those that it refers to."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import PurePath
from typing import Final

from engine.bpmn.hardened_xml import NO_XML
from engine.bpmn.limits import Limits
from engine.decisions import DecisionFiles, needed_with, read_decisions
from engine.decisions.rules import NOT_DMN
from engine.ports import DefinitionRule
from engine.validation.bundle import Known, called_by
from engine.validation.checked_file import CheckedFile, check_file, executed_in
from engine.validation.gate import GateResult, Resources, check_together, is_decision, is_resource, read_resources
from engine.validation.messages import sent_by

_DEFAULT_LIMITS: Final = Limits()
_IMPORT: Final = b"import"
_NO_DMN: Final = NO_XML | {NOT_DMN.code}


def validate_each(
    files: Mapping[str, bytes], *, rules: Sequence[DefinitionRule] = (), limits: Limits = _DEFAULT_LIMITS
) -> dict[str, GateResult]:
    """Validate each file separately, together with the files that it references, and return results by file name.

    Called processes, forms, decisions and imports are looked up among the other files, first in the same folder.
    Unrelated files may use the same IDs.
    """
    decisions = {name: data for name, data in files.items() if is_decision(name)}
    found = {name: _decision(name, decisions, limits) for name in decisions}
    plain = {name: data for name, data in files.items() if is_resource(name) and name not in decisions}
    found |= {name: GateResult((), read_resources({name: data}, limits).problems) for name, data in plain.items()}
    read = {name: one for result in found.values() for name, one in result.decisions.files.items()}
    beside = Resources({**plain, **decisions}, read_resources(plain, limits).forms, DecisionFiles(read, ()), ())

    checked = {name: check_file(name, data, limits) for name, data in files.items() if not is_resource(name)}
    executed = executed_in(checked.values())
    sent = frozenset(name for _, process in executed for name in sent_by(process) if name is not None)
    known = Known(called=called_by(process for _, process in executed), messages=sent)
    homes: dict[str, list[str]] = {}
    for file in checked.values():
        for process in file.executed:
            homes.setdefault(process.id, []).append(file.name)
    for name, file in checked.items():
        problems = [*file.problems]
        together = check_together(_with_called(file, checked, homes), beside, known=known, rules=rules)
        problems += (problem for problem in together if problem.file == name)
        found[name] = GateResult(
            definitions=() if file.definitions is None else (file.definitions,),
            problems=tuple(problems),
            unreadable=frozenset({name} if file.definitions is None else ()),
            not_bpmn=frozenset(() if file.is_bpmn else {name}),
        )
    return {name: found[name] for name in files}


def _decision(name: str, decisions: Mapping[str, bytes], limits: Limits) -> GateResult:
    """Judge a decision file with those that it imports."""
    data = decisions[name]
    if len(data) > limits.max_bytes:
        return GateResult((), read_resources({name: data}, limits).problems)
    beside = needed_with(name, decisions, limits) if _IMPORT in data else {name: data}
    read = read_decisions(beside, limits)
    problems = tuple(problem for problem in read.problems if problem.file == name)
    own = {file: found for file, found in read.files.items() if file == name}
    no_dmn = frozenset({name} if any(problem.rule in _NO_DMN for problem in problems) else ())
    return GateResult((), problems, no_dmn, no_dmn, DecisionFiles(own, problems))


def _with_called(
    file: CheckedFile, checked: Mapping[str, CheckedFile], homes: Mapping[str, Sequence[str]]
) -> list[CheckedFile]:
    """Return a file behind those whose processes it calls, directly or not; of several homes the nearest."""
    needed = {file.name: file}
    inside = {process.id for process in file.executed}
    waiting = [file]
    while waiting:
        for process_id in called_by(waiting.pop().executed) - inside:
            if process_id not in homes:
                continue
            near = [name for name in homes[process_id] if PurePath(name).parent == PurePath(file.name).parent]
            called = checked[(near or homes[process_id])[0]]
            needed[called.name] = called
            inside |= {process.id for process in called.executed}
            waiting.append(called)
    return [*(other for other in needed.values() if other is not file), file]
