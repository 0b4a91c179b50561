"""Finds conditions, roles and due dates that read a name which nothing sets, or name a unit that does not exist."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Final

from saanphaen.engine import Problem, Process, Rule, Severity, expressions_in
from saanphaen.workflows.core.places.geography import NATION, clusters, province_of, regions
from saanphaen.workflows.organization.assignees import UNIT_VARIABLE, has_instances_per_unit
from saanphaen.workflows.processes.deploy_rules.lost_results import StepResults, expressions_read, names_read
from saanphaen.workflows.processes.deploy_rules.playable.supplied_names import has_only_known_names, supplied_names

NAME_NEVER_SET: Final = Rule(
    "name_never_set",
    "Nothing in this process sets `{value}`, so it is always empty in `{place}`.",
    "Choose a value from the list, such as the province or an earlier answer. Keep this name only if another process "
    "or system supplies it.",
    Severity.WARNING,
)
UNIT_UNKNOWN: Final = Rule(
    "unit_unknown",
    "The unit is compared with `{value}` in `{place}`, but no province or cluster has that code.",
    "Choose the province or cluster from the list.",
)
_SETTINGS: Final = frozenset(
    {"condition", "candidate groups", "candidate users", "assignee", "input collection", "due date", "timer"}
    | {"input mapping to recipients"}
)
_TEXT: Final = re.compile(r'"([^"\\]*)"')
_FILTER: Final = re.compile(r"(?<=[^\s(\[,=:])\[[^\[\]]*\]")  # The names in a filter may be fields of the list's items.
_TEXTS: Final = r'"[^"\\]*"(?:\s*,\s*"[^"\\]*")*'
# Finds a whole test: `unit = "a"`, `unit in ["a", "b"]`, `"a" = unit` or `list contains(["a"], unit)`.
_UNIT_TEST: Final = re.compile(
    r"(?:^|\(|\b(?:if|and|or)\s)\s*(?:"
    rf'unit\s*(?:!?=|in)\s*"[^"\\]*"|unit\s+in\s*[\[(]\s*{_TEXTS}\s*[\])]|"[^"\\]*"\s*!?=\s*unit'
    rf"|list contains\(\s*\[\s*{_TEXTS}\s*\]\s*,\s*unit\s*\)"
    r")(?=\s*(?:$|\)|(?:and|or|then)\b))"
)


def unset_names(process: Process, files: Mapping[str, bytes]) -> Iterator[Problem]:
    """Yield a finding for each such name.

    It is an error for a variable that nothing outside can supply either, unless the expression expects it to be null.
    """
    is_closed = has_only_known_names(process, files)
    supplied = supplied_names(process, files)
    results = StepResults(process, files)
    for element_id, setting, text in _expressions(process):
        for name in _unset_in(text, process, results, supplied):
            problem = NAME_NEVER_SET.problem(element_id=element_id, value=name, place=setting)
            is_certain = is_closed and "." not in name and not re.search(rf"{re.escape(name)}\s*=\s*null", text)
            yield replace(problem, severity=Severity.ERROR) if is_certain else problem


def names_never_set(process: Process, files: Mapping[str, bytes]) -> set[str]:
    """Return the names that an expression or a decision table reads, but that nothing in the process sets."""
    supplied = supplied_names(process, files)
    results = StepResults(process, files)
    return {
        name
        for element_id, _line, _setting, text in expressions_read(process, files)
        for name in _unset_in(text, process, results, supplied | results.local_variables.get(element_id, set()))
    }


def _unset_in(text: str, process: Process, results: StepResults, supplied: set[str]) -> Iterator[str]:
    for name in sorted(names_read(_FILTER.sub("[1]", text)) - supplied):
        variable, _dot, member = name.partition(".")
        if not member or (name in _TEXT.sub("", text) and _lacks_member(process, results, variable, member)):
            yield name


def _lacks_member(process: Process, results: StepResults, variable: str, member: str) -> bool:
    """Return whether only output mappings set a variable, and they list its members without this one."""
    writers = [process.elements[step] for step, names in results.exported_variables.items() if variable in names]
    for step in writers:
        outputs = [output for output in step.outputs if output.target.partition(".")[0] == variable]
        if not outputs:
            return False
        for output in outputs:
            source = output.source.text.strip()
            is_listed = source == "null" or (source.startswith("{") and source.endswith("}"))
            may_have_it = not is_listed or re.search(rf'[{{,]\s*"?{re.escape(member)}"?\s*:', source)
            if output.target.split(".")[1:2] == [member] or (output.target == variable and may_have_it):
                return False
    return bool(writers)


def unknown_units(process: Process, files: Mapping[str, bytes]) -> list[Problem]:
    """Report texts that are compared with `unit` but are no code. That is certain if the process runs for each unit."""
    problems = [
        UNIT_UNKNOWN.problem(element_id=element_id, value=code, place=setting)
        for element_id, setting, text in _expressions(process)
        for code in dict.fromkeys(_TEXT.findall(" ".join(_UNIT_TEST.findall(text))))
        if not province_of(code) and code not in {"", NATION, *clusters(), *regions()}
    ]
    if not problems or _redefines_unit(process, files):
        return []
    severity = Severity.ERROR if has_instances_per_unit(process) else Severity.WARNING
    return [replace(problem, severity=severity) for problem in problems]


def _redefines_unit(process: Process, files: Mapping[str, bytes]) -> bool:
    """Return whether `unit` may mean something else, such as an answer with a unit of measurement."""
    return UNIT_VARIABLE in StepResults(process, files).supplier_by_variable or any(
        step.multi_instance and step.multi_instance.input_element == UNIT_VARIABLE for step in process.elements.values()
    )


def _expressions(process: Process) -> Iterator[tuple[str, str, str]]:
    return ((owner.id, setting, text) for owner, setting, text in expressions_in(process) if setting in _SETTINGS)
