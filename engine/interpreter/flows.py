"""Selects the outgoing flows that a token takes."""

from __future__ import annotations

from saanphaen.engine.bpmn.model import ElementKind, Expression
from saanphaen.engine.interpreter.contract import StepFailed
from saanphaen.engine.interpreter.expressions import evaluate_condition, null_tests_in
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import Flow, Token


def select_outgoing_flows(instance: Instance, token: Token) -> tuple[Flow, ...]:
    """Return the flows to take: all that have no condition and all whose condition holds, else the default flow.

    An exclusive gateway takes only the first, in the diagram's order. A parallel gateway ignores conditions.

    Raises:
        StepFailed: None of the outgoing flows can be taken, or a condition cannot be evaluated.
    """
    flows: tuple[Flow, ...] = token.task_spec.flows
    kind = token.task_spec.element.kind
    if not flows or kind is ElementKind.PARALLEL_GATEWAY:
        return flows
    if len(flows) == 1 and flows[0].condition is None:
        return flows
    selected = []
    for flow in flows:
        if not flow.is_default and (flow.condition is None or _condition_holds(flow.condition, instance, token)):
            selected.append(flow)
            if kind is ElementKind.EXCLUSIVE_GATEWAY:
                break
    selected = selected or [flow for flow in flows if flow.is_default]
    if not selected:
        raise StepFailed(
            token.task_spec.element.id,
            "no_flow",
            "Expected an outgoing flow whose condition holds, but none does and there is no default flow.",
        )
    return tuple(selected)


def flows_that_hold(instance: Instance, token: Token) -> tuple[Flow, ...]:
    """Return the flows whose condition holds, else the default flow; there may be none.

    Raises:
        StepFailed: A condition cannot be evaluated.
    """
    flows: tuple[Flow, ...] = token.task_spec.flows
    selected = [
        flow for flow in flows if flow.condition is not None and _condition_holds(flow.condition, instance, token)
    ]
    return tuple(selected or [flow for flow in flows if flow.is_default])


def _condition_holds(expression: Expression, instance: Instance, token: Token) -> bool:
    element_id = token.task_spec.element.id
    try:
        return evaluate_condition(expression, token.scope, instance.context, element_id)
    except StepFailed:
        # Another flow from the same element may be the one that provides for the missing value.
        conditions = (flow.condition for flow in token.task_spec.flows if flow.condition is not expression)
        tested = frozenset(name for condition in conditions for name in null_tests_in(condition))
        if not tested:
            raise
        return evaluate_condition(expression, token.scope, instance.context, element_id, tested)
