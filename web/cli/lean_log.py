"""Imports structlog without rich, whose coloured tracebacks use megabytes of memory that services do not need."""

from __future__ import annotations

import sys


def load_lean_log() -> None:
    """Import structlog as if rich were not installed. Later imports of rich still work."""
    if "rich" in sys.modules:
        return
    sys.modules["rich"] = None  # type: ignore[assignment]  # None makes the import fail
    try:
        import structlog  # noqa: F401
    finally:
        del sys.modules["rich"]
