"""Finds the values for which a test run must ask, because its process or a table reads them and no step sets them.

The application gives its own tables the inputs of their contracts. Any other input is described by the way it is read.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Final

from saanphaen.engine import (
    DecisionGrids,
    DeploymentRejected,
    FeelError,
    Grid,
    Limits,
    Process,
    compile_expression,
    compile_unary_tests,
    expressions_in,
    form_ids,
    written_decisions,
)
from saanphaen.workflows.core.job_types import PLAN_FACTS, PLAN_TOTAL
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes.decision_tables.contracts import Input, contracts_of
from saanphaen.workflows.processes.decision_tables.evaluation import compile_decision_table
from saanphaen.workflows.processes.deploy_rules.lost_results import StepResults
from saanphaen.workflows.processes.deploy_rules.paths import ProcessGraph
from saanphaen.workflows.processes.deploy_rules.playable.supplied_names import names_set_by_steps
from saanphaen.workflows.processes.optional_variables import optional_variables
from saanphaen.workflows.simulation.test_runs.stubs import MESSAGES, SAMPLE_TOTAL

BOOLEAN: Final = "boolean"
_TEXT: Final = re.compile(r'"([^"\\]*)"')
_FILTER: Final = re.compile(r"(?<=[\w\])])\[[^\[\]]*\]")  # In `items[price > 5]`, `price` belongs to the items.


@dataclass(frozen=True, slots=True)
class StartInput:
    """A variable or dotted path that a test run asks for. `kind` is a FEEL type, or empty if it is unknown."""

    name: str
    kind: str = ""
    label: str = ""
    choices: Mapping[object, str] = field(default_factory=dict)  # Labels by value, if no other value is allowed.
    sample: object = None  # Only a value that every real case has gets a sample.
    step: str = ""  # The ID of a step that reads it.

    @property
    def variable(self) -> str:
        """The variable that holds the value."""
        return self.name.partition(".")[0]


def start_inputs(process: Process, files: Mapping[str, bytes], derived: Collection[str]) -> list[StartInput]:
    """Return the inputs of a process, without the `derived` variables, which follow from its unit and cycle."""
    inputs = {start_input.name: start_input for start_input in _contract_inputs(process, files, derived)}
    if any(step.work and step.work.type.text == PLAN_FACTS for step in process.elements.values()):
        inputs[PLAN_TOTAL] = StartInput(PLAN_TOTAL, "number", sample=SAMPLE_TOTAL)
    is_shipped = process.id in SHIPPED
    from_messages = {name for payload in MESSAGES.values() for name in payload} if is_shipped else set()
    setters = _Setters(process, files)
    for use in _uses(process, files):
        if use.variable not in derived and use.variable not in from_messages and not setters.supply(use):
            known = inputs.setdefault(use.name, use)
            inputs[use.name] = replace(known, kind=known.kind or use.kind, label=known.label or use.label)
    containers = {name.rsplit(".", depth)[0] for name in inputs for depth in range(1, name.count(".") + 1)}
    return [
        replace(start_input, sample=False) if is_shipped and start_input.kind == BOOLEAN else start_input
        for name, start_input in inputs.items()
        if name not in containers
    ]


def _contract_inputs(process: Process, files: Mapping[str, bytes], derived: Collection[str]) -> Iterator[StartInput]:
    for key, contract in contracts_of(process.id).items():
        table = compile_decision_table(key, bytes(files.get(f"{key}.dmn", b"")))
        columns = [column.text for column in table.grid.inputs] if table.grid else []
        read = {use.variable for text in columns for use in _uses_in(text)}.union(*table.names_by_rule.values())
        for name, expected in contract.inputs.items():
            if name in read and name not in derived:
                path = f"{contract.subject}.{name}" if contract.subject else name
                yield _described(path, expected, contract.meanings.get(name, {}))


def _described(name: str, expected: Input, meanings: Mapping[str, str]) -> StartInput:
    if expected.numbers:
        codes: dict[object, str] = {int(code): meaning for code, meaning in meanings.items()}
        return StartInput(name, "number", expected.label, codes, expected.typical)
    choices: dict[object, str] = dict(expected.choices.items())
    return StartInput(name, "string" if choices else BOOLEAN, expected.label, choices, expected.typical)


class _Setters:
    """Knows which values the steps of a process set, and when."""

    def __init__(self, process: Process, files: Mapping[str, bytes]) -> None:
        self._results = StepResults(process, files)
        self._names = names_set_by_steps(process, self._results)
        self._optional = optional_variables(process, {form: files[name] for form, name in form_ids(files).items()})
        self._graph = ProcessGraph(process)

    def supply(self, use: StartInput) -> bool:
        """Return whether a step sets a value before it is read, or a real case may lack it until then."""
        if use.variable in self._results.local_variables.get(use.step, ()):
            return True
        steps = [step for step, names in self._results.exported_variables.items() if use.variable in names]
        if not steps or use.variable in self._optional or use.step in steps:
            return use.variable in self._names
        return use.step not in self._graph.reachable(
            {edge for step in steps for edge in self._graph.edges_leaving(step)}
        )


def _uses(process: Process, files: Mapping[str, bytes]) -> Iterator[StartInput]:
    for step in process.elements.values():
        if step.decision is not None:
            yield from (replace(use, step=step.id) for use in _decision_uses(step.decision.decision_id.text, files))
    for owner, setting, text in expressions_in(process):
        step_id = process.flows[owner.id].source if owner.id in process.flows else owner.id
        if not (setting.startswith("output mapping") and _has_unknown_results(process, step_id)):
            yield from (replace(use, step=step_id) for use in _uses_in(text, is_condition="condition" in setting))


def _has_unknown_results(process: Process, step_id: str) -> bool:
    """Return whether a step gets results from outside the diagram, such as those of a worker or a message."""
    step = process.elements.get(step_id)
    return process.id in SHIPPED or step is None or not (step.user_task or step.script or step.decision)


def _decision_uses(decision_id: str, files: Mapping[str, bytes]) -> Iterator[StartInput]:
    """Yield what a decision reads, also through the other decisions of its file that it names."""
    for name, content in files.items():
        written = written_decisions(content, Limits()) if name.lower().endswith(".dmn") else ()
        by_name = {decision.name: decision for decision in written}
        needed = [decision for decision in written if decision.id == decision_id]
        for decision in needed:  # The list grows while it is read.
            with suppress(DeploymentRejected):
                grid = next((grid for grid in DecisionGrids(content, name).grids() if grid.id == decision.id), None)
                for use in _table_uses(grid) if grid else _uses_in(decision.text):
                    if use.variable not in by_name or by_name[use.variable] is decision:
                        yield use
                    elif by_name[use.variable] not in needed:
                        needed.append(by_name[use.variable])


def _table_uses(grid: Grid) -> Iterator[StartInput]:
    for index, column in enumerate(grid.inputs):
        cells = dict.fromkeys(cell for rule in grid.rules for cell in rule.inputs[index : index + 1])
        for use in _uses_in(column.text):
            if use.name == column.text:
                is_list_of_texts = not _TEXT.sub("", column.values).strip(", ")
                choices = {text: text for text in _TEXT.findall(column.values) if is_list_of_texts}
                kinds = (compared.kind for cell in cells for compared in _uses_in(f"value in ({cell})"))
                yield StartInput(use.name, column.type or next(filter(None, kinds), ""), column.label, choices)
            else:
                yield replace(use, kind=use.kind or ("number" if column.type == "number" else ""))
        for cell in cells:
            with suppress(FeelError):
                yield from (StartInput(name) for name in sorted(compile_unary_tests(cell).names - {"?", "cellInput"}))
    results = (*(cell for rule in grid.rules for cell in rule.outputs), *(column.otherwise for column in grid.outputs))
    yield from (use for cell in dict.fromkeys(results) for use in _uses_in(cell))


def _uses_in(text: str, *, is_condition: bool = False) -> Iterator[StartInput]:
    try:
        # Only as a condition does a bare name stand for true or false.
        expression = compile_expression(_FILTER.sub("[1]", text if is_condition else f"[{text}]"))
    except FeelError:  # Validation reports this.
        return
    for use in expression.expectations:
        if use.variable.partition(".")[0] in expression.names:
            yield StartInput(use.variable, "list" if use.is_list else use.kind)
