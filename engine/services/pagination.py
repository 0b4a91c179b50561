"""Limits the page size of every list."""

from __future__ import annotations

from saanphaen.engine.errors import InvalidArgument
from saanphaen.engine.execution.transaction import Transaction


def bounded_page_size(tx: Transaction, limit: int) -> int:
    """Return the requested page size, reduced to the engine's limit if necessary.

    Raises:
        InvalidArgument: The size is not positive.
    """
    if limit < 1:
        raise InvalidArgument(f"Expected a page size of at least one, but got {limit}.")
    return min(limit, tx.config.page_limit)
