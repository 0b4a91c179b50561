"""Validates all files of a bundle before deployment, and returns the definitions and every problem.

A bundle is the set of BPMN, DMN, form and text files that are deployed together. `known` lists the processes, forms and
decisions that exist outside the bundle.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import Final

from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.model import Definitions
from saanphaen.engine.bpmn.rules import TOO_LARGE
from saanphaen.engine.callbacks import synchronous
from saanphaen.engine.decisions import NO_DECISIONS, DecisionFiles, read_decisions
from saanphaen.engine.ports import DefinitionRule
from saanphaen.engine.problems import Problem, Severity
from saanphaen.engine.validation.bundle import Known, called_by, check_bundle, check_decisions, read_forms
from saanphaen.engine.validation.catalogue import bundle
from saanphaen.engine.validation.checked_file import CheckedFile, check_file, executable_processes_in
from saanphaen.engine.validation.coverage import Forms, check_coverage
from saanphaen.engine.validation.messages import check_messages
from saanphaen.engine.validation.report import ProblemCollector

_RESOURCE_SUFFIXES: Final = frozenset({".form", ".json", ".dmn", ".txt", ".md", ".html", ".csv", ".po"})
_NOTHING_KNOWN: Final = Known()
_DEFAULT_LIMITS: Final = Limits()


@dataclass(frozen=True, slots=True)
class GateResult:
    """The result of validation. `definitions` holds the parsed BPMN files in the order in which they were given."""

    definitions: tuple[Definitions, ...]
    problems: tuple[Problem, ...]
    unreadable: frozenset[str] = frozenset()  #: The files that are not BPMN XML or exceed the limits.
    not_bpmn: frozenset[str] = frozenset()  #: The subset of `unreadable` that is not BPMN XML.
    decisions: DecisionFiles = NO_DECISIONS

    @property
    def errors(self) -> tuple[Problem, ...]:
        """The problems that block deployment."""
        return tuple(problem for problem in self.problems if problem.severity is Severity.ERROR)

    @property
    def warnings(self) -> tuple[Problem, ...]:
        """The problems that are reported but do not block deployment."""
        return tuple(problem for problem in self.problems if problem.severity is Severity.WARNING)

    @property
    def deployable(self) -> bool:
        """Whether the files have no errors."""
        return not self.errors


@dataclass(frozen=True, slots=True)
class Resources:
    """The files of a bundle that are not BPMN (forms, decisions and texts), parsed once."""

    files: Mapping[str, bytes]
    forms: Forms
    decisions: DecisionFiles
    problems: tuple[Problem, ...]


def validate(
    files: Mapping[str, bytes],
    *,
    rules: Sequence[DefinitionRule] = (),
    limits: Limits = _DEFAULT_LIMITS,
    known: Known = _NOTHING_KNOWN,
) -> GateResult:
    """Validate BPMN, DMN, form and text files as one deployment, and return all problems without raising an error.

    `files` maps file names to content, and the extension determines each file's type. `rules` adds your own checks.
    """
    rules = [synchronous(f"rules[{index}]", rule) for index, rule in enumerate(rules)]
    count_problems = _check_file_count(files, limits)
    if count_problems:
        return GateResult((), tuple(count_problems))
    resources = read_resources(files, limits)
    checked = [check_file(name, data, limits) for name, data in files.items() if not is_resource(name)]
    problems = [*resources.problems, *(problem for file in checked for problem in file.problems)]
    bundle_problems = check_across_files(checked, resources, known=known, rules=rules)
    # An application's rule may report a decision's warning again as an error. Only that report is kept.
    repeated = {problem.summary for problem in bundle_problems}
    problems += [problem for problem in resources.decisions.problems if problem.summary not in repeated]
    problems += bundle_problems
    return GateResult(
        definitions=tuple(file.definitions for file in checked if file.definitions is not None),
        problems=tuple(_truncate_problems(problems, limits)),
        unreadable=frozenset(file.name for file in checked if file.definitions is None),
        not_bpmn=frozenset(file.name for file in checked if not file.is_bpmn),
        decisions=resources.decisions,
    )


def read_resources(files: Mapping[str, bytes], limits: Limits) -> Resources:
    """Parse the forms and decisions of a bundle, and check the size of all its non-BPMN files."""
    resources = {name: data for name, data in files.items() if is_resource(name)}
    within_limit = {name: data for name, data in resources.items() if len(data) <= limits.max_bytes}
    problems = [
        TOO_LARGE.problem(file=name, limit=limits.max_bytes, size=len(data))
        for name, data in resources.items()
        if name not in within_limit
    ]
    forms, form_problems = read_forms(within_limit)
    decisions = read_decisions({name: data for name, data in within_limit.items() if is_decision(name)}, limits)
    return Resources(resources, forms, decisions, (*problems, *form_problems))


def check_across_files(
    checked: Iterable[CheckedFile],
    resources: Resources,
    *,
    rules: Sequence[DefinitionRule],
    known: Known = _NOTHING_KNOWN,
) -> list[Problem]:
    """Check the references between files, and apply the host application's rules."""
    from saanphaen.engine.validation.events import check_uncaught_errors

    checked = tuple(checked)
    executed = executable_processes_in(checked)
    embedded_forms = forms_inside(file.definitions for file in checked if file.definitions is not None)
    forms = {**resources.forms, **read_forms(embedded_forms)[0]}
    problems = [*check_bundle(executed, frozenset(forms), known)]
    problems += check_decisions(executed, resources.decisions, known)
    problems += check_messages(executed, known.messages)
    called = called_by(process for _, process in executed) | known.called
    for definitions, process in executed:
        report = ProblemCollector(definitions.file)
        check_coverage(process, forms, report)
        if process.id not in called:
            check_uncaught_errors(process, report)
        problems += report.problems
    for definitions in (file.definitions for file in checked if file.definitions is not None):
        for rule in rules:
            problems += rule(definitions, {**resources.files, **embedded_forms})
    return problems


def forms_inside(read: Iterable[Definitions]) -> dict[str, bytes]:
    """Return the forms that are embedded in diagrams, as `.form` files for the bundle."""
    return {f"{form_id}.form": text.encode() for definitions in read for form_id, text in definitions.forms.items()}


def is_resource(name: str) -> bool:
    """Return whether a file is a form, decision or text. Every other file must be BPMN."""
    return PurePosixPath(name).suffix.lower() in _RESOURCE_SUFFIXES


def is_decision(name: str) -> bool:
    """Return whether a file is a DMN file."""
    return PurePosixPath(name).suffix.lower() == ".dmn"


def _truncate_problems(problems: list[Problem], limits: Limits) -> list[Problem]:
    """Limit the number of problems, keeping errors first, and add one problem that states the total."""
    if len(problems) <= limits.max_problems:
        return problems
    errors = [problem for problem in problems if problem.severity is Severity.ERROR]
    warnings = [problem for problem in problems if problem.severity is not Severity.ERROR]
    summary_rule = bundle.TOO_MANY_PROBLEMS if errors else bundle.TOO_MANY_WARNINGS
    first_problems = [*errors, *warnings][: limits.max_problems]
    return [*first_problems, summary_rule.problem(limit=limits.max_problems, size=len(problems))]


def _check_file_count(files: Mapping[str, bytes], limits: Limits) -> list[Problem]:
    if not any(is_decision(name) or not is_resource(name) for name in files):
        return [bundle.NO_PROCESS_FILE.problem()]
    if len(files) > limits.max_files:
        return [bundle.TOO_MANY_FILES.problem(limit=limits.max_files, size=len(files))]
    return []
