"""Evaluates a DMN decision after the inputs, decisions and knowledge models that it requires.

Each required element is evaluated once, and all share one limit on evaluation steps. A knowledge model is a reusable
function, and a decision service is a group of decisions that is called like a function.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import cast

from saanphaen.engine.decisions.inputs import convert_to_declared_type
from saanphaen.engine.decisions.model import Decision, DecisionFile, Element, InputData, Knowledge, Service
from saanphaen.engine.decisions.trace import DecisionEvaluationState, Failure, TableRecord, shown
from saanphaen.engine.feel.builtins import BUILTINS
from saanphaen.engine.feel.checked.faults import first_fault
from saanphaen.engine.feel.checked.loops import missing_variable
from saanphaen.engine.feel.environment import Evaluation, HostFunctions, Scope
from saanphaen.engine.feel.errors import LimitReached
from saanphaen.engine.feel.expression import check_size
from saanphaen.engine.feel.signatures import coerce_to_type
from saanphaen.engine.feel.types import SIMPLE_TYPES
from saanphaen.engine.feel.values import Function, Value


@dataclass(frozen=True, slots=True)
class Outcome:
    """The result of `decide`: the value, a trace of the decision tables in evaluation order, and any failures."""

    value: Value
    tables: tuple[TableRecord, ...] = ()
    failures: tuple[Failure, ...] = ()


def decide(
    element: Decision | Service,
    files: Iterable[DecisionFile],
    inputs: Mapping[str, Value],
    *,
    now: dt.datetime,
    zone: dt.tzinfo,
    functions: HostFunctions | None = None,
) -> Outcome:
    """Evaluate a DMN decision or decision service.

    Args:
        element: The decision or decision service, from the result of `read_decisions`.
        files: The parsed DMN files. A name that they define is visible only to decisions that require it. Any other
            name in `inputs` is visible to every decision, because some tools declare no input data.
        inputs: The values by input data name. Inputs of an imported model can be nested under the import's name.
        now: The timezone-aware value of `now()`.
        zone: The time zone for `now()` and `today()`.
        functions: Functions supplied by the application, such as the one for `ADD_WORKING_DAYS`.

    Raises:
        FeelError: An expression exceeds a limit, or an `assert` fails.
    """
    return _decide(element, inputs, DecisionEvaluationState(_undeclared(inputs, files), now, zone, functions))


def decide_checked(
    element: Decision | Service, files: Iterable[DecisionFile], inputs: Mapping[str, Value], checked: Evaluation
) -> tuple[Outcome, Value]:
    """Evaluate a decision for a process, and return FEEL's outcome and the checked value, which may hold faults.

    `checked` has the time, the optional names, and the inputs with a fault for each that an error has produced.

    Raises:
        FeelError: An expression exceeds a limit, or an `assert` fails.
    """
    files = list(files)
    evaluation = DecisionEvaluationState(
        _undeclared(checked.names, files), checked.now, checked.zone, checked.functions
    )
    evaluation.is_checked = True
    evaluation.optional = checked.optional
    evaluation.has_faults = checked.has_faults
    outcome = _decide(element, checked.names, evaluation)
    if not evaluation.has_faults:
        return outcome, outcome.value
    checked.has_faults = True
    plain = decide(element, files, inputs, now=checked.now, zone=checked.zone, functions=checked.functions)
    return plain, outcome.value


def _undeclared(inputs: Mapping[str, Value], files: Iterable[DecisionFile]) -> dict[str, Value]:
    defined = {part.variable for file in files for part in file.elements}
    return {name: value for name, value in inputs.items() if name not in defined}


def _decide(element: Decision | Service, inputs: Mapping[str, Value], evaluation: DecisionEvaluationState) -> Outcome:
    try:
        if isinstance(element, Service):
            arguments = {id(part): _read_input(part, inputs, evaluation) for part in element.parameters}
            value = _evaluate_service(element, arguments, evaluation)
        else:
            value = _Frame(evaluation, inputs, {}).value_of(element)
    except RecursionError as error:
        raise LimitReached("Expected less nesting, but the decision goes too deep") from error
    check_size([value, *evaluation.traced_values()])
    return Outcome(value, tuple(evaluation.tables), tuple(evaluation.failures))


class _Frame:
    """Computes and caches the element values of one evaluation of the decision graph or of a decision service."""

    def __init__(
        self, evaluation: DecisionEvaluationState, inputs: Mapping[str, Value], values: dict[int, Value]
    ) -> None:
        self._evaluation = evaluation
        self._inputs = inputs
        # The values computed so far, by the `id()` of their element.
        self._values = values

    def value_of(self, target: Element) -> Value:
        """Return an element's value, evaluating its requirements first. A stack allows chains of any length."""
        stack: list[Element] = [target]
        while stack:
            element = stack[-1]
            if id(element) in self._values:
                stack.pop()
                continue
            missing = [part.element for part in element.requires if id(part.element) not in self._values]
            if missing and not isinstance(element, InputData | Service):
                stack.extend(missing)
                continue
            self._values[id(element)] = self._evaluate(element)
            stack.pop()
        return self._values[id(target)]

    def _evaluate(self, element: Element) -> Value:
        if isinstance(element, InputData):
            return _read_input(element, self._inputs, self._evaluation)
        if isinstance(element, Service):
            return _as_function(element)
        names = self._requirement_values(element)
        scope = Scope(names, self._evaluation if isinstance(element, Decision) else None, self._evaluation)
        assert isinstance(element, Decision | Knowledge)
        if element.logic is None:
            return None
        logic = element.logic.checked if self._evaluation.is_checked else element.logic.plain
        if isinstance(element, Knowledge):
            function = _typed_function(logic(scope), element)
            # A knowledge model may call itself without declaring a requirement.
            names.setdefault(element.variable, function)
            return function
        return _coerce_result(logic(_with_column_inputs(element, scope, self._evaluation)), element, self._evaluation)

    def _requirement_values(self, element: Element) -> dict[str, Value]:
        names: dict[str, Value] = {}
        for requirement in element.requires:
            value = self._values[id(requirement.element)]
            if requirement.prefix:
                names.setdefault(requirement.prefix, {})[requirement.element.variable] = value
            else:
                names[requirement.element.variable] = value
        for requirement in element.requires:
            if isinstance(requirement.element, Decision) and not requirement.prefix:
                for alias in requirement.element.aliases:
                    names.setdefault(alias, self._alias_value(alias, requirement.element))
        return names

    def _alias_value(self, alias: str, decision: Decision) -> Value:
        """Return the decision's output named `alias`, or its whole value if it has no such output."""
        value = self._values[id(decision)]
        return value[alias] if isinstance(value, dict) and alias in value else value


def _with_column_inputs(decision: Decision, scope: Scope, evaluation: DecisionEvaluationState) -> Scope:
    """Return a scope in which string inputs are converted to the types of the table columns that read them.

    These inputs have no input data element that could declare a type. A missing input is null, even if a built-in
    function has the same name.
    """
    inputs = scope.evaluation.names
    # `texts` has the name and declared type of each variable that a table column reads.
    converted = {name: convert_to_declared_type(inputs[name], kind) for name, kind in decision.texts if name in inputs}
    for name, _ in decision.texts:
        if name in BUILTINS and name not in inputs and name not in scope.names:
            converted[name] = _missing_input(name, evaluation)
    return scope.inner(converted) if converted else scope


def _read_input(
    element: InputData | Decision, inputs: Mapping[str, Value], evaluation: DecisionEvaluationState
) -> Value:
    """Return an input converted to its declared type. If it is invalid, record a failure and return null."""
    value = _find_input(element, inputs, evaluation)
    converted = convert_to_declared_type(value, element.type.feel)
    return _coerce_and_validate(
        converted, element, evaluation, code="input", place=f"for input {element.name!r}", given=value
    )


def _find_input(element: Element, inputs: Mapping[str, Value], evaluation: DecisionEvaluationState) -> Value:
    for name in (element.variable, element.name):
        if name in inputs:
            return inputs[name]
    for inner in inputs.values():  # The input may be nested under the name of an import.
        if isinstance(inner, Mapping) and element.variable in inner:
            return inner[element.variable]
    return _missing_input(element.variable, evaluation)


def _missing_input(name: str, evaluation: DecisionEvaluationState) -> Value:
    return missing_variable(evaluation, name) if evaluation.is_checked else None


def _coerce_result(value: Value, element: Element, evaluation: DecisionEvaluationState) -> Value:
    """Return a result coerced to the element's type. If it is invalid, record a failure and return null."""
    return _coerce_and_validate(value, element, evaluation, code="result", place=f"from {element.name!r}", given=value)


def _coerce_and_validate(
    value: Value, element: Element, evaluation: DecisionEvaluationState, *, code: str, place: str, given: Value
) -> Value:
    """Coerce a value to the element's type and check its allowed values, or record a failure.

    The result is null after a failure. `code` is the prefix of the failure's code, and `place` and `given` are parts
    of its message.
    """
    if first_fault(evaluation, value):
        return value
    fits, coerced = coerce_to_type(value, element.type.feel)
    if not fits:
        evaluation.fail(
            f"{code}_type", element.id, f"Expected {element.type.feel.name} {place}, but got {shown(given)}."
        )
        return None
    if element.type.holds is not None and not element.type.holds(coerced, evaluation):
        evaluation.fail(
            f"{code}_value", element.id, f"Expected one of the allowed values {place}, but got {shown(given)}."
        )
        return None
    return coerced


def _typed_function(value: Value, element: Knowledge) -> Value:
    """Wrap a knowledge model's function so that its result is coerced to the declared type."""
    if type(value) is not Function or element.type.feel is SIMPLE_TYPES["Any"]:
        return value
    inner = value

    def call(evaluation: Evaluation, values: list[Value]) -> Value:
        return _coerce_result(inner.call(evaluation, values), element, cast("DecisionEvaluationState", evaluation))

    return Function(value.parameters, call)


def _as_function(service: Service) -> Function:
    def call(evaluation: Evaluation, values: list[Value]) -> Value:
        arguments: dict[int, Value] = {}
        for part, value in zip(service.parameters, values, strict=True):
            fits, coerced = (True, value) if first_fault(evaluation, value) else coerce_to_type(value, part.type.feel)
            if not fits:
                expected = part.type.feel.name
                message = f"Expected {expected} for {part.name!r} of {service.name!r}, but got {shown(value)}."
                cast("DecisionEvaluationState", evaluation).fail("input_type", service.id, message)
                return None
            arguments[id(part)] = coerced
        return _evaluate_service(service, arguments, cast("DecisionEvaluationState", evaluation))

    return Function([part.variable for part in service.parameters], call)


def _evaluate_service(service: Service, arguments: dict[int, Value], evaluation: DecisionEvaluationState) -> Value:
    """Evaluate a decision service. A single output is returned directly, and several are returned as a context."""
    frame = _Frame(evaluation, {}, arguments)
    outputs = {output.variable: frame.value_of(output) for output in service.outputs}
    value = next(iter(outputs.values())) if len(outputs) == 1 else outputs
    return _coerce_result(value, service, evaluation)
