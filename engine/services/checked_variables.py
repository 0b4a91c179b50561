"""Variables that a caller brings, checked before any verb works with them."""

from __future__ import annotations

from collections.abc import Mapping

from engine import codec
from engine.errors import LimitExceeded
from engine.execution.transaction import Transaction


def checked_variables(tx: Transaction, variables: Mapping[str, object] | None) -> dict[str, object]:
    """Return variables as they will be stored.

    Raises:
        InvalidVariables: Some cannot be stored exactly.
        LimitExceeded: They are larger than the engine takes.
    """
    if not variables:
        return {}
    data = codec.dumps_variables(variables)
    if len(data) > tx.config.max_variables_bytes:
        raise LimitExceeded(
            f"Expected at most {tx.config.max_variables_bytes} bytes of variables, but got {len(data)}.", size=len(data)
        )
    stored: dict[str, object] = codec.loads(data)
    return stored
