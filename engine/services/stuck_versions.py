"""Searches drafts and deployed versions for stuck paths, together with the processes that they call.

A stuck path is a sequence of steps after which an instance can never finish. A proposal is a draft that awaits
approval. In this module, a `version` is either the integer ID of a deployed version or the process ID of a draft's
process. A `ProcessSource` is the input of the search: a process with its forms, decision tables and called processes.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Final

from sqlalchemy import func, select

from saanphaen.engine.bpmn.model import CallSettings, Expression, Process
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.cache import Cache
from saanphaen.engine.errors import ProcessNotFound
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.problems import Problem, Severity, StuckProblem
from saanphaen.engine.services.bundles import Bundle, Files, build_bundle, stored_bundle
from saanphaen.engine.services.decision_versions import newest_decision_matches
from saanphaen.engine.services.starting import find_called_version
from saanphaen.engine.store import DefinitionRow
from saanphaen.engine.validation import (
    OPEN_WAYS,
    GateResult,
    called_by,
    executable_processes,
    forms_inside,
    is_decision,
)
from saanphaen.engine.validation.bundle import read_forms
from saanphaen.engine.validation.catalogue import structure
from saanphaen.engine.validation.stuck.findings import StuckFinding, find_stuck_steps, with_path
from saanphaen.engine.validation.stuck.steps import THROWN_EVENT_KINDS, ProcessSource
from saanphaen.engine.validation.stuck.tables import table_expressions

_DEFINITION: Final = DefinitionRow.__table__.c
_LATEST: Final = select(func.max(_DEFINITION.id)).group_by(_DEFINITION.key).order_by(_DEFINITION.key)
_SOURCES: Final[Cache[str, ProcessSource]] = Cache(64)
_MAX_CALL_DEPTH: Final = 8


def blocking_problems(
    tx: Transaction, result: GateResult, files: Files, also_blocking: Collection[str]
) -> list[Problem]:
    """Return a result's problems, with the warnings that the application refuses as errors, and the stuck paths."""
    ports = tx.ports
    blocking_rules = {*ports.need_grounds, *ports.not_approved, *also_blocking}
    problems = [
        replace(problem, severity=Severity.ERROR) if problem.rule in blocking_rules else problem
        for problem in result.problems
    ]
    # An unfinished diagram is refused already, and its stuck paths would only repeat the cause.
    is_unfinished = not result.deployable or any(problem.rule in OPEN_WAYS & blocking_rules for problem in problems)
    if is_unfinished or not ports.refuse_stuck:
        return problems
    files = {**files, **forms_inside(result.definitions)}
    bundles = [
        build_bundle(definitions.file, process, files)
        for definitions in result.definitions
        for process in executable_processes(definitions)
    ]
    stuck_paths = list(StuckVersions(tx, bundles).find_caused_by_draft())
    return [
        *(stuck.problem for stuck in stuck_paths),
        *(problem for problem in problems if not any(_explains(stuck, problem) for stuck in stuck_paths)),
    ]


def _explains(stuck: StuckFinding, warning: Problem) -> bool:
    """Return whether a warning describes the same cause as a stuck path, or a consequence of it."""
    problem = stuck.problem
    if warning.file != problem.file:
        return False
    if problem.rule == structure.CASE_MISSING.code:
        return warning.element_id == problem.element_id and warning.rule in (
            problem.rule,
            structure.DEFAULT_MISSING.code,
        )
    before = {step.element_id for step in problem.path} if problem.rule == structure.CANNOT_END.code else set()
    return warning.rule == problem.rule and warning.element_id in stuck.ahead | before


class StuckVersions:
    """Finds stuck paths as they would be once the `drafted` processes are deployed."""

    def __init__(self, tx: Transaction, drafted: Iterable[Bundle] = ()) -> None:
        self._tx = tx
        self._drafted = {bundle.process.id: bundle for bundle in drafted}
        self._linked: dict[int | str, ProcessSource] = {}

    def find(self, version: int | str) -> Sequence[StuckFinding]:
        """Return the stuck paths of a version, given its definition ID or the ID of a drafted process."""
        return find_stuck_steps(self._linked_source(version, ()))

    def find_caused_by_draft(self) -> Iterator[StuckFinding]:
        """Yield each place where the drafted processes get stuck, or newly make a deployed caller get stuck."""
        called = called_by(bundle.process for bundle in self._drafted.values())
        # A process that the draft calls is judged with the data and the boundary events of its callers.
        roots = [name for name in self._drafted if name not in called]
        linked = walk_from(
            (self._linked_source(name, ()) for name in roots), lambda source: dict(source.calls).values()
        )
        covered = {source.content_hash for source in linked}
        roots += [name for name, bundle in self._drafted.items() if bundle.sha256 not in covered]
        stuck_paths = [stuck for name in roots for stuck in self.find(name)]
        for caller in self._callers():
            if after := self.find(caller):
                before = {stuck.place for stuck in StuckVersions(self._tx).find(caller)}
                stuck_paths += [stuck for stuck in after if stuck.place not in before]
        seen: set[tuple[str, str]] = set()
        for stuck in stuck_paths:
            if stuck.place not in seen and (problem := self._locate_in_draft(stuck)):
                seen.add(stuck.place)
                yield replace(stuck, problem=problem)

    def _locate_in_draft(self, stuck: StuckFinding) -> StuckProblem | None:
        """Attach a problem to the last step of its path that is in the draft."""
        path = stuck.problem.path
        step = next((step for step in reversed(path) if step.process_id in self._drafted), None)
        if step is None:
            return None
        file = self._drafted[step.process_id].file
        last = path[-1]
        if step is last:
            return replace(stuck.problem, file=file)
        problem = structure.STUCK_IN_OTHER_PROCESS.problem(
            element_id=step.element_id, file=file, process=stuck.process_name, name=last.name or last.element_id
        )
        return with_path(problem, path)

    def _callers(self) -> list[int]:
        """Return the current versions that use the results of a drafted process, directly or through others."""
        tx = self._tx
        ids = tx.connection.execute(_LATEST).scalars().all()
        current: dict[int, Process] = {
            definition_id: tx.models.get(tx.connection, definition_id).process for definition_id in ids
        }
        calls = {process.id: _results_used_by(process) for process in current.values()}
        callers = set(walk_from(self._drafted, lambda called: (name for name in calls if called in calls[name])))
        return [
            definition_id for definition_id, process in current.items() if process.id in callers - self._drafted.keys()
        ]

    def _linked_source(self, version: int | str, callers: tuple[int | str, ...]) -> ProcessSource:
        """Return a version's source, linked to the processes it calls. Recursive or too deep calls are omitted."""
        if version not in self._linked:
            source = self._unlinked_source(version)
            callers = (*callers, version)
            calls = []
            for element in source.process.elements.values() if len(callers) < _MAX_CALL_DEPTH else ():
                called = self._called_version(version, element.call) if element.call else None
                if called is not None and called not in callers:
                    calls.append((element.id, self._linked_source(called, callers)))
            self._linked[version] = replace(source, calls=tuple(calls), lost_flows=self._lost_flows(version, source))
        return self._linked[version]

    def _lost_flows(self, version: int | str, source: ProcessSource) -> frozenset[str]:
        """Return the elements that have lost a flow since the previous version, while their other conditions stayed."""
        tx = self._tx
        process = source.process
        current_conditions = {
            name: conditions
            for name, conditions in _conditions(process).items()
            if conditions and None not in conditions
        }
        earlier = select(func.max(_DEFINITION.id)).where(
            _DEFINITION.key == process.id, _DEFINITION.bundle_hash != source.content_hash
        )
        earlier = earlier.where(_DEFINITION.id < version) if isinstance(version, int) else earlier
        previous = tx.connection.execute(earlier).scalar() if current_conditions else None
        previous_conditions = {} if previous is None else _conditions(tx.models.get(tx.connection, previous).process)
        return frozenset(
            name for name, conditions in current_conditions.items() if conditions < previous_conditions.get(name, set())
        )

    def _unlinked_source(self, version: int | str) -> ProcessSource:
        if isinstance(version, str):
            return source_of(self._drafted[version])
        tx = self._tx
        content_hash = tx.models.get(tx.connection, version).definition.bundle_hash
        source = _SOURCES.get_or_load(content_hash, lambda: source_of(stored_bundle(tx, version)))
        # The tables that were deployed with a version may have been replaced since.
        hashes = {file.sha256 for file in stored_bundle(tx, version).files.values()} if source.tables else ()
        return replace(
            source, tables=tuple(table for table in source.tables if newest_decision_matches(tx, table[0], hashes))
        )

    def _called_version(self, caller: int | str, call: CallSettings) -> int | str | None:
        """Return the version that a call activity calls, or None if that is only known at run time."""
        if call.process_id.is_feel:
            return None
        name = call.process_id.text.strip()
        binding = "latest" if isinstance(caller, str) and call.binding == "deployment" else call.binding
        if binding == "latest" and name in self._drafted:
            return name
        call_payload = {
            "process_id": name,
            "binding": binding,
            "version_tag": call.version_tag,
            "version": call.version,
        }
        try:
            return find_called_version(self._tx, caller if isinstance(caller, int) else 0, call_payload)
        except ProcessNotFound:
            return None


def _conditions(process: Process) -> dict[str, set[Expression | None]]:
    return {
        element.id: {process.flows[flow].condition for flow in element.outgoing}
        for element in process.elements.values()
    }


def source_of(bundle: Bundle) -> ProcessSource:
    """Return the input of the search for one process, without the processes that it calls."""
    forms, _problems = read_forms({name: file.content for name, file in bundle.files.items() if file.kind == "form"})
    tables = table_expressions({name: file.content for name, file in bundle.files.items() if is_decision(name)})
    return ProcessSource(bundle.sha256, bundle.process, forms, tables=tuple(tables))


def _results_used_by(process: Process) -> set[str]:
    """Return the called processes whose variables, errors or escalations can affect a process."""
    elements = process.elements.values()
    catches = any(event.kind in THROWN_EVENT_KINDS for element in elements for event in element.events)
    return {
        element.call.process_id.text.strip()
        for element in elements
        if element.call and (catches or element.outputs or element.call.propagate_all_child_variables)
    }
