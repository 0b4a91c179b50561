"""Evaluates FEEL, the expression language of DMN 1.5. Expressions cannot reach I/O, the system clock or Python.

    compile_expression('count(plans[state = "late"]) > 0').evaluate(variables, now=now, zone=zone)

**Null or error.** As DMN specifies, an unknown name, a missing member, operands of the wrong type and a division by
zero all give null. `FeelSyntaxError` means that the text is not valid FEEL, which deployment validation detects. A
`FeelError` during evaluation means that a limit was exceeded (`engine.feel.limits`) or an `assert` failed. Nothing else
is raised. A running process evaluates expressions with `engine.feel.checked`, so that no error chooses its path.

**Values.** A number is an `int` or a `Decimal`; a `float` is accepted but never produced. Strings, Booleans, lists and
contexts are `str`, `bool`, `list` and `dict`. Dates and times use the `datetime` module. The two kinds of duration are
`timedelta` and `YearsMonthsDuration`. Numbers keep their type, except that a division of integers with a remainder
gives a `Decimal` of 34 digits. `Function` and `Range` values are for use within an expression, and all other values can
be stored.
"""

from collections.abc import Mapping
from typing import Final

from saanphaen.engine.feel.builtins import BUILTINS
from saanphaen.engine.feel.builtins.working_days import ADD as ADD_WORKING_DAYS
from saanphaen.engine.feel.builtins.working_days import BETWEEN as WORKING_DAYS_BETWEEN
from saanphaen.engine.feel.errors import AssertionFailed, FeelError, FeelSyntaxError, LimitReached
from saanphaen.engine.feel.expression import CompiledExpression, compile_expression, compile_unary_tests
from saanphaen.engine.feel.json_values import as_json
from saanphaen.engine.feel.values import Function, Range, YearsMonthsDuration

FEEL_FUNCTIONS: Final[Mapping[str, tuple[str, ...]]] = {
    "is defined": ("value",),  # The compiler implements this function itself.
    **{name: function.parameters for name, function in BUILTINS.items()},
}
"""The parameter names of every built-in FEEL function, by function name."""

__all__ = [
    "ADD_WORKING_DAYS",
    "FEEL_FUNCTIONS",
    "WORKING_DAYS_BETWEEN",
    "AssertionFailed",
    "CompiledExpression",
    "FeelError",
    "FeelSyntaxError",
    "Function",
    "LimitReached",
    "Range",
    "YearsMonthsDuration",
    "as_json",
    "compile_expression",
    "compile_unary_tests",
]
