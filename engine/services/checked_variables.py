"""Variables that a caller brings, checked before any verb works with them."""

from __future__ import annotations

from collections.abc import Mapping

from engine import codec
from engine.errors import InvalidVariables, LimitExceeded
from engine.execution.transaction import Transaction


def checked_variables(tx: Transaction, variables: Mapping[str, object] | None) -> dict[str, object]:
    """Return variables as they will be stored.

    Raises:
        InvalidVariables: Some cannot be stored exactly.
        LimitExceeded: They are larger than the engine takes.
    """
    if not variables:
        return {}
    given: object = variables  # programs without types hand in anything
    if not isinstance(given, Mapping):
        raise InvalidVariables(f"Expected variables as a mapping of names, but got {type(given).__name__}.")
    data = codec.dumps_variables(variables)
    if len(data) > tx.config.max_variables_bytes:
        raise LimitExceeded(
            f"Expected at most {tx.config.max_variables_bytes} bytes of variables, but got {len(data)}.", size=len(data)
        )
    stored: dict[str, object] = codec.loads(data)
    return stored
