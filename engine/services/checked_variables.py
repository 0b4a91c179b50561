"""Validates the variables that a caller passes, before a command uses them."""

from __future__ import annotations

from collections.abc import Mapping

from saanphaen.engine import codec
from saanphaen.engine.errors import InvalidVariables, LimitExceeded
from saanphaen.engine.execution.transaction import Transaction


class PreparedVariables(dict[str, object]):
    """Variables that are converted for storage in advance, so that a transaction does not hold its locks meanwhile.

    Pass them wherever a command takes variables, and do not change them afterwards.

    Raises:
        InvalidVariables: A variable cannot be stored without loss.
    """

    def __init__(self, variables: Mapping[str, object]) -> None:
        data = codec.dumps_variables(variables)
        super().__init__(codec.loads(data))
        self.size = len(data)


def checked_variables(tx: Transaction, variables: Mapping[str, object] | None) -> dict[str, object]:
    """Return variables as they will be stored.

    Raises:
        InvalidVariables: A variable cannot be stored without loss.
        LimitExceeded: The variables exceed the size limit.
    """
    if not variables:
        return {}
    unchecked: object = variables  # untyped callers can pass anything
    if not isinstance(unchecked, Mapping):
        raise InvalidVariables(f"Expected variables as a mapping of names, but got {type(unchecked).__name__}.")
    prepared = variables if isinstance(variables, PreparedVariables) else PreparedVariables(variables)
    size = prepared.size
    limit = tx.config.max_variables_bytes
    if size > limit:
        raise LimitExceeded(f"Expected at most {limit} bytes of variables, but got {size}.", size=size)
    return dict(prepared)
