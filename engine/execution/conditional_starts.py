"""Finds the conditional start events that a given set of variables triggers."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from sqlalchemy import select

from saanphaen.engine.bpmn.model import Element, EventKind, Expression
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.execution.working_days import working_day_functions
from saanphaen.engine.feel.checked.faults import Cause
from saanphaen.engine.interpreter.contract import StepContext
from saanphaen.engine.interpreter.expressions import evaluate_checked, refusal
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.store import SubscriptionRow

_SUBSCRIPTION: Final = SubscriptionRow.__table__.c
_STARTS: Final = (
    select(_SUBSCRIPTION.definition_id, _SUBSCRIPTION.element_id)
    .where(_SUBSCRIPTION.kind == str(EventKind.CONDITIONAL), _SUBSCRIPTION.instance_id.is_(None))
    .order_by(_SUBSCRIPTION.id)
)


def find_triggered_starts(tx: Transaction, variables: Mapping[str, object]) -> list[tuple[int, Element]]:
    """Return the definition ID and start event for each condition that is true, in the newest process versions.

    Raises:
        StepFailed: A condition cannot be evaluated.
    """
    functions = working_day_functions(tx.ports, lambda: tx.session)
    context = StepContext(tx.now, lambda _type: False, lambda *_call: None, zone=tx.config.zone, functions=functions)
    starts = []
    for row in tx.connection.execute(_STARTS).all():
        process = tx.models.get(tx.connection, row.definition_id).process
        scope = Scope(process.id, process.id, dict(variables))
        conditions = [event.condition for event in process.elements[row.element_id].events if event.condition]
        if any(_is_met(condition, scope, context, row.element_id) for condition in conditions):
            starts.append((row.definition_id, process.elements[row.element_id]))
    return starts


def _is_met(condition: Expression, scope: Scope, context: StepContext, element_id: str) -> bool:
    """Return whether a condition holds. Every process is asked, so one that reads other variables is not meant."""
    value, faults = evaluate_checked(condition, scope, context, element_id)
    if faults and faults[0].cause is not Cause.MISSING:
        raise refusal(condition, faults[0], scope, element_id)
    return value is True
