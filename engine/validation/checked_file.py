"""Reads and validates one BPMN file on its own. References to other files are checked with the bundle."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.engine.bpmn.hardened_xml import is_bpmn_beyond_limits
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.model import Definitions, Process
from saanphaen.engine.bpmn.recent_files import read_cached
from saanphaen.engine.bpmn.rules import DANGLING_REFERENCE, UnreadableXml
from saanphaen.engine.problems import Problem
from saanphaen.engine.validation.catalogue import bundle
from saanphaen.engine.validation.catalogue.refused import FOREIGN_CODE, FOREIGN_SCRIPT
from saanphaen.engine.validation.catalogue.settings import (
    CODE_MISSING,
    MESSAGE_MISSING,
    SCRIPT_MISSING,
    SIGNAL_MISSING,
    WORK_MISSING,
)
from saanphaen.engine.validation.catalogue.structure import BOUNDARY_HOST
from saanphaen.engine.validation.compensation import check_compensation
from saanphaen.engine.validation.dead_joins import check_dead_joins
from saanphaen.engine.validation.expressions import check_expressions
from saanphaen.engine.validation.gateways import check_gateways
from saanphaen.engine.validation.links import check_links
from saanphaen.engine.validation.reachability import check_reachability
from saanphaen.engine.validation.report import ProblemCollector

# Maps a rule to another rule that explains it when both are reported for the same element.
_CAUSES: Final = {
    SCRIPT_MISSING.code: FOREIGN_SCRIPT.code,
    WORK_MISSING.code: FOREIGN_CODE.code,
    MESSAGE_MISSING.code: DANGLING_REFERENCE.code,
    SIGNAL_MISSING.code: DANGLING_REFERENCE.code,
    CODE_MISSING.code: DANGLING_REFERENCE.code,
    BOUNDARY_HOST.code: DANGLING_REFERENCE.code,
}


@dataclass(frozen=True, slots=True)
class CheckedFile:
    """A file and its problems. `definitions` is None if the file is not BPMN XML or exceeds the limits."""

    name: str
    problems: tuple[Problem, ...]
    definitions: Definitions | None = None
    executable_processes: tuple[Process, ...] = ()
    is_bpmn: bool = True


def check_file(name: str, data: bytes, limits: Limits) -> CheckedFile:
    """Read a file and run every check that needs no other file."""
    try:
        definitions = read_cached(data, name, limits)
    except UnreadableXml as error:
        return CheckedFile(name, tuple(error.problems), is_bpmn=is_bpmn_beyond_limits(data, error.problems))
    problems = tuple(_without_consequences([*definitions.problems, *_check_processes(definitions)]))
    return CheckedFile(name, problems, definitions, executable_processes(definitions))


def executable_processes(definitions: Definitions) -> tuple[Process, ...]:
    """Return the processes of a file that are marked as executable."""
    return tuple(process for process in definitions.processes if process.executable)


def executable_processes_in(files: Iterable[CheckedFile]) -> list[tuple[Definitions, Process]]:
    """Return the executable processes of the files, each with its file's definitions."""
    return [
        (file.definitions, process)
        for file in files
        if file.definitions is not None
        for process in file.executable_processes
    ]


def _check_processes(definitions: Definitions) -> list[Problem]:
    """Check the executable processes, or all processes if none is executable, to report everything at once."""
    from saanphaen.engine.validation.activities import check_activities
    from saanphaen.engine.validation.events import check_events
    from saanphaen.engine.validation.structure import check_structure
    from saanphaen.engine.validation.unknown_elements import check_unread
    from saanphaen.engine.validation.whitelist import check_whitelist

    report = ProblemCollector(definitions.file)
    executable = executable_processes(definitions)
    checked = executable or definitions.processes
    non_executable_ids = frozenset(process.id for process in definitions.processes) - {
        process.id for process in checked
    }
    if not definitions.processes:
        report.problems.append(bundle.NO_PROCESS.problem(file=definitions.file))
    elif not executable:
        report(bundle.NOT_EXECUTABLE, checked[0])
    if executable:
        for process in definitions.processes:
            if not process.executable:
                report(bundle.POOL_NOT_EXECUTED, process, process=process.id)
    unsupported_ids: set[str] = set()
    for process in checked:
        unsupported_ids |= check_whitelist(process, report)
        check_structure(process, report)
        check_gateways(process, definitions.unread, report)
        check_reachability(process, report)
        check_dead_joins(process, report)
        check_events(process, report)
        check_links(process, report)
        check_compensation(process, report)
        check_activities(process, report)
        check_expressions(process, report)
    report.problems += check_unread(
        definitions.unread,
        definitions.file,
        non_executable_ids=non_executable_ids,
        unsupported_ids=frozenset(unsupported_ids),
    )
    return report.problems


def _without_consequences(problems: Sequence[Problem]) -> list[Problem]:
    """Omit "missing setting" problems that result from a foreign setting or a dangling reference."""
    causes = {(problem.element_id, problem.rule) for problem in problems}
    return [
        problem
        for problem in problems
        if problem.rule not in _CAUSES or (problem.element_id, _CAUSES[problem.rule]) not in causes
    ]
