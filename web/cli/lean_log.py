"""Loads structlog for a service without the coloured tracebacks that it never writes: they weigh megabytes."""

from __future__ import annotations

import sys


def load_lean_log() -> None:
    """Import structlog as where rich is not installed; whoever asks for rich later gets it."""
    if "rich" in sys.modules:
        return
    sys.modules["rich"] = None  # type: ignore[assignment]  # Python's way to say that an import shall fail
    try:
        import structlog  # noqa: F401
    finally:
        del sys.modules["rich"]
