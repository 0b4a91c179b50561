"""Findings in the content of a plan: beside fields, before a hand-over and before those who decide; pinned remarks."""

from __future__ import annotations

from web.findings import above, around, compare, fixes, names, pins, rules, summary, views  # noqa: F401  # add routes
from web.findings.beside_task import install_panels

__all__ = ["install_panels"]
