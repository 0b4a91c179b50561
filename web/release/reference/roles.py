"""Lists the shipped roles."""

from __future__ import annotations

from saanphaen.web.release.reference.tables import code, table
from saanphaen.workflows.organization.roles import IN_PROVINCES, ROLES


def markdown() -> str:
    """Return the table of roles."""
    rows = []
    for role in ROLES.values():
        level = "Office" if role.level in IN_PROVINCES else role.level.capitalize()
        rows.append((code(role.code), level, role.name_en, role.name_th, code(role.superior)))
    return table(("Role", "Level", "Name", "Thai name", "Superior"), rows)
