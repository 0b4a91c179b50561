"""When a null value stops a step, the error names the expression and the variables without a value."""

from __future__ import annotations

from typing import Any

import pytest

from saanphaen.engine.bpmn.model import Expression
from saanphaen.engine.interpreter.contract import StepContext, StepFailed
from saanphaen.engine.interpreter.expressions import evaluate_condition, whole_number
from saanphaen.engine.interpreter.scopes import Scope
from tests.unit.engine.interpreter.driver import NOW, ZONE

CONTEXT = StepContext(now=NOW, has_handler=lambda _: False, call_handler=lambda *_: None, zone=ZONE)


def told(text: str, variables: dict[str, Any]) -> str:
    scope = Scope("p", "p", variables, None)
    with pytest.raises(StepFailed) as failed:
        evaluate_condition(Expression(text, is_feel=True), scope, CONTEXT, "flow")
    return failed.value.message


def test_a_condition_that_is_null_names_the_variables_without_a_value() -> None:
    assert told("days > 5 and amount > 10", {"days": None}) == (
        "Expected a value from 'days > 5 and amount > 10' at 'flow', but `>` needs a value and `days` is null. "
        "Correct the variable and retry, or let the diagram test for null or give a default. "
        "These are without a value: `days` (position 1), `amount` (position 14)."
    )
    assert told("ยอด รวม > 1", {}).endswith("without a value: `ยอด รวม` (position 1).")
    assert "`>` has no result for a constant (number) and a constant (string)" in told('1 > "a"', {})
    assert told("some x in xs satisfies x > y", {"xs": [1]}).endswith("without a value: `y` (position 28).")
    assert told("days", {"days": 3}).endswith("but got 3.")


def test_settings_say_the_same() -> None:
    with pytest.raises(StepFailed, match="Expected a whole number from 'n / 2', but got Decimal"):
        whole_number(Expression("n / 2", is_feel=True), Scope("p", "p", {"n": 3}, None), CONTEXT, "x")
