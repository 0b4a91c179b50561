"""Finds values that a new version needs, but that an instance lacks and no later step supplies.

The preview of a migration to that version shows them as warnings. A promise records what the preview showed, so that
the engine can refuse a migration whose result has changed since.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import partial
from typing import Final, NamedTuple

from flask_babel import gettext as _

from saanphaen.engine import (
    MigrationPromise,
    MigrationVerdict,
    Process,
    StepOutlook,
    compile_expression,
    rename_answers,
    renamed_variables,
)
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.instance_labels import element_names
from saanphaen.web.processes.text.decisions import decisions_in
from saanphaen.web.processes.text.expressions.instance_data import known_values_of_bundle
from saanphaen.workflows.organization.assignees import OFFICE_VARIABLE
from saanphaen.workflows.processes.deploy_rules.lost_results import StepResults, expressions_read, names_read

_DECISION: Final = "called decision"
_COMPARISON: Final = re.compile(r'^[^"]*(?:[<>?]|\.\.)')  # Matches the cells `> 5` and `[1..5]`, but not `"a"`.


class _Use(NamedTuple):
    """A variable that a step reads, with the setting and the expression in which it does so."""

    step: str
    place: str
    text: str
    name: str


class MissingValueCheck:
    """Checks the variables that only the new version reads to choose assignees, paths and due dates."""

    def __init__(self, read: Reading, source: int, target: int) -> None:
        self._process, files = _load_version(read, target)
        old_expressions = {
            (element_id, place, text)
            for element_id, _line, place, text in expressions_read(*_load_version(read, source))
        }
        self._renamed = renamed_variables(
            (read.deployments.process(source), partial(read.deployments.form, source)),
            (self._process, partial(read.deployments.form, target)),
            {step: step for step in self._process.elements},
        )
        supplied = StepResults(self._process, files)
        self._supplied_by_step = supplied.exported_variables
        labels = {
            value.name: value.label for value in known_values_of_bundle(read.deployments.bundle(target)).of_all_steps()
        }
        self._labels = {name: labels.get(name, name) for name in supplied.supplier_by_variable}
        self._labels[OFFICE_VARIABLE] = _("Office that owns the case")
        self._names = element_names(self._process)
        flows = self._process.flows
        self._target = target
        self._uses = [
            _Use(flows[element_id].source if element_id in flows else element_id, place, text, name)
            for element_id, _line, place, text in expressions_read(self._process, files)
            if not place.startswith("output")
            and ((element_id, place, text) not in old_expressions or place == _DECISION)
            for name in sorted(names_read(text) & self._labels.keys())
        ]
        self._tables = {decision.id: decision.table for decision in decisions_in(files) if decision.table}
        self._uses = [use for use in self._uses if use.place != _DECISION or self._tested_cells(use)]

    def describe_missing(self, read: Reading, verdict: MigrationVerdict) -> list[str]:
        """Describe the values that an instance would lack, if it can be migrated."""
        if not (self._uses and verdict.moves):
            return []
        ahead = _reachable_steps(self._process, (place for _step, place in verdict.steps))
        supplied_later = {name for step in ahead for name in self._supplied_by_step[step]}
        variables = read.instances.variables(verdict.instance_id)
        variables = {**variables, **rename_answers(variables, self._renamed)}
        off_route = {change.element_id for change in verdict.changes if change.outlook is StepOutlook.OFF_ROUTE}
        missing = dict.fromkeys(
            (use.step, use.name)
            for use in self._uses
            if use.step in ahead - off_route
            and use.name not in supplied_later
            and variables.get(use.name) is None
            and self._needs_value(read, use, variables, supplied_later)
        )
        return [
            _(
                "“%(step)s” needs “%(name)s”, which this one does not have: it may get stuck there. Leave it in its "
                "version, or give the value by a repair after the move.",
                step=self._names[step],
                name=self._labels[name],
            )
            for step, name in missing
        ]

    def _needs_value(self, read: Reading, use: _Use, variables: Mapping[str, object], supplied_later: set[str]) -> bool:
        """Return whether a step fails without a value. It is tried if the case already has all that it will get."""
        is_table = use.place == _DECISION
        if is_table:
            inputs = {other.name for other in self._uses if (other.step, other.place) == (use.step, use.place)}
            can_try = not self._process.elements[use.step].inputs
        else:
            inputs = names_read(use.text)
            can_try = not use.place.startswith(("input mapping", "script"))  # These may give an empty result.
        if can_try and inputs.isdisjoint(supplied_later):
            return not read.migrations.can_evaluate(self._target, use.step, None if is_table else use.text, variables)
        compiled = compile_expression(use.text)
        cells = self._tested_cells(use) if is_table else []
        if use.name in compiled.tested_for_null or "null" in cells:
            return False
        is_left_empty = use.name in variables  # An empty answer can be tested for equality, but not for its size.
        return not is_left_empty or use.name in compiled.needing_value or any(map(_COMPARISON.search, cells))

    def _tested_cells(self, use: _Use) -> list[str]:
        """Return the cells in which the rules of a step's table test an input."""
        decision = self._process.elements[use.step].decision
        table = self._tables.get(decision.decision_id.text) if decision else None
        if table is None:
            return []
        columns = [index for index, (label, text) in enumerate(table.inputs) if (text or label) == use.text.strip()]
        cells = (cell.strip() for rule in table.rules for index in columns for cell in rule.inputs[index : index + 1])
        return [cell for cell in cells if cell not in ("", "-")]

    def promise(self, verdict: MigrationVerdict) -> MigrationPromise:
        """Return the preview's promise, including the needed values that the case's later steps supply."""
        if not self._uses:
            return verdict.promise
        ahead = _reachable_steps(self._process, (place for _step, place in verdict.steps))
        needed = sorted({use.name for use in self._uses if use.step in ahead})
        sources = {
            name: tuple(sorted(step for step in ahead if name in self._supplied_by_step[step])) for name in needed
        }
        return replace(verdict.promise, variables={name: steps for name, steps in sources.items() if steps})


def _load_version(read: Reading, definition_id: int) -> tuple[Process, dict[str, bytes]]:
    files = read.deployments.bundle(definition_id).files
    return read.deployments.process(definition_id), {name: file.content for name, file in files.items()}


def _reachable_steps(process: Process, places: Iterable[str]) -> set[str]:
    """Return the steps that an instance can still reach from `places`, including those places."""
    reachable = set[str]()
    # The flag is False for an enclosing sub-process that is only being left, whose contents do not run again.
    pending = [(place, True) for place in places]
    entered = set[str]()
    while pending:
        name, is_entering = pending.pop()
        element = process.elements.get(name)
        if element is None or name in (entered if is_entering else reachable):
            continue
        reachable.add(name)
        if is_entering:
            entered.add(name)
            pending += [(inner, True) for inner in process.children.get(name, ())]
        pending += [(process.flows[flow_id].target, True) for flow_id in element.outgoing]
        pending += [*((event, True) for event in element.boundary), (element.scope, False)]
    return reachable
