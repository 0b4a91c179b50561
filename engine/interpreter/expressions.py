"""Evaluates a diagram's FEEL expressions and literals, and checks the types that settings need.

An error never chooses a path. `evaluate_strictly` fails for a value that an error has affected, and serves whatever
decides where a token goes, who gets a task and when. `compute` serves results that become variables, and returns their
errors for the scope to keep. `evaluate` ignores errors as FEEL does, and serves labels and similar settings.
"""

from __future__ import annotations

import re
from decimal import Decimal
from typing import Any, Final

from saanphaen.engine.bpmn.model import Expression
from saanphaen.engine.feel import FeelError, compile_expression
from saanphaen.engine.feel.checked.faults import Cause, Fault, faults_in
from saanphaen.engine.interpreter.contract import FailedValue, StepContext, StepFailed
from saanphaen.engine.interpreter.failed_values import checked_evaluation, failures_in
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.search_text import storable

EXPRESSION_ERROR = "expression_error"
_REMEDY: Final = "Correct the variable and retry, or let the diagram test for null or give a default."
_MAX_SETTING: Final = 2**31 - 1  # the largest value of an integer database column
_MAX_REPORTED_NAMES: Final = 5  # missing variables listed in an error message
_MAX_DIGITS: Final = 1_000  # of a whole number; Python converts at most 4,300 to and from text
_INTEGER_TEXT: Final = re.compile(r"\s*-?\d{1,18}\s*")


def evaluate(
    expression: Expression, scope: Scope, context: StepContext, element_id: str, *, code: str = EXPRESSION_ERROR
) -> Any:
    """Return the value of an expression.

    Raises:
        StepFailed: The expression cannot be evaluated.
    """
    if not expression.is_feel:
        return expression.text
    try:
        return compile_expression(expression.text).evaluate(
            scope.visible(), now=context.now, zone=context.zone, functions=context.functions, names_are_variables=True
        )
    except FeelError as error:
        raise StepFailed(element_id, code, f"{expression.text!r}: {error}") from error


def evaluate_checked(
    expression: Expression,
    scope: Scope,
    context: StepContext,
    element_id: str,
    *,
    code: str = EXPRESSION_ERROR,
    tested_for_null: frozenset[str] = frozenset(),
) -> tuple[Any, list[Fault]]:
    """Return an expression's value with a fault wherever an error affects it, and those faults.

    A path counts as null while it is missing if it is in `tested_for_null`, or if the expression tests it for null.

    Raises:
        StepFailed: The expression exceeds a limit, or an `assert` fails.
    """
    if not expression.is_feel:
        return expression.text, []
    evaluation = checked_evaluation(scope, scope.visible(), context, tested_for_null)
    try:
        value = compile_expression(expression.text).evaluate_checked(evaluation)
    except FeelError as error:
        raise StepFailed(element_id, code, f"{expression.text!r}: {error}") from error
    faults = [fault for _, fault in faults_in(value)] if evaluation.has_faults else []
    if faults and (further := null_tests_in(expression) - tested_for_null):
        tested = tested_for_null | further
        second_value, remaining = evaluate_checked(
            expression, scope, context, element_id, code=code, tested_for_null=tested
        )
        if not remaining:
            return second_value, []
    return value, faults


def evaluate_strictly(
    expression: Expression,
    scope: Scope,
    context: StepContext,
    element_id: str,
    tested_for_null: frozenset[str] = frozenset(),
) -> Any:
    """Return the value of an expression that no error may affect. The paths in `tested_for_null` may be missing.

    Raises:
        StepFailed: An error affects the value.
    """
    value, faults = evaluate_checked(expression, scope, context, element_id, tested_for_null=tested_for_null)
    if faults:
        raise refusal(expression, faults[0], scope, element_id)
    return value


def refusal(expression: Expression, fault: Fault, scope: Scope, element_id: str) -> StepFailed:
    """Return the failure of an element that would have acted on an error."""
    message = f"Expected a value from {expression.written or expression.text!r} at {element_id!r}, but {explain(fault)}"
    if fault.cause in (Cause.MISSING, Cause.EMPTY) and (names := _without_value(expression, scope)):
        message += f" These are without a value: {names}."
    return StepFailed(element_id, EXPRESSION_ERROR, message)


def with_source(error: Exception, *expressions: Expression | None) -> str:
    """Return the message about an unusable date or period, with the expressions that have given it."""
    sources = " and ".join(f"`{source.text.strip()}`" for source in expressions if source and source.is_feel)
    return f"{str(error).removesuffix('.')}. The value comes from {sources}." if sources else str(error)


def explain(fault: Fault) -> str:
    """Return the end of an incident's message, with a fault's reason and the remedy."""
    return f"{fault.explanation}. {_REMEDY}"


def compute(
    expression: Expression, scope: Scope, context: StepContext, element_id: str, *, code: str = EXPRESSION_ERROR
) -> tuple[Any, list[FailedValue]]:
    """Return FEEL's value of an expression, and the errors that have affected it.

    Raises:
        StepFailed: The expression exceeds a limit, or an `assert` fails.
    """
    value, faults = evaluate_checked(expression, scope, context, element_id, code=code)
    if not faults:
        return value, []
    return evaluate(expression, scope, context, element_id, code=code), failures_in(value, element_id)


def evaluate_condition(
    expression: Expression,
    scope: Scope,
    context: StepContext,
    element_id: str,
    tested_for_null: frozenset[str] = frozenset(),
) -> bool:
    """Return whether a condition holds.

    Raises:
        StepFailed: An error affects the value, or it is neither true nor false.
    """
    value = evaluate_strictly(expression, scope, context, element_id, tested_for_null)
    if value is True or value is False:
        return bool(value)
    if not expression.is_feel and value.strip() in ("true", "false"):
        return bool(value.strip() == "true")
    raise StepFailed(
        element_id,
        EXPRESSION_ERROR,
        f"Expected true or false from the condition {expression.text!r}, but got {describe(value, expression, scope)}.",
    )


def names_in(condition: Expression | None) -> frozenset[str]:
    """Return the variables that a condition may read."""
    if condition is None or not condition.is_feel:
        return frozenset()
    return compile_expression(condition.text).may_read


def null_tests_in(condition: Expression | None) -> frozenset[str]:
    """Return the variables and paths that a condition tests for null."""
    if condition is None or not condition.is_feel:
        return frozenset()
    return compile_expression(condition.text).tested_for_null


def correlation_key(expression: Expression | None, scope: Scope, context: StepContext, element_id: str) -> str | None:
    """Evaluate a message's correlation key, which is None if the expression has no value.

    Raises:
        StepFailed: An error has chosen the key, or it is not usable as a string.
    """
    key = optional_text(expression, scope, context, element_id, expected="a correlation key")
    if key is not None and expression is not None:
        evaluate_strictly(expression, scope, context, element_id)
    return key


def optional_text(
    expression: Expression | None, scope: Scope, context: StepContext, element_id: str, *, expected: str = "a text"
) -> str | None:
    """Evaluate an optional expression to a string, or None. `expected` names the value in error messages.

    Raises:
        StepFailed: The value is neither a number nor a string that can be stored.
    """
    if expression is None:
        return None
    value = evaluate(expression, scope, context, element_id)
    if value is None or (isinstance(value, str) and storable(value)):
        return value
    number = as_whole_number(value)
    if number is not None:
        return str(number)
    if isinstance(value, Decimal):
        return str(value)
    raise StepFailed(
        element_id,
        EXPRESSION_ERROR,
        f"Expected {expected} from {expression.text!r}, but got {describe(value, expression, scope)}.",
    )


def required_text(
    expression: Expression | None, scope: Scope, context: StepContext, element_id: str, *, expected: str
) -> str:
    """Evaluate an expression to a non-empty string.

    Raises:
        StepFailed: The value is missing, empty or not usable as a string.
    """
    if expression is not None and expression.is_feel:
        evaluate_strictly(expression, scope, context, element_id)
    evaluated = optional_text(expression, scope, context, element_id, expected=expected)
    if not evaluated:
        raise StepFailed(
            element_id,
            EXPRESSION_ERROR,
            f"Expected {expected}, but {expression.text if expression else 'nothing'!r} gives none.",
        )
    return evaluated


def whole_number(expression: Expression | None, scope: Scope, context: StepContext, element_id: str) -> int | None:
    """Evaluate an optional expression to an integer, or None.

    Raises:
        StepFailed: The value is not a whole number, or is too large for a setting.
    """
    if expression is None:
        return None
    value = evaluate(expression, scope, context, element_id)
    if value is None:
        return None
    number = as_whole_number(value)
    if number is None and isinstance(value, str) and _INTEGER_TEXT.fullmatch(value):
        number = int(value)
    if number is None or abs(number) > _MAX_SETTING:
        raise StepFailed(
            element_id,
            EXPRESSION_ERROR,
            f"Expected a whole number from {expression.text!r}, but got {describe(value, expression, scope)}.",
        )
    return number


def as_whole_number(value: object) -> int | None:
    """Return a number without a fraction as an int, and None for any other value."""
    if isinstance(value, bool):
        return None
    if isinstance(value, int):
        return value
    if isinstance(value, float):
        return int(value) if value.is_integer() else None
    if isinstance(value, Decimal) and value.is_finite() and value.adjusted() < _MAX_DIGITS:
        return int(value) if value == value.to_integral_value() else None
    return None


def explain_null(expression: Expression, scope: Scope) -> str:
    """Describe a null result for an error message, naming the variables that have no value."""
    if not expression.is_feel:
        return "null"
    names = _without_value(expression, scope)
    return f"null; without a value: {names}" if names else "null"


def _without_value(expression: Expression, scope: Scope) -> str:
    missing = compile_expression(expression.text).without_value(scope.visible())
    return ", ".join(f"`{name}` (position {position})" for name, position in missing[:_MAX_REPORTED_NAMES])


def describe(value: object, expression: Expression, scope: Scope) -> str:
    """Describe an unexpected value for an error message."""
    return explain_null(expression, scope) if value is None else _shortened_repr(value)


def _shortened_repr(value: object) -> str:
    preview = repr(value)
    return preview if len(preview) <= 200 else f"{preview[:200]}…"  # noqa: PLR2004 - keeps messages short
