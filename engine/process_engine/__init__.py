"""The `ProcessEngine` class, which is configured once with its settings and ports."""

from __future__ import annotations

from saanphaen.engine.process_engine.core import ProcessEngine, Worked

__all__ = ["ProcessEngine", "Worked"]
