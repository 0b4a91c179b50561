"""Evaluates deployed DMN decisions outside a process."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select

from saanphaen.engine import codec
from saanphaen.engine.decisions import Failure, Outcome, decide
from saanphaen.engine.errors import NotFound
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.execution.working_days import working_day_functions
from saanphaen.engine.feel import FeelError
from saanphaen.engine.services.checked_variables import checked_variables
from saanphaen.engine.services.decision_versions import decision_view
from saanphaen.engine.store import DecisionRow
from saanphaen.engine.views import DecisionDefinition

_DECISIONS: Final = DecisionRow.__table__


@dataclass(frozen=True, slots=True)
class DecisionEvaluation:
    """The result of evaluating a deployed decision."""

    definition: DecisionDefinition
    outcome: Outcome
    deployed_with: Mapping[str, DecisionDefinition]  #: The decisions of the same file, by `TableRecord.name`.


class Decisions:
    """Evaluate deployed decisions. This stores nothing and checks no permission."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def evaluate(self, decision: str | int, variables: Mapping[str, object] | None = None) -> DecisionEvaluation:
        """Evaluate a decision. The result's `outcome` is an `Outcome`, whose `failures` say why it failed.

        Args:
            decision: The decision's `id` in the DMN file for its latest version, or the integer ID of a version.
            variables: The inputs by name.

        Raises:
            NotFound: The decision is not deployed.
            InvalidVariables: An input has a type that the engine does not support.
        """
        tx = self._tx
        inputs = checked_variables(self._tx, variables)
        column = _DECISIONS.c.key if isinstance(decision, str) else _DECISIONS.c.id
        row = tx.connection.execute(
            select(_DECISIONS).where(column == decision).order_by(_DECISIONS.c.version.desc()).limit(1)
        ).first()
        if row is None:
            raise NotFound("This decision is not deployed. Deploy its DMN file first.", decision=decision)
        files = tx.models.decisions.get(tx.connection, codec.loads(row.files)).files
        element = files[row.file].decidable(row.key)
        assert element is not None  # the row was made from this file
        functions = working_day_functions(tx.ports, lambda: tx.session)
        try:
            outcome = decide(element, files.values(), inputs, now=tx.now, zone=tx.config.zone, functions=functions)
        except FeelError as error:
            outcome = Outcome(None, failures=(Failure("expression", row.key, str(error)),))
        siblings = tx.connection.execute(
            select(_DECISIONS).where(_DECISIONS.c.deployment_id == row.deployment_id, _DECISIONS.c.file == row.file)
        )
        return DecisionEvaluation(
            decision_view(row), outcome, {sibling.name: decision_view(sibling) for sibling in siblings}
        )
