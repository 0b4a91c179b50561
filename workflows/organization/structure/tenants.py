"""Finds the unit that a new process instance belongs to. The engine stores it as the instance's tenant."""

from __future__ import annotations

from collections.abc import Mapping

from saanphaen.workflows.core.places.geography import NATION, clusters, province_of, regions


def unit_of_instance(variables: Mapping[str, object], business_key: str | None) -> str | None:
    """Return the unit in the variable `unit`, or else the one at the end of a plan's key."""
    for code in (variables.get("unit"), (business_key or "").partition("/")[2]):
        if isinstance(code, str) and (code == NATION or code in clusters() or code in regions() or province_of(code)):
            return code
    return None
