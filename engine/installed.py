"""Tells which distribution is installed: the whole product, or the engine alone."""

from __future__ import annotations

from importlib.util import find_spec


def has_planning_application() -> bool:
    """Return whether the planning application is installed beside the engine."""
    return find_spec("saanphaen.workflows") is not None


def distribution_name() -> str:
    """Return the name under which pip knows this installation."""
    return "saanphaen" if has_planning_application() else "saanphaen-engine"
